import { fileURLToPath } from "node:url";
import { defineFault, defineSystem, httpClient } from "../index.ts";

type Node = { readonly url: string };

export const ids = defineSystem({
  name: "ids",
  count: 2,
  command: ["node", fileURLToPath(new URL("../fixtures/forgetful-ids.cjs", import.meta.url))],
  client: httpClient({ generate: () => ({ path: "/" }) }),
});

export const put = (path: string) => (node: Node) => fetch(`${node.url}${path}`, { method: "PUT" });
export const isForgetful = async (node: Node) =>
  (await (await fetch(`${node.url}/state`)).json()) === true;

export const forgetful = defineFault({
  name: "forgetful",
  inject: put("/forgetful"),
  verify: isForgetful,
  heal: put("/well"),
});
