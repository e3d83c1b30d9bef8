import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";

/** A folder with these executable files, for the current test. */
export function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "faultline-template-")));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  }
  return folder;
}

/** A line of SDK output. Default: a failed `always`. */
export function sdkLine(message: string, fields: object = {}): string {
  const location = { file: "main.go", begin_line: 7 };
  const failed = { assert_type: "always", hit: true, must_hit: true, condition: false };
  return JSON.stringify({ antithesis_assert: { message, location, ...failed, ...fields } });
}

/** A shell command that replaces the SDK's file with one line, as a new process of an older SDK does. */
export function writing(line: string): string {
  return `echo '${line}' > "$ANTITHESIS_SDK_LOCAL_OUTPUT"`;
}
