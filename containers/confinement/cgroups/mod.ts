import { type Disk, DiskError } from "../../../platform/mod.ts";
import { maxCgroupNameBytes } from "../limits.ts";
import { cgroupV1Dialect, cgroupV2Dialect } from "./dialects.ts";
import { applySettings, type CgroupDeps, type GroupContext, openGroup, removeEmptyCgroup } from "./group.ts";
import { findHierarchies, readCgroupFile, writeCgroupFile } from "./hierarchies.ts";
import { type Cgroup, CgroupError, type CgroupResources, type Cgroups, type CgroupStats } from "./types.ts";

export { cpuPeriodMicros, cpuQuotaMicros, cpuShares, hugePageFileSize } from "./conversions.ts";
export type { CgroupDeps } from "./group.ts";
export * from "./types.ts";
export { podCgroup, qosCgroup, qosResources } from "./layout.ts";

/** The top-level cgroup, which contains all that Sauropod creates. */
const defaultRoot = "sauropod";

/** If this user cannot create cgroups, they enforce nothing and `notes` says why. All paths must lie below `root`. */
export async function openCgroups(deps: CgroupDeps, root: string = defaultRoot): Promise<Cgroups> {
  const { version, hierarchies, others, notes } = await findHierarchies(deps.disk, root);
  if (version === null) return noCgroups(notes);
  const bases = [...hierarchies.map(({ base }) => base), ...others];
  const context: GroupContext = {
    ...deps,
    found: { version, hierarchies, others, notes },
    dialect: version === 1 ? cgroupV1Dialect : cgroupV2Dialect,
    pageSizes: hierarchies.some(({ controllers }) => controllers.includes("hugetlb")) ? await pageSizes(deps.disk) : [],
  };
  /** The v2 cgroups whose `cgroup.subtree_control` has been written. There is about one per pod. */
  const controllersEnabled = new Set<string>();

  async function createCgroup(path: string, resources: CgroupResources): Promise<void> {
    if (version === 2) await enableControllersAbove(context, path, controllersEnabled);
    await Promise.all(hierarchies.map(async ({ base, controllers }) => {
      await deps.disk.mkdir(`${base}/${path}`);
      if (controllers.includes("cpuset")) await fillCpuset(deps.disk, base, path);
    }));
    await applySettings(context, path, resources, true);
  }

  function forget(path: string): void {
    for (const each of controllersEnabled) {
      if (each === path || each.startsWith(`${path}/`)) controllersEnabled.delete(each);
    }
  }

  function open(path: string): Cgroup {
    const group = openGroup(context, validatedPath(path, root));
    return {
      ...group,
      async remove() {
        forget(path);
        await group.remove();
      },
    };
  }

  return {
    version,
    notes,
    open,
    async create(path, resources) {
      const group = open(path);
      try {
        await createCgroup(path, resources);
      } catch (error) {
        if (!(error instanceof DiskError || error instanceof CgroupError)) throw error;
        // Another process may have just removed an empty ancestor, and its enabled controllers with it.
        for (const ancestor of ancestorPaths(path)) controllersEnabled.delete(ancestor);
        await createCgroup(path, resources);
      }
      return group;
    },
    async removeTree(path) {
      const group = open(path);
      await group.kill();
      await group.remove();
      for (const above of ancestorPaths(path).reverse()) {
        const emptied = await Promise.all(bases.map((base) => removeEmptyCgroup(deps.disk, `${base}/${above}`)));
        if (emptied.includes(false)) break;
        controllersEnabled.delete(above);
      }
    },
  };
}

async function enableControllersAbove(
  context: GroupContext,
  path: string,
  controllersEnabled: Set<string>,
): Promise<void> {
  const { disk, found } = context;
  for (const { base, controllers } of found.hierarchies) {
    for (const above of ancestorPaths(path)) {
      if (controllersEnabled.has(above)) continue;
      await disk.mkdir(`${base}/${above}`);
      await writeCgroupFile(
        disk,
        `${base}/${above}/cgroup.subtree_control`,
        controllers.map((each) => `+${each}`).join(" "),
      );
      controllersEnabled.add(above);
    }
  }
}

/** Returns the ancestors of a path: `a` and `a/b` for `a/b/c`. */
function ancestorPaths(path: string): string[] {
  const parts = path.split("/");
  return parts.slice(1).map((_, index) => parts.slice(0, index + 1).join("/"));
}

/** Validates a cgroup path. It contains names that users chose, and must not lead out of `root`. */
function validatedPath(path: string, root: string): string {
  const parts = path.split("/");
  const isName = (part: string) => part !== "" && part !== "." && part !== ".." && part.length <= maxCgroupNameBytes;
  if (parts[0] === root && parts.every(isName)) return path;
  throw new CgroupError(`${JSON.stringify(path)} is not the path of a cgroup below ${root}`);
}

/** Lists the host's huge page sizes, converting `hugepages-2048kB` to `2Mi`. */
async function pageSizes(disk: Disk): Promise<string[]> {
  const names = await disk.list("/sys/kernel/mm/hugepages").catch(() => []);
  return names.flatMap((name) => {
    const kibibytes = Number(/^hugepages-(\d+)kB$/.exec(name)?.[1] ?? 0);
    if (kibibytes === 0) return [];
    if (kibibytes % 1024 ** 2 === 0) return [`${kibibytes / 1024 ** 2}Gi`];
    return [kibibytes % 1024 === 0 ? `${kibibytes / 1024}Mi` : `${kibibytes}Ki`];
  });
}

/**
 * Initialises the cpusets along `path`. A new cgroup v1 cpuset has no CPUs or memory nodes and accepts no process, so
 * each one copies its parent's values and sets `cgroup.clone_children` for later children.
 */
async function fillCpuset(disk: Disk, base: string, path: string): Promise<void> {
  const read = async (directory: string, file: string) =>
    (await readCgroupFile(disk, `${directory}/${file}`) ?? "").trim();
  if (await read(`${base}/${path}`, "cpuset.cpus") !== "") return;
  let parent = base;
  for (const name of path.split("/")) {
    const directory = `${parent}/${name}`;
    // `cpuset.cpus` is written last, because concurrent callers take it as the sign that the cpuset is ready.
    for (const file of ["cpuset.mems", "cpuset.cpus"]) {
      if (await read(directory, file) === "") {
        await writeCgroupFile(disk, `${directory}/${file}`, await read(parent, file));
      }
    }
    await writeCgroupFile(disk, `${directory}/cgroup.clone_children`, "1");
    parent = directory;
  }
}

/** Returns a no-op implementation for hosts without usable cgroups. It enforces no limits and reports no statistics. */
function noCgroups(notes: readonly string[]): Cgroups {
  const emptyStats: CgroupStats = {
    cpuNanoseconds: null,
    cpuPeriods: null,
    cpuThrottledPeriods: null,
    cpuThrottledNanoseconds: null,
    memoryUsageBytes: null,
    memoryWorkingSetBytes: null,
    memoryRssBytes: null,
    memoryCacheBytes: null,
    memorySwapBytes: null,
    pageFaults: null,
    majorPageFaults: null,
    pids: null,
    disks: [],
  };
  const open = (path: string): Cgroup => ({
    version: null,
    path,
    directories: [],
    update: () => Promise.resolve(),
    stats: () => Promise.resolve(emptyStats),
    oomKills: () => Promise.resolve(0),
    pids: () => Promise.resolve([]),
    kill: () => Promise.resolve(),
    remove: () => Promise.resolve(),
  });
  return {
    version: null,
    notes,
    open,
    create: (path) => Promise.resolve(open(path)),
    removeTree: () => Promise.resolve(),
  };
}
