/** The user's controller during one run: its replicas, their ways to the API, and the objects that they work on. */
import type { KubeObject } from "../../../api/meta.ts";
import { leases, namespaces } from "../../../api/resources.ts";
import { parseTime } from "../../../api/time.ts";
import { must } from "../../../base/assert.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import { createAuthority } from "../../../cluster/host/authority/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import { objectText } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import type { SecretMask } from "../../report/secret_mask.ts";
import { timerText } from "../analysis/causes.ts";
import { ProbeObjects } from "../clients/probe_objects.ts";
import type { ControllerFile } from "../experiment_file/types.ts";
import { makeProgramDirectory } from "../kubernetes/launcher.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { LineSplitter } from "../observers/log_follower.ts";
import type { KeptLog, RunLogs } from "../observers/run_logs.ts";
import { replicaName } from "../plan/replica_targets.ts";
import { messageOfApiFailure, whyNotMet } from "../setup/conditions.ts";
import { type HostProcess, startHostProcess } from "../steps/host_process.ts";
import type { Subject } from "../subjects/subject.ts";
import { createAccounts, kubeconfigText } from "./accounts.ts";
import type { AnsweredRequest } from "./exchange_reader.ts";
import type { LeaseHandover } from "./figures.ts";
import * as limits from "./limits.ts";
import { Replica } from "./replica.ts";
import { ReplicaLink } from "./replica_link.ts";
import { effectOf } from "./request_effects.ts";

const pollMs = 100;

export interface ControllerContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly logs: RunLogs;
  readonly secrets: SecretMask;
  readonly signal: AbortSignal;
}

export class RunningController implements AsyncDisposable {
  readonly replicas: Replica[] = [];
  readonly #file: ControllerFile;
  readonly #context: ControllerContext;
  readonly #runId: string;
  readonly #stack = new AsyncDisposableStack();
  readonly #links: ReplicaLink[] = [];
  /** The Leases that replicas have written, as `namespace/name`. */
  readonly #leases = new Set<string>();
  readonly #earlierLeases: ReadonlySet<string>;
  readonly #handovers: (LeaseHandover & { readonly key: string })[] = [];
  #objects: ProbeObjects | undefined;

  private constructor(file: ControllerFile, context: ControllerContext) {
    this.#file = file;
    this.#context = context;
    const { subject: { platform: { clock, random } }, view } = context;
    this.#runId = random.uuid().slice(0, 8);
    this.#earlierLeases = new Set(view.leases.list().map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`));
    view.leases.subscribe({
      updated: ({ spec: before = {} }, { metadata, spec }) => {
        if (!spec?.holderIdentity || spec.holderIdentity === before.holderIdentity) return;
        const waitedMs = (parseTime(spec.acquireTime ?? "") ?? clock.now()) - (parseTime(before.renewTime ?? "") ?? 0);
        const key = `${metadata?.namespace}/${metadata?.name}`;
        this.#handovers.push({ key, atMs: clock.monotonic(), object: objectText("lease", metadata), before, waitedMs });
      },
    });
  }

  /** Starts the replicas, and waits until they work. @throws CliError that says what is wrong with the file or the program */
  static async start(file: ControllerFile, context: ControllerContext): Promise<RunningController> {
    await using stack = new AsyncDisposableStack();
    const controller = stack.use(new RunningController(file, context));
    await controller.#startReplicas();
    await controller.#warmUp();
    stack.move();
    return controller;
  }

  get objects(): ProbeObjects {
    return must(this.#objects, "the controller has started");
  }

  get handovers(): LeaseHandover[] {
    return this.#handovers.filter(({ key }) => this.#leases.has(key));
  }

  /** The longest that a standby may have to wait for a Lease. */
  get leaseDurationMs(): number {
    const all = [...this.#leases].map((key) => this.#context.view.leases.get(key)?.spec?.leaseDurationSeconds ?? 0);
    return 1_000 * Math.max(0, ...all);
  }

  /** The replica that has written last. That needs no knowledge of how the controller elects it. */
  get leader(): Replica {
    const lastOf = ({ writtenAtMs }: Replica) => writtenAtMs.at(-1) ?? 0;
    return this.replicas.reduce((latest, each) => lastOf(each) > lastOf(latest) ? each : latest);
  }

  get doubts(): Doubt[] {
    if (!this.#links.some(({ hasUnreadBytes }) => hasUnreadBytes)) return [];
    const text =
      "Some requests of the controller could not be read, so its replicas may have written more than is shown.";
    return [{ code: "controller-writes-unread", text }];
  }

  async #startReplicas(): Promise<void> {
    const { subject, secrets } = this.#context;
    const { client, platform, access } = subject;
    const { path: directory } = this.#stack.use(await makeProgramDirectory(".controller-"));
    const { kubeconfig: adminKubeconfig } = must(access, "the plan allows a controller only on a live cluster");
    const { endpoints: [server = ""] } = readKubeconfig(await Deno.readTextFile(adminKubeconfig));
    const authority = await createAuthority("controller");
    const certificate = await authority.issue({ commonName: "api", names: ["127.0.0.1"], usage: "server" });
    const names = Array.from({ length: this.#file.replicas }, (_, number) => replicaName(number));
    if (subject.isShared) this.#stack.defer(() => this.#removeRest().catch(messageOfApiFailure).then());
    const tokens = await createAccounts(this.#namespace, names, client);
    for (const [number, name] of names.entries()) {
      const token = tokens[number] ?? "";
      secrets.add({ data: { token: btoa(token) } });
      const onAnswered = (request: AnsweredRequest) => this.#noteRequest(replica, request);
      const link = this.#stack.use(new ReplicaLink({ server, certificate, clock: platform.clock, onAnswered }));
      const kubeconfig = `${directory}/${name}`;
      await Deno.writeTextFile(
        kubeconfig,
        kubeconfigText({ name, url: await link.listen(), ca: authority.cert, token }),
      );
      const spawn = () => this.#spawn(name, { KUBECONFIG: kubeconfig, REPLICA: `${number}` });
      const replica: Replica = this.#stack.use(new Replica({ name, link, time: platform, spawn }));
      this.#links.push(link);
      this.replicas.push(replica);
      replica.start();
    }
    // This runs first at the disposal, while the replicas can still finalize the objects.
    if (subject.isShared) this.#stack.defer(() => this.#deleteObjects().catch(messageOfApiFailure).then());
  }

  get #namespace(): string {
    return `controller-${this.#runId}`;
  }

  #outputOf(name: string): KeptLog {
    return this.#context.logs.of("command", name);
  }

  #spawn(name: string, env: Readonly<Record<string, string>>): HostProcess {
    const { subject } = this.#context;
    const splitters = { stdout: new LineSplitter(), stderr: new LineSplitter() };
    const keep = (lines: readonly string[]) => {
      for (const text of lines) this.#outputOf(name).add({ atMs: subject.platform.clock.monotonic(), text });
    };
    const { signal, ended } = startHostProcess(
      { ...this.#file, env },
      subject,
      (stream, bytes) => keep(splitters[stream].push(bytes)),
    );
    return { signal, ended: ended.finally(() => keep([...splitters.stdout.end(), ...splitters.stderr.end()])) };
  }

  #noteRequest(replica: Replica, request: AnsweredRequest): void {
    replica.hasConnected = true;
    const effect = effectOf(request);
    if (effect.kind === "write") replica.writtenAtMs.push(request.sentAtMs);
    if (effect.kind === "renewal") this.#leases.add(effect.lease);
  }

  /** A probe that is late or measures another program would give figures that say nothing about the controller. */
  async #warmUp(): Promise<void> {
    const { subject: { client, platform: { clock } } } = this.#context;
    const { file, probe } = this.#file;
    const { kind, apiVersion } = probe.object;
    const whyUnfinished = (object: KubeObject) => whyNotMet(object, probe.until);
    // Some controllers create their CRDs when they start.
    await this.#waitFor(async () => {
      this.#objects = await ProbeObjects.discover({ ...probe, whyUnfinished }, this.#runId, client) ?? undefined;
      return this.#objects ? null : `the cluster has no kind ${kind} in ${apiVersion}, so manifests needs its CRD`;
    });
    await this.#waitFor(async () => {
      const silent = this.replicas.find(({ hasConnected }) => !hasConnected)?.name;
      return silent
        ? `${silent} has sent no request to the cluster of $KUBECONFIG${this.#outputOf(silent).tailText()}`
        : null;
    });
    let tookMs = Infinity;
    for (let turn = 0; turn < limits.warmUpObjects && tookMs > probe.lateMs; turn++) {
      const name = this.objects.nameOf(`first-${turn}`);
      const createdAtMs = clock.monotonic();
      const created = await this.objects.create(name, client).catch(messageOfApiFailure);
      if (typeof created === "string") throw usageError(`${file}: cannot create the probe's ${kind}: ${created}`);
      if (whyUnfinished(created) === null) {
        throw usageError(`${file}: probe.until holds as soon as a ${kind} is created, so it measures no controller`);
      }
      await this.#waitFor(async () => {
        const why = whyUnfinished(await this.objects.get(name, client));
        return why && `the first ${kind} is not finished, since ${why}`;
      });
      tookMs = clock.monotonic() - createdAtMs;
      if (this.leader.writtenAtMs.length === 0) {
        throw usageError(
          `${file}: the first ${kind} was finished without a write of the command, so by another program`,
        );
      }
      await this.objects.delete(name, client);
    }
    if (tookMs <= probe.lateMs) return;
    throw usageError(`${file}: a ${kind} takes ${timerText(Math.round(tookMs))} even without a fault`, {
      hint: `raise probe.late, which is ${timerText(probe.lateMs)}`,
    });
  }

  /** @param whyNot returns null when the wait is over @throws CliError at the timeout, or if a replica keeps exiting */
  async #waitFor(whyNot: () => Promise<string | null>): Promise<void> {
    const { subject: { platform }, signal } = this.#context;
    let why: string | null = null;
    await poll(platform, { timeoutMs: limits.firstObjectMs, intervalMs: pollMs, signal }, async () => {
      this.requireNoCrashLoop();
      why = await whyNot().catch(messageOfApiFailure);
      return why === null;
    });
    if (why !== null) throw usageError(`${this.#file.file}: after ${timerText(limits.firstObjectMs)}, ${why}`);
  }

  /** Some controllers exit once on purpose, after they have written their certificates. @throws CliError */
  requireNoCrashLoop(): void {
    for (const { name, changes } of this.replicas) {
      const [, second] = changes.flatMap(({ exit }) => exit ?? []);
      if (second === undefined) continue;
      const tail = this.#outputOf(name).tailText();
      throw usageError(
        `${this.#file.file}: ${name} keeps exiting with ${second.code} before any fault${tail}`,
        {
          hint:
            "replicas run on this machine and not in pods, so each needs its own ports, and a namespace for its Lease",
        },
      );
    }
  }

  /**
   * Waits until every replica runs, and only one writes. A deposed leader that wakes up may write for some seconds more,
   * which the run must see. A controller may also have several writers by design, so the wait just ends at its limit.
   */
  async settle(): Promise<void> {
    const { subject: { platform }, signal } = this.#context;
    await platform.timers.sleep(this.#file.probe.intervalMs + this.#file.probe.lateMs, signal);
    await poll(platform, { timeoutMs: limits.stepDownMs, intervalMs: pollMs, signal }, () => {
      const sinceMs = platform.clock.monotonic() - limits.activeMs;
      const writers = this.replicas.filter(({ writtenAtMs }) => (writtenAtMs.at(-1) ?? -Infinity) > sinceMs);
      return writers.length <= 1 && this.replicas.every(({ hasConnected }) => hasConnected);
    });
  }

  async #deleteObjects(): Promise<void> {
    const { client, platform } = this.#context.subject;
    const objects = this.#objects;
    if (objects === undefined) return;
    for (const name of await objects.remainingNames(client)) await objects.delete(name, client);
    const waiting = { timeoutMs: limits.finalizeMs, intervalMs: pollMs };
    await poll(platform, waiting, async () => (await objects.remainingNames(client)).length === 0);
  }

  /** The next run would otherwise wait for a Lease of this one, and find objects that nobody finalizes. */
  async #removeRest(): Promise<void> {
    const { client } = this.#context.subject;
    await client.delete(namespaces, this.#namespace).catch(nullIfNotFound);
    for (const key of this.#leases.difference(this.#earlierLeases)) {
      const [namespace, name = ""] = key.split("/");
      await client.delete(leases, name, namespace).catch(nullIfNotFound);
    }
    for (const name of await this.#objects?.remainingNames(client) ?? []) {
      await this.objects.removeFinalizers(name, client);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
