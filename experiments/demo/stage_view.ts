/** Turns a story's cached objects into the nodes, pods and workloads that a demo draws. */
import type { Statement } from "../../addons/dashboard/core/account.ts";
import { mapPodsOf, statusOf } from "../../addons/dashboard/core/map_pods.ts";
import type { ServiceView, StageView, WorkloadView } from "../../addons/dashboard/demo_types.ts";
import type { DaemonSet, Deployment, V2HorizontalPodAutoscaler } from "../../api/gen/types.ts";
import { isPodTerminal, podRequests } from "../../api/pods.ts";
import { milliValue, parseQuantity } from "../../api/quantity.ts";
import { isReady } from "../../cluster/model/mod.ts";
import type { ClusterView } from "../engine/observers/cluster_view.ts";
import { requestErrors } from "../engine/recording/rows.ts";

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
      limitedTo: autoscaler?.status?.conditions?.some(({ reason }) => reason === "TooManyReplicas")
        ? autoscaler.spec?.maxReplicas
        : undefined,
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
        ip: node.status?.addresses?.find(({ type }) => type === "InternalIP")?.address,
        cpuMillis: milliValue(parseQuantity(node.status?.allocatable?.["cpu"] ?? "0")),
      };
    }),
    pods: mapPodsOf(pods, replicaSets, { showsSystem: false, showsEnded: true, colourOf }).map((drawn) => {
      const pod = view.pods.get(`${drawn.namespace}/${drawn.name}`) ?? {};
      const cpu = podRequests(pod).get("cpu");
      return {
        ...drawn,
        status: statusOf(pod),
        hasEnded: isPodTerminal(pod),
        restarts: (pod.status?.containerStatuses ?? []).reduce((sum, { restartCount }) => sum + restartCount, 0),
        ip: pod.status?.podIP,
        cpuMillis: cpu === undefined || isPodTerminal(pod) ? 0 : milliValue(cpu),
      };
    }),
  };
}

type ServiceName = Pick<ServiceView, "namespace" | "name">;

/** Returns a Service without its rates. @param error that of a recent request, or "" */
export function serviceViewOf(view: ClusterView, { namespace, name }: ServiceName, error: string): ServiceView {
  const key = `${namespace}/${name}`;
  return {
    namespace,
    name,
    clusterIP: view.services.get(key)?.spec?.clusterIP,
    pods: view.endpointsOf(key).filter(({ conditions }) => conditions?.ready !== false)
      .flatMap((each) => view.podOfEndpoint(each, namespace)?.metadata?.name ?? []),
    okRate: 0,
    failureRate: 0,
    problem: error === "" ? undefined : diagnose(view, { namespace, name }, error),
  };
}

function diagnose(view: ClusterView, { namespace, name }: ServiceName, error: string): Statement | undefined {
  const said = (sentence: Statement["sentence"], ...values: string[]): Statement => ({ sentence, values, tone: "bad" });
  const { spec } = view.services.get(`${namespace}/${name}`) ?? {};
  if (spec === undefined) return said("serviceIsAbsent");
  const port = spec.ports?.find(({ protocol }) => protocol === "TCP")?.targetPort;
  if (error === requestErrors.timeout) return said("timesOut");
  if (error.startsWith(requestErrors.refused) && spec.ports?.length === 1) return said("portRefuses", `${port}`);
  if (/^status \d+$/.test(error)) return said("answersWith", error.slice("status ".length));
  if (error !== requestErrors.noEndpoints || spec.selector === undefined) return said("failsWith", error);
  const pods = view.podsOf({ resource: "services", namespace, name });
  if (pods.length === 0) {
    return said(
      "selectsNothing",
      Object.entries(spec.selector).map((each) => each.join("=")).join(","),
    );
  }
  if (!pods.some(isReady)) return said("noneIsReady");
  const names = pods.flatMap(({ spec }) => spec?.containers ?? []).flatMap(({ ports = [] }) =>
    ports.map(({ name }) => name)
  );
  // Otherwise a pod has become ready since the request.
  return typeof port === "string" && !names.includes(port) ? said("lacksPort", port) : undefined;
}
