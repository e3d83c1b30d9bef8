// The entry for telling a failure step by step, as hunts and replays do. `storyOf` selects the steps that matter, and
// `traceRows` lists every event. Both are derived from the history and the trace, and are never stored.

export { eventText } from "./causal/event-text.ts";
export { serverStoryOf } from "./story/server-story.ts";
export { type Story, storyOf } from "./story/story.ts";
export { storyDocument, storyLines, TERMINAL_STORY_ROWS } from "./story/story-lines.ts";
export { traceLine, traceRows } from "./story/trace-rows.ts";
