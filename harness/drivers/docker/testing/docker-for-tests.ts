import { connectDaemon, type Daemon } from "../daemon.ts";
import { ensureImages } from "../images/images.ts";

export interface DockerForTests {
  readonly daemon: Daemon;
  readonly image: string;
}

/** Connects to Docker and ensures an image of the current build. */
export async function dockerForTests(): Promise<DockerForTests> {
  const daemon = await connectDaemon();
  const { image } = await ensureImages({ daemon, onProgress: () => {} });
  return { daemon, image };
}
