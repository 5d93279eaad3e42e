import { backoffMs } from "../base/backoff.ts";
import { errorMessage } from "../base/errors.ts";
import { createEventRecorder, createRestClient, type RestClient } from "../client/mod.ts";
import type { Component } from "../platform/mod.ts";
import { serverSideApply } from "./apply.ts";
import { startClusterStatus } from "./cluster_status.ts";
import { type FederationDeps, LifecycleScope } from "./context.ts";
import { managerName } from "./core/names.ts";
import { hubManifests } from "./definitions/mod.ts";
import { startExecutors } from "./executor.ts";
import { startHubInformers } from "./hub.ts";
import { clusterIdOf } from "./inventory.ts";
import { maxRetryMs } from "./limits.ts";
import { watchMembers } from "./members.ts";
import { startPropagation } from "./propagation.ts";
import { startRebalancer } from "./rebalancer.ts";
import { startMultiClusterServices } from "./services/mod.ts";

/** Runs the hub's controllers. The caller makes sure that only one instance runs at a time. */
export function startFederation(deps: FederationDeps): Component {
  const scope = new LifecycleScope(deps);
  const hub = createRestClient(deps.hub, { encoding: "json", unmanaged: true, userAgent: managerName });
  const recorder = createEventRecorder({ component: managerName }, { ...deps, client: hub });

  async function start(): Promise<void> {
    const id = await install(deps, hub, scope.signal);
    if (id === undefined) return;
    const members = watchMembers(hub, scope, deps);
    await members.synced;
    const base = { id, deps, scope, client: hub, recorder, members };
    startClusterStatus(base);
    const observed = await startHubInformers(base);
    startPropagation(observed);
    startExecutors(observed);
    startRebalancer(observed);
    startMultiClusterServices({ hub, hubId: id, members, scope }, deps);
    const reinstall = scope.queue(1, async () => void await install(deps, hub, scope.signal));
    observed.templates.subscribeUndefined(({ spec }) => spec.group.endsWith(".karmada.io") && reinstall.add(""));
  }

  return {
    ready: start(),
    async stop() {
      recorder.stop();
      await scope.stop();
    },
  };
}

/** Applies the CRDs and roles. Resolves with the hub's ID when that has succeeded, or with undefined when `signal` aborts. */
async function install(
  { hub, log, timers }: FederationDeps,
  client: RestClient,
  signal: AbortSignal,
): Promise<string | undefined> {
  for (let failures = 0; !signal.aborted; failures++) {
    try {
      await Promise.all(hubManifests().map(([info, object]) => serverSideApply(hub, info, object)));
      const id = await clusterIdOf(client);
      if (id === undefined) throw new Error("the namespace kube-system does not exist yet");
      return id;
    } catch (error) {
      log.warn("cannot install the federation's definitions", { error: errorMessage(error) });
      await timers.sleep(backoffMs({ initialMs: 100, maxMs: maxRetryMs }, failures), signal).catch(() => {});
    }
  }
  return undefined;
}
