import { defineSettings, integer, type SettingType } from "../../harness/system/settings.ts";
import type { Settings } from "../../harness/system/system.ts";

/** The settings of a server. Reading ignores other keys, because `with` lets a user add settings. */
export function defineServerSettings<Of extends Readonly<Record<string, SettingType<unknown>>>>(
  server: string,
  types: Of,
): ReturnType<typeof defineSettings<Of>> {
  const { list, read } = defineSettings(server, types);
  const own = (given: Settings): Settings =>
    Object.fromEntries(Object.entries(given).filter(([name]) => Object.hasOwn(types, name)));
  return { list, read: (given) => read(own(given)) };
}

const VERSION = {
  initial: "installed",
  expected: "a version, such as 1.7.3",
  read: (text: string) => text,
} satisfies Omit<SettingType<string>, "summary">;

/** Settings for servers of which several versions can be installed. */
export const VERSION_SETTINGS = {
  version: {
    ...VERSION,
    summary:
      "the server version: installed, a version that `doctor` has installed, or an image tag",
  },
  upgrade: { ...VERSION, summary: "the version that the `upgrade` fault installs" },
};

const DEFAULT = "default";

/** An option of the server itself, under its own name. The server validates the value. */
export function tuning(summary: string, ...stress: readonly string[]): SettingType<string> {
  const read = (text: string) => (/^[\w.]+$/.test(text) ? text : undefined);
  return { summary, stress, read, initial: DEFAULT, expected: `a value such as ${stress[0]}` };
}

/** A number from which a definition derives options that must fit each other. Null leaves those options alone. */
export function timing(
  summary: string,
  range: Parameters<typeof integer>[2],
  ...stress: readonly string[]
): SettingType<number | null> {
  const { expected, read } = integer(0, summary, range);
  return {
    ...tuning(summary, ...stress),
    expected,
    read: (it) => (it === DEFAULT ? null : read(it)),
  };
}

/** Those of the `tuning` options that have a value. In their names, the server's own separator replaces each dash. */
export function tunedValues(
  options: object,
  settings: Settings,
  separator = "-",
): Readonly<Record<string, string | number>> {
  const entries = Object.keys(options).flatMap((name) => {
    const text = settings[name] ?? DEFAULT;
    const value = /^\d{1,15}$/.test(text) ? Number(text) : text;
    return text === DEFAULT ? [] : [[name.replaceAll("-", separator), value]];
  });
  return Object.fromEntries(entries);
}

/** The {@link tunedValues} as `name=value`. */
export function tunedOptions(
  options: object,
  settings: Settings,
  separator = "-",
): readonly string[] {
  return Object.entries(tunedValues(options, settings, separator)).map((entry) => entry.join("="));
}
