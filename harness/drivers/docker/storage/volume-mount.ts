import type Dockerode from "dockerode";
import type { Labels } from "../labels.ts";

/** For `HostConfig.Mounts`. If the volume does not exist, Docker creates it with these labels. */
export function volumeMount(
  volume: string,
  target: string,
  { labels = {}, readOnly = false }: { readonly labels?: Labels; readonly readOnly?: boolean } = {},
): Dockerode.MountSettings {
  return {
    Type: "volume",
    Source: volume,
    Target: target,
    ReadOnly: readOnly,
    // Docker must not copy the image's files into the volume or change its permissions.
    VolumeOptions: {
      NoCopy: true,
      Labels: { ...labels },
      DriverConfig: { Name: "local", Options: {} },
    },
  };
}
