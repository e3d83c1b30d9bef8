import { integer, text } from "../../options/kinds.ts";
import { option, type ValuesOf } from "../../options/option.ts";
import { flagsOf } from "../../options/parse-options.ts";
import type { Command } from "../command.ts";
import { declareFlags } from "../flags.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { outputWritten, print } from "../output.ts";
import { startServer } from "../serve/server.ts";

const FLAGS = {
  results: option(text("a path"), "the results folder (the --out of your runs)", {
    isPositional: true,
    default: "results",
  }),
  port: option(integer(0, 65_535), "port to listen on; 0 picks a free port", { default: 8_080 }),
  host: option(
    text("an address"),
    "address to listen on; any address other than loopback exposes all runs to the network",
    { default: "127.0.0.1" },
  ),
};

export const serveCommand: Command = {
  builder: (yargs) =>
    declareFlags(yargs, FLAGS)
      .example("$0 serve", "http://127.0.0.1:8080")
      .example("$0 serve results --port 0", "listen on a free port"),
  handler: (argv) => serve(flagsOf("serve")(FLAGS, argv)),
};

async function serve(options: ValuesOf<typeof FLAGS>): Promise<void> {
  const server = await startServer(options);
  const interrupts = listenForInterrupts(() => {}, "");
  try {
    print(`${server.url}\n`);
    await outputWritten();
    await new Promise<void>((resolve) => {
      interrupts.signal.addEventListener("abort", () => resolve(), { once: true });
    });
  } finally {
    await server.close();
    interrupts.stop();
  }
}
