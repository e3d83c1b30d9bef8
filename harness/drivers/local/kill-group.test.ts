import { afterEach, expect, it, vi } from "vitest";
import { signalGroup } from "../common/process-state.ts";
import { killGroup } from "./kill-group.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

it("continues with the next group if signaling one is not permitted", () => {
  const requested: number[] = [];
  vi.spyOn(process, "kill").mockImplementation((pid) => {
    requested.push(pid);
    throw Object.assign(new Error("kill EPERM"), { code: "EPERM" });
  });
  for (const group of [71, 72]) killGroup(group);
  expect(requested).toEqual([-71, -72]);
});

it.each([
  ["darwin", "EPERM", false],
  ["linux", "ESRCH", false],
  ["linux", "EPERM", "throws"],
])("on %s, signaling a group that fails with %s gives: %s", (platform, code, meaning) => {
  vi.stubGlobal("process", { ...process, platform, kill: refuse });
  const signal = () => signalGroup(71, "SIGKILL");
  if (meaning === "throws") expect(signal).toThrow(code);
  else expect(signal()).toBe(meaning);

  function refuse() {
    throw Object.assign(new Error(`kill ${code}`), { code });
  }
});
