// Writes and reads the structures of native/protocol.h that configure a stepper and frame its turns.

import { constants } from "node:os";
import type { Boot } from "../../core/faults/machine-effects.ts";
import type { StepperPolicy } from "../../core/plans/stepper-policy.ts";
import type { Ending } from "../engine/incarnation.ts";
import { watchdogSeconds } from "../engine/watchdog.ts";
import { LIMITS } from "./limits.ts";
import { type Frame, type Report, wordOfIp, words } from "./protocol.ts";

const NS_PER_US = 1_000;
/** The stepper's own clock when the run starts. Programs see their uptime instead. */
const START_NS = 1e12;
const HOST_NAME_BYTES = 64;

interface Configuration {
  readonly seed: number;
  readonly host: string;
  readonly ip: string;
  readonly processors: number;
  readonly hasInput: boolean;
  readonly firstSendBytes: number;
  readonly recordsCalls: boolean;
  readonly policy: StepperPolicy["kernel"];
}

export function configurationOf(given: Configuration): Frame {
  const { hasInput, host, ip, processors, recordsCalls, seed } = given;
  const hostName = Buffer.alloc(HOST_NAME_BYTES);
  hostName.write(host, 0, HOST_NAME_BYTES - 1);
  const numbers = words(
    ...[seed, seed / 2 ** 32, wordOfIp(ip), processors],
    ...[LIMITS.threads, LIMITS.memoryMegabytes, watchdogSeconds() * 1_000],
    ...[Number(recordsCalls), Number(hasInput), given.firstSendBytes],
  );
  const entries = Object.entries(given.policy).map(
    ([name, value]) => ` ${name.replace(/[A-Z]/g, "_$&").toLowerCase()}=${value}`,
  );
  const data = Buffer.concat([numbers, hostName, Buffer.from(entries.join(""))]);
  return { command: "configure", id: entries.length, data };
}

export function turnOf(
  nowUs: number,
  wallOffsetMs: number,
  stalls: "nowhere" | "at new files" | "anywhere",
): Buffer {
  const data = Buffer.allocUnsafe(24);
  data.writeBigInt64LE(BigInt(START_NS + nowUs * NS_PER_US));
  data.writeBigInt64LE(BigInt(wallOffsetMs) * 1_000_000n - BigInt(START_NS), 8);
  data.writeInt32LE(Number(stalls !== "nowhere"), 16);
  data.writeInt32LE(Number(stalls === "anywhere"), 20);
  return data;
}

export function bootOf(nowUs: number, { repeatsProcessIds, uptimeMs }: Boot): Frame {
  const fields = [START_NS + nowUs * NS_PER_US, uptimeMs * 1e6, repeatsProcessIds];
  return { command: "boot", data: Buffer.from(BigInt64Array.from(fields, BigInt).buffer) };
}

/** Describes an `interrupted` report. */
export function interruptionOf({ data, id }: Report): string {
  return id === 0 ? `EINTR from ${data}` : `a short ${data}`;
}

/** Of all calls up to an `idle` report. */
export function hashOf({ data }: Report): number {
  return data.readUInt32LE(8);
}

/** How often threads have stopped since the previous `idle` report. */
export function stopsOf({ data }: Report): number {
  return data.readUInt32LE(12);
}

/** When an `idle` report wants the next turn. */
export function dueUsOf({ data }: Report): number {
  const nextNs = Number(data.readBigInt64LE());
  if (nextNs < 0) return Number.POSITIVE_INFINITY;
  return Math.min(Math.ceil((nextNs - START_NS) / NS_PER_US), 2 ** 52);
}

/** @param status as `waitpid` reports it. */
export function endingOf(status: number): Ending {
  const signal = status & 0x7f;
  const name = Object.entries(constants.signals).find(([, number]) => number === signal)?.[0];
  const how =
    signal === 0
      ? `exited with status ${status >> 8}`
      : `was ended by ${name ?? `signal ${signal}`}`;
  return { by: "itself", how };
}

const CALL_BYTES = 32;

/** Describes each `struct call_record`. The hash covers the call's time, result and data, and all earlier calls. */
export function callsIn(data: Buffer): readonly string[] {
  return Array.from({ length: data.length / CALL_BYTES }, (_, index) => {
    const at = index * CALL_BYTES;
    const name = data.toString("latin1", at + 8, data.indexOf(0, at + 8));
    return `${name} in thread ${data.readUInt32LE(at)} (hash ${data.toString("hex", at + 4, at + 8)})`;
  });
}
