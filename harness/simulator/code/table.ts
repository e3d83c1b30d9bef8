// A *code site* is a function's entry, the start of a line, or a place next to a lock, an atomic or a channel operation.

/** The bits of {@link CodeTable.kinds}. */
export const KIND = {
  function: 1,
  /** Only these count for coverage. A line can have many. */
  line: 2,
  sync: 4,
  /** The runtime allows a stall here. */
  stallable: 8,
  /** In the program's own source, and not in a dependency. */
  own: 16,
} as const;

/** The code sites of one program, shared library, jar or folder of classes. Each column has one entry for each site. */
export interface CodeTable {
  /** Of the file's content. Equal digests mean equal tables. */
  readonly digest: string;
  /** The base name of the file. */
  readonly name: string;
  readonly runtime: "go" | "native" | "jvm";
  /** Where each site's instruction starts in the ELF file, strictly ascending. Empty for the JVM. */
  readonly offsets: Uint32Array;
  readonly kinds: Uint8Array;
  readonly lines: Uint32Array;
  /** These three are indexes into `texts`. Files are named as the compiler recorded them. */
  readonly files: Uint32Array;
  readonly functions: Uint32Array;
  /** Such as `after Unlock` or `before a channel send`. Empty unless the site is a sync site. */
  readonly remarks: Uint32Array;
  /** The first is empty. */
  readonly texts: readonly string[];
  /** Null unless goroutines can be stalled in this version of Go, on this processor. */
  readonly parking: GoParking | null;
}

/** What native/goroutines.c needs. The first three are offsets in the ELF file. */
export interface GoParking {
  /** `runtime.entersyscallblock` and `runtime.exitsyscall`, in Go's internal ABI. */
  readonly enter: number;
  readonly exit: number;
  /** The first instruction of `runtime.asyncPreempt` at which its frame is complete, and the size of that frame. */
  readonly inPreempt: number;
  readonly frameBytes: number;
  /** The offset of `locks` in the runtime's `m`. */
  readonly locksOffset: number;
}

/** Why a file has no sites. */
export interface NoSites {
  /** `foreign`: a standard library, a shell, an interpreter or the like. */
  readonly why: "foreign" | "no lines" | "unreadable";
  /** A sentence that names the file, and one that says how to build it. */
  readonly message: string;
  readonly hint: string;
}

export interface Place {
  readonly file: string;
  readonly line: number;
  readonly function: string;
  readonly remark: string;
}

export function placeOf(table: CodeTable, site: number): Place {
  const textIn = (column: Uint32Array): string => table.texts[column[site] as number] as string;
  return {
    file: textIn(table.files),
    line: table.lines[site] as number,
    function: textIn(table.functions),
    remark: textIn(table.remarks),
  };
}

/** Tests whether a site's file or function contains the text, or else matches it as a regular expression. */
export function focusOn(table: CodeTable, pattern: string | undefined): (site: number) => boolean {
  if (pattern === undefined) return () => true;
  const expression = expressionOf(pattern);
  const matches = table.texts.map((it) => it.includes(pattern) || expression.test(it));
  return (site) =>
    Boolean(matches[table.files[site] as number] || matches[table.functions[site] as number]);
}

/** Names such as `(*store).cas` and `*.go` are no regular expressions. Their `*` stands for any text. */
function expressionOf(pattern: string): RegExp {
  try {
    return new RegExp(pattern);
  } catch {
    return new RegExp(pattern.replace(/[^\w*]/g, "\\$&").replaceAll("*", ".*"));
  }
}
