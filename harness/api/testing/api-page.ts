import { relative, sep } from "node:path";
import ts from "typescript";
import { compiledEntry } from "../../node/compiled-entry.ts";

const ENTRY = compiledEntry("harness/api/index.d.ts");
const PARTS = compiledEntry("harness/api/parts.d.ts");

/** Generates docs/api.md from the docstrings of the public exports. */
export function apiPage(): string {
  const program = ts.createProgram([ENTRY, PARTS], { module: ts.ModuleKind.NodeNext });
  const checker = program.getTypeChecker();
  const exportsOf = (path: string): readonly ts.Symbol[] => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    if (!module) throw new Error(`${path} exports nothing`);
    return checker.getExportsOfModule(module).filter((it) => !isUndocumented(it));
  };
  const entriesOf = (symbols: readonly ts.Symbol[]): readonly Entry[] =>
    symbols.map((symbol) => entryOf(symbol, checker)).sort((a, b) => (a.name < b.name ? -1 : 1));
  const entries = entriesOf(exportsOf(ENTRY));
  const parts = entriesOf(exportsOf(PARTS))
    .filter(({ isValue }) => isValue)
    .map(({ name }) => `\`${name}\``);
  const section = (title: string, isValue: boolean): string =>
    [`## ${title}`, ...entries.filter((it) => it.isValue === isValue).map(({ text }) => text)].join(
      "\n\n",
    );
  return `${[INTRODUCTION, section("Functions and values", true), section("Types", false), PARTS_INTRODUCTION, parts.join(", ")].join("\n\n")}\n`;
}

const INTRODUCTION = `# API reference

[Faultline in your own tests](in-your-tests.md) shows how to use the exports of \`faultline\`. Your editor shows the types that
these declarations refer to.

<!-- Generated. To update: npm run build && npx vitest run api-page --update -->`;

const PARTS_INTRODUCTION = `## Parts

\`faultline/parts\` exports the building blocks of the built-in workloads. Use them to write a complete \`Workload\` or
\`Checker\`: \`import { mix, random } from "faultline/parts"\`. Your editor shows the docstring of each, and the folders in \`workloads/\` have examples.`;

interface Entry {
  readonly name: string;
  readonly isValue: boolean;
  readonly text: string;
}

function entryOf(exported: ts.Symbol, checker: ts.TypeChecker): Entry {
  const { name } = exported;
  const symbol = resolved(exported, checker);
  const declarations = (symbol.declarations ?? []).filter(isOwnSource);
  const code = declarations.map((it) => codeOf(it).replace(/^export (declare )?/, "")).join("\n");
  const docstring = ts.displayPartsToString(symbol.getDocumentationComment(checker));
  const tags = symbol.getJsDocTags(checker).map(tagText);
  const words = [docstring, tags.join("\n")].filter((text) => text !== "").map(withoutLinks);
  return {
    name,
    isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0 && !isTypeOnly(exported),
    text: [`### \`${name}\``, ...words, `\`\`\`ts\n${code}\n\`\`\``].join("\n\n"),
  };
}

/** A class that is exported with `export type` cannot be constructed. */
function isTypeOnly({ declarations = [] }: ts.Symbol): boolean {
  return declarations.some(ts.isTypeOnlyImportOrExportDeclaration);
}

function resolved(symbol: ts.Symbol, checker: ts.TypeChecker): ts.Symbol {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

function isUndocumented({ declarations = [] }: ts.Symbol): boolean {
  return declarations.some(
    (it) => ts.isExportSpecifier(it) && /@(deprecated|internal)/.test(it.getFullText()),
  );
}

function tagText({ name, text = [] }: ts.JSDocTagInfo): string {
  const words = ts.displayPartsToString([...text]);
  return name === "param" ? `- ${words.replace(/^(\w+)/, "`$1`:")}` : `- *${name}* ${words}`;
}

function isOwnSource(declaration: ts.Declaration): boolean {
  return !relative(".", declaration.getSourceFile().fileName).includes(`node_modules${sep}`);
}

/** For a variable, returns the whole statement that declares it. */
function codeOf(declaration: ts.Declaration): string {
  const statement = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  return statement.getText();
}

function withoutLinks(text: string): string {
  return text.replace(/\{@link (\w+) ?\}/g, "`$1`");
}
