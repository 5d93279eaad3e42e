/** Serves a federation hub's load balancers, and notifies its local members about each other. */
import { hasCondition } from "../../../api/conditions.ts";
import { equalJson } from "../../../api/json_value.ts";
import { isBeingDeleted } from "../../../api/meta.ts";
import { createInformer, createWorkQueue, type RestClient, runWorkers } from "../../../client/mod.ts";
import { type Cluster, clusters } from "../../../federation/mod.ts";
import { type Component, NetworkError, parseAddress, type Platform, type Streams } from "../../../platform/mod.ts";
import { cidrMatcher, startProxy } from "../../../proxy/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { writeTransientFile } from "../../system/mod.ts";
import {
  balancerUrl,
  clusterCidr,
  type ClusterSpec,
  isPortable,
  isRootless,
  runtimeOf,
  simulatedRange,
} from "../../model/mod.ts";
import { dialPod } from "../rootless/mod.ts";
import { sendControlRequest } from "../supervisor/mod.ts";
import { type LocalMember, readLocalMembers, readLocalSpecs } from "./linked_clusters.ts";

const responseMs = 10_000;

/** Runs the hub's networking for as long as `component` runs. The working directory must be the hub's. */
export function withHubNetwork(
  component: Component,
  hub: ClusterSpec,
  client: RestClient,
  platform: Platform,
): Component {
  const { network, log } = platform;
  const informer = createInformer<Cluster>(client, clusters, {}, platform);
  const queue = createWorkQueue<"members">(platform, { maxDelayMs: responseMs });
  /** Maps each rootless member's pod CIDR to its name. */
  const rootless = new Map<string, string>();
  /** Whether a loopback address belongs to a member whose workers simulate their pods. */
  let isSimulated = cidrMatcher([]);
  let proxy: Component | null = null;
  let isStopped = false;
  /** The member list last sent to the members, or null before the first announcement. */
  let announcedMembers: readonly LocalMember[] | null = null;

  async function reconcile(): Promise<void> {
    if (isStopped) return;
    const registered = informer.list().filter((cluster) => !isBeingDeleted(cluster));
    const [specs, before] = await Promise.all([readLocalSpecs(), readLocalMembers(hub.name)]);
    const local = registered.flatMap((cluster) => specAt(cluster, specs) ?? []);
    for (const spec of local.filter(isRootless)) rootless.set(clusterCidr(spec), spec.name);
    isSimulated = cidrMatcher(
      local.filter((spec) => runtimeOf(spec).images === "none").map(({ slice }) => `127.${slice}.0.0/16`),
    );
    if (!isStopped && !isPortable(hub)) {
      proxy ??= startProxy({ nodeName: "", ...simulatedRange(hub), timers: {} }, {
        ...platform,
        client,
        network: { ...network, streams },
      });
    }
    const members = localMembersOf(registered, specs, before);
    if (equalJson(members, announcedMembers)) return;
    await writeTransientFile(clusterPaths.localMembers, JSON.stringify(members));
    await Promise.all([...new Set([...before, ...members].map(({ name }) => name))].map(announce));
    announcedMembers = members;
  }

  /** Notifies a member's supervisor of a new list. A stopped member reads the list when it starts. */
  async function announce(name: string): Promise<void> {
    await sendControlRequest(
      network,
      `unix:../${name}/${clusterPaths.control}`,
      { op: "relink" },
      AbortSignal.timeout(responseMs),
    )
      .catch((error) => log.warn("a member's supervisor does not answer", { cluster: name, error: String(error) }));
  }

  const streams: Streams = {
    listen: (address, options, accept) => network.streams.listen(address, options, accept),
    dial(address, options) {
      const at = parseAddress(address);
      if (at.kind === "tcp" && isSimulated(at.host)) {
        return Promise.reject(new NetworkError(`${at.host} is the address of a simulated pod`, { notSent: true }));
      }
      const member = at.kind === "tcp" ? [...rootless].find(([range]) => cidrMatcher([range])(at.host)) : undefined;
      if (member === undefined || at.kind !== "tcp") return network.streams.dial(address, options);
      return dialPod(`../${member[1]}/${clusterPaths.podsSocket}`, at, network.streams, options?.signal);
    },
  };

  void informer.synced.then(() => {
    const changed = () => queue.add("members");
    const relevantFields = (
      cluster: Readonly<Cluster>,
    ) => [cluster.spec, isBeingDeleted(cluster), hasCondition(cluster, "Ready")];
    informer.subscribe({
      added: changed,
      deleted: changed,
      updated: (old, cluster) => equalJson(relevantFields(old), relevantFields(cluster)) || changed(),
    });
    changed();
  });
  informer.start();
  void runWorkers(queue, 1, reconcile, log);
  return {
    ready: component.ready,
    async stop() {
      isStopped = true;
      informer.stop();
      queue.shutdown();
      await Promise.all([proxy?.stop(), component.stop()]);
    },
  };
}

function specAt({ spec }: Readonly<Cluster>, specs: readonly ClusterSpec[]): ClusterSpec | undefined {
  return specs.find((each) => balancerUrl(each) === spec.apiEndpoint);
}

/**
 * Returns the Clusters that are local: those with a local cluster's address that are Ready, which proves that the hub
 * has its credentials. A known member is kept while NotReady, because its pods may still run.
 */
export function localMembersOf(
  registered: readonly Readonly<Cluster>[],
  specs: readonly ClusterSpec[],
  before: readonly LocalMember[],
): LocalMember[] {
  return registered.flatMap((cluster) => {
    const member = cluster.metadata?.name ?? "";
    if (!hasCondition(cluster, "Ready")) return before.filter((each) => each.member === member);
    const spec = specAt(cluster, specs);
    return spec === undefined ? [] : [{ member, name: spec.name, clusterId: spec.clusterId }];
  });
}
