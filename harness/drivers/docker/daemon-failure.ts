import { z } from "zod";
import { errorCodeOf, HarnessError, messageOf } from "../../core/errors.ts";
import type { DaemonAddress } from "./daemon-address.ts";

const START =
  "Start Docker Desktop, or run `sudo systemctl start docker` (without systemd, `sudo dockerd &`). " +
  "For Podman or rootless Docker, set DOCKER_HOST to its socket. See docs/docker.md.";
const CHECK_DAEMON =
  "Check `docker info` and the daemon's log (`journalctl -u docker`), then restart the daemon.";
const TLS =
  "Set DOCKER_TLS_VERIFY=1, and set DOCKER_CERT_PATH to the folder with this daemon's ca.pem, cert.pem and key.pem.";

/** Turns a failure to connect to the daemon into an error with a diagnosis and a hint. */
export function daemonFailure(cause: unknown, address: DaemonAddress): HarnessError {
  if (cause instanceof HarnessError) return cause;
  const { problem, hint } = diagnose(cause, address);
  const where = `${address.endpoint}, from ${address.source}`;
  return new HarnessError(`Cannot use the Docker daemon: ${problem} (${where}).`, { hint, cause });
}

interface Diagnosis {
  readonly problem: string;
  readonly hint: string;
}

function diagnose(cause: unknown, address: DaemonAddress): Diagnosis {
  if (cause instanceof z.ZodError) {
    const first = z.prettifyError(cause).split("\n", 1)[0] ?? "";
    return {
      problem: `the response does not look like Docker's (${first})`,
      hint: "Set DOCKER_HOST to the address of a Docker daemon.",
    };
  }
  return byCode(codeOf(cause), messageOf(cause), address) ?? byMessage(messageOf(cause));
}

function codeOf(cause: unknown): string {
  const inner = cause instanceof AggregateError ? cause.errors[0] : cause;
  return errorCodeOf(inner) ?? "";
}

function byCode(code: string, message: string, { endpoint }: DaemonAddress): Diagnosis | null {
  switch (code) {
    case "ENOENT":
      return { problem: "the socket does not exist", hint: START };
    case "ECONNREFUSED":
      return { problem: "the connection was refused", hint: START };
    case "EACCES":
    case "EPERM":
      return {
        problem: "permission denied",
        hint: "Run `sudo usermod -aG docker $USER`, then log out and back in.",
      };
    case "ETIMEDOUT":
      return { problem: message, hint: CHECK_DAEMON };
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return {
        problem: "the host name could not be resolved",
        hint: `Check the address ${endpoint}, which comes from DOCKER_HOST or a docker context.`,
      };
    case "ENOTSOCK":
      return { problem: "the file is not a socket", hint: START };
    default:
      return isTlsCode(code) ? { problem: `TLS failed, ${message}`, hint: TLS } : null;
  }
}

/** Matches the error codes of Node's TLS module and of OpenSSL. */
function isTlsCode(code: string): boolean {
  return /^(ERR_TLS|ERR_SSL|ERR_OSSL|EPROTO|CERT_|DEPTH_ZERO|SELF_SIGNED|UNABLE_TO_)/.test(code);
}

function byMessage(message: string): Diagnosis {
  if (/HTTP request to an HTTPS server/i.test(message))
    return { problem: "it accepts only TLS connections", hint: TLS };
  return { problem: message.trim(), hint: CHECK_DAEMON };
}
