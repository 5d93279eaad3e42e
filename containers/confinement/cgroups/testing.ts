import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { parentOf } from "../../../base/paths.ts";
import { type Disk, DiskError, type DiskErrorKind } from "../../../platform/mod.ts";

/** Describes a simulated host's cgroup mounts and the user's permissions. */
export interface FakeMachine {
  /** The controllers: on v1 each gets its own mount, and on v2 they are available in the root cgroup. */
  readonly v1?: readonly string[];
  readonly v2?: readonly string[];
  /** The PATH in the `0::PATH` line of /proc/self/cgroup. */
  readonly own?: string;
  /** The directories below which this user may create cgroups; absent means all. */
  readonly mine?: readonly string[];
  /** The controllers that systemd delegates to `user@UID.service`; absent means all. */
  readonly delegated?: readonly string[];
  /** PIDs by directory. On v2, only the real root cgroup can both contain processes and enable controllers. */
  readonly processes?: Map<string, number[]>;
  readonly topIsTrue?: boolean;
  readonly hugePages?: readonly string[];
}

const v2Files: Readonly<Record<string, readonly string[]>> = {
  cpu: ["cpu.weight", "cpu.max"],
  memory: ["memory.max", "memory.min", "memory.low", "memory.swap.max", "memory.oom.group"],
  pids: ["pids.max"],
  hugetlb: ["hugetlb.2MB.max", "hugetlb.1GB.max"],
};
const v1Files: Readonly<Record<string, readonly string[]>> = {
  cpu: ["cpu.shares", "cpu.cfs_quota_us"],
  cpuacct: [],
  memory: ["memory.limit_in_bytes", "memory.swappiness"],
  pids: ["pids.max"],
};

/** An in-memory cgroup file system that models which files exist and which operations the kernel rejects. */
export class FakeCgroups {
  readonly files = new Map<string, string>();
  readonly directories = new Set<string>();
  readonly commands: string[] = [];
  readonly #machine: FakeMachine;

  constructor(machine: FakeMachine) {
    this.#machine = machine;
    const mounts: string[] = [];
    for (const [index, name] of (machine.v1 ?? []).entries()) {
      mounts.push(`4${index} 32 0:3${index} / /sys/fs/cgroup/${name} rw,relatime - cgroup cgroup rw,${name}`);
      this.directories.add(`/sys/fs/cgroup/${name}`);
    }
    if (machine.v2 !== undefined) {
      mounts.push("60 32 0:60 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate");
      this.directories.add("/sys/fs/cgroup");
      this.files.set("/sys/fs/cgroup/cgroup.controllers", `${machine.v2.join(" ")}\n`);
      this.files.set("/sys/fs/cgroup/cgroup.subtree_control", "");
      let at = "/sys/fs/cgroup";
      for (const part of (machine.own ?? "/").split("/").filter((each) => each !== "")) {
        const handed = `${at}/${part}`.includes("/user@") ? machine.delegated ?? machine.v2 : machine.v2;
        this.files.set(`${at}/cgroup.subtree_control`, handed.join(" "));
        this.#make(at = `${at}/${part}`);
      }
    }
    for (const size of machine.hugePages ?? []) this.directories.add(`/sys/kernel/mm/hugepages/${size}`);
    this.files.set("/proc/self/mountinfo", mounts.join("\n"));
    this.files.set("/proc/self/cgroup", `0::${machine.own ?? "/"}\n`);
  }

  get disk(): Disk {
    const unused = (): never => {
      throw new Error("not for cgroups");
    };
    return {
      open: async (path) => {
        if (!this.files.has(path) && this.#processesIn(path) === undefined) throw failure("notFound", path);
        return {
          path,
          writeAt: async (_offset, bytes) => this.#write(path, fromUtf8(bytes)),
          readAt: unused,
          size: unused,
          truncate: unused,
          sync: unused,
          close: () => {},
        };
      },
      readFile: async (path) => utf8(this.files.get(path) ?? this.#processesIn(path) ?? fail("notFound", path)),
      writeFileAtomic: unused,
      rename: unused,
      remove: async (path) => this.#remove(path),
      mkdir: async (path) => this.#mkdir(path),
      list: async (path) => this.#list(path),
      directories: async (path) => this.#list(path).filter((name) => this.directories.has(`${path}/${name}`)),
      stat: async (path) => this.directories.has(path) ? { size: 0, isDirectory: true } : null,
      inspect: unused,
      setMode: unused,
      setOwner: unused,
      pinned: unused,
      link: unused,
      readLink: unused,
      realPath: unused,
      space: unused,
      syncDirectory: unused,
      tryLock: unused,
      openScratch: unused,
    };
  }

  #processesIn(path: string): string | undefined {
    if (!path.endsWith("/cgroup.procs") || !this.directories.has(parentOf(path))) return undefined;
    return (this.#machine.processes?.get(parentOf(path)) ?? []).map((pid) => `${pid}\n`).join("");
  }

  #list(path: string): string[] {
    if (!this.directories.has(path) && !path.startsWith("/sys/kernel")) throw failure("notFound", path);
    return [...this.directories, ...this.files.keys()].filter((each) => parentOf(each) === path)
      .map((each) => each.slice(path.length + 1)).sort();
  }

  #mkdir(path: string): void {
    if (this.directories.has(path)) return;
    if (!this.#isDelegated(path)) throw failure("permission", path);
    if (parentOf(path) === "") throw failure("permission", path);
    this.#mkdir(parentOf(path));
    this.#make(path);
  }

  #isDelegated(path: string): boolean {
    return this.#machine.mine?.some((each) => path.startsWith(`${each}/`)) ?? true;
  }

  #make(path: string): void {
    this.directories.add(path);
    if (this.#machine.v2 !== undefined) {
      this.files.set(`${path}/cgroup.subtree_control`, "");
      return this.#setControllers(path, (this.files.get(`${parentOf(path)}/cgroup.subtree_control`) ?? "").split(" "));
    }
    for (const file of v1Files[path.split("/")[4] ?? ""] ?? []) this.files.set(`${path}/${file}`, "");
  }

  #setControllers(path: string, controllers: readonly string[]): void {
    this.files.set(`${path}/cgroup.controllers`, controllers.join(" "));
    for (const each of controllers) for (const file of v2Files[each] ?? []) this.files.set(`${path}/${file}`, "");
  }

  #write(path: string, text: string): void {
    this.commands.push(`${path.replace("/sys/fs/cgroup/", "")} = ${text}`);
    const directory = parentOf(path);
    if (!this.#isDelegated(path)) throw failure("permission", path);
    if (path.endsWith("/cgroup.procs")) return this.#join(directory, Number(text));
    if (!path.endsWith("/cgroup.subtree_control")) return void this.files.set(path, text);
    const isRoot = directory === "/sys/fs/cgroup" && this.#machine.topIsTrue !== false;
    const busy = (this.#machine.processes?.get(directory) ?? []).length > 0;
    if (busy && !isRoot) throw failure("io", `${path}: Device or resource busy`);
    const requested = text.split(" ").map((each) => each.slice(1));
    const availableControllers = (this.files.get(`${directory}/cgroup.controllers`) ?? "").trim().split(" ");
    if (requested.some((each) => !availableControllers.includes(each))) throw failure("notFound", path);
    this.files.set(path, requested.join(" "));
    for (const each of this.directories) if (parentOf(each) === directory) this.#setControllers(each, requested);
  }

  #join(directory: string, pid: number): void {
    const processes = this.#machine.processes;
    const [from = directory] = [...processes ?? []].find(([, pids]) => pids.includes(pid)) ?? [];
    // To move a process, the caller must own the common ancestor of both cgroups.
    let commonAncestor = directory;
    while (!`${from}/`.startsWith(`${commonAncestor}/`)) commonAncestor = parentOf(commonAncestor);
    if (!this.#isDelegated(`${commonAncestor}/cgroup.procs`)) throw failure("permission", `${directory}/cgroup.procs`);
    for (const [at, pids] of processes ?? []) processes?.set(at, pids.filter((each) => each !== pid));
    processes?.set(directory, [...processes.get(directory) ?? [], pid]);
  }

  #remove(path: string): void {
    if (!this.directories.has(path)) return;
    if ([...this.directories].some((each) => parentOf(each) === path)) throw failure("io", `${path}: busy`);
    if ((this.#machine.processes?.get(path) ?? []).length > 0) throw failure("io", `${path}: busy`);
    this.directories.delete(path);
    for (const file of [...this.files.keys()]) if (parentOf(file) === path) this.files.delete(file);
  }
}

function failure(kind: DiskErrorKind, message: string): DiskError {
  return new DiskError(kind, message);
}

function fail(kind: DiskErrorKind, message: string): never {
  throw failure(kind, message);
}
