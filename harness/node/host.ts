import { settingsOrExit } from "./host-process.ts";
import type { ProgramFactory } from "./program.ts";
import { hostOnStdio } from "./stdio-host.ts";
import { hostOnTcp } from "./tcp-host.ts";

/**
 * Runs a node program in this process, over stdio or TCP depending on its settings.
 * @param createByzantine the program to run instead while the node is Byzantine. Default: none.
 */
export function host(createHonest: ProgramFactory, createByzantine?: ProgramFactory): void {
  const settings = settingsOrExit();
  const createProgram = (settings.isByzantine && createByzantine) || createHonest;
  if (settings.tcp === null) hostOnStdio(createProgram, settings);
  else hostOnTcp(createProgram, settings, settings.tcp);
}
