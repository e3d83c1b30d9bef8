// Types that turn a misspelled name into a short compile error. A value of the type `string` is always accepted,
// because only the run can check it.

import type { WORKLOAD_REQUESTS, Workload } from "../../workloads/registry.ts";

/** The names of a client's methods. Any name, if the client is not known. */
export type MethodsOf<Client> = [keyof Client] extends [never] ? string : keyof Client & string;

/** The keys of declared settings. Any key, if they are not declared as an object. */
export type SettingNames<Declared> = Declared extends readonly unknown[]
  ? string
  : (keyof Declared & string) | "version" | "upgrade";

type Requests = typeof WORKLOAD_REQUESTS;

/** The name of a built-in workload for which the client has all methods. */
export type WorkloadName<Given extends string, Methods extends string> = string extends Given
  ? Given
  : Given extends keyof Requests
    ? Requests[Given][number] extends Methods
      ? Given
      : `the client needs the method ${Exclude<Requests[Given][number], Methods>}`
    : keyof Requests;

/** A workload that calls only these client methods, and sees its effects in one of them or at one of these roles. */
export type WorkloadFor<Methods extends string, Roles extends string> = Workload & {
  readonly clientMethod?: Methods;
  readonly effectsAt?: Methods | Roles;
};

/** The targets that faults have in every system. A test compares them with the faults. */
export const GENERAL_TARGETS = [
  "one",
  "minority",
  "majority",
  "all",
  "leader",
  "leaders",
  "followers",
  "minority-third",
  "halves",
  "majorities-ring",
  "bridge",
  "one-way",
  "leader-minority",
  "leader-deaf",
  "link",
  "links",
  "swizzle",
  "leave",
  "join",
  "replace",
  "leader-leaves",
  "reshape",
  "rivals",
  "member",
  "next",
] as const;

type General = (typeof GENERAL_TARGETS)[number];

/** A role, one of its nodes, or a selector. */
export type TargetName<Given extends string, Roles extends string> = string extends Given
  ? Given
  : Given extends General | Roles | `${Roles}${number}` | `${Roles}.${string}`
    ? Given
    : Roles | General;
