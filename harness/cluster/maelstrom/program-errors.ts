import { UsageError } from "../../core/errors.ts";
import { shellWord } from "../../core/text/shell-word.ts";

export function programNotFound(file: string, cause?: Error): UsageError {
  return new UsageError(`The node program '${file}' does not exist.`, {
    ...(cause && { cause }),
    hint: file.includes("/")
      ? "Check the path. If the file exists, the interpreter in its first line (#!) is missing."
      : `It is not on the PATH. For a program in the current folder, write './${file}'.`,
  });
}

export function programNotExecutable(file: string, cause?: Error): UsageError {
  return new UsageError(`The node program '${file}' is not executable.`, {
    ...(cause && { cause }),
    hint: `Check that it is a file and not a folder, then run \`chmod +x ${shellWord(file)}\`.`,
  });
}
