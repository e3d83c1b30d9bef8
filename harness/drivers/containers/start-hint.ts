import { glibcHint } from "../../cluster/common/glibc-hint.ts";

/** The version of a class file is its Java release plus this number. */
const CLASS_VERSION_OFFSET = 44;

/** What to change if a node's output at its first start shows that its container does not suit it. */
export function startHint(output: string): string | null {
  if (/no space left on device/i.test(output)) return "Its disk is full, so raise diskMegabytes.";
  const forGlibc = glibcHint(output);
  if (forGlibc !== null) return forGlibc;
  const java = Number(/\(class file version (\d+)/.exec(output)?.[1]) - CLASS_VERSION_OFFSET;
  if (java > 0)
    return `The program needs Java ${java}. Set condaPackage: "openjdk=${java}" in its definition, and run \`faultline doctor NAME --fix\`.`;
  if (/io.uring/i.test(output) && /not permitted|permission ?denied|EPERM/i.test(output))
    return "The default seccomp profile of containers blocks io_uring. Turn it off in the server, or pass --on local.";
  return null;
}
