import type { Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { Features } from "../../api/versions/mod.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Transport } from "../../client/mod.ts";
import { startTestServer, type TestServer } from "../../cluster/compat/envtest/server.ts";
import type { TestKeys } from "../../cluster/compat/envtest/standalone.ts";
import type { EnvtestMode } from "../../cluster/model/envtest_modes.ts";
import { applyObject, deleteObject } from "../../cluster/operations/lifecycle/apply_objects.ts";
import { CliError, failedError } from "../../cluster/system/errors.ts";
import { poll } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { SecretMask } from "../report/secret_mask.ts";
import { DataHistory } from "./data_history.ts";
import type { Fault, StepActivity } from "./faults.ts";
import { FaultInjector } from "./injector.ts";
import { isLeaderLock } from "./leader_lock.ts";
import { OperatorProcess } from "./operator_process.ts";
import { type ExploreScenario, type ExploreStep, stepText } from "./scenario.ts";
import { type ClusterState, diffStates, firstRevision, isIgnored, type StateDifference, stateOf } from "./state.ts";

export interface RunSettings {
  readonly scenario: ExploreScenario;
  readonly command: readonly string[];
  readonly mode: EnvtestMode;
  readonly features?: Features;
  readonly keys: TestKeys;
  /** The directory for kubeconfig files. */
  readonly directory: string;
  /** Without faults, a step is over when nothing was written for this long. */
  readonly restMs: number;
  /** With faults, a wrong state is a failure when nothing was written for this long. */
  readonly settleMs: number;
  /** The timeout for the operator's start and for each step. */
  readonly waitMs: number;
  /** If true, an operator that crashes under a fault is restarted without being reported as a failure. */
  readonly allowCrashes?: boolean;
  readonly signal: AbortSignal;
  /** The Secrets of earlier runs, whose values a difference may quote. */
  readonly secrets?: SecretMask;
}

/** The expected behaviour, taken from the runs without faults. */
export interface Baseline {
  readonly states: readonly ClusterState[];
  readonly masked: ReadonlySet<string>;
  /** The operator counts as started once it watches all of these resources. */
  readonly watched: ReadonlySet<string>;
  /** A step with the right state is over when nothing was written for this long. */
  readonly pauseMs: number;
}

export interface ExploreFailure {
  readonly step: number;
  readonly reason: "differs" | "restless" | "exits" | "crashes" | "hangs" | "refused";
  readonly differences: readonly StateDifference[];
}

export interface ExploreRunResult extends Omit<Baseline, "masked"> {
  readonly steps: readonly StepActivity[];
  readonly failure: ExploreFailure | null;
  /** The number of faults actually injected. A fault is skipped if the write that it targets never happens. */
  readonly injected: number;
  /** The number of times that the operator exited on its own. */
  readonly crashes: number;
  /** The run's log, with one line per event. Faults begin with "!". */
  readonly story: readonly string[];
  /** The tail of the operator's output, as of its last crash if there was one. */
  readonly output: string;
}

const pollMs = 10;
const crashesMax = 5;
const storyLinesMax = 1_000;

/** Runs the scenario once on a new test server. Without a baseline, any crash is an error. @throws CliError */
export async function runScenario(
  settings: RunSettings,
  faults: readonly Fault[],
  baseline: Baseline | null,
  platform: Platform,
): Promise<ExploreRunResult> {
  const run = new Run(settings, baseline, platform);
  const { keys, mode, features } = settings;
  const server = await startTestServer(
    { ...keys, mode, features, host: "127.0.0.1", port: 0, revision: firstRevision, filter: run.injector.filter },
    platform,
  );
  try {
    await server.ready;
    return await run.play(server, faults);
  } finally {
    await run.operator.kill();
    run.injector.disconnect();
    await server.stop();
    await Deno.remove(run.kubeconfig).catch(() => {});
  }
}

class Run {
  readonly injector: FaultInjector;
  readonly operator: OperatorProcess;
  readonly kubeconfig: string;
  readonly #settings: RunSettings;
  readonly #baseline: Baseline | null;
  readonly #platform: Platform;
  readonly #eventLog: string[] = [];
  /** All objects that were written since the server was ready, by their keys in the store. */
  readonly #objects = new Map<string, Json>();
  readonly #newest = new Map<string, string>();
  /** The leader locks other than Leases, by their keys in the store. */
  readonly #locks = new Map<string, KubeObject>();
  readonly #history = new DataHistory();
  readonly #secrets: SecretMask;
  #state: ClusterState | null = null;
  #lastChangeMs = 0;
  #crashes = 0;
  /** An exit with code 0 is no failure by itself: some programs end on a broken watch, and rely on their restart. */
  #hasFailed = false;
  #outputAtCrash: string | null = null;
  #stopping: Promise<void> = Promise.resolve();

  constructor(settings: RunSettings, baseline: Baseline | null, platform: Platform) {
    this.#settings = settings;
    this.#secrets = settings.secrets ?? new SecretMask();
    this.#baseline = baseline;
    this.#platform = platform;
    this.kubeconfig = `${settings.directory}/${platform.random.uuid()}.json`;
    this.operator = new OperatorProcess(settings.command, this.kubeconfig, platform);
    this.injector = new FaultInjector({
      ...platform,
      kill: () => this.#kill(),
      newest: (kind) => this.#newest.get(kind),
      isIgnored: (kind) => settings.scenario.ignore.some((rule) => rule.kind === kind && rule.field === undefined),
      record: (line) => this.#record(line),
    });
  }

  async play(server: TestServer, faults: readonly Fault[]): Promise<ExploreRunResult> {
    const { scenario, keys } = this.#settings;
    const transport: Transport = (path, { method, headers, body }) =>
      server.admin.fetch(server.url + path, { method, headers, body: body?.slice() ?? null });
    this.#follow(server);
    await Deno.writeTextFile(this.kubeconfig, keys.kubeconfig(server.url), { mode: 0o600 });
    await this.#perform({ apply: scenario.setup, delete: [] }, transport, false);
    const states: ClusterState[] = [];
    const steps: StepActivity[] = [];
    let watched: Set<string> = new Set();
    let failure: ExploreFailure | null = null;
    for (let index = 0; index <= scenario.steps.length && failure === null; index++) {
      const step = scenario.steps[index - 1];
      const own = faults.filter((fault) => fault.step === index);
      this.#eventLog.push(step === undefined ? "The operator starts" : `Step ${index}: ${stepText(step)}`);
      if (own.some(({ kind }) => kind === "down")) {
        this.#record("! the operator is down while this is applied, and then starts again");
        this.injector.injected++;
        await this.#kill();
      }
      this.injector.beginStep(own);
      const isPerformed = step === undefined || await this.#perform(step, transport, true);
      failure = isPerformed
        ? await this.#awaitQuiescence(index, transport)
        : { step: index, reason: "refused", differences: [] };
      if (failure === null && this.#hasFailed && this.#settings.allowCrashes !== true) {
        failure = { step: index, reason: "exits", differences: [] };
      }
      states.push(this.#currentState());
      this.#history.endStep([...this.#objects.values()]);
      this.#state = null;
      steps.push(this.injector.activity);
      if (index === 0) watched = this.injector.watched;
    }
    const { longestPauseMs: pauseMs, injected } = this.injector;
    const output = (failure?.reason === "hangs" ? null : this.#outputAtCrash) ?? this.operator.output;
    return {
      states,
      steps,
      watched,
      pauseMs,
      failure: failure && { ...failure, differences: failure.differences.map((each) => this.#maskDifference(each)) },
      injected,
      crashes: this.#crashes,
      story: this.#eventLog.map((line) => this.#secrets.mask(line)),
      output: this.#secrets.mask(output),
    };
  }

  #maskDifference({ expected, actual, ...rest }: StateDifference): StateDifference {
    return {
      ...rest,
      expected: expected && this.#secrets.mask(expected),
      actual: actual && this.#secrets.mask(actual),
    };
  }

  #record(line: string): void {
    if (this.#eventLog.length < storyLinesMax) this.#eventLog.push(`  ${line}`);
  }

  #follow({ store }: TestServer): void {
    store.watch({ key: utf8("/registry/"), rangeEnd: utf8("/registry0") }, {
      onEvents: (events) => {
        for (const { type, kv } of events) {
          const key = fromUtf8(kv.key);
          const object: Json | null = type === "put" && kv.value[0] === 0x7b ? JSON.parse(fromUtf8(kv.value)) : null;
          if (object?.kind === "Secret") this.#secrets.add(object);
          if (object !== null && isLeaderLock(object)) this.#locks.set(key, object);
          else this.#locks.delete(key);
          if (typeof object?.kind === "string" && !isIgnored(object, this.#settings.scenario.ignore)) {
            this.#objects.set(key, object);
            if (kv.version === 1) this.#newest.set(object.kind, key.slice(key.lastIndexOf("/") + 1));
          } else if (!this.#objects.delete(key)) continue;
          this.#state = null;
          this.#lastChangeMs = this.#platform.clock.monotonic();
        }
      },
      onClose() {},
    });
  }

  #currentState(): ClusterState {
    return this.#state ??= stateOf([...this.#objects.values()], this.#settings.scenario.ignore, this.#history);
  }

  #kill(): Promise<void> {
    return this.#stopping = this.operator.kill().then(() => this.injector.disconnect());
  }

  /** Starts the operator if it is not running, as a kubelet would. Returns false if it has crashed too often. */
  async #keepRunning(transport: Transport): Promise<boolean> {
    const { operator, injector } = this;
    if (operator.exit !== null) {
      if (this.#baseline === null) {
        throw this.#operatorError(`ended with ${operator.exit} although no fault was injected`);
      }
      this.#record(`the operator ends with ${operator.exit}, and starts again`);
      this.#outputAtCrash = operator.output;
      this.#hasFailed ||= operator.exit !== "exit code 0";
      if (++this.#crashes > crashesMax) return false;
      await this.#kill();
    }
    if (operator.isStarted) return true;
    await this.#stopping;
    // The operator's successor would otherwise wait for the lock of its leader election to expire.
    for (const lock of [...this.#locks.values()]) await deleteObject(lock, transport);
    for (const [namespace = "", name = ""] of injector.leases.values().map((each) => each.split("/"))) {
      await deleteObject(
        { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { namespace, name } },
        transport,
      );
    }
    operator.start();
    return true;
  }

  #operatorError(what: string): CliError {
    const output = this.#secrets.mask(this.operator.output).trimEnd();
    return failedError(`The operator ${what}`, {
      hint: output === ""
        ? "it printed nothing; it has to use the cluster that KUBECONFIG names"
        : `its last output:\n${output}`,
    });
  }

  /** Performs a step. Returns false if a write that succeeds without faults was rejected. */
  async #perform(step: ExploreStep, transport: Transport, hasOperator: boolean): Promise<boolean> {
    const { waitMs, signal } = this.#settings;
    const write = async (object: KubeObject, send: typeof applyObject) => {
      let refusal = "";
      await poll(this.#platform, { timeoutMs: Math.min(waitMs, 10_000), intervalMs: pollMs, signal }, async () => {
        const { message = "", isEarly = false } = await send(object, transport) ?? {};
        refusal = message;
        // The operator may serve the webhook itself.
        const needsOperator = hasOperator && /failed calling webhook|conversion webhook/.test(message);
        return !(needsOperator ? await this.#keepRunning(transport) : isEarly);
      });
      if (refusal === "") return true;
      const message = `The scenario's ${object.kind} ${object.metadata?.name} was refused: ${refusal}`;
      if (this.#baseline === null || !hasOperator) throw failedError(this.#secrets.mask(message));
      this.#record(message);
      return false;
    };
    for (const object of step.delete) if (!await write(object, deleteObject)) return false;
    for (const object of step.apply) if (!await write(object, applyObject)) return false;
    return true;
  }

  async #awaitQuiescence(step: number, transport: Transport): Promise<ExploreFailure | null> {
    const { injector } = this;
    const { restMs, settleMs, waitMs, signal } = this.#settings;
    const { clock, timers } = this.#platform;
    const baseline = this.#baseline;
    const compare = () =>
      baseline === null ? [] : diffStates(baseline.states[step] ?? new Map(), this.#currentState(), baseline.masked);
    const startedMs = clock.monotonic();
    for (;; await timers.sleep(pollMs, signal)) {
      if (!await this.#keepRunning(transport)) return { step, reason: "crashes", differences: compare() };
      const now = clock.monotonic();
      const idleMs = now - Math.max(injector.lastActivityMs, this.#lastChangeMs);
      const pauseMs = baseline?.pauseMs ?? restMs;
      const isUp = injector.hasConnected && (baseline === null || baseline.watched.isSubsetOf(injector.watched));
      if (injector.isHolding) {
        // Withhold the events until the operator has gone idle without them.
        if (injector.hasConnected && idleMs >= pauseMs || now - startedMs >= settleMs) injector.releaseWatches();
      } else if (isUp && idleMs >= pauseMs && compare().length === 0) return null;
      else if (isUp && baseline !== null && idleMs >= Math.max(settleMs, pauseMs)) {
        return { step, reason: "differs", differences: compare() };
      } else if (now - startedMs >= waitMs + (baseline === null ? restMs : 2 * settleMs)) {
        if (!injector.hasConnected && baseline !== null) return { step, reason: "hangs", differences: compare() };
        if (!injector.hasConnected) throw this.#operatorError(`sent no request within ${waitMs / 1000} s`);
        const found = compare();
        if (found.length === 0 && idleMs >= pauseMs) return null;
        return { step, reason: found.length > 0 ? "differs" : "restless", differences: found };
      }
    }
  }
}
