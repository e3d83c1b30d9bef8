import { connectEngine, type Engine } from "../engine.ts";
import { ensureImages } from "../images/images.ts";

export interface DockerForTests {
  readonly engine: Engine;
  readonly image: string;
}

/** Connects to Docker and ensures an image of the current build. */
export async function dockerForTests(): Promise<DockerForTests> {
  const engine = await connectEngine();
  const { image } = await ensureImages({ engine, onProgress: () => {} });
  return { engine, image };
}
