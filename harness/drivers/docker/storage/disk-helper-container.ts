import type Dockerode from "dockerode";
import { dockerRequest } from "../docker-request.ts";
import { startHelper } from "../helper-container.ts";
import type { Labels } from "../labels.ts";
import { CLOCKS_FOLDER, DISKS_FOLDER } from "./disk-helper/protocol.ts";
import { connectDiskHelper, type DiskHelperClient } from "./disk-helper-client.ts";
import { volumeMount } from "./volume-mount.ts";

export interface DiskHelperSpec {
  readonly docker: Dockerode;
  readonly image: string;
  readonly name: string;
  readonly labels: Labels;
  /** The volume that holds the clock files. */
  readonly clocks: string;
  /** Plain Docker volumes by node, or null to give each node its own file system on a loop device. */
  readonly volumes: ReadonlyMap<string, string> | null;
}

export interface DiskHelper extends DiskHelperClient {
  /** Stops the disk helper and removes its container. */
  remove(): Promise<void>;
}

/** Starts the disk helper and connects to it. It removes itself when the controller exits and its input closes. */
export async function startDiskHelper(spec: DiskHelperSpec): Promise<DiskHelper> {
  const { clocks, docker, image, labels, name, volumes } = spec;
  const program = "harness/drivers/docker/storage/disk-helper/disk-helper-main.js";
  // Podman ignores the labels of a volume that a mount creates, and the cleanup would miss it.
  await dockerRequest(
    `create volume ${clocks}`,
    docker.createVolume({ Name: clocks, Labels: { ...labels } }),
  );
  const { remove, streams } = await startHelper(docker, name, [program, name], {
    Image: image,
    Labels: labels,
    User: "0:0",
    HostConfig: {
      AutoRemove: true,
      NetworkMode: "none",
      CapDrop: ["ALL"],
      Mounts: [volumeMount(clocks, CLOCKS_FOLDER, { labels }), ...diskMounts(spec)],
      ...(volumes ? FOLDER_PRIVILEGES : LOOP_PRIVILEGES),
    },
  });
  const client = connectDiskHelper(streams);
  return {
    ...client,
    async remove() {
      client.close();
      await remove();
    },
  };
}

function diskMounts({ volumes, labels }: DiskHelperSpec): Dockerode.MountConfig {
  return [...(volumes ?? [])].map(([node, volume]) =>
    volumeMount(volume, `${DISKS_FOLDER}/${node}`, { labels }),
  );
}

/** The helper must read and modify files of any owner. */
const FOLDER_PRIVILEGES: Dockerode.HostConfig = { CapAdd: ["DAC_OVERRIDE", "FOWNER"] };

/**
 * Allows mounting, and access to loop devices only (block major 7, and misc device 237, which allocates free ones). A
 * privileged container would get more, and cannot start at all on a machine that lacks some capabilities.
 */
const LOOP_PRIVILEGES: Dockerode.HostConfig = {
  CapAdd: ["DAC_OVERRIDE", "FOWNER", "SYS_ADMIN"],
  SecurityOpt: ["apparmor=unconfined", "label=disable"],
  DeviceCgroupRules: ["b 7:* rwm", "c 10:237 rwm"],
  Binds: ["/dev:/dev"],
};
