import { type AnyNode, type Identifier, type Literal, parse } from "acorn";
import { namesIn, type Uses, usesIn } from "./references.ts";

/** Replaces the keyword in `import()` and `import.meta`. It has the same length, so columns stay the same. */
export const IMPORT = "$mport";
/** A global that gives the `import()` of a file to code that the file creates from a string. */
export const IMPORT_FROM = "$mportFrom";
/** The imported name that stands for a module's namespace object. */
export const NAMESPACE = "*";

const DEFAULT = "$default";
const EXPORT_DEFAULT = /export(?:\s|\/\*.*?\*\/|\/\/.*?\n)+default/sy;
const FUNCTION_HEAD = /(?:async\s+)?function\s*\*?/y;

/** A name in another module. `request` is an index into {@link ModuleShape.requests}. */
export interface Imported {
  readonly request: number;
  readonly name: string;
}

/** What a module imports and exports. */
export interface ModuleShape {
  readonly requests: readonly { readonly specifier: string; readonly offset: number }[];
  /** By local name. */
  readonly imports: ReadonlyMap<string, Imported>;
  /** A number is an index into the module's own getters. */
  readonly exports: ReadonlyMap<string, number | Imported>;
  /** The requests of `export *`. */
  readonly stars: readonly number[];
  readonly hasTopLevelAwait: boolean;
}

export interface Rewritten {
  /** Has the lines of the source, except that a module has one more in front. */
  readonly code: string;
  /** The edits that move the columns after them. */
  readonly shifts: readonly Edit[];
}

type Edit = readonly [start: number, end: number, text: string];

/** Routes the `import()` calls of a CommonJS file to {@link IMPORT}. @throws acorn's SyntaxError. */
export function rewriteScript(source: string, file: string): Rewritten {
  const program = parse(source, { ecmaVersion: "latest", sourceType: "commonjs" });
  return applied(source, editsOf(usesIn(program, source, new Set()), file));
}

/**
 * Node.js can neither evaluate an ES module again nor free it, so a module becomes the body of a function. That function
 * returns a setter of the imports and a generator. The generator's first step passes the getters of the exports to its
 * argument, and its second step runs the module. Each import is a call of a getter, so bindings are live and cycles work.
 * @throws acorn's SyntaxError.
 */
export function rewriteModule(source: string, file: string): Rewritten & ModuleShape {
  // Node.js 20 still accepts the old keyword of import attributes.
  const current = source.replace(/(?<=\.json["'] +)assert(?= *\{)/g, "with  ");
  const program = parse(current, { ecmaVersion: "latest", sourceType: "module" });
  const found = new Declarations(source);
  for (const node of program.body) if (node.type === "ImportDeclaration") found.addImports(node);
  for (const node of program.body) found.add(node);
  const { edits, exports, imports, locals, requests, stars } = found;
  const uses = usesIn(program, source, new Set(imports.keys()));
  const { code, shifts } = applied(source, [...edits, ...editsOf(uses, file)]);
  const { hasTopLevelAwait } = uses;
  const names = [...imports.keys()].join();
  const head = `"use strict";${names && `let ${names};`}return [$$$=>{[${names}]=$$$},${hasTopLevelAwait ? "async " : ""}function*(){arguments[0]([${locals.map((it) => `()=>${it}`)}]);yield;`;
  const shape = { requests, imports, exports, stars, hasTopLevelAwait };
  return { ...shape, shifts, code: `${head}\n${code}\n}]` };
}

/** Collects the import and export statements of a module, and the edits that remove them. */
class Declarations {
  readonly edits: Edit[] = [];
  readonly requests: ModuleShape["requests"][number][] = [];
  readonly imports = new Map<string, Imported>();
  readonly exports = new Map<string, number | Imported>();
  readonly stars: number[] = [];
  readonly locals: string[] = [];
  readonly #source: string;
  readonly #statements = new Map<AnyNode, { request: number }[]>();

  constructor(source: string) {
    this.#source = source;
  }

  /** Comes first, because a module may export a name above the line that imports it. */
  addImports(node: AnyNode & { type: "ImportDeclaration" }): void {
    const bindings = node.specifiers.map((it) => {
      const whole = it.type === "ImportDefaultSpecifier" ? "default" : NAMESPACE;
      const binding = {
        request: 0,
        name: it.type === "ImportSpecifier" ? nameOf(it.imported) : whole,
      };
      this.imports.set(it.local.name, binding);
      return binding;
    });
    this.#statements.set(node, bindings);
  }

  add(node: AnyNode): void {
    if (node.type === "ExportDefaultDeclaration") return void this.#addDefault(node);
    if (!/^(Import|Export\w+)Declaration$/.test(node.type)) return;
    const from = "source" in node ? (node.source as Literal | null) : null;
    const request = this.requests.length;
    if (from) this.requests.push({ specifier: String(from.value), offset: from.start });
    for (const binding of this.#statements.get(node) ?? []) binding.request = request;
    if (node.type === "ExportAllDeclaration") {
      if (node.exported) this.exports.set(nameOf(node.exported), { request, name: NAMESPACE });
      else this.stars.push(request);
    } else if (node.type === "ExportNamedDeclaration") {
      for (const { exported, local } of node.specifiers)
        if (from) this.exports.set(nameOf(exported), { request, name: nameOf(local) });
        else this.#export(nameOf(exported), nameOf(local));
      const { declaration } = node;
      if (declaration) {
        const declared = "declarations" in declaration ? declaration.declarations : [declaration];
        for (const name of declared.flatMap(({ id }) => namesIn(id))) this.#export(name, name);
        return void this.#blank(node.start, declaration.start);
      }
    }
    this.#blank(node.start, node.end);
  }

  #addDefault({ declaration, end, start }: AnyNode & { type: "ExportDefaultDeclaration" }): void {
    const endOf = (pattern: RegExp, from: number): number =>
      from + (Object.assign(pattern, { lastIndex: from }).exec(this.#source)?.[0].length ?? 0);
    const body = endOf(EXPORT_DEFAULT, start);
    const id = /Declaration$/.test(declaration.type) && "id" in declaration && declaration.id;
    this.#export("default", id ? id.name : DEFAULT);
    this.#blank(start, body);
    if (id) return;
    if (declaration.type === "FunctionDeclaration") {
      const at = endOf(FUNCTION_HEAD, declaration.start);
      this.edits.push([at, at, ` ${DEFAULT}`]);
      return;
    }
    // The property gives an anonymous class or function the name "default".
    const last = this.#source[end - 1] === ";" ? end - 1 : end;
    this.edits.push([body, body, `const {default:${DEFAULT}}={default:`], [last, last, "};"]);
  }

  #export(name: string, local: string): void {
    this.exports.set(name, this.imports.get(local) ?? this.locals.push(local) - 1);
  }

  #blank(start: number, end: number): void {
    this.edits.push([start, end, `;${this.#source.slice(start + 1, end).replace(/./g, " ")}`]);
  }
}

function nameOf(node: Identifier | Literal): string {
  return node.type === "Identifier" ? node.name : String(node.value);
}

function editsOf({ keywords, quotedKeywords, references }: Uses, file: string): readonly Edit[] {
  const quoted = `${IMPORT_FROM}(${[...Buffer.from(file)]})`;
  return [
    ...keywords.map((at): Edit => [at, at + IMPORT.length, IMPORT]),
    ...quotedKeywords.map((at): Edit => [at, at + IMPORT.length, quoted]),
    ...references.map(({ node: { end, name, start }, position }): Edit => {
      const texts = {
        plain: `${name}()`,
        shorthand: `${name}:${name}()`,
        constructor: `(${name}())`,
      };
      return [start, end, texts[position]];
    }),
  ];
}

function applied(source: string, edits: readonly Edit[]): Rewritten {
  const sorted = edits.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]);
  const parts = sorted.flatMap(([start, , text], at) => [
    source.slice(sorted[at - 1]?.[1] ?? 0, start),
    text,
  ]);
  return {
    code: parts.join("") + source.slice(sorted.at(-1)?.[1] ?? 0),
    shifts: sorted.filter(([start, end, text]) => text.length !== end - start),
  };
}

/** The column of the source that a column of the rewritten code came from. Lines and columns count from 0. */
export function originalColumn(
  source: string,
  shifts: readonly Edit[],
  line: number,
  column: number,
): number {
  let lineStart = 0;
  for (let count = 0; count < line; count++) lineStart = source.indexOf("\n", lineStart) + 1;
  let offset = lineStart + column;
  for (const [start, end, text] of shifts) {
    if (start < lineStart || start > offset) continue;
    if (offset <= start + text.length) return start - lineStart;
    offset -= text.length - (end - start);
  }
  return offset - lineStart;
}
