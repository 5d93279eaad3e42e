import { must } from "../../base/assert.ts";
import type { PodNetwork } from "../../containers/mod.ts";
import type { Timer } from "../../platform/mod.ts";
import { workerNetworkOf } from "../host/network/pod_network.ts";
import type { EntryContext } from "./_entry.ts";

/** How often the pod network is reconciled. Firewall reloads and network managers silently delete rules and routes. */
const reconcileIntervalMs = 10_000;

export interface MaintainedNetwork {
  readonly network: PodNetwork;
  /** Stops reconciling but leaves the network in place, because pods outlive their kubelet. */
  stop(): void;
}

/** Sets up the worker's pod network and keeps reconciling it. Returns null if pods use the loopback interface. */
export async function maintainWorkerNetwork(entry: EntryContext): Promise<MaintainedNetwork | null> {
  const { spec, instance, platform, dataDirectory } = entry;
  const { log, timers } = platform;
  const worker = must(instance.worker, "it runs on a worker");
  const network = await workerNetworkOf(spec, worker, `${dataDirectory}/data/${instance.name}/network`, platform);
  if (network === null) return null;
  for (const warning of (await network.setUp()).lacking) log.warn(warning);
  let timer: Timer;
  let stopped = false;
  const scheduleReconcile = () => {
    timer = timers.schedule(reconcileIntervalMs, () => {
      network.setUp().catch((error) => log.warn("cannot reconcile the pod network", { error: String(error) }))
        .finally(() => stopped || scheduleReconcile());
    });
  };
  scheduleReconcile();
  return {
    network,
    stop() {
      stopped = true;
      timer.cancel();
    },
  };
}
