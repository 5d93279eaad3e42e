/** Reduces a workload to what decides its times, and builds a small copy from that. Equal behaviours share one copy. */
import type { Container, Deployment, Namespace, PodSpec, Probe, Service, ServiceSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { preStopLength } from "../../../kubelet/portable.ts";
import type { ClusterDescription } from "../../engine/experiment_file/types.ts";
import { defaultDisks } from "../../input/completion/default_disks.ts";
import { lossTolerationOf, unreachableKey } from "../../model/placement/hung_nodes.ts";
import { hostLabel } from "../../objects/shapes.ts";
import { namedOfKind, type SurveyedService, type Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { servingContainer } from "../input/workloads.ts";

/** A copy has one pod on this node. */
export const lostNode = "worker-1";

/** The way in which a loss hits a workload. */
export interface Hit {
  /** Whether the workload has no ready pod for a while, whether its Services keep one, and whether the pod returns. */
  readonly isDown: boolean;
  readonly isServed: boolean;
  readonly returns: boolean;
}

export interface Behaviour {
  readonly kind: "Deployment" | "StatefulSet";
  readonly replicas: number;
  readonly hasDisk: boolean;
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: PodSpec;
  readonly services: readonly ServiceSpec[];
}

const firstPort = 8_000;

export function behaviourOf(workload: Workload, { isDown, isServed, returns }: Hit): Behaviour {
  const { template: { metadata, spec }, services } = workload;
  const { containers = [], initContainers = [], terminationGracePeriodSeconds = 30 } = spec ?? {};
  const servers = services.map(({ port }) => servingContainer(workload, port) ?? containers[0]);
  const reduce = (prefix: string) => (container: Container, i: number): Container => {
    const { readinessProbe, startupProbe, restartPolicy, lifecycle } = container;
    return omitUndefined({
      name: `${prefix}-${i}`,
      image: "sauropod.dev/pause:1",
      restartPolicy: prefix === "sidecar" ? restartPolicy : undefined,
      ports: servers.flatMap((each, index) => each === container ? { containerPort: firstPort + index } : []),
      readinessProbe: readinessProbe && probeLike(readinessProbe, isDown),
      startupProbe: startupProbe && { ...probeLike(startupProbe, isDown), failureThreshold: 10_000 },
      lifecycle: lifecycle?.preStop &&
        { preStop: { exec: { command: ["sleep", `${preStopLength(container).ms / 1_000}`] } } },
    });
  };
  const toleration = lossTolerationOf(workload.template);
  const times = Object.entries(metadata?.annotations ?? {}).filter(([key]) =>
    /^sauropod\.dev\/(start|stop)-time$/.test(key)
  );
  return {
    kind: workload.object.kind === "StatefulSet" ? "StatefulSet" : "Deployment",
    replicas: isServed ? 2 : 1,
    hasDisk: isDown && workload.disks.length > 0,
    annotations: Object.fromEntries(times),
    spec: {
      terminationGracePeriodSeconds,
      containers: containers.map(reduce("container")),
      initContainers: initContainers.filter(({ restartPolicy }) => restartPolicy === "Always").map(reduce("sidecar")),
      tolerations: [omitUndefined({
        key: unreachableKey,
        operator: "Exists",
        effect: "NoExecute",
        tolerationSeconds: toleration === undefined ? 300 : toleration.tolerationSeconds,
      })],
      ...isDown && !returns && { nodeSelector: isServed ? { [firstTwoLabel]: "true" } : { [hostLabel]: lostNode } },
    },
    services: services.map(serviceLike),
  };
}

/** Only the first two nodes have this label, so that a copy of two pods which selects it has no node to move to. */
const firstTwoLabel = "sauropod.dev/first-two";

/** A probe's pace decides how long a workload is down, but not whether requests fail while it has other pods. */
function probeLike(
  { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 }: Probe,
  keepsPace: boolean,
): Probe {
  return { exec: { command: ["true"] }, ...keepsPace && { initialDelaySeconds, periodSeconds, successThreshold } };
}

function serviceLike({ object: { spec }, isHeadless, publishesUnready }: SurveyedService, index: number): ServiceSpec {
  const isBalancedLocally = spec?.type === "LoadBalancer" && spec.externalTrafficPolicy === "Local";
  return {
    ports: [{ port: firstPort + index }],
    ...isHeadless && { clusterIP: "None" },
    ...publishesUnready && { publishNotReadyAddresses: true },
    ...isBalancedLocally && { type: "LoadBalancer", externalTrafficPolicy: "Local" },
  };
}

/** Returns the workload first. Its first pod gets the lost node, and its second another. */
export function copyOf(
  { kind, replicas, hasDisk, annotations, spec, services }: Behaviour,
  name: string,
): KubeObject[] {
  const labels = { copy: name };
  const selector = { matchLabels: labels };
  const preference = { matchExpressions: [{ key: hostLabel, operator: "In", values: [lostNode] }] };
  const affinity = {
    nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] },
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: hostLabel, labelSelector: selector }],
    },
  };
  const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec: claimSpec };
  const hasClaim = hasDisk && kind === "Deployment" && replicas === 1;
  const volumes = hasClaim ? [{ name, persistentVolumeClaim: { claimName: name } }] : [];
  const containers = spec.containers.map((each) =>
    hasClaim || hasDisk && kind === "StatefulSet" ? { ...each, volumeMounts: [{ name, mountPath: "/data" }] } : each
  );
  const template = { metadata: { labels, annotations }, spec: { ...spec, containers, affinity, volumes } };
  const stateful = { podManagementPolicy: "Parallel", volumeClaimTemplates: hasDisk ? [claim] : [] };
  const workload: Deployment = {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { replicas, selector, template, ...kind === "StatefulSet" && stateful },
  };
  const ofServices = services.map((each, i): Service => (
    { apiVersion: "v1", kind: "Service", metadata: { name: `${name}-${i}` }, spec: { ...each, selector: labels } }
  ));
  return [workload, ...ofServices, ...hasClaim ? [claim] : []];
}

/** Returns a workload with the names and labels by which a webhook matches its pods, with its namespace. */
export function webhookCopyOf(
  { namespace, labels, template, services }: Workload,
  { given }: SurveySubject,
): KubeObject[] {
  const known = namedOfKind<Namespace>(given, "Namespace").find(({ object }) => object.metadata?.name === namespace);
  // The copy has none of the settings that Pod Security asks for.
  const kept = Object.entries(known?.object.metadata?.labels ?? {}).filter(([key]) => !key.startsWith("pod-security."));
  const { "pod-template-hash": _hash, ...own } = labels;
  const { serviceAccountName = "default" } = template.spec ?? {};
  const spec = { serviceAccountName, containers: [{ name: "webhook", image: "sauropod.dev/pause:1" }] };
  const workload: Deployment = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { namespace, name: "webhook" },
    spec: {
      replicas: 1,
      selector: { matchLabels: own },
      template: { metadata: { ...template.metadata, labels: own }, spec },
    },
  };
  const ofServices = services.map(({ object: { metadata, spec } }): Service => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { namespace, name: metadata?.name ?? "" },
    spec: { ports: spec?.ports?.map(({ nodePort: _nodePort, ...port }) => port) ?? [] },
  }));
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels: Object.fromEntries(kept) } },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: { namespace, name: serviceAccountName } },
    workload,
    ...ofServices,
  ];
}

/** Returns three nodes in one zone with these objects. */
export function clusterOfCopies({ plain }: SurveySubject, objects: readonly KubeObject[]): ClusterDescription {
  const nodes = [0, 1, 2].map((i) => ({ isHollow: false, taints: [], labels: { [firstTwoLabel]: `${i < 2}` } }));
  return {
    ...plain,
    request: { ...plain.request, controlPlanes: 1, workers: nodes.length, zones: 1, nodes },
    objects: [defaultDisks, ...objects].map((object) => ({ object, file: "a copy" })),
  };
}
