/** Describes NetworkPolicies and disruption budgets. */
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  PodDisruptionBudget,
} from "../../../../../api/gen/types.ts";
import { fields, labelsAndAnnotations, type Lines, names, section, selectorText } from "./layout.ts";

const directions = {
  Ingress: { title: "From", peer: "source" },
  Egress: { title: "To", peer: "destination" },
} as const;

export function describeNetworkPolicy(policy: NetworkPolicy): Lines {
  const { metadata, spec } = policy;
  return [
    names(policy),
    `Created on:\t${metadata?.creationTimestamp?.replace("T", " ").replace("Z", " +0000 UTC")}`,
    labelsAndAnnotations(policy),
    section("Spec", [
      `PodSelector:     ${
        selectorText(spec?.podSelector) || "<none> (Allowing the specific traffic to all pods in this namespace)"
      }`,
      directionLines(policy, "Ingress"),
      directionLines(policy, "Egress"),
      `Policy Types: ${spec?.policyTypes?.join(", ")}`,
    ]),
  ];
}

function directionLines({ spec }: NetworkPolicy, type: keyof typeof directions): Lines {
  const word = type.toLowerCase();
  if (!spec?.policyTypes?.includes(type)) return `Not affecting ${word} traffic`;
  const { title, peer } = directions[type];
  const rules = type === "Ingress"
    ? spec.ingress?.map(({ ports, from }) => ({ ports, peers: from }))
    : spec.egress?.map(({ ports, to }) => ({ ports, peers: to }));
  const lines = rules?.map(({ ports, peers }, at) => [
    at > 0 && "----------",
    ports?.map(portLine) ?? "To Port: <any> (traffic allowed to all ports)",
    peers?.map((each) => section(title, peerLines(each))) ?? `${title}: <any> (traffic not restricted by ${peer})`,
  ]);
  return section(`Allowing ${word} traffic`, lines ?? `<none> (Selected pods are isolated for ${word} connectivity)`);
}

function portLine({ port = "<nil>", endPort, protocol }: NetworkPolicyPort): string {
  return endPort === undefined ? `To Port: ${port}/${protocol}` : `To Port Range: ${port}-${endPort}/${protocol}`;
}

function peerLines({ namespaceSelector, podSelector, ipBlock }: NetworkPolicyPeer): Lines {
  return [
    namespaceSelector && `NamespaceSelector: ${selectorText(namespaceSelector) || "<none>"}`,
    podSelector && `PodSelector: ${selectorText(podSelector) || "<none>"}`,
    ipBlock && section("IPBlock", [`CIDR: ${ipBlock.cidr}`, `Except: ${ipBlock.except?.join(", ") ?? ""}`]),
  ];
}

export function describeBudget(budget: PodDisruptionBudget): Lines {
  const { spec, status } = budget;
  const counts = fields({
    "Allowed disruptions": status?.disruptionsAllowed ?? 0,
    Current: status?.currentHealthy ?? 0,
    Desired: status?.desiredHealthy ?? 0,
    Total: status?.expectedPods ?? 0,
  });
  return [
    names(budget),
    fields({
      "Min available": spec?.minAvailable,
      "Max unavailable": spec?.maxUnavailable,
      Selector: spec?.selector ? selectorText(spec.selector) || "<none>" : "<unset>",
    }),
    section("Status", counts.map((line) => `  ${line}`)),
  ];
}
