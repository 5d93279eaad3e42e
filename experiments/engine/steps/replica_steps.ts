/** Carries out the steps that are aimed at the replicas of the user's controller. They are no part of the cluster. */
import { must } from "../../../base/assert.ts";
import { defaultGracePeriodMs } from "../../../cluster/host/faults/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import type { Platform } from "../../../platform/mod.ts";
import { timerText } from "../analysis/causes.ts";
import type { Replica } from "../controller/replica.ts";
import { type ReplicaFault, replicaFaultOf, targetsOfStep } from "../plan/replica_targets.ts";
import type { RunningController } from "../controller/running_controller.ts";
import type { Step } from "../experiment_file/types.ts";
import type { Timeline } from "../observers/timeline.ts";
import type { FaultLog } from "./fault_log.ts";

export interface ReplicaStepContext {
  readonly controller: Pick<RunningController, "replicas" | "leader" | "settle">;
  readonly platform: Pick<Platform, "clock" | "timers">;
  readonly timeline: Pick<Timeline, "add">;
  readonly faultLog: Pick<FaultLog, "openOwnSpan">;
  readonly signal: AbortSignal;
}

interface LastingFault {
  readonly verb: ReplicaFault;
  /** The target as the step wrote it. `controller` means another replica by the time of the healing. */
  readonly words: string;
  readonly span: { readonly fromMs: number; toMs: number };
}

const effects = {
  kill: "is killed",
  pause: "is paused",
  partition: "is cut off from the API",
  shutdown: "gets SIGTERM",
} as const;

export class ReplicaSteps {
  readonly #context: ReplicaStepContext;
  readonly #lasting = new Map<Replica, LastingFault>();

  constructor(context: ReplicaStepContext) {
    this.#context = context;
  }

  get hasFaults(): boolean {
    return this.#lasting.size > 0;
  }

  /** @throws CliError if the step selects nothing */
  async run(step: Step): Promise<void> {
    const targets = targetsOfStep(step);
    if (step.kind !== "fault") {
      if (this.heal(step.kind === "resume" ? "pause" : undefined, "by a step", targets) > 0) return;
      throw notReadyError(`this run has no such fault of ${targets.join(", ")}`);
    }
    const { controller, platform: { timers }, signal } = this.#context;
    const { for: forMs, gracePeriod } = step.request.options;
    const verb = must(replicaFaultOf(step.request), "the plan has checked the verb");
    const graceMs = typeof gracePeriod === "number" ? gracePeriod : defaultGracePeriodMs;
    const chosen = new Map(
      targets.flatMap((words) =>
        (step.isRolling && words === "controller" ? controller.replicas : [this.#replicaOf(words)])
          .map((replica) => [replica, words] as const)
      ),
    );
    for (const replica of chosen.keys()) {
      if (this.#lasting.has(replica)) throw notReadyError(`${replica.name} is still under an earlier fault`);
      if (!replica.isRunning) throw notReadyError(`${replica.name} has exited, and waits for its restart`);
    }
    if (step.isRolling) {
      for (const [replica, words] of chosen) {
        await this.#inject(replica, { verb, words, graceMs });
        this.#end(replica, "for its restart");
        await controller.settle();
      }
    } else if (verb === "kill" && forMs === undefined) {
      for (const replica of chosen.keys()) this.#killOnce(replica);
    } else await Promise.all([...chosen].map(([replica, words]) => this.#inject(replica, { verb, words, graceMs })));
    if (typeof forMs !== "number") return;
    await timers.sleep(forMs, signal);
    for (const replica of chosen.keys()) this.#end(replica, `for ${timerText(forMs)}`);
  }

  /** Ends the faults with that verb, or all. @returns their number */
  heal(verb: string | undefined, cause: string, targets?: readonly string[]): number {
    const ended = [...this.#lasting].filter(([{ name }, fault]) =>
      (verb ?? fault.verb) === fault.verb &&
      (targets?.some((each) => each === name || each === fault.words || each === "controller") ?? true)
    );
    for (const [replica] of ended) this.#end(replica, cause);
    return ended.length;
  }

  /** Does nothing while a fault lasts, since the replicas cannot recover then. */
  async settle(): Promise<void> {
    if (!this.hasFaults) await this.#context.controller.settle();
  }

  #replicaOf(words: string): Replica {
    const { replicas, leader } = this.#context.controller;
    if (!words.startsWith("follower-of/")) return replicas.find(({ name }) => name === words) ?? leader;
    const followers = replicas.filter((each) => each !== leader);
    return must(
      followers.find((each) => !this.#lasting.has(each)) ?? followers[0],
      "the plan has counted the replicas",
    );
  }

  #announce({ name }: Replica, verb: ReplicaFault): LastingFault["span"] {
    this.#context.timeline.add("fault", name, `${name} ${effects[verb]}`);
    return this.#context.faultLog.openOwnSpan(name, verb);
  }

  #killOnce(replica: Replica): void {
    const span = this.#announce(replica, "kill");
    span.toMs = span.fromMs;
    replica.signal("SIGKILL");
  }

  async #inject(
    replica: Replica,
    { verb, words, graceMs }: Omit<LastingFault, "span"> & { readonly graceMs: number },
  ): Promise<void> {
    this.#lasting.set(replica, { verb, words, span: this.#announce(replica, verb) });
    if (verb === "pause") replica.signal("SIGSTOP");
    else if (verb === "partition") replica.link.cut();
    else await replica.stop(verb === "shutdown" ? graceMs : 0, this.#context.signal);
  }

  #end(replica: Replica, cause: string): void {
    const { timeline, platform: { clock } } = this.#context;
    const { verb, span } = must(this.#lasting.get(replica), "the replica has a fault");
    this.#lasting.delete(replica);
    span.toMs = clock.monotonic();
    timeline.add("healed", replica.name, cause);
    if (verb === "pause") replica.signal("SIGCONT");
    else if (verb === "partition") replica.link.heal();
    else replica.start();
  }
}
