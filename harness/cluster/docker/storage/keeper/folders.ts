/** Where the disk helper mounts the disks, one folder per node. */
export const DISKS_FOLDER = "/faultline-disks";
/** Where the disk helper and the nodes mount the libfaketime files, one file per node. */
export const CLOCKS_FOLDER = "/faultline-clocks";
