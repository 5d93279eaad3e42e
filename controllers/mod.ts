import { accountOf } from "../api/controller_accounts.ts";
import { isControllerEnabled } from "../api/controller_names.ts";
import { defaultFeatures, type Features } from "../api/versions/mod.ts";
import type { Component, Metrics, Platform } from "../platform/mod.ts";
import { createEventRecorder, type EventRecorder, type RestClient, runLeaderElection } from "../client/mod.ts";
import { withinTerm } from "../client/leader_client.ts";
import type { RateLimit } from "../client/rate_limiter.ts";
import { accountTokenController } from "./account_tokens.ts";
import { autoscalerController } from "./autoscaler.ts";
import { bootstrapSigner, tokenCleaner } from "./bootstrap_tokens.ts";
import { certificateRequestController, type SignerConfig } from "./certificate_requests.ts";
import { ControllerClients } from "./clients.ts";
import { clusterRoleAggregationController } from "./cluster_role_aggregation.ts";
import { cronJobController } from "./cron_job.ts";
import type { MetricsReader } from "./metrics_client.ts";
import { daemonSetController } from "./daemon_set.ts";
import { deploymentController } from "./deployment.ts";
import { deviceTaintRuleController } from "./device_taint_rules.ts";
import { disruptionController, staleDisruptionController } from "./disruption.ts";
import { endpointsController } from "./endpoints.ts";
import { endpointSliceMirroringController } from "./endpoint_slice_mirroring.ts";
import { endpointSliceController } from "./endpoint_slice.ts";
import { garbageCollector } from "./garbage_collector.ts";
import { createInformers, type Informers } from "./informers.ts";
import { jobController } from "./job.ts";
import { legacyTokenCleaner } from "./legacy_tokens.ts";
import * as limits from "./limits.ts";
import { loadBalancerController } from "./load_balancer.ts";
import { namespaceController } from "./namespace.ts";
import { nodeLifecycleController } from "./node_lifecycle.ts";
import { nodeMetadataController } from "./node_metadata.ts";
import { type NodeCidrConfig, nodeCidrController } from "./node_ranges.ts";
import { podCertificateControllers } from "./pod_certificates.ts";
import { podGarbageCollector } from "./pod_gc.ts";
import { recommenderController } from "./recommender.ts";
import { replicaSetController, replicationController } from "./replica_set.ts";
import { claimTemplateController, resourceClaimController } from "./resource_claims.ts";
import { resourceQuotaController } from "./resource_quota.ts";
import { type Controller, createRunner } from "./runner.ts";
import { serviceAccountController } from "./service_account.ts";
import { ipAddressRepairController, serviceCidrController } from "./service_addresses.ts";
import { statefulSetController } from "./stateful_set.ts";
import { storageMigrator } from "./storage_migration.ts";
import { type StorageConfig, storageControllers } from "./storage/mod.ts";
import { taintEvictionController } from "./taint_eviction.ts";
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

export { createLocalVolumes, type LocalVolumes, simulatedVolumes } from "./local_volumes.ts";
export { connectLocalVolumes, serveLocalVolumes } from "./remote_volumes.ts";

export { detachedJws } from "./bootstrap_tokens.ts";

export interface ControllerManagerTimers {
  readonly leaseDurationMs: number;
  readonly renewDeadlineMs: number;
  readonly retryPeriodMs: number;
  readonly alignsRenewals?: boolean;
  readonly waitsForExpiry?: boolean;
  readonly nodeMonitorPeriodMs: number;
  /** A node without a heartbeat for longer than this is marked Unknown. */
  readonly nodeMonitorGraceMs: number;
  /** The time between the NoExecute taints of two lost nodes in one zone. Defaults to a fifth of the grace period. */
  readonly nodeEvictionIntervalMs?: number;
  /** How long a Job collects changes of its pods. By default that is as brief as for other owners. */
  readonly jobBatchMs?: number;
  /** The pod garbage collector's timers. By default they have upstream's ratio to those of the node monitor. */
  readonly podGc?: { readonly periodMs: number; readonly quarantineMs: number };
  /** Returns the multiplier for the grace period of hollow nodes. Defaults to 1. */
  readonly hollowSlowness?: () => number;
  /** Returns whether a node's kubelet has been running since its last heartbeat, and so is only slow. */
  readonly isKubeletRunning?: (node: string, silentMs: number) => boolean;
  /** How long pods without a matching toleration stay on an unhealthy node. */
  readonly podEvictionMs: number;
  /** How long a deleted namespace keeps its objects. Defaults to 0. */
  readonly namespaceDelayMs?: number;
  /** The HorizontalPodAutoscaler sync period. Defaults to upstream's 15 s. */
  readonly autoscalerPeriodMs?: number;
  /** How often every ResourceQuota is recounted. Defaults to upstream's five minutes. */
  readonly quotaResyncMs?: number;
}

export interface ControllerManagerConfig extends StorageConfig {
  /** The leader election identity, unique among the candidates. */
  readonly identity: string;
  readonly timers: ControllerManagerTimers;
  /** Replaces the metrics APIs for HorizontalPodAutoscalers, in a simulation that runs no add-on. */
  readonly readMetrics?: MetricsReader | undefined;
  /** The controllers to run, in the form of upstream's `--controllers`. Default: all. */
  readonly controllers?: readonly string[] | undefined;
  /** False disables node health checks and evictions (upstream's `--controllers=*,-node-lifecycle-controller`). */
  readonly nodeLifecycle?: boolean;
  /** The CA bundle to publish in every namespace as `kube-root-ca.crt`. */
  readonly clusterCaPem: string;
  /** Enables signing CSRs with the cluster CA. */
  readonly signing?: SignerConfig;
  /** The address range for LoadBalancer Services. If it is unset, they stay pending. */
  readonly loadBalancerCidr?: string;
  /** Enables pod CIDR allocation for Nodes that have none. */
  readonly nodeRanges?: NodeCidrConfig;
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  /** The limit of each controller's client. By default there is none. */
  readonly clientRateLimit?: RateLimit | undefined;
  /** Called with "leader" or "standby" when the role changes. */
  readonly onRole?: (role: string) => void;
}

export interface ControllerManagerDeps {
  readonly client: RestClient;
  /** A dedicated client for the Lease, so that renewals never queue behind other requests. Defaults to `client`. */
  readonly electionClient?: RestClient;
  /** A client for low-priority Event writes. Defaults to `client`. */
  readonly eventClient?: RestClient;
  readonly platform: Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics">;
}

export const controllerManagerLease = { namespace: "kube-system", name: "kube-controller-manager" } as const;

/**
 * Starts all controllers. A standby watches only its Lease, which saves its memory and the apiservers' watch traffic. A
 * new leader lists everything first, and so sees all of its predecessor's writes. Each term has informers and controllers
 * of its own, so nothing that they remember outlives it; upstream's process exits instead. `ready` resolves once there
 * is a leader and, if that is this process, its informers have synced.
 */
export function startControllerManager(config: ControllerManagerConfig, deps: ControllerManagerDeps): Component {
  const { platform } = deps;
  const isTermOverdue = (): boolean => election.isOverdue;
  const client = withinTerm(deps.client, (): boolean => !election.isLeader || isTermOverdue());
  const { clock, timers, random, log, metrics } = platform;
  const { features = defaultFeatures } = config;
  const recorderDeps = { client: deps.eventClient ?? deps.client, clock, timers, random, log };
  const clients = new ControllerClients(config.clientRateLimit, { clock, timers, isTermOverdue });
  const recorders = new Map<string, EventRecorder>();
  function recorderOf(component: string): EventRecorder {
    return recorders.getOrInsertComputed(
      component,
      () => createEventRecorder({ component }, { ...recorderDeps, client: clients.of(recorderDeps.client, component) }),
    );
  }
  // A standby also tracks clock steps, because as leader it will evaluate timestamps from before its election.
  const steps = new ClockSteps(clock);
  const stepWatch = steps.watch(timers);
  /** The metrics collectors of the current term's controllers. */
  let collectors: (() => void)[] = [];
  metrics.onCollect(() => collectors.forEach((collect) => collect()));

  /** Builds the informers and controllers of one term, without starting them. */
  function prepareTerm() {
    collectors = [];
    const termMetrics: Metrics = { ...metrics, onCollect: (collect) => void collectors.push(collect) };
    const informers = createInformers(client, { clock, timers, random, log }, features);
    const storage = storageControllers(informers, client, config);
    const runnerDeps = { features, steps, client, informers, clock, timers, log, metrics: termMetrics, recorderOf };
    const parts = {
      client,
      clients,
      platform: { clock, timers, random, log, metrics: termMetrics },
      informers,
      storage,
    };
    const runners = Object.entries(controllersBySource(config, parts)).flatMap(([source, controllers]) =>
      controllers.flatMap((each) =>
        each && isControllerEnabled(each.name, config.controllers)
          ? createRunner(each, {
            ...runnerDeps,
            recorder: recorderOf(source),
            writerOf: writersOf(clients, client, each),
          })
          : []
      )
    );
    function close(): void {
      clients.rejectWaiting();
      informers.stop();
      storage.drivers.close();
    }
    return { informers, runners, close };
  }

  let term = prepareTerm();
  let stopped: Promise<void> | null = null;
  const led = Promise.withResolvers<void>();
  const activeTerms = new Set<Promise<unknown>>();
  const election = runLeaderElection({
    ...controllerManagerLease,
    identity: config.identity,
    leaseDurationMs: config.timers.leaseDurationMs,
    renewDeadlineMs: config.timers.renewDeadlineMs,
    retryPeriodMs: config.timers.retryPeriodMs,
    alignsRenewals: config.timers.alignsRenewals,
    waitsForExpiry: config.timers.waitsForExpiry,
    onStartedLeading(leadership) {
      config.onRole?.("leader");
      const work = lead(leadership);
      activeTerms.add(work);
      void work.finally(() => activeTerms.delete(work));
    },
    onStoppedLeading() {
      config.onRole?.("standby");
      if (stopped !== null) return;
      term.close();
      term = prepareTerm();
    },
    onNewLeader: (identity) => {
      if (identity !== config.identity) led.resolve();
    },
  }, { ...recorderDeps, metrics, client: deps.electionClient ?? deps.client });
  config.onRole?.("standby");

  async function lead(leadership: AbortSignal): Promise<void> {
    const { informers, runners } = term;
    informers.start();
    void informers.synced.then(led.resolve);
    const ended = new Promise<void>((resolve) => leadership.addEventListener("abort", () => resolve(), { once: true }));
    // Do not run controllers on partly synced informers.
    await Promise.race([informers.synced, ended]);
    if (leadership.aborted) return;
    await Promise.all(runners.map((runner) => runner.lead(leadership)));
  }

  async function stop(): Promise<void> {
    stepWatch.cancel();
    clients.rejectWaiting();
    await election.stop();
    term.close();
    for (const recorder of recorders.values()) recorder.stop();
    await Promise.all(activeTerms);
  }
  return { ready: led.promise, stop: () => stopped ??= stop() };
}

function writersOf(
  clients: ControllerClients,
  client: RestClient,
  { name }: Controller,
): (resource: string) => RestClient {
  const writers = new Map<string | undefined, RestClient>();
  return (resource) => writers.getOrInsertComputed(accountOf(name, resource), () => clients.of(client, name, resource));
}

/** A controller that writes by itself, rather than through its runner, gets the client of its account here. */
function controllersBySource(
  config: ControllerManagerConfig,
  parts: ControllerManagerDeps & {
    clients: ControllerClients;
    informers: Informers;
    storage: ReturnType<typeof storageControllers>;
  },
): Record<string, (Controller | false | undefined)[]> {
  const { client, clients, informers, platform, storage } = parts;
  const { clock, random } = platform;
  const { clusterCaPem, loadBalancerCidr, nodeLifecycle = true, nodeRanges, signing } = config;
  const { nodeMonitorPeriodMs: periodMs, nodeMonitorGraceMs: graceMs, podEvictionMs, autoscalerPeriodMs = 15_000 } =
    config.timers;
  const { hollowSlowness, isKubeletRunning } = config.timers;
  return {
    "deployment-controller": [deploymentController(informers)],
    "daemonset-controller": [daemonSetController(informers)],
    "job-controller": [jobController(informers, config.timers.jobBatchMs)],
    "cronjob-controller": [cronJobController(informers, clock)],
    "replicaset-controller": [replicaSetController(informers)],
    "replication-controller": [replicationController(informers)],
    "statefulset-controller": [statefulSetController(informers)],
    "horizontal-pod-autoscaler": [
      autoscalerController(
        informers,
        clients.of(client, "horizontalpodautoscaler"),
        autoscalerPeriodMs,
        config.readMetrics,
      ),
    ],
    "node-controller": [
      nodeLifecycle &&
      nodeLifecycleController(
        informers,
        client,
        {
          periodMs,
          graceMs,
          retryPeriodMs: config.timers.retryPeriodMs,
          taintsAtOnce: (config.features ?? defaultFeatures).has("lostNodesAreTaintedAtOnce"),
          hollowSlowness,
          isKubeletRunning,
          evictionIntervalMs: config.timers.nodeEvictionIntervalMs,
        },
        platform,
      ),
      podGarbageCollector(
        informers,
        client,
        config.timers.podGc ?? {
          periodMs: limits.monitorPeriodsPerPodGc * periodMs,
          quarantineMs: limits.quarantineFraction * graceMs,
        },
        clock,
      ),
    ],
    "taint-eviction-controller": [
      nodeLifecycle && taintEvictionController(informers, client, { podEvictionMs, periodMs }, clock),
    ],
    "service-controller": [loadBalancerCidr !== undefined && loadBalancerController(informers, loadBalancerCidr)],
    "persistentvolume-controller": [
      claimController(informers, storage.drivers),
      volumeController(informers, client),
      ...storage.controllers,
    ],
    "attachdetach-controller": [storage.attachDetach],
    "cidrAllocator": [nodeRanges && nodeCidrController(informers, nodeRanges)],
    "garbage-collector-controller": [garbageCollector(informers, client)],
    "endpoint-slice-controller": [endpointSliceController(informers)],
    "endpoint-slice-mirroring-controller": [endpointSliceMirroringController(informers)],
    "endpoint-controller": [endpointsController(informers)],
    "controllermanager": [disruptionController(informers, client), staleDisruptionController(informers)],
    "resource_claim": [claimTemplateController(informers), resourceClaimController(informers, client)],
    "device-taint-eviction-controller": [deviceTaintRuleController(informers)],
    "ephemeral_volume": [ephemeralVolumeController(informers)],
    "kube-controller-manager": [
      nodeMetadataController(informers),
      ttlAfterFinishedController(informers),
      recommenderController(informers, client, autoscalerPeriodMs),
      namespaceController(informers, clients.of(client, "namespace"), config.timers.namespaceDelayMs),
      serviceAccountController(informers, clusterCaPem),
      serviceCidrController(informers, client),
      ipAddressRepairController(informers, client),
      accountTokenController(informers, client, clusterCaPem),
      legacyTokenCleaner(informers, client),
      tokenCleaner(informers),
      bootstrapSigner(informers),
      clusterRoleAggregationController(informers),
      resourceQuotaController(informers, client, config.timers.quotaResyncMs),
      claimProtection(informers, client),
      volumeProtection(informers),
      attributesClassProtection(informers, client),
      signing &&
      certificateRequestController(informers, clients.of(client, "certificatesigningrequest"), random, signing),
      ...podCertificateControllers({ informers, client, random, clusterCaPem, certificates: signing?.certificates }),
      informers.storageMigrations &&
      storageMigrator(informers.storageMigrations, informers, clients.of(client, "storage-version-migrator")),
    ],
  };
}
