/** A machine on which commands are interrupted: a home, and as root a disk that can fill up and lose power. */
import assert from "node:assert/strict";
import { ownNetworkVariable } from "../../containers/testing/own_network.ts";
import { tryRead } from "../../cluster/system/files.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { run, succeeded, TestHome } from "../e2e/harness.ts";
import { processesOfHome, signalAll, stateOfProcess } from "./processes.ts";

/** The image is sparse. It has this size because kubelets report DiskPressure below 1 GB. */
const diskSize = "4G";
/** This ioctl ends all writes to a file system at once. xfstests simulates a loss of power with it. */
const shutdownRequest = 0x8004587d;
const shutdownFlags = { commitsJournal: 1, dropsJournal: 2 } as const;

/** Whether this process may mount a disk, run containers and reset its network. */
export function canEmulateMachines(): boolean {
  return Deno.uid() === 0 && Deno.env.get(ownNetworkVariable) === "own";
}

async function shell(script: string, ...args: string[]): Promise<string> {
  return succeeded(await run("sh", ["-ec", `PATH=$PATH:/usr/sbin:/sbin; ${script}`, "sh", ...args]));
}

/** Without `auto_da_alloc`, ext4 does not write a file early just because it replaces another, as POSIX allows. */
const mountImage = 'mount -o loop,noauto_da_alloc,noinit_itable "$1/image" "$1/disk"';

export class TestMachine implements AsyncDisposable {
  readonly test: TestHome;
  /** The directory with the disk's image and its mount point, or null if the home is on the host's own disk. */
  readonly #directory: string | null;
  readonly #networkOf: number;

  private constructor(test: TestHome, directory: string | null, networkOf: number) {
    this.test = test;
    this.#directory = directory;
    this.#networkOf = networkOf;
  }

  /** @param networkOf the pid of a process in the machine's network, by default this one */
  static async make(networkOf?: number): Promise<TestMachine> {
    if (!canEmulateMachines()) return new TestMachine(await TestHome.make(), null, Deno.pid);
    const directory = await Deno.makeTempDir();
    await shell(
      `mkdir "$1/disk"; truncate -s ${diskSize} "$1/image"
       mkfs.ext4 -q -m 0 -E lazy_itable_init,lazy_journal_init "$1/image"; ${mountImage}`,
      directory,
    );
    const test = await TestHome.make({ SAUROPOD_RUNTIME: "container" }, networkOf, `${directory}/disk`);
    return new TestMachine(test, directory, networkOf ?? Deno.pid);
  }

  get #own(): string {
    return this.#directory ?? assert.fail("This machine has no disk of its own");
  }

  /** Writes everything to the disk, as time would. */
  async sync(): Promise<void> {
    if (this.#directory !== null) await shell('sync -f "$1/disk"', this.#own);
  }

  /** Takes all free blocks. The last ones are too scattered for one allocation. */
  async fillDisk(): Promise<void> {
    const fill =
      'for size in 1G 64M 4M 256K 4K; do while fallocate -l $size "$1/disk/filler-$((n+=1))"; do :; done; done';
    await shell(`${fill} 2>/dev/null`, this.#own);
  }

  async freeDisk(): Promise<void> {
    await shell('rm -f "$1"/disk/filler-*; sync -f "$1/disk"', this.#own);
  }

  /** Returns the pid of a cluster's supervisor, or null if it does not run. */
  supervisorOf(cluster: string): number | null {
    const { pid } = JSON.parse(tryRead(`${this.test.home}/clusters/${cluster}/run/supervisor.pid`) || "{}");
    return processesOfHome(this.test.home).includes(pid) ? pid : null;
  }

  /** Kills the supervisor of a cluster, if it runs, and nothing else. */
  async killSupervisor(cluster: string): Promise<void> {
    const pid = this.supervisorOf(cluster);
    if (pid === null) return;
    signalAll([pid], "SIGKILL");
    await until(() => stateOfProcess(pid) === null);
  }

  /**
   * Ends every process, loses what was not synced, and comes back without mounts, links, routes and firewall rules.
   * @param keepsNames whether the journal was just committed, which keeps the names of new files but not their content
   */
  async losePower(keepsNames: boolean): Promise<void> {
    const { home } = this.test;
    // The processes are stopped first, so that none sees the disk fail, and killed last, because that unmounts and syncs.
    for (let round = 0; round < 2; round++) signalAll(processesOfHome(home), "SIGSTOP");
    shutDownFileSystem(`${this.#own}/disk`, keepsNames ? shutdownFlags.commitsJournal : shutdownFlags.dropsJournal);
    await this.#killAll();
    await shell(
      `cp --sparse=always "$1/image" "$1/copy"; umount -l "$1/disk"; mv "$1/copy" "$1/image"; ${mountImage}`,
      this.#own,
    );
    const reset = `nft flush ruleset; ip route flush type unreachable
      for link in $(ip -o link | sed -E 's/^[0-9]+: ([^:@]+).*/\\1/' | grep -vxE 'lo|cable|switch|port-.*'); do
        ip link delete "$link" 2>/dev/null || true
      done`;
    await shell('nsenter --target "$1" --net sh -ec "$2"', String(this.#networkOf), reset);
  }

  async #killAll(): Promise<void> {
    await until(() => {
      const pids = processesOfHome(this.test.home);
      signalAll(pids, "SIGKILL");
      return pids.length === 0;
    }, { intervalMs: 20 });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      if (this.#directory !== null) await this.freeDisk();
      await this.test[Symbol.asyncDispose]();
    } finally {
      await this.#killAll();
      if (this.#directory !== null) await shell('umount -l "$1/disk"; rm -r "$1"', this.#own);
    }
  }
}

function shutDownFileSystem(mountPoint: string, flags: number): void {
  const libc = Deno.dlopen("libc.so.6", {
    open: { parameters: ["buffer", "i32"], result: "i32" },
    ioctl: { parameters: ["i32", "u32", "buffer"], result: "i32" },
    close: { parameters: ["i32"], result: "i32" },
  });
  // If the image were not mounted, the request would reach the host's own disk.
  assert.notEqual(Deno.statSync(mountPoint).dev, Deno.statSync(`${mountPoint}/..`).dev, "nothing is mounted");
  const descriptor = libc.symbols.open(new TextEncoder().encode(`${mountPoint}\0`), 0);
  const result = libc.symbols.ioctl(descriptor, shutdownRequest, Uint32Array.of(flags));
  libc.symbols.close(descriptor);
  libc.close();
  assert.equal(result, 0, `Cannot shut down the file system at ${mountPoint}`);
}
