/** Puts each member of etcd on a crash-test volume, whose syncs can be slow, and which a loss of power rolls back. */
import { type FaultTable, outagesOf } from "../../../cluster/host/faults/mod.ts";
import type { DiskCondition } from "../../../platform/faults/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { ProgramNetwork } from "./network.ts";
import { ownCommand, Subprocess } from "./subprocess.ts";

export type DiskRequest =
  | { readonly op: "break"; readonly condition: DiskCondition | null }
  | { readonly op: "lose power"; readonly seed: number };

export class MemberDisks implements AsyncDisposable {
  readonly #mountPoints: ReadonlyMap<string, string>;
  readonly #start: (mountPoint: string) => Subprocess<DiskRequest>;
  readonly #random: Platform["random"];
  readonly #servers = new Map<string, Subprocess<DiskRequest>>();
  #withoutPower: ReadonlySet<string> = new Set();

  /** @param mountPoints the data directory of each member, by its name, relative to `directory` */
  constructor(
    mountPoints: ReadonlyMap<string, string>,
    directory: string,
    network: ProgramNetwork,
    platform: Platform,
  ) {
    this.#mountPoints = mountPoints;
    this.#random = platform.random;
    this.#start = (mountPoint) =>
      new Subprocess(
        network.commandInside(ownCommand("disk_main.ts", `${directory}/${mountPoint}`)),
        directory,
        "etcd's disk",
      );
  }

  async mountAll(): Promise<void> {
    await Promise.all([...this.#mountPoints].map(([name, mountPoint]) => this.#mount(name, mountPoint)));
  }

  #mount(name: string, mountPoint: string): Promise<void> {
    const server = this.#start(mountPoint);
    this.#servers.set(name, server);
    // The server answers its first request when it has mounted the volume.
    return server.request({ op: "break", condition: null });
  }

  /** Replaces the faults of the disks. */
  async enforce({ disks }: FaultTable): Promise<void> {
    await Promise.all([...this.#servers].map(([name, server]) => {
      return server.request({ op: "break", condition: disks.find(({ component }) => component === name) ?? null });
    }));
  }

  /** Takes back what the members that have just lost power had not synced. They must have been killed. */
  async dropUnsyncedWrites(table: FaultTable): Promise<void> {
    const before = this.#withoutPower;
    const outages = outagesOf(table, "component", "off").filter(({ hasSynced }) => !hasSynced);
    this.#withoutPower = new Set(outages.map(({ name }) => name));
    const hit = [...this.#mountPoints].filter(([name]) => this.#withoutPower.has(name) && !before.has(name));
    await Promise.all(hit.map(async ([name, mountPoint]) => {
      {
        await using server = this.#servers.get(name);
        await server?.request({ op: "lose power", seed: this.#random.int(2 ** 31) });
      }
      // A new mount has none of the pages that the kernel had cached.
      await this.#mount(name, mountPoint);
    }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#servers.values()].map((server) => server[Symbol.asyncDispose]()));
  }
}
