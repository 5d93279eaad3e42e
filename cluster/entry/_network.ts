import { alignedDelayMs } from "../../base/aligned_delay.ts";
import { must } from "../../base/assert.ts";
import type { NetworkChanges, PodNetwork } from "../../containers/mod.ts";
import { Mutex, WatchedCheck } from "../../platform/async/mod.ts";
import { openNetlinkMonitor } from "../../platform/deno/mod.ts";
import type { Timer } from "../../platform/mod.ts";
import { networkConfigOf, workerNetworkOf } from "../host/network/pod_network.ts";
import { hasOwnPodNetwork, isRootless, workersOf } from "../model/mod.ts";
import { tryRead } from "../system/mod.ts";
import type { EntryContext } from "./_entry.ts";

/** How often the pod network is reconciled. Firewall reloads and network managers silently delete rules and routes. */
const reconcileIntervalMs = 10_000;
/** The network is reconciled every five minutes even without a notification, since a few settings have none. */
const maxSkippedReconciles = 29;
/** The longest delay until a change of the host's `ip_forward` is noticed. */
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
  const { spec, instance, platform: { clock, log, timers } } = entry;
  const worker = must(instance.worker, "it runs on a worker");
  for (const warning of capabilities.lacking) log.warn(warning);
  const mutex = new Mutex();
  const reconcile = () => mutex.run(() => network.setUp());
  const warn = (error: unknown) => log.warn("cannot reconcile the pod network", { error: String(error) });
  const reconciler = skippingUnchanged(entry, reconcile);
  let stopped = false;
  let timer: Timer;
  function scheduleReconcile(delayMs: number): void {
    timer = timers.schedule(delayMs, () => {
      reconciler.run().catch(warn)
        .finally(() => stopped || scheduleReconcile(alignedDelayMs(clock.now(), reconcileIntervalMs)));
    });
  }
  scheduleReconcile(reconcileIntervalMs);
  let forwardingChecks: WatchedCheck | undefined;
  if (hasOwnPodNetwork(spec) && !isRootless(spec) && workersOf(spec)[0]?.node === worker.node) {
    const check = forwardingCheck(entry, reconcile);
    forwardingChecks = new WatchedCheck({
      periodMs: forwardingPollMs,
      watch: async (changed) => (await openNetlinkMonitor("settings")).watch(changed),
      check: () => check().catch((error) => (warn(error), true)),
    }, entry.platform);
  }
  return {
    network,
    stop() {
      stopped = true;
      timer.cancel();
      forwardingChecks?.stop();
      reconciler.close();
    },
  };
}

/** Skips `reconcile`, which starts three processes, while none of its inputs has changed. */
function skippingUnchanged(
  { spec }: EntryContext,
  reconcile: () => Promise<unknown>,
): { run(): Promise<void>; close(): void } {
  const { peers, linkedClusters } = networkConfigOf(spec);
  let changes: Promise<NetworkChanges | null> | undefined;
  let reconciledRanges: string | null = null;
  let skips = 0;
  return {
    async run() {
      changes ??= import("../../containers/mod.ts")
        .then(({ recordNetworkChanges }) => recordNetworkChanges(openNetlinkMonitor)).catch(() => null);
      const ranges = JSON.stringify([await peers?.(), await linkedClusters?.()]);
      const hasChanged = (await changes)?.take() ?? true;
      if (!hasChanged && ranges === reconciledRanges && skips++ < maxSkippedReconciles) return;
      // If this attempt fails, the next one must not be skipped.
      reconciledRanges = null;
      await reconcile();
      reconciledRanges = ranges;
      skips = 0;
    },
    close: () => void changes?.then((recorded) => recorded?.close()),
  };
}

/**
 * Returns a function that reacts to changes of `ip_forward`. Turning it off stops pod traffic. Docker turns it on when it
 * starts, and until the next reconciliation the cluster's table would drop the traffic of Docker's containers.
 * The function resolves with true while it is looking for Docker's policy.
 */
function forwardingCheck({ spec, platform }: EntryContext, reconcile: () => Promise<unknown>): () => Promise<boolean> {
  const read = () => tryRead("/proc/sys/net/ipv4/ip_forward")?.trim() === "1";
  let wasOn = read();
  let pollsLeft = 0;
  return async () => {
    if (read() !== wasOn) {
      wasOn = !wasOn;
      pollsLeft = wasOn ? policyPolls : 0;
      await reconcile();
    }
    if (pollsLeft === 0) return false;
    pollsLeft--;
    const { addIptablesRules } = await import("../host/network/host_firewall.ts");
    await addIptablesRules(spec, platform, "FORWARD");
    return pollsLeft > 0;
  };
}
