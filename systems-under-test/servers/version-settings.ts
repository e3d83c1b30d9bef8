import type { SettingType } from "../kit/settings.ts";

const VERSION = {
  initial: "installed",
  expected: "a version, such as 1.7.3",
  read: (text: string) => text,
} satisfies Omit<SettingType<string>, "summary">;

/** Settings for servers that have a `versionedPackage` or a public image. */
export const VERSION_SETTINGS = {
  version: {
    ...VERSION,
    summary: "the server version: installed, a conda-forge version, or a tag of the public image",
  },
  upgrade: { ...VERSION, summary: "the version that the `upgrade` fault installs" },
};
