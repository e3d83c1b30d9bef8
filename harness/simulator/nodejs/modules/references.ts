import type { AnyNode, Identifier, Program } from "acorn";

/** A use of an imported name. */
export interface Reference {
  readonly node: Identifier;
  /** `{ name }` needs its key written out, and `new name()` needs parentheses. */
  readonly position: "plain" | "shorthand" | "constructor";
}

/** The parts of a file that depend on the module loader. */
export interface Uses {
  readonly references: readonly Reference[];
  /** The offsets of the keyword in `import()` and `import.meta`. */
  readonly keywords: readonly number[];
  /** The offsets of the keyword in the strings of `eval("import(x)")` and `Function("return import(x)")`. */
  readonly quotedKeywords: readonly number[];
  readonly hasTopLevelAwait: boolean;
}

interface Scope {
  readonly names: Set<string>;
  readonly parent: Scope | null;
  readonly isFunction: boolean;
}

const FUNCTIONS = /^(Function(Declaration|Expression)|ArrowFunctionExpression|StaticBlock)$/;
const BLOCKS =
  /^(BlockStatement|For(In|Of)?Statement|SwitchStatement|CatchClause|ClassExpression)$/;

/** Finds the uses of `imported` names that no inner declaration shadows. */
export function usesIn(program: Program, source: string, imported: ReadonlySet<string>): Uses {
  const candidates: (Reference & { readonly scope: Scope })[] = [];
  const [keywords, quotedKeywords]: [number[], number[]] = [[], []];
  const positions = new Map<AnyNode, Reference["position"]>();
  const top: Scope = { names: new Set(), parent: null, isFunction: true };
  let hasTopLevelAwait = false;
  const visit = (node: AnyNode, outer: Scope): void => {
    const { type } = node;
    if (type === "Identifier") {
      if (imported.has(node.name))
        candidates.push({ node, position: positions.get(node) ?? "plain", scope: outer });
      return;
    }
    if (type === "ImportExpression" || (type === "MetaProperty" && node.meta.name === "import"))
      keywords.push(node.start);
    else if (type === "Property" && node.shorthand) positions.set(node.value, "shorthand");
    else if (type === "NewExpression") positions.set(leftmost(node.callee), "constructor");
    else if (isAwaiting(node) && functionOf(outer) === top) hasTopLevelAwait = true;
    if (type === "NewExpression" || type === "CallExpression") {
      const code = node.arguments.at(-1);
      const isEval = /(Function|eval)\)?$/.test(source.slice(node.callee.end - 9, node.callee.end));
      if (isEval && (code?.type === "Literal" || code?.type === "TemplateLiteral"))
        for (const { index } of source.slice(code.start, code.end).matchAll(/(?<![\w.$])import\(/g))
          quotedKeywords.push(code.start + index);
    }
    const scope = scopeOf(node, outer);
    for (const key in node) {
      const child: unknown = node[key as keyof AnyNode];
      if (typeof child !== "object" || child === null || isName(node, key)) continue;
      for (const it of Array.isArray(child) ? child : [child])
        if (typeof it?.type === "string") visit(it, key === "discriminant" ? outer : scope);
    }
  };
  visit(program, top);
  const references = candidates.filter(({ node, scope }) => !declares(scope, node.name));
  return { references, keywords, quotedKeywords, hasTopLevelAwait };
}

function isAwaiting(node: AnyNode): boolean {
  if (node.type === "VariableDeclaration") return node.kind === "await using";
  return node.type === "AwaitExpression" || (node.type === "ForOfStatement" && node.await);
}

/** Whether the child under `key` is a name, and not an expression. */
function isName(node: AnyNode, key: string): boolean {
  if (key === "key" || key === "property") return !("computed" in node && node.computed);
  return key === "label" || key === "specifiers" || key === "exported" || key === "meta";
}

function leftmost(node: AnyNode): AnyNode {
  return node.type === "MemberExpression" ? leftmost(node.object) : node;
}

/** Records what `node` declares, and returns the scope of its children. */
function scopeOf(node: AnyNode, outer: Scope): Scope {
  const declare = (scope: Scope, pattern: AnyNode | null | undefined): void => {
    for (const name of namesIn(pattern)) scope.names.add(name);
  };
  if (node.type === "VariableDeclaration")
    for (const { id } of node.declarations)
      declare(node.kind === "var" ? functionOf(outer) : outer, id);
  if (node.type === "FunctionDeclaration" || node.type === "ClassDeclaration")
    declare(outer, node.id);
  const isFunction = FUNCTIONS.test(node.type);
  if (!isFunction && !BLOCKS.test(node.type)) return outer;
  const scope = { names: new Set<string>(), parent: outer, isFunction };
  if ("id" in node) declare(scope, node.id);
  if ("param" in node) declare(scope, node.param);
  if ("params" in node) for (const param of node.params) declare(scope, param);
  return scope;
}

/** The names that a binding pattern declares. */
export function namesIn(node: AnyNode | null | undefined): readonly string[] {
  if (node?.type === "Identifier") return [node.name];
  if (node?.type === "ObjectPattern") return node.properties.flatMap(namesIn);
  if (node?.type === "ArrayPattern") return node.elements.flatMap(namesIn);
  if (node?.type === "Property") return namesIn(node.value);
  if (node?.type === "AssignmentPattern") return namesIn(node.left);
  return node?.type === "RestElement" ? namesIn(node.argument) : [];
}

function functionOf(scope: Scope): Scope {
  return scope.isFunction || scope.parent === null ? scope : functionOf(scope.parent);
}

function declares(scope: Scope | null, name: string): boolean {
  return scope !== null && (scope.names.has(name) || declares(scope.parent, name));
}
