import { must } from "../../base/assert.ts";
import type { PodNetwork } from "../../containers/mod.ts";
import type { Timer } from "../../platform/mod.ts";
import { findFirewallFor, workerNetworkOf } from "../host/network/pod_network.ts";
import type { Entry } from "./_entry.ts";

/**
 * How often what a worker's pods need is made again where it is missing: a firewall that is loaded anew takes foreign rules
 * away, a network manager foreign routes, and nobody tells.
 */
const renewMs = 10_000;

export interface MaintainedNetwork {
  readonly network: PodNetwork;
  /** Leaves it as it is: pods outlive their kubelet. */
  stop(): void;
}

/** The network of this component's worker, there when it resolves; null where pods are on the loopback. */
export async function maintainWorkerNetwork(entry: Entry): Promise<MaintainedNetwork | null> {
  const { spec, instance, platform, dataDirectory } = entry;
  const { log, timers } = platform;
  const worker = must(instance.worker, "it runs on a worker");
  const network = await workerNetworkOf(spec, worker, `${dataDirectory}/data/${instance.name}/network`, platform);
  if (network === null) return null;
  for (const lacking of (await network.setUp()).lacking) log.warn(lacking);
  // One for all: the machine has one firewall.
  if ((instance.number === 1 || spec.joined !== undefined) && spec.cni === undefined) void lookForFirewall(entry);
  let timer: Timer;
  let stopped = false;
  const renewLater = () => {
    timer = timers.schedule(renewMs, () => {
      network.setUp().catch((error) => log.warn("cannot reconcile the pod network", { error: String(error) }))
        .finally(() => stopped || renewLater());
    });
  };
  renewLater();
  return {
    network,
    stop() {
      stopped = true;
      timer.cancel();
    },
  };
}

/** Nobody waits for it; what it finds is in the log, and `cluster status` says so. */
async function lookForFirewall({ spec, instance, platform, dataDirectory, reportRole }: Entry): Promise<void> {
  const { log } = platform;
  try {
    const paths = { directory: `${dataDirectory}/data/${instance.name}/firewall`, owner: dataDirectory };
    const found = await findFirewallFor(spec, paths, platform);
    if (found === null) return;
    log.warn(found);
    reportRole("", `a firewall is in the way of pods: deno task cluster logs ${instance.name}`);
  } catch (error) {
    log.info("cannot check whether a firewall blocks pod traffic", { error: String(error) });
  }
}
