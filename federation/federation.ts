import { backoffMs } from "../base/backoff.ts";
import { errorMessage } from "../base/errors.ts";
import { createEventRecorder, createRestClient } from "../client/mod.ts";
import type { Component } from "../platform/mod.ts";
import { serverSideApply } from "./apply.ts";
import { startClusterStatus } from "./cluster_status.ts";
import { type FederationDeps, Scope } from "./context.ts";
import { managerName } from "./core/names.ts";
import { hubObjects } from "./definitions/mod.ts";
import { startExecutors } from "./executor.ts";
import { observeHub } from "./hub.ts";
import { maxRetryMs } from "./limits.ts";
import { startMembers } from "./members.ts";
import { startPropagation } from "./propagation.ts";
import { startRebalancer } from "./rebalancer.ts";
import { startMultiClusterServices } from "./services/mod.ts";

/** Runs the hub's controllers. The caller makes sure that only one instance runs at a time. */
export function startFederation(deps: FederationDeps): Component {
  const scope = new Scope(deps);
  const hub = createRestClient(deps.hub, { encoding: "json", unmanaged: true, userAgent: managerName });
  const recorder = createEventRecorder({ component: managerName }, { ...deps, client: hub });

  async function start(): Promise<void> {
    await install(deps, scope.signal);
    const members = startMembers(hub, scope, deps);
    await members.synced;
    const base = { deps, scope, client: hub, recorder, members };
    startClusterStatus(base);
    const observed = await observeHub(base);
    startPropagation(observed);
    startExecutors(observed);
    startRebalancer(observed);
    startMultiClusterServices({ hub, members, scope }, deps);
  }

  return {
    ready: start(),
    async stop() {
      recorder.stop();
      await scope.stop();
    },
  };
}

/** Applies the CRDs and roles, until it succeeds or `signal` aborts. */
async function install({ hub, log, timers }: FederationDeps, signal: AbortSignal): Promise<void> {
  for (let failures = 0; !signal.aborted; failures++) {
    try {
      return void await Promise.all(hubObjects().map(([info, object]) => serverSideApply(hub, info, object)));
    } catch (error) {
      log.warn("cannot install the federation's definitions", { error: errorMessage(error) });
      await timers.sleep(backoffMs({ initialMs: 100, maxMs: maxRetryMs }, failures), signal).catch(() => {});
    }
  }
}
