import { errorMessage } from "../../base/errors.ts";
import { nftTableNames, parseRange, tablesChangedByOthers } from "../../containers/network/nftables/mod.ts";
import { type Watch, WatchedCheck } from "../../platform/async/mod.ts";
import type { Gauge, Platform } from "../../platform/mod.ts";
import type { NetfilterSocket } from "../../platform/netfilter.ts";
import { parseCidrRange } from "../core/addresses.ts";
import type { Policies } from "../core/policies.ts";
import { AddressOwners, type KernelRoute } from "../core/targets.ts";
import * as limits from "../limits.ts";
import type { Machine, PodRanges } from "../types.ts";
import { PolicyTable } from "./policy_table.ts";
import { ServiceTable } from "./service_table.ts";
import { WriterSocket } from "./writer_socket.ts";

/** The sources of events that spare the writer and its standbys from polling. */
export interface WriterEvents {
  /** Reports the kernel's notifications about the machine's nftables, or null if some were lost. */
  readonly watchTables: (changed: (notifications: readonly Uint8Array[] | null) => void) => Watch | Promise<Watch>;
  /** The address of the writer's socket, which is the same for all proxies of the machine. */
  readonly address: string;
}

export type WriterDeps = Pick<Platform, "clock" | "timers" | "network" | "log" | "metrics"> & {
  readonly events?: WriterEvents | undefined;
  /** The netfilter socket, which the writer closes when it stops, or the error from opening it. */
  readonly socket: NetfilterSocket | Error;
  /** Opens the socket that replaces it when the writer gives up its role. */
  readonly open: () => Promise<NetfilterSocket | Error>;
  /** Reports a problem to the user. An empty string clears it. */
  readonly report: (problem: string) => void;
};

/**
 * Writes the nftables tables. A machine's workers share one kernel, so a single proxy is elected to write: the one that
 * binds its netlink socket to the cluster's ID. The others track the desired state and take over if it dies. The tables
 * stay in effect meanwhile.
 */
export class NftablesWriter {
  readonly #ranges: PodRanges;
  readonly #hasServices: boolean;
  readonly #deps: WriterDeps;
  readonly #writes: Gauge;
  readonly #addressOwners = new AddressOwners();
  readonly #changed = new Set<string>();
  readonly #services: TableState<ServiceTable> = { name: "services", lack: "Services are not served", ...initialState };
  readonly #policies: TableState<PolicyTable> = {
    name: "policies",
    lack: "NetworkPolicies are not enforced",
    ...initialState,
  };
  #desired: { readonly machine: Machine; readonly policies: Policies | null } | null = null;
  #socket: NetfilterSocket | Error;
  #isElected = false;
  #isYielding = false;
  #isStopped = false;
  #checks: WatchedCheck | null = null;
  #isWatching = false;
  /** Whether a change by another program may have gone unseen since the tables were last read back. */
  #hasMissedChanges = false;
  readonly #writerSocket: WriterSocket | null;

  constructor(ranges: PodRanges, { hasServices }: { readonly hasServices: boolean }, deps: WriterDeps) {
    this.#ranges = ranges;
    this.#hasServices = hasServices;
    this.#deps = deps;
    this.#socket = deps.socket;
    this.#writerSocket = deps.events === undefined
      ? null
      : new WriterSocket(deps.events.address, deps.network.frames, () => this.#checks?.wake());
    this.#writes = deps.metrics.gauge(
      "sauropod_proxy_kernel_writer",
      "1 for the proxy that writes its machine's tables.",
    );
    this.#writes.set(0);
  }

  /** Sets a Service's targets, which take effect at the next {@linkcode write}. */
  setTargets(service: string, targets: readonly KernelRoute[]): void {
    for (const address of this.#addressOwners.set(service, targets)) this.#changed.add(address);
  }

  /** Writes the tables. An argument that has not changed must be the same object as before. */
  write(machine: Machine, policies: Policies | null): void {
    if (machine !== this.#desired?.machine) this.#services.table = this.#policies.table = null;
    const hasNewPolicies = policies !== this.#desired?.policies;
    this.#desired = { machine, policies };
    if (this.#elect()) {
      if (hasNewPolicies || this.#policies.table === null) {
        this.#try(this.#policies, policies !== null, (socket) => {
          (this.#policies.table ??= new PolicyTable(socket, this.#ranges, machine)).write(policies);
        });
      }
      if (this.#hasServices && (this.#changed.size > 0 || this.#services.table === null)) {
        this.#try(this.#services, true, (socket) => {
          this.#services.table ??= new ServiceTable(socket, this.#ranges, machine.nodes);
          this.#services.table.write(this.#addressOwners, this.#changed);
        });
      }
    }
    this.#changed.clear();
    if (this.#checks === null) this.#restartChecks();
    else if (this.#hasFailed()) this.#checks.wake();
  }

  /** Leaves the role to the other proxies, or competes for it again. */
  async setYielding(isYielding: boolean): Promise<void> {
    this.#isYielding = isYielding;
    this.#checks?.wake();
    if (!isYielding || !this.#isElected) return;
    // Only closing the socket releases its claim.
    const socket = await this.#deps.open();
    const unused = this.#isStopped ? socket : this.#socket;
    if (!(unused instanceof Error)) unused.close();
    this.#socket = socket;
    this.#isElected = false;
    this.#services.table = this.#policies.table = null;
    this.#writes.set(0);
    this.#restartChecks();
    await this.#writerSocket?.resign();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#checks?.stop();
    if (!(this.#socket instanceof Error)) this.#socket.close();
    await this.#writerSocket?.close();
  }

  /** The netlink port ID is the cluster CIDR's first address. Automatic port IDs are small PIDs, so they cannot clash. */
  get #portId(): number {
    return parseCidrRange(this.#ranges.clusterCidr)?.first ?? 0;
  }

  #elect(): boolean {
    const socket = this.#socket;
    if (this.#isYielding) return false;
    if (socket instanceof Error) return true; // so that the write reports the error
    if (this.#isElected) return true;
    this.#isElected = socket.claim(this.#portId);
    this.#writes.set(Number(this.#isElected));
    if (this.#isElected) this.#restartChecks();
    return this.#isElected;
  }

  /** Starts the checks for the current role. Only the writer watches the tables; the others wait for its end. */
  #restartChecks(): void {
    this.#checks?.stop();
    this.#isWatching = false;
    if (this.#isStopped) return;
    this.#checks = new WatchedCheck({
      periodMs: limits.kernelCheckMs,
      watch: this.#isElected ? (wake) => this.#watchTables(wake) : () => ({ close() {} }),
      check: () => this.#check(),
    }, this.#deps);
  }

  async #watchTables(wake: () => void): Promise<Watch | undefined> {
    const watch = await this.#deps.events?.watchTables((notifications) => {
      if (this.#noteChanges(notifications)) wake();
    });
    this.#isWatching = watch !== undefined;
    // The first write precedes the watch.
    this.#hasMissedChanges = true;
    return watch;
  }

  /** Marks the tables that another program has changed for rewriting. @return whether a check is needed */
  #noteChanges(notifications: readonly Uint8Array[] | null): boolean {
    let changed: ReadonlySet<string> | null = null;
    try {
      if (notifications !== null) changed = tablesChangedByOthers(notifications, this.#portId);
    } catch {
      // A truncated notification counts as lost.
    }
    // Rewriting after a loss would overflow the queue of another cluster's writer, which would then do the same.
    if (changed === null) return this.#hasMissedChanges = true;
    const { services, policies } = nftTableNames(parseRange(this.#ranges.clusterCidr));
    if (changed.has(services)) this.#discard(this.#services);
    if (changed.has(policies)) this.#discard(this.#policies);
    return changed.has(services) || changed.has(policies);
  }

  #discard(state: TableState<unknown>): void {
    if (state.table === null) return;
    this.#deps.log.warn("another program changed an nftables table: rewriting it", { table: state.name });
    state.table = null;
  }

  #hasFailed(): boolean {
    const nowMs = this.#deps.clock.monotonic();
    return this.#services.retryAt > nowMs || this.#policies.retryAt > nowMs;
  }

  /**
   * Takes a vacant role, and rewrites tables that another program has changed, as the reload of a firewall does.
   * @return whether the next check cannot wait for an event
   */
  async #check(): Promise<boolean> {
    const mustReadBack = this.#hasMissedChanges || !this.#isWatching;
    this.#hasMissedChanges = false;
    for (const state of [this.#policies, this.#services]) {
      if (state.table === null || !mustReadBack) continue;
      this.#try(state, true, () => {
        if (state.table?.isComplete() === false) this.#discard(state);
      });
    }
    if (this.#desired !== null) this.write(this.#desired.machine, this.#desired.policies);
    if (this.#isElected) this.#writerSocket?.lead();
    else if (!this.#isYielding && !await this.#writerSocket?.follow()) return true;
    return false;
  }

  /** Runs `act` and reports failures. @param isNeeded false suppresses the report, if the table is not needed */
  #try(state: TableState<unknown>, isNeeded: boolean, act: (socket: NetfilterSocket) => void): void {
    const { clock, log, report } = this.#deps;
    const socket = this.#socket;
    if (clock.monotonic() < state.retryAt) return;
    const wasWritten = state.table !== null;
    let problem = "";
    try {
      if (socket instanceof Error) throw socket;
      act(socket);
    } catch (error) {
      state.table = null;
      if (wasWritten) {
        log.warn("failed to update an nftables table: rewriting it", { error: String(error) });
        return this.#try(state, isNeeded, act);
      }
      state.retryAt = clock.monotonic() + limits.kernelRetryMs;
      if (isNeeded) problem = `${state.lack}: ${errorMessage(error)}`;
    }
    if (problem === state.problem) return;
    state.problem = problem;
    if (problem !== "") log.error(problem);
    report(this.#services.problem || this.#policies.problem);
  }
}

interface TableState<Table> {
  readonly name: "services" | "policies";
  /** Describes the consequence of failing to write the table. */
  readonly lack: string;
  /** Null if the table must be rewritten from scratch. */
  table: Table | null;
  problem: string;
  retryAt: number;
}

const initialState = { table: null, problem: "", retryAt: -Infinity };
