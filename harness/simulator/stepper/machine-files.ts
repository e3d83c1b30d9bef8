// The files that describe a simulated machine. They are the same on every host, apart from the kernel's version.

import { release } from "node:os";
import { LIMITS } from "./limits.ts";
import { hostProcessor } from "./processors.ts";

export const HOME = "/faultline/home";

const KILOBYTES = LIMITS.memoryMegabytes * 1_024;
const IDLE_TICKS = "0 0 0 100000 0 0 0 0 0 0";

/** Their contents by path. @param hosts the address of each name, with the node's own first. */
export function machineFiles(
  hosts: ReadonlyMap<string, string>,
  dataFolder: string,
  processorCount: number,
): Readonly<Record<string, string>> {
  const processors = Array.from({ length: processorCount }, (_, at) => at);
  const range = processorCount === 1 ? "0" : `0-${processorCount - 1}`;
  const [[name, address] = ["", ""]] = hosts;
  const files = {
    "/etc/hosts": ["127.0.0.1 localhost", ...[...hosts].map(([host, ip]) => `${ip} ${host}`)],
    "/etc/hostname": [name],
    "/etc/resolv.conf": ["nameserver 127.0.0.1"],
    "/etc/nsswitch.conf": ["passwd", "group", "hosts", "services", "protocols"].map(
      (it) => `${it}: files`,
    ),
    "/etc/passwd": ["root:x:0:0::/root:/bin/sh", `faultline:x:1000:1000::${HOME}:/bin/sh`],
    "/etc/group": ["root:x:0:", "faultline:x:1000:"],
    "/etc/timezone": ["Etc/UTC"],
    "/etc/machine-id": [Buffer.from(name).toString("hex").padStart(32, "0").slice(-32)],
    ...prefixed("/sys/devices/system/cpu", {
      online: [range],
      possible: [range],
      present: [range],
      ...Object.assign({}, ...processors.map((at) => coreFiles(at, range))),
    }),
    ...interfaceFiles(address),
    "/sys/kernel/mm/transparent_hugepage/enabled": ["always madvise [never]"],
    "/sys/kernel/mm/transparent_hugepage/defrag": ["always defer defer+madvise madvise [never]"],
    // The stepper opens these in place of the files in /proc. native/proc-files.c adds the lines that change.
    ...prefixed("/faultline/proc", {
      ...procFiles(name, processors),
      ...prefixed("sys", SETTINGS),
      ...prefixed("net", NETWORK_FILES),
      ...prefixed("self", PROCESS_FILES),
      ...mountFiles(dataFolder),
    }),
  };
  return Object.fromEntries(
    Object.entries(files).map(([path, lines]) => [path, [...lines, ""].join("\n")]),
  );
}

type Files = Readonly<Record<string, readonly string[]>>;

function prefixed(folder: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([at, lines]) => [`${folder}/${at}`, lines]));
}

function procFiles(name: string, processors: readonly number[]): Files {
  const free = (KILOBYTES * 3) / 4;
  const memory = { MemTotal: KILOBYTES, MemFree: free, MemAvailable: free, Buffers: 0, Cached: 0 };
  return {
    cpuinfo: processors.flatMap((at) => [
      `processor\t: ${at}`,
      ...hostProcessor().describeCore(at, processors.length),
      "",
    ]),
    meminfo: Object.entries({ ...memory, SwapTotal: 0, SwapFree: 0 }).map(
      ([field, kilobytes]) => `${`${field}:`.padEnd(16)}${`${kilobytes}`.padStart(8)} kB`,
    ),
    stat: [
      `cpu  ${IDLE_TICKS}`,
      ...processors.map((at) => `cpu${at} ${IDLE_TICKS}`),
      ...["ctxt 0", "processes 1", "procs_running 1", "procs_blocked 0"],
    ],
    uptime: [],
    loadavg: ["0.00 0.00 0.00 1/1 1"],
    version: ["Linux version (simulated)"],
    cmdline: ["root=/dev/sda ro"],
    filesystems: ["nodev\tproc", "nodev\ttmpfs", "\text4"],
    swaps: ["Filename\tType\tSize\tUsed\tPriority"],
    diskstats: ["sda", "sda1"].map((disk, at) => `   8       ${at} ${disk}${" 0".repeat(17)}`),
    vmstat: [
      `nr_free_pages ${free / 4}`,
      ...zeros("nr_dirty pgpgin pgpgout pswpin pswpout pgfault pgmajfault oom_kill", " "),
    ],
    "sys/kernel/hostname": [name],
  };
}

function zeros(names: string, separator: string): readonly string[] {
  return names.split(" ").map((name) => `${name}${separator}0`);
}

/** The two lines of a protocol in /proc/net/snmp. */
function counters(protocol: string, names: string): readonly string[] {
  return [names, names.replace(/\w+/g, "0")].map((it) => `${protocol}: ${it}`);
}

const SETTINGS: Files = {
  "fs/aio-max-nr": ["1048576"],
  "fs/aio-nr": ["0"],
  "fs/file-max": ["1048576"],
  "fs/file-nr": ["1024\t0\t1048576"],
  "fs/nr_open": ["1048576"],
  "fs/pipe-max-size": ["1048576"],
  "kernel/osrelease": [release()],
  "kernel/ostype": ["Linux"],
  "kernel/pid_max": ["4194304"],
  "kernel/random/boot_id": [],
  "kernel/random/entropy_avail": ["256"],
  "kernel/random/poolsize": ["256"],
  "kernel/random/uuid": [],
  "kernel/threads-max": [`${LIMITS.threads}`],
  "net/core/somaxconn": ["4096"],
  "net/ipv4/ip_local_port_range": ["32768\t60999"],
  "net/ipv4/tcp_syncookies": ["1"],
  "vm/max_map_count": ["262144"],
  "vm/overcommit_memory": ["1"],
  "vm/swappiness": ["0"],
  "vm/zone_reclaim_mode": ["0"],
};

const PROCESS_FILES: Files = {
  limits: [],
  maps: [],
  smaps: [],
  stat: [],
  status: [],
  cgroup: ["0::/"],
  io: zeros("rchar wchar syscr syscw read_bytes write_bytes cancelled_write_bytes", ": "),
  oom_score_adj: ["0"],
  statm: ["65536 16384 0 0 0 16384 0"],
};

const SOCKETS = [
  "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
];

/** native/interfaces.c has the same interfaces and routes. */
const NETWORK_FILES: Files = {
  tcp: SOCKETS,
  tcp6: SOCKETS,
  udp: SOCKETS,
  udp6: SOCKETS,
  unix: ["Num       RefCount Protocol Flags    Type St Inode Path"],
  dev: [
    "Inter-|   Receive                                                |  Transmit",
    " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed",
    ...["    lo", "  eth0"].map((name) => `${name}:${" 0".repeat(16)}`),
  ],
  route: [
    "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT",
    "eth0 00000000 FEFF000A 0003 0 0 0 00000000 0 0 0",
    "eth0 0000000A 00000000 0001 0 0 0 0000FFFF 0 0 0",
  ].map((line) => line.replaceAll(" ", "\t")),
  netstat: [
    ...counters("TcpExt", "ListenOverflows ListenDrops"),
    ...counters("IpExt", "InOctets OutOctets"),
  ],
  snmp: [
    ...counters("Ip", "InReceives InDiscards InDelivers OutRequests OutDiscards"),
    ...counters("Tcp", "ActiveOpens PassiveOpens CurrEstab InSegs OutSegs RetransSegs InErrs"),
    ...counters("Udp", "InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors SndbufErrors"),
  ],
};

function interfaceFiles(address: string): Files {
  const bytes = address.split(".").map((it) => Number(it).toString(16).padStart(2, "0"));
  return {
    ...prefixed("/sys/class/net/lo", {
      address: ["00:00:00:00:00:00"],
      ifindex: ["1"],
      mtu: ["65536"],
      operstate: ["unknown"],
    }),
    ...prefixed("/sys/class/net/eth0", {
      address: [`02:42:${bytes.join(":")}`],
      ifindex: ["2"],
      mtu: ["1500"],
      operstate: ["up"],
    }),
  };
}

function coreFiles(core: number, allCores: string): Files {
  const [list, mask] = [[`${core}`], [(2 ** core).toString(16)]];
  const cache = (index: number, level: number, type: string, size: string): Files =>
    prefixed(`cache/index${index}`, {
      level: [`${level}`],
      type: [type],
      size: [size],
      coherency_line_size: ["64"],
      shared_cpu_list: list,
      shared_cpu_map: mask,
    });
  return prefixed(`cpu${core}`, {
    online: ["1"],
    ...prefixed("topology", {
      core_id: list,
      physical_package_id: ["0"],
      core_siblings_list: [allCores],
      thread_siblings: mask,
      thread_siblings_list: list,
    }),
    ...cache(0, 1, "Data", "32K"),
    ...cache(1, 1, "Instruction", "32K"),
    ...cache(2, 2, "Unified", "4096K"),
  });
}

function mountFiles(dataFolder: string): Files {
  const mounts = [
    { path: "/", device: "/dev/sda", mode: "ro" },
    { path: dataFolder, device: "/dev/sda1", mode: "rw" },
  ];
  const short = mounts.map(({ device, mode, path }) => `${device} ${path} ext4 ${mode} 0 0`);
  return {
    mounts: short,
    "self/mounts": short,
    "self/mountinfo": mounts.map(
      ({ device, mode, path }, at) =>
        `${at + 1} 1 8:${at} / ${path} ${mode} - ext4 ${device} ${mode}`,
    ),
  };
}
