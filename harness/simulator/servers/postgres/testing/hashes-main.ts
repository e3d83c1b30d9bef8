import { bankHunt, digestOf } from "./bank.ts";

/** Prints a line of JSON for each of the given seeds. Two processes must print the same lines, in any order of seeds. */
const run = await bankHunt("postgres", ["transfer", "transfer", "deposit", "work"]);
for (const seed of process.argv.slice(2).map(Number))
  process.stdout.write(`${JSON.stringify({ seed, ...digestOf(await run(seed)) })}\n`);
