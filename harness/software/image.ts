import { outputOf, runWithProgress } from "./programs.ts";
import type { Source } from "./source.ts";

const TAG = /(?::([^:/@]+))?(?:@.*)?$/;

/** `mongo:7.0`: a version is a tag. The `docker` command pulls it, because it knows the user's credentials. */
export const image: Source = ({ image: name }) => {
  if (name === undefined) return null;
  return {
    kind: "system",
    source: "the image's registry",
    has: (version) => outputOf(["docker", "image", "inspect", imageAt(name, version)]) !== null,
    async install(version, progress) {
      await runWithProgress("docker", ["pull", imageAt(name, version)], {}, progress);
    },
  };
};

/** The image with the version as its tag. */
export function imageAt(name: string, version: string | undefined): string {
  return version === undefined ? name : `${name.replace(TAG, "")}:${version}`;
}

export function tagOf(name: string): string | undefined {
  return TAG.exec(name)?.[1];
}
