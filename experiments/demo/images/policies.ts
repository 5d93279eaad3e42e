/** Decides the connections of modelled pods by the NetworkPolicies, with the proxy's own filter. */
import type { Namespace, NetworkPolicy, Pod } from "../../../api/gen/types.ts";
import { namespaces, networkPolicies } from "../../../api/resources.ts";
import { createInformer } from "../../../client/mod.ts";
import { compilePolicies, createConnectionFilter } from "../../../proxy/mod.ts";
import { type ClusterView, dnsService } from "../../engine/observers/cluster_view.ts";
import type { Subject } from "../../engine/subjects/subject.ts";

/** The simulation has no DNS pod, but an egress policy must allow the way to one. */
export const dnsPodAddress = "10.244.0.10";
const dnsPod: Pod = {
  metadata: { namespace: dnsService.namespace, labels: { "k8s-app": dnsService.name } },
  spec: { containers: [{ name: "dns", ports: [{ name: "dns", containerPort: 53, protocol: "UDP" }] }] },
  status: { podIP: dnsPodAddress },
};
const noRanges = { clusterCidr: "", serviceCidr: "", balancerCidr: "", hasRelay: false };

type Filter = ReturnType<typeof createConnectionFilter>;
/** @param client the pod that connects, whose address the API may not show yet. The terminal has none. */
export type PolicyFilter = (client: Readonly<Pod> | undefined, connection: Parameters<Filter>[0]) => boolean;

export function watchPolicies({ client, platform }: Subject, view: ClusterView): PolicyFilter {
  const policyInformer = createInformer<NetworkPolicy>(client, networkPolicies, {}, platform);
  const namespaceInformer = createInformer<Namespace>(client, namespaces, {}, platform);
  let cached: Filter | undefined;
  const changed = () => void (cached = undefined);
  for (const informer of [policyInformer, namespaceInformer, view.pods]) {
    informer.subscribe({ added: changed, updated: changed, deleted: changed });
  }
  policyInformer.start();
  namespaceInformer.start();

  function compile(...others: Readonly<Pod>[]): Filter {
    const pods = [dnsPod, ...others, ...view.pods.list()];
    const policies = compilePolicies({ policies: policyInformer.list(), namespaces: namespaceInformer.list(), pods });
    return policies === null ? () => true : createConnectionFilter(policies, { nodes: [], others: [] }, noRanges);
  }

  return (pod, connection) => {
    if (pod?.spec?.hostNetwork) return true;
    const isListed = pod === undefined || view.pods.byIndex("ip", connection.from).length > 0;
    return (isListed ? cached ??= compile() : compile({ ...pod, status: { podIP: connection.from } }))(connection);
  };
}
