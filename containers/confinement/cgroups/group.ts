import { type Disk, DiskError, type Timers } from "../../../platform/mod.ts";
import { cgroupEmptyTimeoutMs, cgroupPollMs, maxCgroupDepth } from "../limits.ts";
import { type CgroupDialect, type CgroupFileWrite, flatKeyedValue } from "./dialects.ts";
import { type Controller, type Hierarchies, readCgroupFile, writeCgroupFile } from "./hierarchies.ts";
import { type Cgroup, CgroupError, type CgroupResources, type CgroupStats } from "./types.ts";

export interface CgroupDeps {
  readonly disk: Disk;
  readonly timers: Timers;
  /** Signals processes that need not be children of this one. Those that have exited are skipped. */
  readonly signal: (pids: readonly number[], signal: string) => Promise<void>;
}

export interface GroupContext extends CgroupDeps {
  readonly found: Hierarchies & { readonly version: 1 | 2 };
  readonly dialect: CgroupDialect;
  /** The host's huge page sizes, such as `2Mi`. */
  readonly pageSizes: readonly string[];
}

export function openGroup(context: GroupContext, path: string): Cgroup {
  const { disk, dialect, found } = context;
  const directories = found.hierarchies.map(({ base }) => `${base}/${path}`);

  function read(controller: Controller, file: string): Promise<string | null> {
    const directory = directoryOf(context, path, controller);
    return directory === null ? Promise.resolve(null) : readCgroupFile(disk, `${directory}/${file}`);
  }

  return {
    version: found.version,
    path,
    directories: found.hierarchies.map(({ base, controllers }) => ({ directory: `${base}/${path}`, controllers })),
    async update(resources) {
      const { memoryLimitBytes } = resources;
      if (memoryLimitBytes !== undefined) {
        // Cgroup v2 would accept a limit below the current usage and then OOM-kill.
        const used = Number(await read("memory", dialect.memoryUsage) ?? 0);
        if (used > memoryLimitBytes) {
          throw new CgroupError(`Cannot limit the memory of ${path} to ${memoryLimitBytes} bytes: it uses ${used}`);
        }
      }
      await applySettings(context, path, resources, false);
    },
    stats: (): Promise<CgroupStats> => dialect.stats(read),
    async oomKills() {
      return flatKeyedValue(await read("memory", dialect.memoryEvents), "oom_kill") ?? 0;
    },
    async pids() {
      const found = await Promise.all(directories.map((directory) => pidsBelow(disk, directory)));
      return [...new Set(found.flat())];
    },
    async kill() {
      if (found.version === 2 && await killByCgroupFile(disk, directories[0] ?? "")) return;
      await killBySignals(context, path);
    },
    async remove() {
      const others = found.others.map((base) => `${base}/${path}`);
      await Promise.all([...directories, ...others].map((directory) => removeDirectory(context, directory)));
    },
  };
}

function directoryOf({ found }: GroupContext, path: string, controller: Controller): string | null {
  // Cgroup v2 accounts CPU time without a controller.
  const hierarchy = found.version === 2
    ? found.hierarchies[0]
    : found.hierarchies.find(({ controllers }) => controllers.includes(controller));
  return hierarchy === undefined ? null : `${hierarchy.base}/${path}`;
}

/** Writes in order within a hierarchy and concurrently across them. Settings of missing controllers are skipped. */
export async function applySettings(
  context: GroupContext,
  path: string,
  resources: CgroupResources,
  isNew: boolean,
): Promise<void> {
  const settings = context.dialect.settings(resources, isNew, context.pageSizes);
  await Promise.all(context.found.hierarchies.map(async ({ base, controllers }) => {
    for (const setting of settings) {
      if (controllers.includes(setting.controller)) await applySetting(context.disk, `${base}/${path}`, setting);
    }
  }));
}

async function applySetting(disk: Disk, directory: string, { file, value, tolerate }: CgroupFileWrite): Promise<void> {
  try {
    await writeCgroupFile(disk, `${directory}/${file}`, value);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    if (tolerate === "refused" || (tolerate === "missing" && error.kind === "notFound")) return;
    throw new CgroupError(`Cannot set ${file} of ${directory} to ${value}: ${error.message}`, { cause: error });
  }
}

async function childrenOf(disk: Disk, directory: string): Promise<string[]> {
  const names = await disk.directories(directory).catch((error) => {
    if (error instanceof DiskError) return []; // the cgroup was removed concurrently
    throw error;
  });
  return names.map((name) => `${directory}/${name}`);
}

async function pidsBelow(disk: Disk, directory: string, depth = 0): Promise<number[]> {
  const ownPids = (await readCgroupFile(disk, `${directory}/cgroup.procs`) ?? "").split("\n").map(Number);
  if (depth >= maxCgroupDepth) return ownPids.filter((pid) => pid > 0);
  const descendantPids = await Promise.all(
    (await childrenOf(disk, directory)).map((each) => pidsBelow(disk, each, depth + 1)),
  );
  return [...ownPids, ...descendantPids.flat()].filter((pid) => pid > 0); // 0 stands for a process in another PID namespace
}

/** Returns false if `cgroup.kill` is missing (before Linux 5.14) or not writable. */
async function killByCgroupFile(disk: Disk, directory: string): Promise<boolean> {
  try {
    await writeCgroupFile(disk, `${directory}/cgroup.kill`, "1");
    return true;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return await disk.stat(directory) === null;
  }
}

/** Sends SIGKILL until the cgroup is empty. `pids.max` is set to 0 first, where possible, to stop forks. */
async function killBySignals(context: GroupContext, path: string): Promise<void> {
  const { disk, timers, signal } = context;
  const pidsDirectory = directoryOf(context, path, "pids");
  if (pidsDirectory !== null) {
    await applySetting(disk, pidsDirectory, { controller: "pids", file: "pids.max", value: "0", tolerate: "refused" });
  }
  for (let waitedMs = 0;; waitedMs += cgroupPollMs) {
    const pids = await openGroup(context, path).pids();
    if (pids.length === 0) return;
    if (waitedMs >= cgroupEmptyTimeoutMs) {
      throw new CgroupError(`Cannot kill the processes ${pids.slice(0, 5).join(", ")} of the cgroup ${path}`);
    }
    await signal(pids, "SIGKILL");
    await timers.sleep(cgroupPollMs);
  }
}

async function removeDirectory(context: GroupContext, directory: string, depth = 0): Promise<void> {
  const { disk, timers } = context;
  for (let waitedMs = 0;; waitedMs += cgroupPollMs) {
    if (await removeEmptyCgroup(disk, directory)) return;
    if (depth < maxCgroupDepth) {
      await Promise.all((await childrenOf(disk, directory)).map((each) => removeDirectory(context, each, depth + 1)));
      if (await removeEmptyCgroup(disk, directory)) return;
    }
    if (waitedMs >= cgroupEmptyTimeoutMs) {
      const pids = await pidsBelow(disk, directory);
      throw new CgroupError(
        `Cannot remove the cgroup ${directory}: ${pids.slice(0, 5).join(", ") || "something"} in it`,
      );
    }
    await timers.sleep(cgroupPollMs); // a killed process stays in its cgroup until it has fully exited
  }
}

/** rmdir also removes a cgroup's interface files. Returns false if it fails, as when the cgroup is not empty. */
export async function removeEmptyCgroup(disk: Disk, directory: string): Promise<boolean> {
  try {
    await disk.remove(directory);
    return true;
  } catch (error) {
    if (error instanceof DiskError) return false;
    throw error;
  }
}
