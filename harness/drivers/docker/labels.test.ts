import { expect, it } from "vitest";
import { controllerOf, labelsOf, RUN_LABEL } from "./labels.ts";

it("recognizes this process as the live controller of its runs", () => {
  const labels = labelsOf("run1");
  expect(labels[RUN_LABEL]).toBe("run1");
  expect(controllerOf(labels, true)).toBe("alive");
});

it("treats a controller as dead if its process is gone or its pid was reused", () => {
  const labels = labelsOf("run1");
  expect(controllerOf({ ...labels, "faultline.pid": "999999999" }, true)).toBe("dead");
  expect(controllerOf({ ...labels, "faultline.pid": "nonsense" }, true)).toBe("dead");
  expect(controllerOf({ ...labels, "faultline.started": "1" }, true)).toBe("dead");
});

it("treats other machines as unknown, and an earlier boot as dead only on a local daemon", () => {
  const labels = labelsOf("run1");
  const [machine, , namespace] = (labels["faultline.host"] ?? "").split("/");
  const earlier = { ...labels, "faultline.host": `${machine || "m"}/another-boot/${namespace}` };
  expect(controllerOf(earlier, false)).toBe("unknown");
  if (machine) expect(controllerOf(earlier, true)).toBe("dead");
  expect(controllerOf({ ...labels, "faultline.host": "m/b/1" }, true)).toBe("unknown");
  expect(controllerOf({ [RUN_LABEL]: "run1" }, true)).toBe("unknown");
});
