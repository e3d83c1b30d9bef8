import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import type { Command } from "../command.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { outputWritten, print } from "../output.ts";
import { startServer } from "../serve/server.ts";

const flagsSchema = z.object({
  results: z.string(),
  host: z.string().min(1),
  port: z.number().int().min(0).max(65_535),
});

export const serveCommand: Command = {
  builder: (yargs) =>
    yargs
      .positional("results", {
        describe: "the results folder (the --out of your runs)",
        type: "string",
        default: "results",
      })
      .option("port", {
        describe: "port to listen on; 0 picks a free port",
        default: 8_080,
        requiresArg: true,
      })
      .option("host", {
        describe:
          "address to listen on; any address other than loopback exposes all runs to the network",
        default: "127.0.0.1",
        requiresArg: true,
      })
      .example("$0 serve", "http://127.0.0.1:8080")
      .example("$0 serve results --port 0", "listen on a free port"),
  handler: async (argv) => {
    const parsed = flagsSchema.safeParse(argv);
    if (!parsed.success)
      throw new UsageError(
        parsed.error.issues
          .map(({ path, message }) => `--${path.join(".")}: ${message}`)
          .join("; "),
        { hint: "Run faultline serve --help to see all flags." },
      );
    await serve(parsed.data);
  },
};

async function serve(options: z.infer<typeof flagsSchema>): Promise<void> {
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
