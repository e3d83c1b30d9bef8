// The entry for observing a simulation: an observer in `SimSetupOptions` sees every event of the `World`.

export { type EventLabel, eventLabel, type World } from "./engine/world.ts";
export { type BreakPoint, Inspector, type SavedCluster } from "./inspection/inspector.ts";
export { takeStacks } from "./inspection/stacks.ts";
export { prepareForDebugger } from "./nodejs/debugger.ts";
export { bothObservers, type SimObserver } from "./programs/observer.ts";
export { createTraceRecorder, type TraceRecorder } from "./programs/trace-recorder.ts";
