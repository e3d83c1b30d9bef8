import { afterAll, test } from "vitest";
import { dockerForTests } from "../../drivers/docker/testing/docker-for-tests.ts";
import { expectDurable, files } from "./testing/durable-service.ts";
import { ownProject, withServiceImage } from "./testing/own-project.ts";

const DOCKERFILE = 'FROM node\nCOPY server.mjs /server.mjs\nCMD ["node", "/server.mjs"]\n';

const own = ownProject(files);
afterAll(() => own.remove());

test("containers: a service with a data folder and a peer port survives kills, pauses and partitions", async () => {
  const server = files.get("server.mjs") ?? "";
  const image = { dockerfile: DOCKERFILE, server };
  await withServiceImage(await dockerForTests(), "faultline-durable-kv:test", image, () =>
    expectDurable(own, "docker", ["kill", "pause", "partition"], 14),
  );
});
