/** One run: it applies the manifests, starts the traffic, takes the steps, waits for recovery and heals. */
import { defaultKubernetesVersion } from "../../../api/versions/mod.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { errorMessage } from "../../../base/errors.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { ApiError, TransportError } from "../../../client/mod.ts";
import { describeFaults } from "../../../cluster/host/faults/mod.ts";
import {
  type ClusterTimers,
  type ManifestObject,
  readTimer,
  runtimeOf,
  timerNames,
  timersOf,
  timerWarnings,
} from "../../../cluster/model/mod.ts";
import { CliError, exitCode, notReadyError, usageError } from "../../../cluster/system/portable.ts";
import { forceDetachMs } from "../../../controllers/limits.ts";
import { poll, raceTimeout } from "../../../platform/async/mod.ts";
import { nameOf } from "../../objects/objects.ts";
import type { WindowChecks } from "../checkers/window_checks.ts";
import type { ClientPodContext } from "../client_pods/client_pod.ts";
import { removeAbandonedClients } from "../client_pods/client_records.ts";
import type { LoadRecord } from "../clients/load.ts";
import { controllerRecordingOf } from "../controller/figures.ts";
import type { RunningController } from "../controller/running_controller.ts";
import { workloadResources } from "../experiment_file/references.ts";
import { isStoreNemesis } from "../experiment_file/steps.ts";
import { controllerOf, probesControlPlane } from "../experiment_file/traffic.ts";
import type { ObjectName, Step, Traffic, Variant } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import { BystanderWatch } from "../observers/bystanders.ts";
import { ClusterView, dnsService } from "../observers/cluster_view.ts";
import { ControlPlaneLog } from "../observers/control_plane_log.ts";
import { MovedVolumes } from "../observers/moved_volumes.ts";
import { OutsideFaults, outsideFaultsPeriodMs } from "../observers/outside_faults.ts";
import { PeriodicWork } from "../observers/periodic.ts";
import { withProbeKills } from "../observers/probe_kills.ts";
import { awaitRecovery } from "../observers/recovery.ts";
import { RunLogs } from "../observers/run_logs.ts";
import { SeenSecrets } from "../observers/seen_secrets.ts";
import { StallMonitor } from "../observers/stalls.ts";
import { Timeline } from "../observers/timeline.ts";
import { isSentByPod } from "../plan/check_commands.ts";
import { unmodelledDoubtsOf } from "../plan/input_doubts.ts";
import type { PodRow, RunRecording, Setup, Span, TimelineEvent, TrafficRecording } from "../recording/rows.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";
import { awaitBarePods, awaitCustomResources, type InstallContext } from "../setup/installation.ts";
import { restore } from "../setup/restore.ts";
import { FoundTargets } from "../steps/found_targets.ts";
import { ReplicaSteps } from "../steps/replica_steps.ts";
import { StepRunner } from "../steps/steps.ts";
import { UserCommands } from "../steps/user_commands.ts";
import type { Balancer, Subject } from "../subjects/subject.ts";
import { figuresOfPod, rowsFrom, WritingServers } from "../traffic/client_endings.ts";
import { dnsTtlMsOf } from "../traffic/dns_ttl.ts";
import { startLeaseTraffic } from "../traffic/lease_samples.ts";
import { startPodTraffic } from "../traffic/own_client.ts";
import { isLate, probeRows, probeTroubleOf, unobservedMsOf } from "../traffic/probe_rows.ts";
import { startWorkloadTraffic } from "../traffic/ready_pod_samples.ts";
import { startRegisterTraffic } from "../traffic/register_traffic.ts";
import { startInsideTraffic } from "../traffic/requests_from_a_pod.ts";
import { ServiceModel } from "../traffic/service_model.ts";
import { startApplicationTraffic } from "../traffic/service_requests.ts";
import type { TrafficSource } from "../traffic/traffic_source.ts";
import { startWindowedTraffic } from "../traffic/windowed_traffic.ts";
import { ClientDependencies, dependencyPeriodMs } from "./client_dependencies.ts";
import { clientPlacesOf } from "./client_places.ts";
import { applyWithPlaces } from "./place.ts";
import { awaitStart } from "./start.ts";

export interface RunOptions {
  readonly seed: number;
  /** Ends the run early. It still heals, and returns what it has. */
  readonly signal: AbortSignal;
  /** Follows the logs of the pods. The output of commands and client pods is always kept. */
  readonly keepsLogs?: boolean;
  /** Starts the user's controller. It is passed in, because a browser can load this file but not that one. */
  readonly startController?: typeof RunningController.start;
  readonly onEvent?: ((event: TimelineEvent) => void) | undefined;
  /** Is called now and then while the run waits for a workload or for its traffic. */
  readonly onWaiting?: ((what: string) => void) | undefined;
  /** Is called with each operation on the API or the store, unless its traffic is checked in windows. */
  readonly onOperation?: ((record: LoadRecord) => void) | undefined;
  /** Is called now and then with what the checks in windows have found so far. */
  readonly onChecked?: ((checks: WindowChecks) => void) | undefined;
}

const pollMs = 250;
/** A simulation places one workload's pods before the next arrives, so that the seed decides where they go, and no race. */
const virtualWorkloadGapMs = 200;
/** How long the traffic may fail after its workloads are ready, and a shared cluster may take to recover. */
const settleMs = 30_000;
/** A wait is first announced when it has lasted this long, and then at the longer interval. */
const waitNoticeMs = { first: 10_000, repeated: 30_000 };
const secretsWaitMs = 5_000;
const dnsDeployment = { resource: "deployments", namespace: dnsService.namespace, name: "coredns" } as const;

/** @throws CliError if the cluster rejects the manifests */
export function driveRun(given: Subject, variant: Variant, options: RunOptions): Promise<RunRecording> {
  // Only a cluster with a supervisor can be reached by another command.
  const outside = given.directory === undefined
    ? undefined
    : new OutsideFaults(given.changeFaults, given.platform.clock);
  const subject = outside === undefined ? given : { ...given, changeFaults: outside.changeFaults };
  return subject.drive(async () => {
    using view = new ClusterView(subject);
    using secrets = new SeenSecrets(subject);
    // The view of a store without an API stays empty.
    const synced = subject.cluster.spec.storeOnly ? Promise.resolve() : view.start();
    const secretsSynced = secrets.start();
    await raceTimeout(subject.platform.timers, settleMs, synced, () => {
      throw notReadyError("The cluster's API does not respond", { hint: "deno task cluster status shows why" });
    });
    // A user who may not list Secrets can still run an experiment.
    if (subject.system !== "virtual") {
      await raceTimeout(subject.platform.timers, secretsWaitMs, secretsSynced, () => {});
    }
    view.faults = (await subject.changeFaults(null)).table;
    const recording = await new Run(subject, view, variant, options, secrets, outside).record()
      .catch((error) => Promise.reject(secrets.maskError(error)));
    return secrets.maskRecording(recording);
  });
}

function isExpectedError(error: unknown): boolean {
  return [CliError, ApiError, TransportError].some((kind) => error instanceof kind);
}

class Run {
  readonly #subject: Subject;
  readonly #view: ClusterView;
  readonly #variant: Variant;
  readonly #options: RunOptions;
  readonly #timers: ClusterTimers;
  readonly #timeline: Timeline;
  readonly #steps: StepRunner;
  readonly #logs: RunLogs;
  readonly #commands: UserCommands;
  readonly #outside: OutsideFaults | undefined;
  readonly #found: FoundTargets;
  readonly #dependencies: ClientDependencies;
  readonly #stepTimes = { beganAtMs: Infinity, endedAtMs: Infinity };
  readonly #caveats: RunDoubt[] = [];
  readonly #sources: TrafficSource[] = [];
  readonly #problems: string[] = [];
  readonly #tooLong = new AbortController();
  readonly #signal: AbortSignal;
  /** The monotonic time from which the run is recorded. */
  #originMs = Infinity;
  #podsBefore: PodRow[] | undefined;
  #waitNoticedAtMs = -Infinity;
  /** The rows of the steps of `setup`, which the recording leaves out. */
  #setupRows = 0;
  /** It is null until the first step. */
  #writers: WritingServers | null = null;
  /** Only a run with traffic to the API or the store follows the roles of the processes. */
  #controlPlane: ControlPlaneLog | undefined;
  /** Only a run with the item `controlPlane` has these two. */
  #bystanders: BystanderWatch | undefined;
  #balancer: Balancer | undefined;
  #controller: RunningController | undefined;
  readonly #secrets: SeenSecrets;
  #tookAllSteps = false;

  constructor(
    subject: Subject,
    view: ClusterView,
    variant: Variant,
    options: RunOptions,
    secrets: SeenSecrets,
    outside?: OutsideFaults,
  ) {
    this.#subject = subject;
    this.#outside = outside;
    this.#view = view;
    this.#variant = variant;
    this.#secrets = secrets;
    this.#options = {
      ...options,
      onEvent: (event) => options.onEvent?.(secrets.maskEvent(event)),
      onWaiting: (what) => options.onWaiting?.(secrets.mask(what)),
    };
    const { spec } = subject.cluster;
    this.#timers = timersOf(spec.timers, spec.timerOverrides);
    this.#signal = AbortSignal.any([options.signal, this.#tooLong.signal]);
    const needsSystemPods = variant.traffic.some((each) =>
      each.kind === "ingress" || each.kind === "service" && each.namespace === "kube-system"
    );
    // Simulated pods look up no names and call no API.
    const systemObjects = needsSystemPods ? "all" : subject.dial === null ? "none" : "dependencies";
    const timeline = this.#timeline = new Timeline(view, this.#timers, subject.platform.clock, {
      bootMs: subject.simulation?.machineBootMs,
      systemObjects,
    });
    const { containers, traffic, finders = new Map() } = variant;
    this.#logs = new RunLogs(subject, view, secrets);
    this.#dependencies = new ClientDependencies(subject, view);
    const commandContext = { subject, view, logs: this.#logs, signal: this.#signal };
    this.#commands = new UserCommands(commandContext);
    this.#found = new FoundTargets(finders, this.#commands, commandContext);
    this.#steps = new StepRunner({
      subject,
      view,
      timeline,
      containers,
      traffic,
      seed: options.seed,
      commands: this.#commands,
      signal: this.#signal,
    });
  }

  get #nowMs(): number {
    return this.#subject.platform.clock.monotonic();
  }

  get #installing(): InstallContext {
    return { subject: this.#subject, signal: this.#signal, onWaiting: (what) => this.#noteWaiting(what) };
  }

  async record(): Promise<RunRecording> {
    const setup = this.#setup();
    const { isShared, directory, client, platform } = this.#subject;
    // The client of a killed run would go on writing to the application under test.
    if (isShared && directory !== undefined) await removeAbandonedClients(directory, client, platform.disk);
    const { cluster, containers } = this.#variant;
    const caveats = await restore(cluster?.restored ?? [], {
      subject: this.#subject,
      view: this.#view,
      containers,
      signal: this.#signal,
      updated: new Set(cluster?.objects.map(({ object }) => nameOf(object))),
    });
    const workloadGapMs = this.#subject.system === "virtual" ? virtualWorkloadGapMs : 0;
    await applyWithPlaces(cluster?.objects ?? [], cluster?.places ?? [], {
      subject: this.#subject,
      view: this.#view,
      signal: this.#signal,
      apply: (objects) => this.#steps.apply(objects, workloadGapMs, this.#installing),
    }).catch((error) => {
      // An interrupted run still reports what it has.
      if (this.#signal.aborted) return;
      throw error instanceof CliError ? usageError(error.message, { cause: error }) : error;
    });
    await using controller = this.#controller = await this.#startController();
    using stalls = this.#subject.system === "virtual" ? null : new StallMonitor(platform);
    let traffic: TrafficRecording[] = [];
    let end = { atMs: this.#nowMs, pods: this.#view.podRows() };
    if (this.#options.keepsLogs) this.#logs.followPods();
    const hasProbes = this.#variant.traffic.some(probesControlPlane);
    using balancer = this.#balancer = hasProbes ? await this.#subject.balancer?.() : undefined;
    const volumes = cluster?.from === undefined ? new MovedVolumes(this.#view) : undefined;
    let endsBroken = false;
    let harm: Pick<RunRecording, "bystanders" | "harmedAtMs"> | undefined;
    try {
      await using sampling = new PeriodicWork(platform.timers);
      if (this.#outside) sampling.every(outsideFaultsPeriodMs, async () => void await this.#subject.changeFaults(null));
      if (await this.#attempt("nothing was measured", () => this.#begin(sampling))) await this.#takeSteps();
    } finally {
      end = { atMs: this.#nowMs, pods: this.#view.podRows() };
      endsBroken = this.#steps.isBroken;
      // The removal of the traffic's namespace would count as an eviction.
      harm = this.#bystanders?.recording(this.#steps.targetedNodes, this.#originMs);
      traffic = await this.#end(end.atMs, stalls?.stalls ?? [])
        .finally(() => this.#logs.end({ readsRest: !this.#signal.aborted }));
    }
    const originMs = Math.min(this.#originMs, end.atMs);
    const ofBalancer = await balancer?.history();
    const run = { fromMs: originMs, toMs: end.atMs };
    const { spans: faults } = this.#steps.faultLog;
    const ofController = controller && controllerRecordingOf(controller, { run, faults, timers: this.#timers });
    const controlPlane = this.#controlPlane?.finish(run, faults, ofBalancer?.changes ?? [], ofController);
    // The last heartbeat or renewal before a fault may precede the run.
    const events = (this.#outside?.withEndings(this.#timeline.events) ?? this.#timeline.events).filter(({ atMs }) =>
      atMs <= end.atMs
    );
    const timeline = (this.#subject.dial === null ? events : await withProbeKills(events, originMs, this.#subject))
      .map((event) => ({ ...event, atMs: event.atMs - originMs })).concat(controlPlane?.events ?? []).toSorted((a, b) =>
        a.atMs - b.atMs
      );
    return {
      setup,
      durationMs: end.atMs - originMs,
      traffic,
      steps: this.#steps.rows.map((row, i) => ({
        ...row,
        atMs: row.atMs - originMs,
        ...this.#dependencies.missesOf(this.#steps.hits.get(i) ?? []),
        ...this.#dependencies.inferenceOf(this.#steps.hits.get(i) ?? []),
      })).slice(this.#setupRows),
      faults: await this.#steps.faultLog.finish(),
      ...endsBroken && { endsBroken },
      ...!this.#tookAllSteps && { isCutShort: true },
      ...this.#originMs !== Infinity &&
        omitUndefined({ controlPlane: controlPlane?.recording, controller: ofController?.figures, ...harm }),
      ...this.#variant.steps.some(({ kind }) => kind === "nemesis") &&
        { nemesis: this.#steps.nemesisCounts, nemesisSteps: this.#steps.nemesisJournals.map(({ steps }) => steps) },
      caveats: [
        ...timerWarnings(this.#timers).map((warning): RunDoubt => ({
          code: "timers-too-short",
          text: `The timer ${warning}.`,
        })),
        ...this.#subject.doubts ?? [],
        ...this.#variant.doubts ?? [],
        ...unmodelledDoubtsOf(this.#variant, setup.system),
        ...caveats,
        ...this.#outside?.caveats() ?? [],
        ...await volumes?.caveats(client) ?? [],
        ...this.#caveats,
        ...this.#commands.caveats,
        ...controller?.doubts ?? [],
        ...this.#logs.caveats(),
        ...this.#controlPlane?.caveats() ?? [],
        ...ofBalancer?.caveats ?? [],
        ...stalls?.caveats(originMs, end.atMs) ?? [],
      ],
      ...cluster?.missingPods?.length && { missingPods: cluster.missingPods },
      checks: this.#commands.passed,
      logs: this.#logs.recordings(originMs),
      faultProblems: [...this.#view.faultProblems],
      timeline: this.#originMs === Infinity ? [] : timeline,
      podsBefore: this.#podsBefore ?? end.pods,
      podsAfter: end.pods,
      problems: this.#problems,
    };
  }

  /** @throws CliError if the user's controller does not work even without a fault */
  async #startController(): Promise<RunningController | undefined> {
    const file = controllerOf(this.#variant.traffic);
    if (file === undefined) return undefined;
    const start = must(this.#options.startController, "the plan allows a controller only in a live run");
    const signal = this.#signal;
    const context = { subject: this.#subject, view: this.#view, logs: this.#logs, secrets: this.#secrets, signal };
    try {
      await this.#steps.apply(file.objects, 0, this.#installing);
      const controller = await start(file, context);
      const { platform } = this.#subject;
      const { faultLog } = this.#steps;
      this.#steps.replicas = new ReplicaSteps({ controller, platform, timeline: this.#timeline, faultLog, signal });
      return controller;
    } catch (error) {
      // An interrupted run still reports what it has.
      if (signal.aborted) return undefined;
      throw error instanceof CliError && error.code !== exitCode.usage
        ? usageError(error.message, { cause: error })
        : error;
    }
  }

  #doubt(code: RunDoubt["code"], text: string, fields: Pick<RunDoubt, "touches"> = {}): void {
    this.#caveats.push({ code, text, ...fields });
  }

  /** Runs `work`, and records an expected error as a problem. @returns whether it succeeded */
  async #attempt(what: string, work: () => Promise<unknown>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      const isExpected = isExpectedError(error);
      if (!isExpected && !this.#signal.aborted) throw error;
      const isAbort = this.#signal.aborted && (!isExpected || error === this.#signal.reason);
      const hint = error instanceof CliError && error.hint !== undefined ? ` (${error.hint})` : "";
      this.#problems.push(isAbort ? errorMessage(this.#signal.reason) : `${what}: ${errorMessage(error)}${hint}`);
      return false;
    }
  }

  async #begin(sampling: PeriodicWork): Promise<void> {
    const { platform, cluster, client } = this.#subject;
    // Steps that expect a whole cluster afterwards must also begin with one.
    if (cluster.spec.storeOnly || this.#variant.steps.some((step) => step.kind === "settle" || isStoreNemesis(step))) {
      await awaitRecovery(cluster, platform, this.#signal);
    }
    await this.#awaitApplication();
    if (controllerOf(this.#variant.traffic)) this.#signal.throwIfAborted();
    // A guest sends no requests to Services, and may lack the right to read the Corefile.
    const needsNoDns = cluster.spec.storeOnly || this.#subject.guest !== undefined;
    const model = new ServiceModel(this.#view, platform, needsNoDns ? 0 : await dnsTtlMsOf(client));
    const clients = await this.#clientContext();
    if (this.#hasHistory) await this.#followControlPlane(sampling);
    for (const [i, each] of this.#variant.traffic.entries()) {
      const source = await this.#startTraffic(each, i, { model, clients });
      this.#sources.push(source);
      if (each.kind === "pod") this.#dependencies.addClient(source.podUid ?? "", each);
      if (probesControlPlane(each)) await this.#deployBystanders(must(source.namespace, "it has a namespace"));
    }
    // A real deployment was installed long before its first fault. The writes of the next seconds are at risk.
    for (const name of await cluster.volumePower?.writeBack() ?? []) {
      this.#doubt(
        "strict-volume",
        `An earlier release mounted the volume ${name}, so it is strict until its pod is created again.`,
      );
    }
    await platform.timers.sleep(2 * limits.baselineMs, this.#signal);
    const trouble = await this.#awaitQuiet(2 * limits.baselineMs, settleMs + this.#variant.containers.startMs);
    if (trouble !== null) throw notReadyError(`${trouble}, before the first step`);
    this.#controller?.requireNoCrashLoop();
    // The seed chooses the first step's place between two heartbeats of its node, so that a live run and a virtual one
    // agree, and consecutive seeds cover the period evenly.
    const periodMs = this.#timers.node.heartbeatMs;
    const [first] = this.#variant.steps;
    const node = await this.#steps.firstNodeOf(first?.kind === "fault" ? await this.#found.inStep(first) : first);
    const beatAtMs = await poll(platform, {
      timeoutMs: node === undefined ? 0 : periodMs,
      intervalMs: pollMs,
      signal: this.#signal,
    }, () => this.#timeline.heartbeatOf(node ?? ""));
    const dueMs = (beatAtMs ?? 0) + periodMs * ((this.#options.seed * 0.618_034) % 1);
    if (beatAtMs !== undefined) {
      await platform.timers.sleep(((dueMs - this.#nowMs) % periodMs + periodMs) % periodMs, this.#signal);
      // A longer nodeMonitorPeriod spans several heartbeats, which the seeds must cover too.
      const beats = Math.ceil(this.#timers.node.monitorPeriodMs / periodMs);
      if (beats > 1) await platform.timers.sleep(periodMs * (this.#options.seed % beats), this.#signal);
    }
    this.#originMs = this.#nowMs - limits.baselineMs;
    this.#timeline.events.length = 0;
    this.#bystanders?.begin();
    this.#steps.faultLog.onInjected = () => this.#sources.forEach((source) => source.noteFault?.());
    this.#timeline.onEvent = (event) => {
      // A modelled request that was due before a fault must not be decided after it.
      if (event.event === "fault") { for (const source of this.#sources) source.flush?.(); }
      this.#options.onEvent?.({ ...event, atMs: event.atMs - this.#originMs });
    };
  }

  get #hasHistory(): boolean {
    return this.#variant.traffic.some(({ kind }) => kind === "api" || kind === "store");
  }

  async #followControlPlane(sampling: PeriodicWork): Promise<void> {
    const log = this.#controlPlane = new ControlPlaneLog(this.#subject, this.#view, this.#timers);
    this.#steps.faultLog.onStates = (states) => log.observe(states);
    await log.sample();
    sampling.every(this.#subject.rolePeriodMs ?? limits.rolePeriodMs, () => log.sample());
  }

  async #deployBystanders(namespace: string): Promise<void> {
    const watch = this.#bystanders = new BystanderWatch(this.#view, this.#subject.platform.clock);
    await watch.deploy(this.#subject, namespace);
    if (watch.application !== undefined) {
      return await this.#steps.awaitReady([watch.application], settleMs).catch((error) => {
        // Somebody's cluster may be unable to pull the image, and its probes are worth having all the same.
        if (this.#subject.guest === undefined || !(error instanceof CliError)) throw error;
        watch.application = undefined;
        this.#doubt("bystanders-unknown", `Harm to pods is unknown, because ${error.message}.`);
      });
    }
    this.#doubt(
      "no-bystanders",
      "No node takes pods, so no application ran beside the probes, and harm to pods is unknown.",
    );
  }

  /** Custom resources come last, because a step of `setup` may be what makes one ready. */
  async #awaitApplication(): Promise<void> {
    const { cluster, setup } = this.#variant;
    await this.#awaitStartOf(cluster?.objects ?? []);
    if (setup !== undefined) {
      await this.#takeSetupSteps(setup);
      const applied = setup.flatMap((step) => step.kind === "apply" ? step.objects : []);
      if (applied.length > 0) await this.#awaitStartOf(applied);
    }
    if (cluster?.subject === "cluster" && this.#subject.dial !== null) {
      this.#caveats.push(...await awaitCustomResources(this.#installing));
    }
  }

  async #awaitStartOf(objects: readonly ManifestObject[]): Promise<void> {
    const { cluster, containers } = this.#variant;
    await awaitStart(
      this.#workloads(objects),
      (this.#subject.system === "virtual" ? 3 : 1) * limits.startTimeoutMs + containers.startMs,
      { ...this.#installing, view: this.#view, steps: this.#steps },
    );
    if (cluster?.barePods?.length) this.#caveats.push(...await awaitBarePods(cluster.barePods, this.#installing));
  }

  async #takeStep(step: Step): Promise<void> {
    const take = async () => await this.#steps.run(await this.#found.inStep(step));
    await (step.kind === "run" && this.#outside ? this.#outside.during(take) : take());
  }

  async #takeSetupSteps(setup: readonly Step[]): Promise<void> {
    for (const step of setup) {
      try {
        if (step.kind === "apply") await this.#steps.apply(step.objects, 0, this.#installing);
        else await this.#takeStep(step);
      } catch (cause) {
        if (!isExpectedError(cause) || this.#signal.aborted) throw cause;
        throw notReadyError(`line ${step.line}: ${step.text}: ${errorMessage(cause)}`, { cause });
      } finally {
        // A command that prepares the run is no check of it, and no traffic has measured these faults.
        this.#commands.passed.length = 0;
        this.#steps.faultLog.records.length = 0;
        this.#setupRows = this.#steps.rows.length;
      }
    }
  }

  /** Returns the workloads of the manifests, and those whose pods get the traffic. */
  #workloads(objects: readonly ManifestObject[]): ObjectName[] {
    const applied = objects.flatMap(({ object: { kind, metadata } }) => {
      const resource = workloadResources.find((each) => each === `${kind?.toLowerCase()}s`);
      return resource === undefined
        ? []
        : [{ resource, namespace: metadata?.namespace ?? "default", name: metadata?.name ?? "" }];
    });
    const served = new Set(
      this.#variant.traffic.flatMap((each) =>
        each.kind === "service"
          ? this.#view.podsOf({ resource: "services", namespace: each.namespace, name: each.target })
          : []
      ),
    );
    // A fault of someone else may keep a workload from ever being ready, and so may its state in a dump.
    const mayStayUnready = this.#view.faults.faults.length > 0 || this.#variant.cluster?.from !== undefined;
    const existing = mayStayUnready ? [] : this.#view.workloads();
    const placed = this.#variant.cluster?.places?.map(({ object }) => object) ?? [];
    // A client that starts before the DNS does cannot look its server up, and one like wrk then gives up.
    const awaitsDns = !mayStayUnready && this.#variant.traffic.some(isSentByPod) &&
      this.#view.replicasOf(dnsDeployment) > 0;
    return [
      ...awaitsDns ? [dnsService] : [],
      ...applied,
      ...placed,
      ...existing.filter((each) => this.#view.podsOf(each).some((pod) => served.has(pod))),
    ];
  }

  async #clientContext(): Promise<ClientPodContext> {
    const { steps, traffic } = this.#variant;
    const scene = { subject: this.#subject, view: this.#view };
    const places = await clientPlacesOf(traffic.some(isSentByPod) ? steps : [], scene, this.#found);
    return { ...places, ...scene, signal: this.#signal, stepTimes: this.#stepTimes };
  }

  #startTraffic(
    traffic: Traffic,
    index: number,
    { model, clients }: { readonly model: ServiceModel; readonly clients: ClientPodContext },
  ): TrafficSource | Promise<TrafficSource> {
    const subject = this.#subject;
    const view = this.#view;
    const seed = this.#options.seed * limits.trafficSeedStride + index;
    switch (traffic.kind) {
      case "service":
      case "ingress":
        return traffic.from === undefined
          ? startApplicationTraffic(traffic, { subject, view, model, seed })
          : startInsideTraffic(traffic, clients, { model, output: this.#logs.of("client", traffic.name) });
      case "pod":
        return startPodTraffic(traffic, clients, {
          operations: this.#logs.of("operations", `${traffic.name} operations`),
          output: this.#logs.of("client", traffic.name),
          hasLimitOnLost: this.#variant.expect.lost !== undefined,
          expectsWrites: () =>
            this.#variant.expect.lost !== undefined &&
            !this.#sources.some(({ count }, i) => count > 0 && this.#variant.traffic[i]?.kind === "pod"),
        });
      case "lease":
        return startLeaseTraffic(traffic, { view, clock: subject.platform.clock, faults: this.#steps.faultLog });
      case "workload":
        return startWorkloadTraffic(traffic, { subject, view });
      case "api":
      case "store": {
        const { onOperation, onChecked = () => {} } = this.#options;
        const { windowMs } = traffic;
        if (windowMs !== undefined) {
          const abort = (why: string) => this.#tooLong.abort(new CliError(exitCode.violated, why));
          return startWindowedTraffic(traffic, subject, { seed, windowMs, onChecked, abort });
        }
        const doubtedMember = () => this.#steps.faultLog.doubtedMember;
        return startRegisterTraffic(traffic, subject, seed, {
          doubtedMember,
          onOperation,
          balancer: this.#balancer,
          controllerObjects: this.#controller?.objects,
        });
      }
    }
  }

  /** Waits until no request has failed for `quietMs`. @returns the last failure if that does not happen in time */
  async #awaitQuiet(quietMs: number, timeoutMs: number): Promise<string | null> {
    let trouble: string | null = null;
    const beganAtMs = this.#nowMs;
    await poll(this.#subject.platform, { timeoutMs, intervalMs: pollMs, signal: this.#signal }, () => {
      const troubles = this.#sources.map((source) => [source.name, source.troubleSince(this.#nowMs - quietMs)]);
      const found = troubles.find(([, why]) => why !== null);
      trouble = found?.join(" fails with: ") ?? null;
      if (found !== undefined && this.#nowMs - beganAtMs >= waitNoticeMs.first) {
        const leftSeconds = Math.ceil((beganAtMs + timeoutMs - this.#nowMs) / 1_000);
        this.#noteWaiting(`${found[0]} to succeed, for up to ${leftSeconds} s more: ${found[1]}`);
      }
      return trouble === null;
    });
    return trouble;
  }

  #noteWaiting(what: string): void {
    if (this.#nowMs - this.#waitNoticedAtMs < waitNoticeMs.repeated) return;
    this.#waitNoticedAtMs = this.#nowMs;
    this.#options.onWaiting?.(what);
  }

  /** A request takes its timeout to fail, and a slow traffic needs some requests to meet a bad pod. */
  get #quietMs(): number {
    const needs = this.#variant.traffic.map((each) => {
      const attempts = 1 + ("retries" in each ? each.retries ?? 0 : 0);
      return attempts * each.timeoutMs + Math.max(limits.quietMs, 50_000 / each.rate);
    });
    // A file that ends with `settle` is watched for no longer than that after the cluster has recovered.
    const last = this.#variant.steps.at(-1);
    return Math.min(last?.kind === "settle" ? last.ms : Infinity, Math.max(limits.quietMs, ...needs));
  }

  async #takeSteps(): Promise<void> {
    const { platform } = this.#subject;
    await using observing = new PeriodicWork(platform.timers);
    if (this.#variant.traffic.some(({ kind }) => kind === "pod")) {
      await this.#dependencies.observe();
      observing.every(dependencyPeriodMs, () => this.#dependencies.observe());
    }
    let guard = platform.timers.schedule(0, () => {});
    const countRequests = () => {
      guard = platform.timers.schedule(1_000, countRequests);
      if (this.#sources.reduce((sum, { count }) => sum + count, 0) <= limits.maxRequests) return;
      this.#tooLong.abort(
        new CliError(exitCode.violated, `the run has reached its limit of ${limits.maxRequests} requests`),
      );
    };
    countRequests();
    this.#stepTimes.beganAtMs = this.#nowMs;
    this.#writers = new WritingServers(this.#sources);
    try {
      for (const step of this.#variant.steps) {
        if (step.kind === "fault" || step.kind === "drain") this.#podsBefore ??= this.#view.podRows();
        const hasPassed = await this.#attempt(`line ${step.line}: ${step.text}`, () => this.#takeStep(step));
        this.#stepTimes.endedAtMs = this.#nowMs;
        if (!hasPassed) return;
      }
      this.#tookAllSteps = true;
      await this.#attempt("recovery", async () => {
        if (this.#variant.steps.at(-1)?.kind === "settle") return await this.#awaitProbes();
        if (this.#view.faults.faults.length === 0) await this.#writers?.awaitOne(platform, this.#signal);
        await this.#awaitTrafficRecovery();
        await this.#awaitProbes();
      });
    } finally {
      guard.cancel();
    }
  }

  /**
   * Ready components do not yet make a control plane that works, so a run waits for its probes too.
   * @throws CliError if those of the item `controlPlane`, or the bystanders, do not recover once all faults are healed
   */
  async #awaitProbes(): Promise<void> {
    if (!this.#sources.some(({ probes = [] }) => probes.length > 0)) return;
    const { leaseDurationMs, retryPeriodMs } = this.#timers.leaderElection;
    const isBroken = this.#steps.isBroken;
    if (this.#variant.steps.at(-1)?.kind !== "settle") await this.#steps.replicas?.settle();
    // A leader that has lost its Lease may have to wait for the expiry of its own last renewal.
    const leasesMs = leaseDurationMs + 5 * retryPeriodMs + 2 * (this.#controller?.leaseDurationMs ?? 0);
    const timeoutMs = isBroken ? 0 : settleMs + leasesMs + this.#quietMs;
    const trouble = await this.#awaitQuiet(Math.max(this.#quietMs, limits.baselineMs), timeoutMs);
    const bystanders = this.#bystanders;
    if (bystanders === undefined) return;
    if (trouble !== null && !isBroken) throw notReadyError(`the control plane is not back: ${trouble}`);
    // A probe that is still late has recovered, but the end of its outage would go unmeasured.
    const isInTime = () => this.#sources.every(({ probes = [] }) => probes.every((each) => !isLate(each, this.#nowMs)));
    const waiting = { timeoutMs: isBroken ? 0 : limits.lateProbesMs, intervalMs: pollMs, signal: this.#signal };
    await poll(this.#subject.platform, waiting, isInTime);
    // The counts are complete only if the run's own watches have caught up, which may have hung with an apiserver.
    const { nodes, pods } = this.#view;
    await Promise.all([nodes.caughtUp(), pods.caughtUp()]).catch((error) => {
      this.#doubt(
        "bystanders-unknown",
        `The last changes of the bystanders could not be read: ${errorMessage(error)}.`,
        { touches: "checks" },
      );
    });
    if (isBroken) {
      return this.#doubt(
        "recovery-unchecked",
        "A fault lasted until the end, so the recovery from it was not checked.",
      );
    }
    const harmed = bystanders.lostNodes().filter(({ name }) => !this.#steps.targetedNodes.has(name));
    // The application need not be whole if steps have taken nodes away from it.
    const application = this.#steps.targetedNodes.size === 0 ? bystanders.application : undefined;
    await this.#steps.awaitReady([...harmed, ...application ? [application] : []], timeoutMs);
  }

  /** Lost nodes are tainted one after another, so the wait goes on while the pods of the latest may yet be replaced. */
  async #awaitTrafficRecovery(): Promise<void> {
    const { monitorGraceMs, podEvictionMs } = this.#timers.node;
    await this.#subject.platform.timers.sleep(this.#quietMs, this.#signal);
    const marginMs = limits.recoveryMarginMs + (this.#subject.simulation?.machineBootMs ?? 0);
    let waitMs = monitorGraceMs + podEvictionMs + marginMs;
    while (await this.#awaitQuiet(this.#quietMs, waitMs) !== null) {
      const taintedAtMs = this.#timeline.events.findLast(({ event }) => event === "tainted")?.atMs ?? -Infinity;
      waitMs = Math.max(taintedAtMs + podEvictionMs, this.#deletedNodesFreedAtMs()) + marginMs - this.#nowMs;
      if (waitMs < limits.recoveryMarginMs / 2) return;
    }
  }

  /** Returns by when the pods of deleted Nodes are collected, and the volumes for which new pods wait are detached. */
  #deletedNodesFreedAtMs(): number {
    const { periodMs, quarantineMs } = this.#timers.node.podGc;
    const deletion = this.#timeline.events.findLast(({ event, object }) =>
      event === "deleted" && object.startsWith("node/")
    );
    const awaitsVolume = this.#view.pods.list().some((pod) =>
      pod.spec?.nodeName && pod.status?.phase === "Pending" && claimKeysOf(pod).length > 0
    );
    return (deletion?.atMs ?? -Infinity) + periodMs + quarantineMs + (awaitsVolume ? forceDetachMs : 0);
  }

  async #end(endMs: number, stalls: readonly Span[]): Promise<TrafficRecording[]> {
    this.#timeline.onEvent = () => {};
    const sinceMs = endMs - this.#quietMs;
    const failing = this.#sources.map((source) => source.troubleSince(sinceMs) !== null);
    await Promise.all(this.#sources.map((source) => source.stop()));
    const probes = this.#probeRecordings(endMs, stalls);
    const { isShared, platform, cluster } = this.#subject;
    const hasClients = this.#variant.traffic.some(isSentByPod);
    const hadFaults = this.#view.faults.faults.length > 0;
    if (isShared || this.#hasHistory || hasClients) {
      await this.#attempt("cannot heal", () => this.#steps.healAll());
      const isServing = () => this.#subject.client.raw("/api/v1/namespaces/default").then(() => true, () => false);
      if (cluster.spec.storeOnly) await awaitRecovery(cluster, platform).catch(() => {});
      else await poll(platform, { timeoutMs: settleMs, intervalMs: pollMs }, isServing);
    }
    if (hasClients) {
      await this.#awaitReadBack(hadFaults).catch((error) => this.#signal.aborted || Promise.reject(error));
    }
    const finished = await Promise.all(this.#sources.map((source) => source.finish()));
    if (isShared) await this.#attempt("cannot undo the steps", () => this.#restore());
    const originMs = Math.min(this.#originMs, endMs);
    const items = finished.map(({ requests: all, firstOkAtMs, lastReadAtMs, ...rest }, i) => {
      const item = must(this.#variant.traffic[i], "an item for each source");
      const { kind, name, rate } = item;
      if (isSentByPod(item)) {
        return {
          ...rest,
          kind,
          name,
          ...firstOkAtMs !== undefined && { firstOkAtMs: firstOkAtMs - originMs },
          ...lastReadAtMs !== undefined && { lastReadAtMs: lastReadAtMs - originMs },
          ...figuresOfPod(item, all, { originMs, quietFromMs: sinceMs, endMs }),
        };
      }
      const requests = rowsFrom(originMs, all.filter(({ dueMs }) => dueMs >= this.#originMs));
      return { ...rest, kind, name, rate, isFailing: failing[i] ?? false, requests };
    });
    return [...items, ...probes];
  }

  /** Returns a traffic for each probe. It is called when the probes have stopped. */
  #probeRecordings(endMs: number, stalls: readonly Span[]): TrafficRecording[] {
    const sinceMs = endMs - Math.max(this.#quietMs, limits.baselineMs);
    return this.#sources.flatMap(({ name: probeOf, probes = [] }) =>
      probes.map((probe) => {
        const rows = probeRows(probe, this.#nowMs, stalls).filter(({ dueMs }) => dueMs >= this.#originMs);
        const { name, intervalMs, ofControlPlane: pace } = probe;
        return {
          name,
          kind: "api" as const,
          rate: 1_000 / intervalMs,
          probeOf,
          ...pace && { probe: pace, unobservedMs: unobservedMsOf(rows, pace) },
          isFailing: probeTroubleOf(probe, sinceMs, this.#nowMs) !== null,
          requests: rowsFrom(Math.min(this.#originMs, endMs), rows),
        };
      })
    );
  }

  /** @param hadFaults whether faults were healed just now, from which the application has yet to recover */
  async #awaitReadBack(hadFaults: boolean): Promise<void> {
    if (this.#writers === null) return;
    const { platform } = this.#subject;
    if (hadFaults) {
      await platform.timers.sleep(limits.quietMs, this.#signal);
      await this.#awaitQuiet(limits.quietMs, limits.readBackWaitMs);
    }
    this.#caveats.push(...await this.#writers.awaitOne(platform, this.#signal));
  }

  async #restore(): Promise<void> {
    await this.#steps.undo();
    const nodes = [...this.#steps.hitNodes].map((name): ObjectName => ({
      resource: "nodes",
      namespace: "default",
      name,
    }));
    if (!this.#signal.aborted && this.#view.faults.faults.length === 0) await this.#steps.awaitReady(nodes, settleMs);
  }

  #setup(): Setup {
    const { system, title, isShared, dial, etcdVersion, cluster: { spec } } = this.#subject;
    const timers = timerNames.map((name) => [name, readTimer(this.#timers, name)]);
    return {
      system,
      ...title !== undefined && { subject: title },
      isShared,
      controlPlanes: spec.controlPlanes,
      workers: spec.workers,
      hollowNodes: spec.hollowNodes,
      zones: spec.zones ?? 0,
      runtime: dial === null || runtimeOf(spec).images === "none" ? "simulated" : spec.runtime,
      kubernetesVersion: spec.kubernetesVersion ?? defaultKubernetesVersion,
      ...etcdVersion !== undefined && { etcdVersion },
      timerProfile: spec.timers,
      timersMs: Object.fromEntries(timers),
      hasSchedulerConfig: spec.schedulerProfiles !== undefined,
      // Kubernetes keeps its own limits unless they are set.
      ...(spec.clientRateLimits?.length ?? Number(system === "kubernetes")) > 0 && { hasRateLimits: true },
      standingFaults: describeFaults(this.#view.faults),
    };
  }
}
