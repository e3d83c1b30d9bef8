/** An operating system and a processor, as Go and Docker name them: `linux/arm64`. */
export type Platform = `${string}/${string}`;

const ARCHITECTURES: Readonly<Record<string, string>> = {
  x64: "amd64",
  x86_64: "amd64",
  aarch64: "arm64",
};

/** Also accepts the processor names of Node.js and `uname`. */
export function platformOf(system: string, architecture: string): Platform {
  return `${system}/${ARCHITECTURES[architecture] ?? architecture}`;
}

export function hostPlatform(): Platform {
  return platformOf(process.platform, process.arch);
}
