declare module "undici/lib/dispatcher/agent.js" {
  // biome-ignore lint/style/noDefaultExport: it describes a CommonJS module.
  export { Agent as default } from "undici";
}
