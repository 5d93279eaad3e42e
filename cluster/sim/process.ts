import type { Platform, Timers } from "../../platform/mod.ts";
import type { SimHost } from "../../platform/sim/mod.ts";
import { type Instance, memberRemovedExitCode, stopGraceMs } from "../model/mod.ts";
import { InstancePool } from "../host/supervisor/portable.ts";
import type { InstanceContext } from "../wiring/mod.ts";
import { isMemberRemovedError } from "../wiring/portable.ts";
import type { RunningComponent } from "./components.ts";

/** A `worker` is a kubelet with simulated containers. The `machines` component runs once a machine has joined. */
export type SimKind =
  | "store"
  | "apiserver"
  | "controller-manager"
  | "scheduler"
  | "worker"
  | "machines"
  | "federation"
  | "cloud";

/** One component instance. Each has its own simulated host, so it can be powered off or partitioned individually. */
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

export interface ProcessOwner {
  start(instance: Instance, platform: Platform, reportRole: InstanceContext["reportRole"]): Promise<RunningComponent>;
  readonly pool: Pick<InstancePool, "report" | "exited">;
}

export class SimProcess implements SimMachine {
  readonly kind: SimKind;
  starts = 0;
  ready = false;
  current: RunningComponent | null = null;
  readonly #instance: Instance;
  readonly host: SimHost;
  readonly #owner: ProcessOwner;
  #pid = 0;
  #role = "";

  constructor(instance: Instance, host: SimHost, owner: ProcessOwner) {
    // The kind is one of `simComponentStarters`.
    this.kind = instance.kind === "kubelet" ? "worker" : instance.kind as SimKind;
    this.#instance = instance;
    this.host = host;
    this.#owner = owner;
  }

  get name(): string {
    return this.host.name;
  }

  get running(): boolean {
    return this.starts > 0 && this.host.running;
  }

  get leads(): boolean {
    return this.current?.leads?.() ?? this.#role === "leader";
  }

  /** Starts a new process on behalf of the supervisor. @returns the new pid */
  spawn(): number {
    this.powerOff({ keepDisk: true }); // `restart` may already have started one.
    this.#pid++;
    this.powerOn();
    return this.#pid;
  }

  powerOn(): void {
    if (this.running) return;
    const platform = this.host.running ? this.host.platform : this.host.restart();
    const generation = ++this.starts;
    const isCurrent = () => this.starts === generation && this.host.running;
    const onFailure = (error: unknown) => {
      if (!isCurrent()) return;
      if (!isMemberRemovedError(error)) platform.log.error("ended by itself", { error: String(error) });
      this.exit(isMemberRemovedError(error) ? memberRemovedExitCode : 1);
    };
    const launch = async () => {
      const running = await this.#owner.start(
        this.#instance,
        platform,
        (role) => isCurrent() && this.#report(this.ready, role),
      );
      if (!isCurrent()) return;
      this.current = running;
      void running.member?.failed.then(onFailure);
      await running.component.ready;
      if (isCurrent()) this.#report(true, this.#role);
    };
    launch().catch(onFailure);
  }

  /** Kills the process without reporting an exit, so that the supervisor does not restart it. */
  powerOff(options: { silent?: boolean; keepDisk?: boolean }): void {
    if (!this.running) return;
    this.current = null;
    this.host.crash(options);
    this.#report(false, "");
  }

  /** Kills the process and reports its exit to the supervisor. */
  exit(code: number): void {
    if (this.running) this.host.crash({ keepDisk: true });
    this.#owner.pool.exited(this.#instance.name, { pid: this.#pid, code });
    this.current = null;
    this.ready = false;
    this.#role = "";
  }

  /** Simulates SIGTERM, followed by SIGKILL after the grace period. */
  async stop(timers: Timers, graceMs = stopGraceMs): Promise<void> {
    const pid = this.#pid;
    await Promise.race([this.current?.component.stop().catch(() => {}), timers.sleep(graceMs)]);
    // The process may have been killed and replaced meanwhile.
    if (this.#pid === pid) this.exit(0);
  }

  stall(durationMs: number): void {
    this.host.stall(durationMs);
  }

  #report(ready: boolean, role: string): void {
    this.ready = ready;
    this.#role = role;
    this.#owner.pool.report({ name: this.#instance.name, pid: this.#pid, ready, role, detail: "" });
  }
}
