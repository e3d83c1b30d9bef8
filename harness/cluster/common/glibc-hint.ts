/** What to change if the output shows that a program was built for a newer C library than it found. */
export function glibcHint(output: string): string | null {
  const version = /GLIBC_([\d.]+)' not found/.exec(output)?.[1];
  if (version === undefined) return null;
  return `The program needs glibc ${version}. Link it statically, or build it in a container of Debian 12, such as rust:1-bookworm. To give Faultline's containers glibc 2.41, run \`docker pull node:22-trixie-slim\` and set FAULTLINE_BASE_IMAGE=node:22-trixie-slim.`;
}
