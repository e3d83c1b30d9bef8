// The part of tar-stream that Faultline uses. The package has no types of its own.
declare module "tar-stream" {
  export function pack(): NodeJS.ReadableStream & {
    entry(header: { name: string; mode: number; mtime: Date }, content: Buffer): void;
    finalize(): void;
  };
}
