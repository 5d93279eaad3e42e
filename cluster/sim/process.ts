import type { Platform, Timers } from "../../platform/mod.ts";
import type { SimHost } from "../../platform/sim/mod.ts";
import { type Instance, removedExitCode, stopGraceMs } from "../model/mod.ts";
import { InstancePool } from "../host/supervisor/mod.ts";
import { type InstanceContext, wasRemoved } from "../wiring/mod.ts";
import type { Running } from "./components.ts";

/** A worker is a kubelet with hollow containers: records, no processes. `machines` exists once a machine has joined. */
export type SimKind = "store" | "apiserver" | "controller-manager" | "scheduler" | "worker" | "machines" | "federation";

/** One instance. Each has a simulated host of its own, so that it can lose power or be cut off alone. */
export interface SimMachine {
  readonly name: string;
  readonly kind: SimKind;
  /** Whether the process exists. It may still be starting. */
  readonly running: boolean;
  readonly ready: boolean;
  readonly leads: boolean;
  /** How often its process was started. */
  readonly starts: number;
}

/** The interface that a simulated process needs from its machine. */
export interface ProcessOwner {
  start(instance: Instance, platform: Platform, reportRole: InstanceContext["reportRole"]): Promise<Running>;
  readonly pool: Pick<InstancePool, "report" | "exited">;
}

/** The successive processes of one instance. */
export class SimProcess implements SimMachine {
  readonly kind: SimKind;
  starts = 0;
  ready = false;
  current: Running | null = null;
  readonly #instance: Instance;
  readonly #host: SimHost;
  readonly #owner: ProcessOwner;
  #pid = 0;
  #role = "";

  constructor(instance: Instance, host: SimHost, owner: ProcessOwner) {
    this.kind = instance.kind === "kubelet" ? "worker" : instance.kind as SimKind; // one of `simulatedKinds`
    this.#instance = instance;
    this.#host = host;
    this.#owner = owner;
  }

  get name(): string {
    return this.#host.name;
  }

  get running(): boolean {
    return this.starts > 0 && this.#host.running;
  }

  get leads(): boolean {
    return this.current?.leads?.() ?? this.#role === "leader";
  }

  /** For the supervisor. @returns the new pid */
  spawn(): number {
    this.powerOff({ keepDisk: true }); // `restart` may have been faster than the supervisor.
    this.#pid++;
    this.powerOn();
    return this.#pid;
  }

  /** Starts a process where there is none. */
  powerOn(): void {
    if (this.running) return;
    const platform = this.#host.running ? this.#host.platform : this.#host.restart();
    const life = ++this.starts;
    const isCurrent = () => this.starts === life && this.#host.running;
    const failed = (error: unknown) => {
      if (!isCurrent()) return;
      if (!wasRemoved(error)) platform.log.error("ended by itself", { error: String(error) });
      this.exit(wasRemoved(error) ? removedExitCode : 1);
    };
    const launch = async () => {
      const running = await this.#owner.start(
        this.#instance,
        platform,
        (role) => isCurrent() && this.#report(this.ready, role),
      );
      if (!isCurrent()) return;
      this.current = running;
      void running.member?.failed.then(failed);
      await running.component.ready;
      if (isCurrent()) this.#report(true, this.#role);
    };
    launch().catch(failed);
  }

  /** Ends the process at once. The supervisor only sees that it is not ready, and so does not restart it. */
  powerOff(options: { silent?: boolean; keepDisk?: boolean }): void {
    if (!this.running) return;
    this.current = null;
    this.#host.crash(options);
    this.#report(false, "");
  }

  /** Ends the process at once, and tells the supervisor. */
  exit(code: number): void {
    if (this.running) this.#host.crash({ keepDisk: true });
    this.#owner.pool.exited(this.#instance.name, { pid: this.#pid, code });
    [this.current, this.ready, this.#role] = [null, false, ""];
  }

  /** As SIGTERM, and SIGKILL after the grace period. */
  async stop(timers: Timers): Promise<void> {
    await Promise.race([this.current?.component.stop().catch(() => {}), timers.sleep(stopGraceMs)]);
    this.exit(0);
  }

  stall(durationMs: number): void {
    this.#host.stall(durationMs);
  }

  #report(ready: boolean, role: string): void {
    [this.ready, this.#role] = [ready, role];
    this.#owner.pool.report({ name: this.#instance.name, pid: this.#pid, ready, role, detail: "" });
  }
}
