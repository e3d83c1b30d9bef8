import { expect, test } from "vitest";
import { labelsOf } from "../docker/labels.ts";
import { healNamespaces } from "./heal.ts";
import { fakeKubectl, fakeList } from "./testing/fake-kubectl.ts";

const dead = (run) => ({ ...labelsOf(run), "faultline.pid": "0" });
const NAMESPACES = Object.entries({
  "faultline-dead": dead("dead"),
  "faultline-alive": labelsOf("alive"),
  "faultline-remote": { ...dead("remote"), "faultline.host": "other/machine/1" },
  "faultline-by-hand": {},
  "copied-manifest": dead("dead"),
}).map(([name, annotations]) => ({ metadata: { name, uid: name, annotations } }));

test.each([
  [{ all: false, dryRun: false }, ["faultline-dead"]],
  [{ all: true, dryRun: false }, ["faultline-dead", "faultline-alive", "faultline-remote"]],
  [{ all: true, dryRun: true }, []],
])("with %o, deletes only %o", async (options, expected) => {
  const { kubectl, requests } = fakeKubectl(() => fakeList(NAMESPACES));
  await healNamespaces(kubectl, options);
  const changes = requests.filter(({ verb }) => verb !== "get");
  expect(changes).toMatchObject(
    expected.map((uid) => ({
      path: `/api/v1/namespaces/${uid}`,
      body: { preconditions: { uid } },
    })),
  );
});
