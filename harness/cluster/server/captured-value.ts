import { type Runtime, Session } from "node:inspector";

/** The inspector can exchange objects with this code only through a global. */
const SLOT = "faultlineCapturedValue";

/**
 * The value of a variable that a function uses from its enclosing scopes, or undefined. It asks V8's inspector, which
 * responds synchronously within a thread and opens no port.
 */
export function capturedValue(closure: object, name: string): unknown {
  const slot: { readonly closure: object; value?: unknown } = { closure };
  const session = new Session();
  session.connect();
  const ask = <Response>(method: string, params: object): Response | undefined => {
    let response: Response | undefined;
    session.post(`Runtime.${method}`, params, (_, it) => {
      response = it as Response | undefined;
    });
    return response;
  };
  const membersOf = (object: Runtime.RemoteObject | undefined) => {
    const params = { objectId: object?.objectId, ownProperties: true };
    const members = ask<Runtime.GetPropertiesReturnType>("getProperties", params);
    return [...(members?.result ?? []), ...(members?.internalProperties ?? [])];
  };
  Reflect.set(globalThis, SLOT, slot);
  try {
    const remote = ask<Runtime.EvaluateReturnType>("evaluate", { expression: `${SLOT}.closure` });
    const variable = membersOf(
      membersOf(remote?.result).find((it) => it.name === "[[Scopes]]")?.value,
    )
      .filter(({ value }) => value?.description !== "Global")
      .flatMap(({ value }) => membersOf(value))
      .find((it) => it.name === name);
    const functionDeclaration = `function () { ${SLOT}.value = this; }`;
    ask("callFunctionOn", { objectId: variable?.value?.objectId, functionDeclaration });
    return slot.value;
  } finally {
    Reflect.deleteProperty(globalThis, SLOT);
    session.disconnect();
  }
}
