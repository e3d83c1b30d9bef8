import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { HarnessError, UsageError } from "../../core/errors.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { unknownName } from "../../core/unknown-name.ts";
import { isProgramHere } from "../../software/software.ts";

/** One context of the user's kubeconfig. Every request goes through `kubectl`, which handles the credentials. */
export interface Kubectl {
  readonly context: string;
  /** Resolves to the command's output. @throws KubectlError. */
  run(args: readonly string[], input?: string): Promise<string>;
  /** Starts a command that streams, such as a watch. The caller must end it. */
  spawn(args: readonly string[]): ChildProcessWithoutNullStreams;
}

export class KubectlError extends HarnessError {
  /** The reason in the API server's status, such as `NotFound`. Null if kubectl printed none. */
  readonly reason: string | null;

  constructor(context: string, args: readonly string[], stderr: string) {
    const command = `kubectl --context ${shellWord(context)} ${args.slice(0, 3).join(" ")}`;
    super(`'${command}' failed: ${stderr.trim().split("\n").at(-1)}`, {
      hint: `Check the cluster with: kubectl --context ${shellWord(context)} get --raw /readyz`,
    });
    this.reason = /^Error from server \((\w+)\)/m.exec(stderr)?.[1] ?? null;
  }
}

const TIMEOUT_MS = 60_000;

/** @throws UsageError if kubectl is missing, or if the context is not given or not in the kubeconfig. */
export async function connectKubectl(context: string | undefined): Promise<Kubectl> {
  if (!isProgramHere("kubectl"))
    throw new UsageError("Faultline needs kubectl to reach Kubernetes, and it is not in PATH", {
      hint: "Install it: https://kubernetes.io/docs/tasks/tools/",
    });
  const kubectl = kubectlFor(context ?? "");
  const known = (await kubectl.run(["config", "get-contexts", "--output=name"]))
    .split("\n")
    .filter(Boolean);
  if (!context)
    throw new UsageError("Kubernetes needs --context. Faultline never uses the current context", {
      hint:
        known.length > 0
          ? `Add --context NAME. Your kubeconfig has: ${known.join(", ")}.`
          : "Your kubeconfig has no contexts. Set KUBECONFIG, and add --context NAME.",
    });
  if (!known.includes(context)) throw unknownName("Kubernetes context", context, known);
  return kubectl;
}

function kubectlFor(context: string): Kubectl {
  const start: Kubectl["spawn"] = (args) => {
    // In its own process group, kubectl survives Ctrl-C, after which Faultline still has faults to heal.
    const child = spawn("kubectl", [`--context=${context}`, ...args], { detached: true });
    child.on("error", (error) => child.stderr.emit("data", error.message));
    child.stdin.on("error", () => {});
    return child;
  };
  const run: Kubectl["run"] = (args, input = "") =>
    new Promise((resolve, reject) => {
      const child = start(args);
      const texts = { stdout: "", stderr: "" };
      for (const name of ["stdout", "stderr"] as const)
        child[name].setEncoding("utf8").on("data", (chunk: string) => {
          texts[name] += chunk;
        });
      const timer = setTimeout(() => {
        child.kill("SIGKILL");
        reject(new KubectlError(context, args, `no response within ${TIMEOUT_MS / 1_000} s`));
      }, TIMEOUT_MS);
      child.once("close", (code) => {
        clearTimeout(timer);
        if (code === 0) resolve(texts.stdout);
        else reject(new KubectlError(context, args, texts.stderr));
      });
      child.stdin.end(input);
    });
  return { context, run, spawn: start };
}
