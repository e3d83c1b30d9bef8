import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type Dockerode from "dockerode";
import { ASSERTIONS_FOLDER, VOIDSTAR, VOIDSTAR_MARK } from "../../cluster/common/sdk-output.ts";
import { dockerRequest, statusOf } from "./docker-request.ts";

/** Leaves {@link VOIDSTAR_MARK} in the node's folder if the container has the library. */
export async function markVoidstar(
  container: Dockerode.Container,
  nodeFolder: string,
): Promise<void> {
  try {
    const response = await dockerRequest(
      `look for ${VOIDSTAR}`,
      container.infoArchive({ path: VOIDSTAR }),
    );
    response.resume();
  } catch (thrown) {
    if (statusOf(thrown) === 404) return;
    throw thrown;
  }
  mkdirSync(join(nodeFolder, ASSERTIONS_FOLDER), { recursive: true });
  writeFileSync(join(nodeFolder, ASSERTIONS_FOLDER, VOIDSTAR_MARK), "");
}
