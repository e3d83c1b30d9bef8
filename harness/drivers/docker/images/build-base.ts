import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { PassThrough, type Readable } from "node:stream";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import { LineSplitter } from "../../../node/line-splitter.ts";
import {
  hostPlatform,
  installPackages,
  isProgramHere,
  type Platform,
} from "../../../software/software.ts";
import { OWN_BASE } from "./base-image.ts";
import { type ImageOptions, imageId, type OnProgress } from "./build-image.ts";
import { followEvents } from "./daemon-events.ts";

const TOOL = "mmdebstrap";
/** The library that Node.js links against, and the certificates for downloading packages over TLS. */
const PACKAGES = "ca-certificates,libstdc++6";
const OS_RELEASE = "/etc/os-release";
const LAST_LINES = 10;
/** The lines of mmdebstrap's output that are shown as progress. */
const STAGE = /^I: (?:running apt-get|downloading|extracting|installing|creating tarball)/;

/**
 * Builds `faultline-base:<suite>-node<version>` from this machine's Debian package sources and the running Node.js
 * binary. Takes about half a minute. Does nothing if the image exists.
 * @returns the image name.
 * @throws HarnessError if this machine is not Debian-based, or mmdebstrap cannot be installed or fails.
 */
export async function buildBaseImage(options: ImageOptions): Promise<string> {
  const { daemon, onProgress } = options;
  const suite = debianSuite(daemon.platform);
  const name = `${OWN_BASE}:${suite}-node${process.versions.node}`;
  if ((await imageId(daemon.docker, name)) !== null) return name;
  if (!isProgramHere(TOOL)) {
    onProgress(`Installing ${TOOL}, which builds the base image.`);
    await installPackages([TOOL]);
  }
  onProgress(`${name}: building from this machine's Debian packages (about half a minute).`);
  const startMs = performance.now();
  await importOutput(options, [TOOL, ...mmdebstrapArgs(suite)], name);
  onProgress(`${name}: done in ${Math.round((performance.now() - startMs) / 1_000)} s.`);
  return name;
}

/** @throws HarnessError if this machine is not Debian-based. */
function debianSuite(platform: Platform): string {
  const text = existsSync(OS_RELEASE) ? readFileSync(OS_RELEASE, "utf8") : "";
  const suite = /^VERSION_CODENAME="?([a-z]+)"?$/m.exec(text)?.[1];
  const isDebian = /^ID(?:_LIKE)?="?[^\n]*\bdebian\b/m.test(text);
  if (isDebian && suite !== undefined && platform === hostPlatform()) return suite;
  throw new HarnessError(
    `A base image can be built only on a Debian-based system on ${platform}.`,
    {
      hint: "Pull node:22-bookworm-slim on a machine with registry access, `docker save` it there and `docker load` it here.",
    },
  );
}

/**
 * Runs a command that prints a root file system archive and, if it succeeds, imports the archive as an image.
 * @throws HarnessError with the end of the command's stderr.
 */
export async function importOutput(
  options: ImageOptions,
  [program, ...args]: readonly [string, ...string[]],
  name: string,
): Promise<void> {
  const child = spawn(program, args, {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, FAULTLINE_NODE_FILE: process.execPath },
    ...(options.signal && { signal: options.signal }),
  });
  const stderrTail = listen(child.stderr, options.onProgress);
  const archive = new PassThrough();
  // Start the request only when there is data, because the daemon drops a request that is idle for five minutes.
  const imported = once(archive, "readable").then(() => importArchive(options, archive, name));
  child.stdout.pipe(archive, { end: false });
  const ended = once(child, "close").then(([code]) => {
    if (code !== 0) throw new Error(`${program} exited with status ${code}`);
    archive.end();
  });
  try {
    await Promise.all([ended, imported]);
  } catch (cause) {
    child.kill();
    // Destroy the stream. Ending it normally would make the daemon import a partial archive.
    archive.destroy(new Error("building the base image failed"));
    await Promise.allSettled([ended, imported]);
    throw failure(stderrTail, cause);
  }
}

function mmdebstrapArgs(suite: string): readonly string[] {
  const excludes = ["doc", "man", "locale", "info"].map(
    (folder) => `--dpkgopt=path-exclude=/usr/share/${folder}/*`,
  );
  return [
    "--variant=minbase",
    `--include=${PACKAGES}`,
    ...excludes,
    // Some packages fail to install if this folder is missing.
    '--customize-hook=mkdir -p "$1/usr/share/man/man1"',
    '--customize-hook=install -m 755 "$FAULTLINE_NODE_FILE" "$1/usr/local/bin/node"',
    // Fail early if this Node.js binary needs libraries that the image lacks.
    '--customize-hook=chroot "$1" /usr/local/bin/node --version',
    suite,
    "-",
  ];
}

/** Reports the tool's progress and keeps the end of its stderr. */
function listen(stderr: Readable, onProgress: OnProgress): readonly string[] {
  const stderrTail: string[] = [];
  const lines = new LineSplitter((line) => {
    stderrTail.push(line);
    if (stderrTail.length > LAST_LINES) stderrTail.shift();
    if (STAGE.test(line)) onProgress(`${OWN_BASE}: ${line.slice(3)}`);
  });
  stderr.setEncoding("utf8").on("data", (chunk: string) => lines.push(chunk));
  return stderrTail;
}

async function importArchive(
  { daemon }: ImageOptions,
  archive: Readable,
  name: string,
): Promise<void> {
  const [repo = "", tag = ""] = name.split(":");
  const changes = ["LABEL faultline.image=base", 'CMD ["node"]'];
  const stream = await daemon.docker.importImage(archive, { repo, tag, changes });
  await followEvents(stream, () => {});
}

function failure(stderrTail: readonly string[], cause: unknown): HarnessError {
  const lines = stderrTail.map((line) => `\n    ${line}`).join("");
  return new HarnessError(`Building a base image failed: ${messageOf(cause)}${lines}`, {
    hint:
      process.getuid?.() === 0
        ? "Run `apt-get update` to check that this machine's package sources work."
        : "Building a base image requires root. Run `sudo faultline doctor --fix`.",
    cause,
  });
}
