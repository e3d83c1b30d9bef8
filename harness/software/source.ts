import type { Platform } from "./platform.ts";

/** The options of a definition that say where its programs come from. `NodeDefinition` documents them. */
export interface Software {
  readonly packages?: readonly string[] | undefined;
  readonly condaPackage?: string | undefined;
  readonly mavenArtifacts?: readonly string[] | undefined;
  readonly javaVersions?:
    | { readonly from?: number | undefined; readonly before?: number | undefined }
    | undefined;
  readonly goModule?: string | undefined;
  readonly image?: string | undefined;
  readonly program?: string | undefined;
  readonly versionCommand?: readonly string[] | undefined;
}

/** Returns what a source offers of the software, or null if the definition does not name that source. */
export type Source = (
  software: Software,
  platform: Platform,
) => CachedPackage | SystemPackage | null;

/** A package of which any number of versions can be installed, each in its own folder of the cache. */
export interface CachedPackage {
  readonly kind: "cached";
  /** The name of the source, for messages. */
  readonly source: string;
  /** The name of its folders, without the version. */
  readonly name: string;
  readonly defaultVersion: string | undefined;
  /** The program that installs it. */
  readonly tool: Tool;
  /** The program that runs it, if it is not native. */
  readonly runtime?: Runtime;
  /** Variables that its programs need, apart from PATH. */
  readonly env?: (folder: string) => Readonly<Record<string, string>>;
  /** A command that completes the folder after it is copied into an image. */
  readonly setup?: (folder: string) => readonly string[];
  /**
   * Fills `folder`, which does not exist yet.
   * @param version an exact version, or a prefix that selects the newest match.
   * @returns the exact version.
   */
  install(version: string, folder: string, run: RunTool, progress: Progress): Promise<string>;
}

/** A package that apt or Docker stores. */
export interface SystemPackage {
  readonly kind: "system";
  readonly source: string;
  has(version: string): boolean;
  install(version: string, progress: Progress): Promise<void>;
}

/** A program, and the packages that provide it. */
export interface Tool {
  readonly program: string;
  /** Added to the hint of a failed install. */
  readonly advice?: string;
  readonly debianPackage?: string;
  readonly condaPackage?: { readonly name: string; readonly version: string };
}

export interface Runtime extends Required<Pick<Tool, "program" | "condaPackage">> {
  /** Alternatives, in order of preference. */
  readonly debianPackages: readonly [string, ...string[]];
  /** The folder of a suitable program on this machine. Empty for the one in PATH, and null if there is none. */
  find(): string | null;
}

/** Runs a package's tool in a scratch folder, and returns its stdout. */
export type RunTool = (
  args: readonly string[],
  env?: Readonly<Record<string, string>>,
) => Promise<string>;

/** A version in the cache. */
export interface Installation {
  readonly version: string;
  readonly folder: string;
  readonly runtime: Runtime | undefined;
  readonly setup: readonly string[] | undefined;
  readonly env: Readonly<Record<string, string>>;
}

export interface Progress {
  readonly onProgress: (message: string) => void;
  readonly signal: AbortSignal;
}
