/** The controllers that need a cloud provider. They run in a separate process, only in cloud clusters (ADR 50). */
import { defaultFeatures } from "../../api/versions/mod.ts";
import { createEventRecorder, type RestClient } from "../../client/mod.ts";
import type { Component, Platform } from "../../platform/mod.ts";
import { createRunner } from "../runner.ts";
import { type AutoscalerConfig, clusterAutoscaler } from "./cluster_autoscaler.ts";
import { createCloudInformers } from "./informers.ts";
import { cloudNodeController } from "./nodes.ts";
import type { CloudProvider } from "./provider.ts";
import { ClockSteps } from "../../platform/clock_steps.ts";

export type { Instance } from "./core/instance.ts";
export type { ScalingTimers } from "./core/round.ts";
export type { CloudProvider, NodePool } from "./provider.ts";

export interface CloudManagerConfig {
  readonly provider: CloudProvider;
  /** Autoscaling settings, for a provider with a pool. `fit` is called only after `ready` has resolved. */
  readonly scaling?: AutoscalerConfig & { readonly ready: Promise<void> };
}

/** Only one may run, as there is no leader election. `stop` does not await provider calls, which may take minutes. */
export function startCloudManager(
  { provider, scaling }: CloudManagerConfig,
  deps: { readonly client: RestClient } & Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics">,
): Component {
  const informers = createCloudInformers(deps.client, deps);
  const shutdown = new AbortController();
  const steps = new ClockSteps(deps.clock);
  const stepWatch = steps.watch(deps.timers);
  function depsOf(component: string) {
    const recorder = createEventRecorder({ component }, deps);
    shutdown.signal.addEventListener("abort", () => recorder.stop());
    // These controllers behave alike in all versions.
    return { ...deps, informers, recorder, steps, features: defaultFeatures };
  }
  const runners = [createRunner(cloudNodeController(informers, provider), depsOf("cloud-node-controller"))];
  let needed = informers.all.filter(({ informer }) => informer === informers.nodes);
  if (provider.pool !== undefined && scaling !== undefined) {
    const autoscalerDeps = depsOf("cluster-autoscaler");
    runners.push(createRunner(clusterAutoscaler(informers, provider.pool, scaling, autoscalerDeps), autoscalerDeps));
    needed = [...informers.all];
  }
  for (const { informer } of needed) informer.start();
  return {
    ready: Promise.all([scaling?.ready, ...needed.map(({ informer }) => informer.synced)]).then(() => {
      for (const runner of runners) void runner.lead(shutdown.signal);
    }),
    stop() {
      shutdown.abort();
      stepWatch.cancel();
      for (const { informer } of needed) informer.stop();
      return Promise.resolve();
    },
  };
}
