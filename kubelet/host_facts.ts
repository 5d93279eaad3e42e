import type { NodeSystemInfo } from "../api/gen/types.ts";
import { formatQuantity, parseInteger, parseMilli, quantityFromInteger } from "../api/quantity.ts";
import type { Features } from "../api/versions/mod.ts";
import type { Disk } from "../platform/mod.ts";
import { type Threshold, thresholdAmount } from "./core/eviction/thresholds.ts";
import { type NodeSize, quantitiesOf } from "./core/node_size.ts";
import { listIfPresent, readTextOrEmpty } from "./files.ts";

export interface HostFacts {
  readonly capacity: Readonly<Record<string, string>>;
  readonly info: Omit<NodeSystemInfo, "containerRuntimeVersion" | "kubeletVersion" | "kubeProxyVersion">;
}

/** The machine's size and architecture, for hosts without /proc. */
export interface MachineFacts {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly isArm: boolean;
}

const defaultMachine: MachineFacts = { cpus: 1, memoryBytes: 4 * 2 ** 30, isArm: false };

async function text(disk: Disk, path: string): Promise<string> {
  return (await readTextOrEmpty(disk, path)).trim();
}

/**
 * Reads the host's capacity and system info from /proc, /sys and /etc, with defaults for missing files.
 * @param storage a path on the disk that pods use
 */
export async function readHostFacts(disk: Disk, storage: string, fallback = defaultMachine): Promise<HostFacts> {
  const [cpuInfo, memory, release, kernel, machineId, bootId, version] = await Promise.all([
    text(disk, "/proc/cpuinfo"),
    text(disk, "/proc/meminfo"),
    text(disk, "/etc/os-release"),
    text(disk, "/proc/sys/kernel/osrelease"),
    text(disk, "/etc/machine-id"),
    text(disk, "/proc/sys/kernel/random/boot_id"),
    text(disk, "/proc/version"),
  ]);
  const cpus = cpuInfo.match(/^processor\s*:/gm)?.length ?? fallback.cpus;
  const kilobytes = /^MemTotal:\s+(\d+) kB/m.exec(memory)?.[1] ?? Math.floor(fallback.memoryBytes / 1024);
  const isArm = fallback.isArm || /aarch64|arm64/.test(version) || /^CPU implementer/m.test(cpuInfo);
  return {
    capacity: {
      cpu: String(cpus),
      memory: `${kilobytes}Ki`,
      "ephemeral-storage": `${Math.floor((await disk.space(storage)).totalBytes / 1024)}Ki`,
      ...await hugePages(disk),
    },
    info: {
      architecture: isArm ? "arm64" : "amd64",
      bootID: bootId,
      kernelVersion: kernel,
      machineID: machineId,
      operatingSystem: "linux",
      osImage: /^PRETTY_NAME="?([^"\n]*)"?/m.exec(release)?.[1] ?? "Linux",
      systemUUID: machineId,
    },
  };
}

/** Returns the versions that a Node reports. */
export function nodeVersions({ gitVersion }: Features, runtime: { readonly name: string; readonly version: string }) {
  const containerRuntimeVersion = `${runtime.name}://${runtime.version}`;
  return { containerRuntimeVersion, kubeletVersion: gitVersion, kubeProxyVersion: gitVersion };
}

/** Returns the field that says whether a node is rootless, in the versions that have it. */
export function userNamespaceInfo(features: Features, isRootless: boolean): Partial<NodeSystemInfo> {
  const isReported = features.has("nodesReportUserNamespace") && features.has("KubeletInUserNamespace");
  return isReported ? { runningInUserNamespace: isRootless } : {};
}

/** Returns the huge page capacity for each page size, including sizes with no pages. */
async function hugePages(disk: Disk): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  const directory = "/sys/kernel/mm/hugepages";
  for (const name of await listIfPresent(disk, directory).catch(() => [])) {
    const kilobytes = Number(/^hugepages-(\d+)kB$/.exec(name)?.[1] ?? 0);
    if (kilobytes === 0) continue;
    const pages = Number(await text(disk, `${directory}/${name}/nr_hugepages`)) || 0;
    const size = formatQuantity(quantityFromInteger(kilobytes * 1024, "BinarySI"));
    found[`hugepages-${size}`] = pages === 0 ? "0" : `${pages * kilobytes}Ki`;
  }
  return found;
}

/** Returns the resources that pods may request: the capacity less what is reserved and the eviction thresholds. */
export function allocatableOf(
  capacity: Readonly<Record<string, string>>,
  thresholds: readonly Threshold[],
  { cpuMillis, memoryBytes }: NodeSize = {},
): Record<string, string> {
  const allocatable = {
    ...capacity,
    ...quantitiesOf({
      cpuMillis: cpuMillis === undefined ? undefined : Math.max(0, parseMilli(capacity.cpu ?? "0") - cpuMillis),
      memoryBytes: memoryBytes === undefined
        ? undefined
        : Math.max(0, parseInteger(capacity.memory ?? "0") - memoryBytes),
    }),
  };
  for (const threshold of thresholds) {
    const name = { "memory.available": "memory", "nodefs.available": "ephemeral-storage" }[threshold.signal as string];
    const text = name === undefined ? undefined : capacity[name];
    if (name === undefined || text === undefined) continue;
    const total = parseInteger(text);
    const reserved = thresholdAmount(threshold, { available: total, capacity: total });
    const format = name === "memory" ? "BinarySI" : "DecimalSI";
    const left = parseInteger(allocatable[name] ?? text) - reserved;
    allocatable[name] = formatQuantity(quantityFromInteger(Math.max(0, left), format));
  }
  return allocatable;
}
