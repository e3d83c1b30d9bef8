import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { SerialQueue } from "../../../cluster/common/serial-queue.ts";

/**
 * Runs a program and resolves to its stdout. Programs run one at a time, in call order.
 * @throws Error with the command and its stderr, if it cannot be started or exits with a nonzero status.
 */
export function run(file: string, args: readonly string[], input = ""): Promise<string> {
  return queue.take(() => runInShell([file, ...args], input));
}

const queue = new SerialQueue();

/**
 * A persistent shell. It starts programs much faster than Node does, which halves the time to set up a partition on a
 * busy machine.
 */
let shell: ChildProcessWithoutNullStreams | null = null;

/** Printed on both streams after a program's output, followed by the exit code. */
const MARK = "--- faultline: exit code";
const END_OF_INPUT = "--- faultline: end of input";

function runInShell(command: readonly string[], input: string): Promise<string> {
  const { stdin, stdout, stderr } = runningShell();
  return new Promise((resolve, reject) => {
    const texts = { output: "", errors: "" };
    const finish = (settle: () => void): void => {
      for (const stream of [stdout, stderr]) {
        stream.removeAllListeners("data");
        stream.removeAllListeners("close");
      }
      settle();
    };
    const check = (): void => {
      const output = ended(texts.output);
      const errors = ended(texts.errors);
      if (output === null || errors === null) return;
      if (output.code === 0) finish(() => resolve(output.text));
      else finish(() => reject(failure(command, `exited with ${output.code}`, errors.text)));
    };
    stdout.on("data", (chunk: string) => {
      texts.output += chunk;
      check();
    });
    stderr.on("data", (chunk: string) => {
      texts.errors += chunk;
      check();
    });
    stdout.once("close", () => {
      shell = null;
      finish(() =>
        reject(failure(command, "was interrupted because its shell exited", texts.errors)),
      );
    });
    stdin.write(scriptOf(command, input));
  });
}

function runningShell(): ChildProcessWithoutNullStreams {
  if (shell) return shell;
  shell = spawn("sh", [], { stdio: "pipe" });
  shell.stdout.setEncoding("utf8");
  shell.stderr.setEncoding("utf8");
  // A shell that fails to start or exits is detected when its output closes.
  shell.on("error", () => {});
  shell.stdin.on("error", () => {});
  return shell;
}

function scriptOf(command: readonly string[], input: string): string {
  const quoted = command.map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(" ");
  const text = input === "" || input.endsWith("\n") ? input : `${input}\n`;
  return [
    `${quoted} <<'${END_OF_INPUT}'\n${text}${END_OF_INPUT}`,
    `code=$?; printf '\\n${MARK} %s\\n' $code; printf '\\n${MARK} %s\\n' $code >&2\n`,
  ].join("\n");
}

function ended(text: string): { readonly text: string; readonly code: number } | null {
  const at = text.indexOf(`\n${MARK} `);
  if (at < 0 || !text.endsWith("\n")) return null;
  return { text: text.slice(0, at), code: Number(text.slice(at + MARK.length + 2)) };
}

function failure(command: readonly string[], how: string, errors: string): Error {
  return new Error(`'${command.join(" ")}' ${how}: ${errors.trim() || "no message"}`);
}
