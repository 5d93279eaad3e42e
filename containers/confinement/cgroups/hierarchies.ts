import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { type Disk, DiskError } from "../../../platform/mod.ts";

/** What a container's limits and figures need. */
export const wantedControllers = ["cpu", "cpuacct", "memory", "pids", "hugetlb"] as const;
/** Cgroup v2 controls devices by eBPF. A JVM ignores the limits of v1 unless cpuset is mounted beside them. */
const version1Controllers = [...wantedControllers, "devices", "cpuset"] as const;
export type Controller = typeof version1Controllers[number];

/** One tree of cgroups. Version 1 has one for each controller, or for a few. */
export interface Hierarchy {
  readonly controllers: readonly Controller[];
  /** The directory below which cgroups may be made. */
  readonly base: string;
}

export interface Hierarchies {
  readonly version: 1 | 2 | null;
  readonly hierarchies: readonly Hierarchy[];
  /** Where other runtimes make cgroups of the same paths, which go with ours. */
  readonly others: readonly string[];
  readonly notes: readonly string[];
}

const limitsNeedRights =
  "pods run without limits of CPU and memory. Limits need root, or cgroup v2 and a systemd user " +
  "manager, which a login by ssh or at the console starts";
/** The leaf for a cluster's own processes in a cgroup that is delegated to the cluster: pods go beside it. */
export const componentsCgroup = "sauropod-components";
/** Where the processes go that were in a cgroup which is to hand its controllers down; the name that others use, too. */
const evacuated = "init";

interface CgroupMount {
  readonly version: 1 | 2;
  readonly at: string;
  /** Names of controllers among them. */
  readonly options: readonly string[];
}

/** The cgroup mounts in the text of /proc/PID/mountinfo, each hierarchy once. */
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

/** Finds out which cgroups there are, and where this process may make some below `name`. */
export async function findHierarchies(disk: Disk, name: string): Promise<Hierarchies> {
  const mountinfo = await textOf(disk, "/proc/self/mountinfo");
  if (mountinfo === null) return none("Cgroups need Linux, and there is no /proc here: pods run without limits");
  const mounts = cgroupMounts(mountinfo);
  const unified = mounts.find(({ version }) => version === 2);
  if (unified !== undefined) {
    const offered = controllersIn(await textOf(disk, `${unified.at}/cgroup.controllers`) ?? "");
    // The hybrid layout keeps an empty version 2 beside version 1: what limits containers is where memory and CPU are.
    if (offered.includes("memory") || offered.includes("cpu")) return await findV2(disk, unified.at, name);
  }
  return await findV1(disk, mounts, name);
}

function none(...notes: string[]): Hierarchies {
  return { version: null, hierarchies: [], others: [], notes };
}

async function findV1(disk: Disk, mounts: readonly CgroupMount[], name: string): Promise<Hierarchies> {
  const hierarchies: Hierarchy[] = [];
  const refused: string[] = [];
  const others: string[] = [];
  for (const { version, at, options } of mounts) {
    const controllers = version === 2 ? [] : version1Controllers.filter((each) => options.includes(each));
    if (controllers.length === 0) others.push(at);
    else if (await canCreate(disk, `${at}/${name}`)) hierarchies.push({ controllers, base: at });
    else refused.push(at);
  }
  if (hierarchies.length === 0 && refused.length === 0) {
    return none("No cgroups are mounted at /sys/fs/cgroup: pods run without limits of CPU and memory");
  }
  if (hierarchies.length === 0) return none(`No cgroup can be made in ${refused.join(", ")}: ${limitsNeedRights}`);
  const notes = refused.map((at) => `No cgroup can be made in ${at}: the limits of its controllers are not enforced`);
  notes.push(...missingControllers(hierarchies.flatMap((each) => each.controllers)));
  return { version: 1, hierarchies, others, notes };
}

async function findV2(disk: Disk, mount: string, name: string): Promise<Hierarchies> {
  const own = /^0::(.*)$/m.exec(await textOf(disk, "/proc/self/cgroup") ?? "")?.[1] ?? "/";
  // From the top down: as root that is the top, as a user the first cgroup that systemd has handed down.
  const parts = own.split("/").filter((each) => each !== "" && each !== "..");
  const ancestors = [mount, ...parts.map((_, i) => [mount, ...parts.slice(0, i + 1)].join("/"))];
  for (const base of parts.at(-1) === componentsCgroup ? ancestors.slice(-2, -1) : ancestors) {
    if (!await canCreate(disk, `${base}/${name}`)) continue;
    const offered = controllersIn(await textOf(disk, `${base}/cgroup.controllers`) ?? "");
    const controllers = wantedControllers.filter((each) => offered.includes(each));
    if (!await enableControllers(disk, base, controllers)) {
      return none(`The cgroup ${base} cannot enable controllers for its children: ${limitsNeedRights}`);
    }
    // Version 2 counts CPU time everywhere.
    const notes = missingControllers(
      [...controllers, "cpuacct"],
      controllersIn(await textOf(disk, `${mount}/cgroup.controllers`) ?? ""),
    );
    return { version: 2, hierarchies: [{ controllers, base }], others: [], notes };
  }
  return none(`No cgroup can be made in ${mount}: ${limitsNeedRights}`);
}

/**
 * A sentence for each kind of limit that does not hold. Huge pages are left out: few pods ask for them, and systemd never
 * delegates their controller.
 * @param held what the machine has, and perhaps keeps from this user
 */
export function missingControllers(present: readonly string[], held: readonly string[] = []): string[] {
  const what = {
    cpu: "CPU limits and requests do not hold",
    cpuacct: "CPU time of pods is not counted",
    memory: "memory limits do not hold",
    pids: "the number of a pod's processes is not limited",
  };
  return Object.entries(what).filter(([each]) => !present.includes(each)).map(([each, effect]) => {
    if (!held.includes(each)) return `The kernel offers no cgroup controller ${each} here: ${effect}`;
    return `systemd hands the cgroup controller ${each} down to no user here: ${effect}. ` +
      "Delegate=yes below [Service] in /etc/systemd/system/user@.service.d/delegate.conf changes that, from the next login";
  });
}

/** Lets cgroups below `directory` have these controllers. False: the kernel refuses. */
export async function enableControllers(
  disk: Disk,
  directory: string,
  controllers: readonly Controller[],
): Promise<boolean> {
  const words = controllers.map((each) => `+${each}`).join(" ");
  const file = `${directory}/cgroup.subtree_control`;
  if (await tryWrite(disk, file, words)) return true;
  // A container's own top, or a service's cgroup: what runs in it must move down first, for only leaves hold processes.
  const pids = await textOf(disk, `${directory}/cgroup.procs`) ?? "";
  if (!await allowed(disk.mkdir(`${directory}/${evacuated}`))) return false;
  for (const pid of pids.split("\n").filter((each) => each !== "" && each !== "0")) {
    await tryWrite(disk, `${directory}/${evacuated}/cgroup.procs`, pid);
  }
  return await tryWrite(disk, file, words);
}

/** The directory may be there already, and another user's: root's clusters have one of the same name. */
async function canCreate(disk: Disk, directory: string): Promise<boolean> {
  const open = () => disk.open(`${directory}/cgroup.procs`, {});
  return await allowed(disk.mkdir(directory).then(open).then((file) => file.close()));
}

async function tryWrite(disk: Disk, path: string, text: string): Promise<boolean> {
  return await allowed(write(disk, path, text));
}

async function allowed(work: Promise<void>): Promise<boolean> {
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

/** Into a file of the kernel's: one write, which is a command. */
export async function write(disk: Disk, path: string, text: string): Promise<void> {
  const file = await disk.open(path, {});
  try {
    await file.writeAt(0, utf8(text));
  } finally {
    file.close();
  }
}

/** Null when it cannot be read. */
export async function textOf(disk: Disk, path: string): Promise<string | null> {
  try {
    return fromUtf8(await disk.readFile(path));
  } catch (error) {
    if (error instanceof DiskError) return null; // also ENODEV, of a cgroup that is removed while it is read
    throw error;
  }
}
