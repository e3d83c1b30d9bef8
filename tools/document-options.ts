import { readFileSync, writeFileSync } from "node:fs";
import type { Plugin } from "vite";
import { HUNT_OPTIONS } from "../harness/options/hunt-options.ts";
import { defaultTextOf, type Table } from "../harness/options/option.ts";
import { RUN_OPTIONS } from "../harness/options/run-options.ts";

const TABLES: Record<string, Table> = { "run-options": RUN_OPTIONS, "hunt-options": HUNT_OPTIONS };
/** A property of a table in a declaration file, with the comment of an earlier build. */
const PROPERTY = /^(?: {4}\/\*\*.*\*\/\n)?( {4}(\w+):)/gm;

/** Copies the help of each option into the type declarations, so that editors show it. */
export function documentOptions(): Plugin {
  return {
    name: "document-options",
    closeBundle() {
      for (const [name, table] of Object.entries(TABLES)) {
        const file = `dist/harness/options/${name}.d.ts`;
        const text = readFileSync(file, "utf8").replace(PROPERTY, (whole, property, key) => {
          const option = table[key];
          if (option === undefined) return whole;
          const help = option.help.replace(/^./, (letter) => letter.toUpperCase());
          const usual = defaultTextOf(option);
          return `    /** ${help}.${usual ? ` Default: ${usual}.` : ""} */\n${property}`;
        });
        writeFileSync(file, text);
      }
    },
  };
}
