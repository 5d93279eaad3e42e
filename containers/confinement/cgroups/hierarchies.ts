import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { writeFile } from "../../../platform/files.ts";
import { type Disk, DiskError } from "../../../platform/mod.ts";

const wantedControllers = ["cpu", "cpuacct", "memory", "pids", "hugetlb"] as const;
/** `devices` is replaced by eBPF in v2, and a JVM ignores v1 limits unless `cpuset` is mounted too. */
const version1Controllers = [...wantedControllers, "devices", "cpuset"] as const;
/** On cgroup v2, `io` counts disk traffic too. Its counterpart on v1 would be one more hierarchy for each process to join. */
const version2Controllers = [...wantedControllers, "io"] as const;
export type Controller = typeof version1Controllers[number] | typeof version2Controllers[number];

/** One cgroup hierarchy. Cgroup v1 has one per controller or group of co-mounted controllers. */
export interface Hierarchy {
  readonly controllers: readonly Controller[];
  /** The directory below which this process may create cgroups. */
  readonly base: string;
}

export interface Hierarchies {
  readonly version: 1 | 2 | null;
  readonly hierarchies: readonly Hierarchy[];
  /** The unused hierarchies. Other runtimes create the same paths in them, which are removed along with ours. */
  readonly others: readonly string[];
  readonly notes: readonly string[];
}

const limitsNeedRights =
  "pods run without limits of CPU and memory. Limits need root, or cgroup v2 and a systemd user " +
  "manager, which a login by ssh or at the console starts";
/** The leaf for a cluster's own processes inside its delegated cgroup. Pod cgroups are its siblings. */
export const componentsCgroup = "sauropod-components";
/** Processes move to this leaf so that their cgroup can enable controllers. Other runtimes use the same name. */
const evacuationCgroup = "init";

interface CgroupMount {
  readonly version: 1 | 2;
  readonly at: string;
  /** The superblock options, which include the names of the controllers. */
  readonly options: readonly string[];
}

export function cgroupMounts(mountinfo: string): CgroupMount[] {
  const mounts: CgroupMount[] = [];
  const seen = new Set<string>();
  for (const line of mountinfo.split("\n")) {
    const [left = "", right] = line.split(" - ");
    const [type, , options = ""] = right?.split(" ") ?? [];
    if (type !== "cgroup" && type !== "cgroup2") continue;
    const [, , device = "", , at = ""] = left.split(" ");
    if (seen.has(device)) continue;
    seen.add(device);
    const path = at.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8)));
    mounts.push({ version: type === "cgroup" ? 1 : 2, at: path, options: options.split(",") });
  }
  return mounts;
}

/** Detects the cgroup version, and the hierarchies in which this process may create cgroups below `name`. */
export async function findHierarchies(disk: Disk, name: string): Promise<Hierarchies> {
  const mountinfo = await readCgroupFile(disk, "/proc/self/mountinfo");
  if (mountinfo === null) {
    return noHierarchies("Cgroups need Linux, and there is no /proc here: pods run without limits");
  }
  const mounts = cgroupMounts(mountinfo);
  const unified = mounts.find(({ version }) => version === 2);
  if (unified !== undefined) {
    const availableControllers = controllersIn(await readCgroupFile(disk, `${unified.at}/cgroup.controllers`) ?? "");
    // The hybrid layout mounts an empty v2 hierarchy beside v1. The version that has the memory or CPU controller is
    // used.
    if (availableControllers.includes("memory") || availableControllers.includes("cpu")) {
      return await findV2(disk, unified.at, name);
    }
  }
  return await findV1(disk, mounts, name);
}

function noHierarchies(...notes: string[]): Hierarchies {
  return { version: null, hierarchies: [], others: [], notes };
}

async function findV1(disk: Disk, mounts: readonly CgroupMount[], name: string): Promise<Hierarchies> {
  const hierarchies: Hierarchy[] = [];
  const unwritable: string[] = [];
  const others: string[] = [];
  for (const { version, at, options } of mounts) {
    const controllers = version === 2 ? [] : version1Controllers.filter((each) => options.includes(each));
    if (controllers.length === 0) others.push(at);
    else if (await canCreate(disk, `${at}/${name}`)) hierarchies.push({ controllers, base: at });
    else unwritable.push(at);
  }
  if (hierarchies.length === 0 && unwritable.length === 0) {
    return noHierarchies("No cgroups are mounted at /sys/fs/cgroup: pods run without limits of CPU and memory");
  }
  if (hierarchies.length === 0) {
    return noHierarchies(`No cgroup can be made in ${unwritable.join(", ")}: ${limitsNeedRights}`);
  }
  const notes = unwritable.map((at) =>
    `No cgroup can be made in ${at}: the limits of its controllers are not enforced`
  );
  notes.push(...missingControllers(hierarchies.flatMap((each) => each.controllers)));
  return { version: 1, hierarchies, others, notes };
}

async function findV2(disk: Disk, mount: string, name: string): Promise<Hierarchies> {
  const ownCgroup = /^0::(.*)$/m.exec(await readCgroupFile(disk, "/proc/self/cgroup") ?? "")?.[1] ?? "/";
  // Use the highest writable ancestor: the root cgroup for root, or the one that systemd delegated to the user.
  const parts = ownCgroup.split("/").filter((each) => each !== "" && each !== "..");
  const ancestors = [mount, ...parts.map((_, i) => [mount, ...parts.slice(0, i + 1)].join("/"))];
  for (const base of parts.at(-1) === componentsCgroup ? ancestors.slice(-2, -1) : ancestors) {
    if (!await canCreate(disk, `${base}/${name}`)) continue;
    const offered = controllersIn(await readCgroupFile(disk, `${base}/cgroup.controllers`) ?? "");
    const controllers = version2Controllers.filter((each) => offered.includes(each));
    if (!await enableControllers(disk, base, controllers)) {
      return noHierarchies(`The cgroup ${base} cannot enable controllers for its children: ${limitsNeedRights}`);
    }
    // Cgroup v2 always accounts CPU time.
    const notes = missingControllers(
      [...controllers, "cpuacct"],
      controllersIn(await readCgroupFile(disk, `${mount}/cgroup.controllers`) ?? ""),
    );
    return { version: 2, hierarchies: [{ controllers, base }], others: [], notes };
  }
  return noHierarchies(`No cgroup can be made in ${mount}: ${limitsNeedRights}`);
}

/**
 * Returns one sentence for each kind of limit that cannot be enforced. Huge pages are left out, because few pods
 * request them and systemd never delegates their controller.
 * @param held the controllers that the host has, including those not delegated to this user
 */
export function missingControllers(present: readonly string[], held: readonly string[] = []): string[] {
  const consequences = {
    cpu: "CPU limits and requests do not hold",
    cpuacct: "CPU time of pods is not counted",
    memory: "memory limits do not hold",
    pids: "the number of a pod's processes is not limited",
  };
  return Object.entries(consequences).filter(([each]) => !present.includes(each)).map(([each, effect]) => {
    if (!held.includes(each)) return `The kernel offers no cgroup controller ${each} here: ${effect}`;
    return `systemd hands the cgroup controller ${each} down to no user here: ${effect}. ` +
      "Delegate=yes below [Service] in /etc/systemd/system/user@.service.d/delegate.conf changes that, from the next login";
  });
}

/** Writes `cgroup.subtree_control`, which affects the children. Returns false if the kernel refuses. */
async function enableControllers(
  disk: Disk,
  directory: string,
  controllers: readonly Controller[],
): Promise<boolean> {
  const words = controllers.map((each) => `+${each}`).join(" ");
  const file = `${directory}/cgroup.subtree_control`;
  if (await tryWrite(disk, file, words)) return true;
  // Only leaves may contain processes. In a container's root cgroup or a service's cgroup, they must first move to a
  // child.
  const pids = await readCgroupFile(disk, `${directory}/cgroup.procs`) ?? "";
  if (!await succeeds(disk.mkdir(`${directory}/${evacuationCgroup}`))) return false;
  for (const pid of pids.split("\n").filter((each) => each !== "" && each !== "0")) {
    await tryWrite(disk, `${directory}/${evacuationCgroup}/cgroup.procs`, pid);
  }
  return await tryWrite(disk, file, words);
}

/** Whether this process can create and use the cgroup, which may exist and belong to another user. */
async function canCreate(disk: Disk, directory: string): Promise<boolean> {
  const open = () => disk.open(`${directory}/cgroup.procs`, {});
  return await succeeds(disk.mkdir(directory).then(open).then((file) => file.close()));
}

async function tryWrite(disk: Disk, path: string, text: string): Promise<boolean> {
  return await succeeds(writeCgroupFile(disk, path, text));
}

async function succeeds(work: Promise<void>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (error instanceof DiskError) return false;
    throw error;
  }
}

function controllersIn(text: string): string[] {
  return text.trim().split(/\s+/);
}

/** Writes to a cgroup file in a single write(2), which the kernel treats as one command. */
export async function writeCgroupFile(disk: Disk, path: string, text: string): Promise<void> {
  await writeFile(disk, path, utf8(text), {});
}

export async function readCgroupFile(disk: Disk, path: string): Promise<string | null> {
  try {
    return fromUtf8(await disk.readFile(path));
  } catch (error) {
    if (error instanceof DiskError) return null; // includes ENODEV, if the cgroup is removed during the read
    throw error;
  }
}
