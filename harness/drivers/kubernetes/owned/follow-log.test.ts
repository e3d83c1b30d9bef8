import { expect, test } from "vitest";
import { fakeKubectl } from "../testing/fake-kubectl.ts";
import { followLog } from "./follow-log.ts";

const at = (ns) => `2026-01-01T00:00:00.00000000${ns}Z`;

test("a broken stream is opened again, and no line is lost or repeated", async () => {
  const { kubectl, watches } = fakeKubectl(() => ({}));
  const lines = [];
  let exit = () => {};
  const exited = new Promise((resolve) => (exit = resolve));
  const pod = { kubectl, name: "n1", namespace: "shop" };
  const done = followLog(pod, "node-1", exited, (line) => lines.push(line));
  const serve = async (index, text) => {
    await expect.poll(() => watches[index], { timeout: 30_000 }).toBeDefined();
    watches[index].emit(text);
    watches[index].end();
  };

  await serve(0, `${at(1)} one\n${at(2)}   two\n${at(3)} thr`);
  await serve(1, `${at(1)} one\n${at(2)}   two\n${at(3)} three\n`);
  exit("exited with status 1");
  await serve(2, `${at(3)} three\n${at(4)} \n${at(5)} no newline`);
  await done;

  expect(lines.join("")).toBe("one\n  two\nthree\n\nno newline\n");
  expect(watches.map(({ request }) => request.query.sinceTime)).toEqual([undefined, at(2), at(3)]);
});
