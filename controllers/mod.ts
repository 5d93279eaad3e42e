import { isControllerEnabled } from "../api/controller_names.ts";
import type { FeatureGate } from "../api/feature_gates.ts";
import type { Component, Platform } from "../platform/mod.ts";
import { createEventRecorder, type EventRecorder, type RestClient, runLeaderElection } from "../client/mod.ts";
import { accountTokenController } from "./account_tokens.ts";
import { autoscalerController } from "./autoscaler.ts";
import { bootstrapSigner, tokenCleaner } from "./bootstrap_tokens.ts";
import { certificateRequestController, type Signing } from "./certificate_requests.ts";
import { clusterRoleAggregationController } from "./cluster_role_aggregation.ts";
import { cronJobController } from "./cron_job.ts";
import { daemonSetController } from "./daemon_set.ts";
import { deploymentController } from "./deployment.ts";
import { disruptionController, staleDisruptionController } from "./disruption.ts";
import { endpointsController } from "./endpoints.ts";
import { endpointSliceMirroringController } from "./endpoint_slice_mirroring.ts";
import { endpointSliceController } from "./endpoint_slice.ts";
import { garbageCollector } from "./garbage_collector.ts";
import { createInformers, type Informers } from "./informers.ts";
import { jobController } from "./job.ts";
import { legacyTokenCleaner } from "./legacy_tokens.ts";
import { loadBalancerController } from "./load_balancer.ts";
import { namespaceController } from "./namespace.ts";
import { nodeLifecycleController } from "./node_lifecycle.ts";
import { nodeMetadataController } from "./node_metadata.ts";
import { nodeRangeController, type NodeRanges } from "./node_ranges.ts";
import { podCertificateControllers } from "./pod_certificates.ts";
import { podGarbageCollector } from "./pod_gc.ts";
import { recommenderController } from "./recommender.ts";
import { replicaSetController, replicationController } from "./replica_set.ts";
import { podClaimsController, resourceClaimController } from "./resource_claims.ts";
import { resourceQuotaController } from "./resource_quota.ts";
import { type Controller, createRunner } from "./runner.ts";
import { serviceAccountController } from "./service_account.ts";
import { addressRepair, serviceCidrController } from "./service_addresses.ts";
import { statefulSetController } from "./stateful_set.ts";
import { storageMigrator } from "./storage_migration.ts";
import { type StorageConfig, storageControllers } from "./storage/mod.ts";
import { ttlAfterFinishedController } from "./ttl_after_finished.ts";
import {
  attributesClassProtection,
  claimController,
  claimProtection,
  ephemeralVolumeController,
  volumeController,
  volumeProtection,
} from "./volumes.ts";
import { ClockSteps } from "../platform/clock_steps.ts";

export { createLocalVolumes, type LocalVolumes } from "./local_volumes.ts";
export { connectLocalVolumes, serveLocalVolumes } from "./remote_volumes.ts";

export { detachedJws } from "./bootstrap_tokens.ts";

export interface ControllerManagerTimers {
  readonly leaseDurationMs: number;
  readonly renewDeadlineMs: number;
  readonly retryPeriodMs: number;
  readonly alignsRenewals?: boolean;
  /** How often each node is looked at. */
  readonly nodeMonitorPeriodMs: number;
  /** A node silent for longer is marked Unknown. */
  readonly nodeMonitorGraceMs: number;
  /** Simulated nodes may be silent so many times as long; once when left out. */
  readonly hollowSlowness?: () => number;
  /** Whether the kubelet of a silent node has been running for all of the silence, and so is merely slow. */
  readonly isKubeletRunning?: (node: string, silentMs: number) => boolean;
  /** Pods without a toleration of a lost node stay on it this long. */
  readonly podEvictionMs: number;
  /** Between two rounds of a HorizontalPodAutoscaler; upstream's 15 s when left out. */
  readonly autoscalerPeriodMs?: number;
}

export interface ControllerManagerConfig extends StorageConfig {
  /** Unique among the candidates. */
  readonly identity: string;
  readonly timers: ControllerManagerTimers;
  /** The controllers to run, in the form of upstream's `--controllers`. Default: all. */
  readonly controllers?: readonly string[] | undefined;
  /** False leaves nodes and their pods alone whatever their heartbeats (upstream: `--controllers=*,-node-lifecycle-controller`). */
  readonly nodeLifecycle?: boolean;
  /** Given to every namespace as `kube-root-ca.crt`. */
  readonly clusterCaPem: string;
  /** Signs certificate requests with the cluster's authority; absent: nobody does. */
  readonly signing?: Signing;
  /** Where Services of type LoadBalancer get their addresses; absent: they stay pending. */
  readonly loadBalancerCidr?: string;
  /** Where Nodes without a range of pod addresses get one; absent: they get none. */
  readonly nodeRanges?: NodeRanges;
  /** The feature gates of the apiservers. */
  readonly featureGates?: readonly FeatureGate[] | undefined;
  /** Told "leader" and "standby". */
  readonly onRole?: (role: string) => void;
}

export interface ControllerManagerDeps {
  readonly client: RestClient;
  /** For the Lease alone, so that a renewal never waits behind other work; `client` when left out. */
  readonly electionClient?: RestClient;
  /** For Events, which are in no hurry; `client` when left out. */
  readonly eventClient?: RestClient;
  readonly platform: Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics">;
}

/** The Lease that the candidates compete for. */
export const controllerManagerLease = { namespace: "kube-system", name: "kube-controller-manager" } as const;

/**
 * All controllers. A standby watches its Lease and nothing else: copies of everything in each of them would cost every
 * apiserver a delivery, and them the memory, of every change. A new leader lists first, which also shows it all that
 * its predecessor wrote. `ready` resolves when somebody leads, and, where it is this one, when its informers have synced.
 */
export function startControllerManager(config: ControllerManagerConfig, deps: ControllerManagerDeps): Component {
  const { client, platform } = deps;
  const { clock, timers, random, log, metrics } = platform;
  const informers = createInformers(client, { clock, timers, random, log }, config.featureGates);
  const recorderDeps = { client: deps.eventClient ?? client, clock, timers, random, log };
  const storage = storageControllers(informers, client, config);
  const recorders = new Map<string, EventRecorder>();
  function recorderOf(component: string): EventRecorder {
    return recorders.getOrInsertComputed(component, () => createEventRecorder({ component }, recorderDeps));
  }
  // A standby watches the clock too, because it will judge timestamps from before it leads.
  const steps = new ClockSteps(clock);
  const stepWatch = steps.watch(timers);
  const runnerDeps = { steps, client, informers, clock, timers, log, metrics, recorderOf };
  const runners = Object.entries(controllersBySource(config, { ...deps, informers, storage }))
    .flatMap(([source, controllers]) =>
      controllers.flatMap((each) =>
        each && isControllerEnabled(each.name, config.controllers)
          ? createRunner(each, { ...runnerDeps, recorder: recorderOf(source) })
          : []
      )
    );
  const led = Promise.withResolvers<void>();
  const working = new Set<Promise<unknown>>();
  const election = runLeaderElection({
    ...controllerManagerLease,
    identity: config.identity,
    leaseDurationMs: config.timers.leaseDurationMs,
    renewDeadlineMs: config.timers.renewDeadlineMs,
    retryPeriodMs: config.timers.retryPeriodMs,
    alignsRenewals: config.timers.alignsRenewals,
    onStartedLeading(leadership) {
      config.onRole?.("leader");
      informers.start();
      void informers.synced.then(led.resolve);
      const term = lead(leadership);
      working.add(term);
      void term.finally(() => working.delete(term));
    },
    onStoppedLeading: () => config.onRole?.("standby"),
    onNewLeader: (identity) => {
      if (identity !== config.identity) led.resolve();
    },
  }, { ...recorderDeps, metrics, client: deps.electionClient ?? client });
  config.onRole?.("standby");

  async function lead(leadership: AbortSignal): Promise<void> {
    const ended = new Promise<void>((resolve) => leadership.addEventListener("abort", () => resolve(), { once: true }));
    // A leader whose informers never fill must not decide on half a view.
    await Promise.race([informers.synced, ended]);
    if (leadership.aborted) return;
    await Promise.all(runners.map((runner) => runner.lead(leadership)));
  }

  let stopped: Promise<void> | null = null;
  async function stop(): Promise<void> {
    stepWatch.cancel();
    await election.stop();
    informers.stop();
    storage.drivers.close();
    for (const recorder of recorders.values()) recorder.stop();
    await Promise.all(working);
  }
  return { ready: led.promise, stop: () => stopped ??= stop() };
}

/**
 * Returns the controllers by the component that their Events name. False and undefined stand for one that this cluster
 * does not have.
 */
function controllersBySource(
  config: ControllerManagerConfig,
  parts: ControllerManagerDeps & { informers: Informers; storage: ReturnType<typeof storageControllers> },
): Record<string, (Controller | false | undefined)[]> {
  const { client, informers, platform, storage } = parts;
  const { clock, random } = platform;
  const { clusterCaPem, loadBalancerCidr, nodeLifecycle = true, nodeRanges, signing } = config;
  const { nodeMonitorPeriodMs: periodMs, nodeMonitorGraceMs: graceMs, podEvictionMs, autoscalerPeriodMs = 15_000 } =
    config.timers;
  const { hollowSlowness, isKubeletRunning } = config.timers;
  return {
    "deployment-controller": [deploymentController(informers)],
    "daemonset-controller": [daemonSetController(informers)],
    "job-controller": [jobController(informers)],
    "cronjob-controller": [cronJobController(informers, clock)],
    "replicaset-controller": [replicaSetController(informers)],
    "replication-controller": [replicationController(informers)],
    "statefulset-controller": [statefulSetController(informers)],
    "horizontal-pod-autoscaler": [autoscalerController(informers, client, autoscalerPeriodMs)],
    "node-controller": [
      nodeLifecycle &&
      nodeLifecycleController(
        informers,
        client,
        { periodMs, graceMs, podEvictionMs, hollowSlowness, isKubeletRunning },
        platform,
      ),
      podGarbageCollector(informers, client, { periodMs: 4 * periodMs, quarantineMs: graceMs }, clock),
    ],
    "service-controller": [loadBalancerCidr !== undefined && loadBalancerController(informers, loadBalancerCidr)],
    "persistentvolume-controller": [
      claimController(informers, storage.drivers),
      volumeController(informers, client),
      ...storage.controllers,
    ],
    "attachdetach-controller": [storage.attachDetach],
    "cidrAllocator": [nodeRanges && nodeRangeController(informers, nodeRanges)],
    "garbage-collector-controller": [garbageCollector(informers, client)],
    "endpoint-slice-controller": [endpointSliceController(informers)],
    "endpoint-slice-mirroring-controller": [endpointSliceMirroringController(informers)],
    "endpoint-controller": [endpointsController(informers)],
    "controllermanager": [disruptionController(informers, client), staleDisruptionController(informers)],
    "resource_claim": [podClaimsController(informers), resourceClaimController(informers, client)],
    "ephemeral_volume": [ephemeralVolumeController(informers)],
    "kube-controller-manager": [
      nodeMetadataController(informers),
      ttlAfterFinishedController(informers),
      recommenderController(informers, client, autoscalerPeriodMs),
      namespaceController(informers, client),
      serviceAccountController(informers, clusterCaPem),
      serviceCidrController(informers, client),
      addressRepair(informers, client),
      accountTokenController(informers, client, clusterCaPem),
      legacyTokenCleaner(informers, client),
      tokenCleaner(informers),
      bootstrapSigner(informers),
      clusterRoleAggregationController(informers),
      resourceQuotaController(informers, client),
      claimProtection(informers, client),
      volumeProtection(informers),
      attributesClassProtection(informers, client),
      signing && certificateRequestController(informers, client, random, signing),
      ...podCertificateControllers({ informers, client, random, clusterCaPem, certificates: signing?.certificates }),
      informers.storageMigrations && storageMigrator(informers.storageMigrations, informers, client),
    ],
  };
}
