import { relative, sep } from "node:path";
import ts from "typescript";
import { compiledEntry } from "../../node/compiled-entry.ts";

const ENTRY = compiledEntry("harness/api/index.d.ts");
const PARTS = compiledEntry("harness/api/parts.d.ts");

/** docs/api.md: all that `import ... from "faultline"` gives, as its docstrings say it. */
export function apiPage(): string {
  const program = ts.createProgram([ENTRY, PARTS], { module: ts.ModuleKind.NodeNext });
  const checker = program.getTypeChecker();
  const entriesOf = (path: string): readonly Entry[] => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    if (!module) throw new Error(`${path} exports nothing`);
    return checker
      .getExportsOfModule(module)
      .map((symbol) => entryOf(symbol, checker))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  };
  const entries = entriesOf(ENTRY);
  const parts = entriesOf(PARTS)
    .filter(({ isValue }) => isValue)
    .map(({ name, said }) => `| \`${name}\` | ${withoutLinks(firstSentence(said))} |`);
  const section = (title: string, isValue: boolean): string =>
    [`## ${title}`, ...entries.filter((it) => it.isValue === isValue).map(({ text }) => text)].join(
      "\n\n",
    );
  return `${[INTRODUCTION, section("Functions and values", true), section("Types", false), `${PARTS_INTRODUCTION}\n${parts.join("\n")}`].join("\n\n")}\n`;
}

const INTRODUCTION = `# What \`import ... from "faultline"\` gives

[Faultline in your own tests](in-your-tests.md) shows how these parts go together. This page is made of the docstrings in the source:
\`npx vitest run harness/api/api-page -u\` writes it anew.`;

const PARTS_INTRODUCTION = `## Parts

\`import { mix, random } from "faultline/parts"\` gives what the workloads that come with Faultline are made of, for those who write a whole \`Workload\`
or \`Checker\`; the folders in \`workloads/\` are the examples.

| | |
|---|---|`;

interface Entry {
  readonly name: string;
  readonly isValue: boolean;
  /** Its docstring, without tags. */
  readonly said: string;
  readonly text: string;
}

function entryOf(exported: ts.Symbol, checker: ts.TypeChecker): Entry {
  const { name } = exported;
  const isAlias = (exported.flags & ts.SymbolFlags.Alias) !== 0;
  const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
  const declarations = (symbol.declarations ?? []).filter(isOurs);
  const code = declarations.map((it) => codeOf(it).replace(/^export (declare )?/, "")).join("\n");
  const said = ts.displayPartsToString(symbol.getDocumentationComment(checker));
  const tags = symbol.getJsDocTags(checker).map(tagText);
  const words = [said, tags.join("\n")].filter((text) => text !== "").map(withoutLinks);
  return {
    name,
    said,
    isValue: (symbol.flags & ts.SymbolFlags.Value) !== 0,
    text: [`### \`${name}\``, ...words, `\`\`\`ts\n${code}\n\`\`\``].join("\n\n"),
  };
}

function tagText({ name, text = [] }: ts.JSDocTagInfo): string {
  const words = ts.displayPartsToString([...text]);
  return name === "param" ? `- ${words.replace(/^(\w+)/, "`$1`:")}` : `- *${name}* ${words}`;
}

function isOurs(declaration: ts.Declaration): boolean {
  return !relative(".", declaration.getSourceFile().fileName).includes(`node_modules${sep}`);
}

/** Of a value, the whole statement that declares it. */
function codeOf(declaration: ts.Declaration): string {
  const statement = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  return statement.getText();
}

function firstSentence(said: string): string {
  return /^.+?(?:\.(?= |$)|$)/.exec(said.replace(/\s+/g, " "))?.[0] ?? "";
}

function withoutLinks(text: string): string {
  return text.replace(/\{@link (\w+) ?\}/g, "`$1`");
}
