import type { Lease, Node, Pod } from "../../../../../api/gen/types.ts";
import { isPodTerminal, podLimits, podRequests } from "../../../../../api/pods.ts";
import {
  addQuantities,
  formatQuantity,
  milliValue,
  parseMilli,
  quantityFromInteger,
} from "../../../../../api/quantity.ts";
import { leases, pods } from "../../../../../api/resources.ts";
import { formatAge } from "../../../../../api/table/duration.ts";
import { nullIfNotFound } from "../../../../../client/errors.ts";
import { targetOf } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import { quantityLines } from "./containers.ts";
import { fields, header, indented, labelsAndAnnotations, type Lines, listed, section, timeText } from "./layout.ts";
import { tolerationText } from "./pod.ts";

export async function describeNode(node: Node, { client, now }: KubectlSession): Promise<Lines> {
  const { metadata, spec = {}, status = {} } = node;
  const { name } = targetOf(node);
  const lease = (await client.get<Lease>(leases, name, "kube-node-lease").catch(nullIfNotFound))?.spec;
  const { items } = await client.list<Pod>(pods, { fieldSelector: `spec.nodeName=${name}` });
  const roles = Object.entries(metadata?.labels ?? {}).flatMap(([key, value]) =>
    key === "kubernetes.io/role" ? value : /^node-role\.kubernetes\.io\/(.+)/.exec(key)?.[1] ?? []
  );
  const taints = spec.taints?.toSorted((a, b) => `${a.effect},${a.key}` < `${b.effect},${b.key}` ? -1 : 1);
  const info = status.nodeInfo;
  return [
    fields({ Name: name, Roles: roles.sort().join(",") || "<none>" }),
    labelsAndAnnotations(node),
    fields({
      CreationTimestamp: timeText(metadata?.creationTimestamp),
      Taints: listed(taints?.map(tolerationText)),
      Unschedulable: spec.unschedulable ?? false,
    }),
    section(
      "Lease",
      lease && fields({
        HolderIdentity: lease.holderIdentity ?? "<unset>",
        AcquireTime: lease.acquireTime ? timeText(lease.acquireTime) : "<unset>",
        RenewTime: lease.renewTime ? timeText(lease.renewTime) : "<unset>",
      }),
      `Failed to get lease: leases.coordination.k8s.io "${name}" not found`,
    ),
    section(
      "Conditions",
      status.conditions && [
        header("Type", "Status", "LastHeartbeatTime", "LastTransitionTime", "Reason", "Message"),
        status.conditions.map((each) =>
          [
            each.type,
            each.status,
            timeText(each.lastHeartbeatTime),
            timeText(each.lastTransitionTime),
            each.reason,
            each.message,
          ].join(" \t")
        ),
      ],
    ),
    section("Addresses", status.addresses?.map(({ type, address }) => `${type}:\t${address}`)),
    section("Capacity", quantityLines(status.capacity)),
    section("Allocatable", quantityLines(status.allocatable)),
    section(
      "System Info",
      fields({
        "Machine ID": info?.machineID,
        "System UUID": info?.systemUUID,
        "Boot ID": info?.bootID,
        "Kernel Version": info?.kernelVersion,
        "OS Image": info?.osImage,
        "Operating System": info?.operatingSystem,
        Architecture: info?.architecture,
        "Container Runtime Version": info?.containerRuntimeVersion,
        "Kubelet Version": info?.kubeletVersion,
        "Kube-Proxy Version": info?.kubeProxyVersion,
      }),
    ),
    fields({ PodCIDR: spec.podCIDR, PodCIDRs: spec.podCIDRs?.join(","), ProviderID: spec.providerID }),
    allocationLines(status.allocatable ?? {}, items.filter((pod) => !isPodTerminal(pod)), now),
  ];
}

function allocationLines(allocatable: Readonly<Record<string, string>>, running: readonly Pod[], now: number): Lines {
  function cells(resource: string, users: readonly Pod[]): string[] {
    return [podRequests, podLimits].map((amountsOf) => {
      const [first = quantityFromInteger(0), ...others] = users.flatMap((pod) => amountsOf(pod).get(resource) ?? []);
      const sum = others.reduce(addQuantities, first);
      const percent = Math.trunc(milliValue(sum) / (parseMilli(allocatable[resource] ?? "0") || Infinity) * 100);
      return formatQuantity(sum) + (resource.includes("/") ? "" : ` (${percent}%)`);
    });
  }
  const named = (pattern: RegExp) => Object.keys(allocatable).filter((name) => pattern.test(name)).sort();
  return [
    `Non-terminated Pods:\t(${running.length} in total)`,
    indented(
      header("Namespace", "Name", "", "CPU Requests", "CPU Limits", "Memory Requests", "Memory Limits", "Age"),
      running.map((pod) =>
        [
          pod.metadata?.namespace,
          pod.metadata?.name,
          "",
          ...cells("cpu", [pod]),
          ...cells("memory", [pod]),
          formatAge(pod.metadata?.creationTimestamp, now),
        ].join("\t")
      ),
    ),
    section("Allocated resources", [
      "(Total limits may be over 100 percent, i.e., overcommitted.)",
      header("Resource", "Requests", "Limits"),
      ["cpu", "memory", "ephemeral-storage", ...named(/^hugepages-/), ...named(/\//)].map((name) =>
        [name, ...cells(name, running)].join("\t")
      ),
    ]),
  ];
}
