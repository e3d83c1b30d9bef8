// Finds the methods of a client without running its code. A run is planned before any node exists, and a client that
// is opened without a node may throw later, or retry forever.

import { type AnyNode, parseExpressionAt } from "acorn";
import { capturedValue } from "./captured-value.ts";
import type { ServerClients } from "./server-client.ts";

/** Among the names of methods, this stands for any that the source does not show. */
export const UNKNOWN_METHODS = "*";
const UNKNOWN = [UNKNOWN_METHODS];
/** Ends the search in a recursive function. */
const MAX_DEPTH = 16;

interface Scope {
  readonly owner: object;
  /** The value of `this`. */
  readonly self: unknown;
  /** The parameters and the body, without the insides of nested functions. */
  readonly nodes: readonly AnyNode[];
  readonly depth: number;
}

const found = new WeakMap<ServerClients, readonly string[]>();

/** The methods of a class, or of what `open` returns. They may include {@link UNKNOWN_METHODS}. */
export function clientMethodsOf(clients: ServerClients): readonly string[] {
  const names =
    found.get(clients) ??
    ("open" in clients
      ? (clients.methods ?? returnedBy(clients.open, clients, 0))
      : ofClass(clients));
  found.set(clients, names);
  return names;
}

/** Only the methods that every `return` has are certain. */
function returnedBy(owner: unknown, self: unknown, depth: number): readonly string[] {
  if (typeof owner !== "function") return UNKNOWN;
  const syntax = syntaxOf(owner);
  if (!syntax || !("params" in syntax)) return UNKNOWN;
  const nodes = [...syntax.params, syntax.body].flatMap(nodesIn);
  const results = syntax.expression
    ? [syntax.body]
    : nodes.flatMap((it) => (it.type === "ReturnStatement" ? (it.argument ?? []) : []));
  return commonTo(results.map((it) => ofExpression(it, { owner, self, nodes, depth })));
}

function commonTo(lists: readonly (readonly string[])[]): readonly string[] {
  if (lists.length === 0) return UNKNOWN;
  return lists
    .flat()
    .map((name) => (lists.every((it) => it.includes(name)) ? name : UNKNOWN_METHODS));
}

function ofExpression(node: AnyNode, scope: Scope): readonly string[] {
  const depth = scope.depth + 1;
  if (depth > MAX_DEPTH) return UNKNOWN;
  const of = (inner: AnyNode) => ofExpression(inner, { ...scope, depth });
  if (node.type === "AwaitExpression") return of(node.argument);
  if (node.type === "ConditionalExpression")
    return commonTo([of(node.consequent), of(node.alternate)]);
  if (node.type === "ObjectExpression")
    return node.properties.flatMap((it) => {
      if (it.type === "SpreadElement") return of(it.argument);
      if (it.value.type === "Literal") return [];
      return it.computed || /Conditional|Logical/.test(it.value.type) ? UNKNOWN : nameOf(it.key);
    });
  if (node.type === "NewExpression") return ofInstance(outerValue(node.callee, scope));
  if (node.type === "CallExpression") {
    const { callee } = node;
    const self = callee.type === "MemberExpression" ? outerValue(callee.object, scope) : undefined;
    if (/^(?:Object\.(?:assign|freeze)|Promise\.resolve)$/.test(nameOf(callee)))
      return node.arguments.flatMap(of);
    return returnedBy(outerValue(callee, scope), self, depth);
  }
  return ofVariable(node, scope, of);
}

function ofVariable(
  node: AnyNode,
  scope: Scope,
  of: (node: AnyNode) => readonly string[],
): readonly string[] {
  const name = nameOf(node);
  const values = scope.nodes.flatMap((it) =>
    it.type === "VariableDeclarator" && nameOf(it.id) === name ? (it.init ?? []) : [],
  );
  const mayChange = scope.nodes.some(
    (it) =>
      (it.type === "AssignmentExpression" && nameOf(it.left).split(".")[0] === name) ||
      (it.type === "CallExpression" && it.arguments.some((given) => nameOf(given) === name)),
  );
  const shared = values.length > 0 ? undefined : outerValue(node, scope);
  const names = shared ? functionsOf(shared) : commonTo(values.map(of));
  return mayChange ? [...names, ...UNKNOWN] : names;
}

/** The value of a name such as `Client` or `clients.connect` that is defined outside the function. */
function outerValue(node: AnyNode | undefined, scope: Scope): unknown {
  if (node?.type === "ThisExpression") return scope.self;
  if (node?.type === "Identifier") return capturedValue(scope.owner, node.name);
  // Compilers write the call of an import as `(0, module.name)()`.
  if (node?.type === "SequenceExpression") return outerValue(node.expressions.at(-1), scope);
  if (node?.type !== "MemberExpression" || node.computed) return undefined;
  return Object(outerValue(node.object, scope))[nameOf(node.property)];
}

/** A constructor can add methods. */
function ofInstance(made: unknown): readonly string[] {
  if (typeof made !== "function" || syntaxOf(made)?.type !== "ClassExpression") return UNKNOWN;
  const names = ofClass(made);
  const assignments = chainOf(made)
    .join()
    .matchAll(
      /assign\(this\b|\bthis\[\w+\] = |^\s*(?:this\.)?(read|write|cas|delete|scan|readReplica) = /gm,
    );
  return [...assignments].every(([, name = ""]) => names.includes(name))
    ? names
    : [...names, ...UNKNOWN];
}

/** Fields such as `read = async () => {}` are not on the prototype. */
function ofClass(made: object): readonly string[] {
  const fields = chainOf(made).flatMap((each) => {
    const syntax = syntaxOf(each);
    return (syntax?.type === "ClassExpression" ? syntax.body.body : []).flatMap((it) =>
      it.type === "PropertyDefinition" &&
      !it.static &&
      it.key.type === "Identifier" &&
      it.value &&
      "params" in it.value
        ? it.key.name
        : [],
    );
  });
  return [
    ...chainOf(Reflect.get(made, "prototype")).flatMap(Object.getOwnPropertyNames),
    ...fields,
  ];
}

/** The names of an object's own and inherited functions. */
export function functionsOf(value: unknown): readonly string[] {
  return chainOf(value)
    .flatMap((it) => Object.entries(Object.getOwnPropertyDescriptors(it)))
    .flatMap(([name, it]) => (typeof it.value === "function" ? name : []));
}

function chainOf(value: unknown): readonly object[] {
  if (!value || value === Object.prototype || value === Function.prototype) return [];
  return [value, ...chainOf(Object.getPrototypeOf(value))];
}

/** Undefined for a native or bound function. */
function syntaxOf(code: object): AnyNode | undefined {
  const source = Function.prototype.toString.call(code);
  const options = {
    ecmaVersion: "latest",
    checkPrivateFields: false,
    allowImportExportEverywhere: true,
  } as const;
  for (const text of [`{ it: ${source} }`, `{ ${source} }`])
    try {
      const object = parseExpressionAt(text, 0, options);
      const [member] = object.type === "ObjectExpression" ? object.properties : [];
      if (member?.type === "Property") return member.value;
    } catch {
      // Only the second text fits a method.
    }
  return undefined;
}

function nodesIn(node: AnyNode): readonly AnyNode[] {
  if ("params" in node) return [];
  const children = Object.values(node)
    .flat()
    .filter((it) => typeof it?.type === "string");
  return [node, ...children.flatMap(nodesIn)];
}

function nameOf(node: AnyNode): string {
  if (node.type === "MemberExpression") return `${nameOf(node.object)}.${nameOf(node.property)}`;
  if (node.type === "Literal") return String(node.value);
  return node.type === "Identifier" ? node.name : `${node.type} ${node.start}`;
}
