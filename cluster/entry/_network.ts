import { must } from "../../base/assert.ts";
import type { PodNetwork } from "../../containers/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import type { Timer } from "../../platform/mod.ts";
import { workerNetworkOf } from "../host/network/pod_network.ts";
import { hasOwnPodNetwork, isRootless, workersOf } from "../model/mod.ts";
import { tryRead } from "../system/mod.ts";
import type { EntryContext } from "./_entry.ts";

/** How often the pod network is reconciled. Firewall reloads and network managers silently delete rules and routes. */
const reconcileIntervalMs = 10_000;
/** How often the host's `ip_forward` is read. */
const forwardingPollMs = 500;
/** Docker sets its DROP policy soon after it turns `ip_forward` on. The policy is looked for in this many polls. */
const policyPolls = 20;

export interface WorkerNetwork {
  readonly network: PodNetwork;
  readonly capabilities: Awaited<ReturnType<PodNetwork["setUp"]>>;
}

/** Sets up the worker's pod network. Returns null if pods use the loopback interface. */
export async function setUpWorkerNetwork(
  { spec, instance, platform, dataDirectory }: EntryContext,
): Promise<WorkerNetwork | null> {
  const worker = must(instance.worker, "it runs on a worker");
  const network = await workerNetworkOf(spec, worker, `${dataDirectory}/data/${instance.name}/network`, platform);
  return network && { network, capabilities: await network.setUp() };
}

export interface MaintainedNetwork {
  readonly network: PodNetwork;
  /** Stops reconciling but leaves the network in place, because pods outlive their kubelet. */
  stop(): void;
}

/** Keeps reconciling the worker's pod network. */
export function maintainWorkerNetwork(
  entry: EntryContext,
  { network, capabilities }: WorkerNetwork,
): MaintainedNetwork {
  const { spec, instance, platform: { log, timers } } = entry;
  const worker = must(instance.worker, "it runs on a worker");
  for (const warning of capabilities.lacking) log.warn(warning);
  let stopped = false;
  const mutex = new Mutex();
  const reconcile = () => mutex.run(() => network.setUp());
  const pending = new Map<unknown, Timer>();
  function repeat(intervalMs: number, work: () => Promise<unknown>): void {
    const timer = timers.schedule(intervalMs, () => {
      work().catch((error) => log.warn("cannot reconcile the pod network", { error: String(error) }))
        .finally(() => stopped || repeat(intervalMs, work));
    });
    pending.set(work, timer);
  }
  repeat(reconcileIntervalMs, reconcile);
  if (hasOwnPodNetwork(spec) && !isRootless(spec) && workersOf(spec)[0]?.node === worker.node) {
    repeat(forwardingPollMs, forwardingCheck(entry, reconcile));
  }
  return {
    network,
    stop() {
      stopped = true;
      for (const timer of pending.values()) timer.cancel();
    },
  };
}

/**
 * Returns a function that reacts to changes of `ip_forward`. Turning it off stops pod traffic. Docker turns it on when it
 * starts, and until the next reconciliation the cluster's table would drop the traffic of Docker's containers.
 */
function forwardingCheck({ spec, platform }: EntryContext, reconcile: () => Promise<unknown>): () => Promise<void> {
  const read = () => tryRead("/proc/sys/net/ipv4/ip_forward")?.trim() === "1";
  let wasOn = read();
  let pollsLeft = 0;
  return async () => {
    if (read() !== wasOn) {
      wasOn = !wasOn;
      pollsLeft = wasOn ? policyPolls : 0;
      await reconcile();
    }
    if (pollsLeft === 0) return;
    pollsLeft--;
    const { addIptablesRules } = await import("../host/network/host_firewall.ts");
    await addIptablesRules(spec, platform, "FORWARD");
  };
}
