/** The folder in which the images of an Antithesis project have their test templates. */
export const TEMPLATES_IN_IMAGES = "/opt/antithesis/test/v1";

/** The request for a quiet period, in a program's output folder. The host removes it when the faults are healed. */
export const QUIET_FILE = "quiet";
/** The program that `ANTITHESIS_STOP_FAULTS` names. */
export const STOP_FAULTS_SCRIPT = `#!/bin/sh
case $1 in ""|*[!0-9.]*) echo "Expected a number of seconds, got '$1'" >&2; exit 2;; esac
echo "$1" > "$ANTITHESIS_OUTPUT_DIR/${QUIET_FILE}"
while [ -e "$ANTITHESIS_OUTPUT_DIR/${QUIET_FILE}" ]; do sleep 0.1; done
`;

/** Where the programs of a test template run: on this machine, or in the containers of a Compose project. */
export interface ProgramHost {
  /** The files in the template's folder and in its direct subfolders. @throws UsageError if there is no such folder. */
  list(): Promise<readonly ProgramFile[]>;
  /** Waits until the system has reported that its setup is complete. @throws HarnessError after the timeout. */
  awaitSetup?(timeoutMs: number, signal: AbortSignal): Promise<void>;
  /** @throws if the program cannot be started, or if its assertions cannot be read. */
  run(file: ProgramFile, execution: ProgramExecution): Promise<ProgramExit>;
  /** Kills every process that the programs left behind. That also happens if the controller dies. */
  close(): Promise<void>;
}

export interface ProgramFile {
  readonly path: string;
  readonly isExecutable: boolean;
  /** The container that has the file, such as `client-1`. Default: this machine. */
  readonly container?: string;
}

export interface ProgramExecution {
  /** An empty folder on this machine, which receives the program's assertions. */
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  /** Kills the program. */
  readonly signal: AbortSignal;
  onOutput(text: string): void;
  /** Resolves when the quiet period has started. */
  onQuietRequest(seconds: number): Promise<void>;
}

/** The exit status, or the signal of a crash. Null if Faultline or a fault ended the program. */
export type ProgramExit = number | string | null;
