// The part of tar-stream that Faultline uses. The package has no types of its own.
declare module "tar-stream" {
  export function extract(): NodeJS.WritableStream & {
    on(
      event: "entry",
      listener: (
        header: { name: string; size: number; type: string },
        content: NodeJS.ReadableStream,
        next: (error?: unknown) => void,
      ) => void,
    ): void;
  };
  export function pack(): NodeJS.ReadableStream & {
    entry(header: { name: string; mode: number; mtime: Date }, content: Buffer): void;
    entry(header: { name: string; mode: number; size: number }): NodeJS.WritableStream;
    finalize(): void;
  };
}
