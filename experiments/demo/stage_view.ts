/** Turns a story's cached objects into the nodes, pods and workloads that a demo draws. */
import { mapPodsOf } from "../../addons/dashboard/core/map_pods.ts";
import type { StageView, WorkloadView } from "../../addons/dashboard/demo_types.ts";
import type { DaemonSet, Deployment, V2HorizontalPodAutoscaler } from "../../api/gen/types.ts";
import { isReady } from "../../cluster/model/mod.ts";
import type { ClusterView } from "../engine/driver/cluster_view.ts";

const kinds = { deployments: "Deployment", statefulsets: "StatefulSet", daemonsets: "DaemonSet" } as const;

export function workloadViews(
  view: ClusterView,
  autoscalers: readonly Readonly<V2HorizontalPodAutoscaler>[],
): WorkloadView[] {
  return view.workloads().filter(({ namespace }) => !namespace.startsWith("kube-")).map((workload): WorkloadView => {
    const { namespace, name, resource } = workload;
    // The casts are safe, because these are the resources of workloads, and other kinds lack the fields.
    const kind = kinds[resource as keyof typeof kinds];
    const { status } = (view.get(workload) ?? {}) as Deployment & DaemonSet;
    const autoscaler = autoscalers.find(({ metadata, spec }) =>
      metadata?.namespace === namespace && spec?.scaleTargetRef.kind === kind && spec.scaleTargetRef.name === name
    );
    return {
      kind,
      namespace,
      name,
      desired: view.replicasOf(workload),
      ready: status?.readyReplicas ?? status?.numberReady ?? 0,
      load: autoscaler && loadOf(autoscaler),
    };
  }).sort((a, b) => a.name < b.name ? -1 : 1);
}

function loadOf({ spec, status }: Readonly<V2HorizontalPodAutoscaler>): WorkloadView["load"] {
  const { name, target } = spec?.metrics?.[0]?.resource ?? {};
  if (target === undefined) return undefined;
  // An autoscaler that gets no metrics keeps the last ones in its status.
  const isActive = status?.conditions?.some(({ type, status }) => type === "ScalingActive" && status === "True");
  const current = isActive ? status?.currentMetrics?.[0]?.resource?.current : undefined;
  const text = (value: typeof current) =>
    target.averageUtilization === undefined ? `${value?.averageValue ?? "?"}` : `${value?.averageUtilization ?? "?"}%`;
  return { current: `${name} ${text(current)}`, target: text(target) };
}

export function nodesAndPodsOf(
  view: ClusterView,
  colourOf: (owner: string) => number,
): Pick<StageView, "nodes" | "pods"> {
  const pods = view.pods.list();
  const replicaSets = pods.flatMap(({ metadata: { namespace = "", ownerReferences = [] } = {} }) =>
    view.get({ resource: "replicasets", namespace, name: ownerReferences[0]?.name ?? "" }) ?? []
  );
  return {
    nodes: view.nodes.list().map((node) => {
      const name = node.metadata?.name ?? "";
      return {
        name,
        zone: view.zoneOf(name),
        isNotReady: !isReady(node),
        isCordoned: node.spec?.unschedulable === true,
      };
    }),
    pods: mapPodsOf(pods, replicaSets, { showsSystem: false, colourOf }),
  };
}
