// Reads the stacks that Go, the JVM and gdb print.

/** A call in a thread's stack. */
export interface Call {
  readonly name: string;
  /** Absent without debug information. */
  readonly file?: string;
  readonly line?: number;
  /** Whether it is part of the language's runtime or standard library, or of a dependency. */
  readonly isInLibrary: boolean;
}

export interface DumpedThread {
  /** As the runtime says it, such as `chan receive`. Empty if it says nothing. */
  readonly state: string;
  readonly waitsForLock: boolean;
  /** Innermost first. */
  readonly calls: readonly Call[];
}

const GO_LIBRARY = new RegExp(
  `^(?:${[
    "runtime|internal|sync|syscall|os|io|bufio|net|time|context|crypto",
    "encoding|compress|database|log|fmt|reflect|iter|unique",
  ].join("|")})[./]`,
);

/** The goroutines in the traceback of a Go program. */
export function goroutinesIn(dump: string): readonly DumpedThread[] {
  const blocks = dump.matchAll(
    /^goroutine [1-9]\d* [^[\n]*\[(.*?)[,\]].*\n((?:.+\n\t.+\n|\.\.\..*\n)+)/gm,
  );
  return [...blocks].map(([, state = "", body = ""]) => ({
    state,
    waitsForLock: /Mutex|^semacquire/.test(state),
    calls: [...body.matchAll(/^(.+)\(.*\)\n\t(.+):(\d+)/gm)].map(
      ([, name = "", file = "", line]) => ({
        name,
        file,
        line: Number(line),
        isInLibrary: GO_LIBRARY.test(name) || /@v\d|\/vendor\//.test(file),
      }),
    ),
  }));
}

/** The threads in the dump of a JVM, without those that run no Java code. */
export function javaThreadsIn(dump: string): readonly DumpedThread[] {
  const blocks = dump.matchAll(/^".*\n +java\.lang\.Thread\.State: (.+)\n((?:\t.+\n)+)/gm);
  return [...blocks].map(([, state = "", body = ""]) => ({
    state,
    waitsForLock:
      state.startsWith("BLOCKED") || /parking to wait .*Lock(?:\$\w*Sync)?\)/.test(body),
    calls: [...body.matchAll(/^\tat (.+)\((?:.*\/)?(.+?)(?::(\d+))?\)$/gm)].map(
      ([, name = "", file = "", line]) => ({
        name,
        ...(line && { file, line: Number(line) }),
        isInLibrary: /^(?:javax?|jdk|sun|com\.sun|kotlinx?|scala|clojure|io\.netty)\./.test(name),
      }),
    ),
  }));
}

const NATIVE_LIBRARY_FILE =
  /^\/rustc\/|^library\/|\/\.cargo\/|^\/usr\/(?:include|lib)\/|^\.\.?\/(?:sysdeps|nptl|csu|misc|io|posix|libio|stdlib)\//;
const NATIVE_LIBRARY_NAME = /^(?:\?\?|_|<?(?:std|core|alloc|tokio|mio|parking_lot\w*)::)/;
const LOCK = /mutex.*lock|rwlock|lock_contended|lock_slow|lll_lock_wait/i;

/** The threads in the output of gdb's `thread apply all bt`. */
export function nativeThreadsIn(dump: string): readonly DumpedThread[] {
  return [...dump.matchAll(/^Thread \d+ .*\n((?:.+\n)+)/gm)].map(([, body = ""]) => {
    const lines = body.matchAll(
      /^#\d+ +(?:0x\w+ in )?(.+) \((?:\.\.\.)?\)(?: at (.+):(\d+)|( from .+))?$/gm,
    );
    const calls = [...lines].map(([, name = "", file, line, library]) => ({
      name,
      ...(file && { file, line: Number(line) }),
      isInLibrary: file
        ? NATIVE_LIBRARY_FILE.test(file)
        : library !== undefined || NATIVE_LIBRARY_NAME.test(name),
    }));
    const ownAt = calls.findIndex((it) => !it.isInLibrary);
    const inner = ownAt === -1 ? calls : calls.slice(0, ownAt);
    return { state: "", waitsForLock: inner.some(({ name }) => LOCK.test(name)), calls };
  });
}
