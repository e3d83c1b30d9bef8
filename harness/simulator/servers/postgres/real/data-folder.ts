import {
  chownSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
} from "node:fs";

/** The first connection to a database creates a cache file in its folder, so an unchanged folder has unchanged files. */
const DATABASE_FOLDER = /^\/base\/\d+$/;

/** The files and folders of a tree, by name. A file is null. */
type Tree = ReadonlyMap<string, Tree | null>;

/** A working copy of a template folder. A reset copies only what has changed, which is a few of a thousand files. */
export class DataFolder {
  readonly path: string;
  readonly #template: string;
  readonly #tree: Tree;
  /** The server's user, if it is not this process's. */
  readonly #owner: { readonly uid: number; readonly gid: number } | null;

  /** @param parent a folder that the server's user owns. */
  constructor(template: string, parent: string) {
    const { gid, uid } = statSync(parent);
    this.path = `${parent}/data`;
    this.#template = template;
    this.#tree = treeOf(template);
    this.#owner = uid === process.getuid?.() ? null : { uid, gid };
  }

  reset(): void {
    this.#resetFolder("", this.#tree);
  }

  #resetFolder(folder: string, tree: Tree): void {
    const path = this.path + folder;
    const changedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs;
    if (changedMs === 0 && DATABASE_FOLDER.test(folder)) return;
    if (changedMs === undefined) {
      mkdirSync(path, { mode: 0o700 });
      this.#handOver(path);
    }
    for (const name of readdirSync(path))
      if (!tree.has(name)) rmSync(`${path}/${name}`, { recursive: true });
    for (const [name, children] of tree)
      if (children === null) this.#resetFile(`${folder}/${name}`);
      else this.#resetFolder(`${folder}/${name}`, children);
    if (DATABASE_FOLDER.test(folder)) utimesSync(path, 0, 0);
  }

  /** A copy gets the modification time zero, so any write shows. */
  #resetFile(file: string): void {
    const path = this.path + file;
    if (statSync(path, { throwIfNoEntry: false })?.mtimeMs === 0) return;
    // Some file systems write a file to the disk at once if it is truncated and filled again.
    rmSync(path, { force: true });
    copyFileSync(this.#template + file, path);
    utimesSync(path, 0, 0);
    this.#handOver(path);
  }

  #handOver(path: string): void {
    if (this.#owner) chownSync(path, this.#owner.uid, this.#owner.gid);
  }
}

function treeOf(folder: string): Tree {
  return new Map(
    readdirSync(folder, { withFileTypes: true }).map((entry) => [
      entry.name,
      entry.isDirectory() ? treeOf(`${folder}/${entry.name}`) : null,
    ]),
  );
}
