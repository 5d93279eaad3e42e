import { alignedDelayMs } from "../../base/aligned_delay.ts";
import { errorMessage } from "../../base/errors.ts";
import type { Gauge, Platform, Timer } from "../../platform/mod.ts";
import type { NetfilterSocket } from "../../platform/netfilter.ts";
import { spanOf } from "../core/addresses.ts";
import type { Policies } from "../core/policies.ts";
import { Claims, type Target } from "../core/targets.ts";
import * as limits from "../limits.ts";
import type { Machine, PodRanges } from "../types.ts";
import { PolicyTable } from "./policy_table.ts";
import { ServiceTable } from "./service_table.ts";

export type WriterDeps = Pick<Platform, "clock" | "timers" | "log" | "metrics"> & {
  /** Closed with the writer. An error: why there is none. */
  readonly socket: NetfilterSocket | Error;
  /** Reports a problem to the user; "" says that everything works again. */
  readonly report: (problem: string) => void;
};

/**
 * The workers of a machine share its kernel, so one of their proxies writes the tables for all: the one whose socket has the
 * cluster's number. The others keep what they would write, and one takes over when it dies. The tables stay in force meanwhile.
 */
export class KernelWriter {
  readonly #ranges: PodRanges;
  readonly #hasServices: boolean;
  readonly #deps: WriterDeps;
  readonly #writes: Gauge;
  readonly #claims = new Claims();
  readonly #changed = new Set<string>();
  readonly #services: Kept<ServiceTable> = { lack: "Services are not served", ...unwritten };
  readonly #policies: Kept<PolicyTable> = { lack: "NetworkPolicies are not enforced", ...unwritten };
  #wanted: { readonly machine: Machine; readonly policies: Policies | null } | null = null;
  #isElected = false;
  #timer: Timer | null = null;

  constructor(ranges: PodRanges, { hasServices }: { readonly hasServices: boolean }, deps: WriterDeps) {
    this.#ranges = ranges;
    this.#hasServices = hasServices;
    this.#deps = deps;
    this.#writes = deps.metrics.gauge(
      "sauropod_proxy_kernel_writer",
      "1 for the proxy that writes its machine's tables.",
    );
    this.#writes.set(0);
  }

  /** In force after the next {@linkcode write}. */
  setTargets(service: string, targets: readonly Target[]): void {
    for (const address of this.#claims.set(service, targets)) this.#changed.add(address);
  }

  /** Writes the tables. An argument that has not changed must be the same object as before. */
  write(machine: Machine, policies: Policies | null): void {
    if (machine !== this.#wanted?.machine) this.#services.table = this.#policies.table = null;
    const hasNewPolicies = policies !== this.#wanted?.policies;
    this.#wanted = { machine, policies };
    const { clock, timers } = this.#deps;
    this.#timer ??= timers.schedule(alignedDelayMs(clock.now(), limits.kernelCheckMs), () => this.#check());
    if (this.#elect()) {
      if (hasNewPolicies || this.#policies.table === null) {
        this.#try(this.#policies, policies !== null, (socket) => {
          (this.#policies.table ??= new PolicyTable(socket, this.#ranges, machine)).write(policies);
        });
      }
      if (this.#hasServices && (this.#changed.size > 0 || this.#services.table === null)) {
        this.#try(this.#services, true, (socket) => {
          this.#services.table ??= new ServiceTable(socket, this.#ranges, machine.nodes);
          this.#services.table.write(this.#claims, this.#changed);
        });
      }
    }
    this.#changed.clear();
  }

  stop(): void {
    this.#timer?.cancel();
    if (!(this.#deps.socket instanceof Error)) this.#deps.socket.close();
  }

  #elect(): boolean {
    const { socket } = this.#deps;
    if (socket instanceof Error) return true; // so that it says what is lacking
    // The kernel gives sockets their process's id, which is far below the number of any range.
    this.#isElected ||= socket.claim(spanOf(this.#ranges.clusterCidr)?.first ?? 0);
    this.#writes.set(Number(this.#isElected));
    return this.#isElected;
  }

  /** A firewall that is loaded anew takes foreign tables away, and nobody tells. */
  #check(): void {
    this.#timer = null;
    for (const kept of [this.#policies, this.#services]) {
      if (kept.table === null) continue;
      this.#try(kept, true, () => {
        if (kept.table?.isIntact() === false) kept.table = null;
      });
    }
    if (this.#wanted !== null) this.write(this.#wanted.machine, this.#wanted.policies);
  }

  /** @param isNeeded a kernel without nftables is no problem for a cluster that asks nothing of it */
  #try(kept: Kept<unknown>, isNeeded: boolean, act: (socket: NetfilterSocket) => void): void {
    const { clock, log, socket, report } = this.#deps;
    if (clock.monotonic() < kept.retryAt) return;
    const wasWritten = kept.table !== null;
    let problem = "";
    try {
      if (socket instanceof Error) throw socket;
      act(socket);
    } catch (error) {
      kept.table = null;
      if (wasWritten) {
        log.warn("failed to update an nftables table: rewriting it", { error: String(error) });
        return this.#try(kept, isNeeded, act);
      }
      kept.retryAt = clock.monotonic() + limits.kernelRetryMs;
      if (isNeeded) problem = `${kept.lack}: ${errorMessage(error)}`;
    }
    if (problem === kept.problem) return;
    kept.problem = problem;
    if (problem !== "") log.error(problem);
    report(this.#services.problem || this.#policies.problem);
  }
}

interface Kept<Table> {
  /** Describes the consequence of failing to write the table. */
  readonly lack: string;
  /** Null: to be written anew. */
  table: Table | null;
  problem: string;
  retryAt: number;
}

const unwritten = { table: null, problem: "", retryAt: -Infinity };
