/** Finds the damage that an application has without any loss. */
import type { Pod, Service, ServicePort } from "../../api/gen/types.ts";
import { isPodReady, isPodTerminal } from "../../api/pods.ts";
import { belongsToNode, isNodeUnready } from "../model/contents.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { Owners } from "../objects/owners.ts";
import type { Damage } from "./damage.ts";
import { type Named, namedOfKind, selectorOfService, targetOfPort } from "./input/application.ts";
import { routesOf } from "./input/routes.ts";
import { runningApplicationOf, workloadNameOf } from "./input/running_application.ts";
import type { ClusterAtRest } from "./placement/model.ts";
import type { Scene } from "./scene.ts";

export function standingDamagesOf(scene: Scene): Damage[] {
  const { application, isRunning, contents } = scene.subject;
  const readyNodes = new Set(scene.nodes.filter(({ object }) => !isNodeUnready(object)).map(({ name }) => name));
  const agents = contents?.pods.filter((each) => belongsToNode(each) && readyNodes.has(each.from ?? ""));
  const wanted = new Set(agents?.map(({ owner }) => workloadNameOf(owner)));
  const unready = application.workloads.filter((each) =>
    isRunning && (each.replicas || wanted.has(each.name)) && scene.hostsOf(each).length === 0
  );
  return [
    ...namedOfKind<Service>(application.objects, "Service").flatMap((each) => ofService(each, scene)),
    ...ofRoutes(scene),
    ...unready.map((workload) => ({ kind: "not ready", object: workload, workload } as const)),
  ];
}

/** Finds the workloads of a real cluster that have fewer pods once manifests of a higher priority are installed. */
export function displacedIn(model: ClusterAtRest): Damage[] {
  const { isRunning, given, application } = model.scene.subject;
  if (isRunning) return preemptedAtRest(model);
  const objects = given.map(({ object }) => object);
  const owners = new Owners(objects);
  const highest = application.workloads.flatMap((each) => model.podsOf(each))
    .reduce((most, { pod }) => Math.max(most, pod.spec?.priority ?? 0), -Infinity);
  const own = new Set(application.objects.map(({ object }) => nameOf(object)));
  const pods = ofKind<Pod>(objects, "Pod")
    .filter((pod) => isPodReady(pod) && !pod.metadata?.deletionTimestamp && (pod.spec?.priority ?? 0) < highest)
    .map((pod) => ({ pod, owner: owners.of(pod), from: pod.spec?.nodeName ?? null, isNew: false }))
    .filter(({ owner }) => !own.has(workloadNameOf(owner)));
  const names = new Set(model.ready.values().map(({ pod }) => nameOf(pod)));
  const installed = new Map(model.workloads.map((each) => [each.name, model.readyCountOf(each)]));
  const byWorkload = Map.groupBy(pods, ({ owner }) => workloadNameOf(owner));
  return (pods.length === 0 ? [] : runningApplicationOf(given, pods).workloads).flatMap((workload): Damage[] => {
    const earlier = byWorkload.get(workload.name) ?? [];
    const after = installed.get(workload.name) ?? earlier.filter(({ pod }) => names.has(nameOf(pod))).length;
    const before = Math.min(earlier.length, workload.replicas ?? Infinity);
    return after < before ? [{ kind: "displaced", object: workload, workload, before, after }] : [];
  });
}

/** A dump may have caught a pod just before its preemption, and a remedy's new pods may preempt too. */
function preemptedAtRest(model: ClusterAtRest): Damage[] {
  const { simulation } = model;
  const victims = new Set(simulation.victims.map(({ victim }) => victim));
  const lost = victims.values().filter((pod) => simulation.wasReady(pod.source) && !model.ready.has(pod));
  return [...Map.groupBy(lost, (pod) => model.workloadOf(pod))].flatMap(([workload, { length }]): Damage[] => {
    if (workload === undefined) return [];
    const after = model.readyCountOf(workload);
    return [{ kind: "displaced", object: workload, workload, before: after + length, after }];
  });
}

function ofService(service: Named<Service>, scene: Scene): Damage[] {
  const { ports: all = [], internalTrafficPolicy, externalTrafficPolicy, type, clusterIP } = service.object.spec ?? {};
  const selector = selectorOfService(service.object);
  const common = { object: service, service };
  if (selector === undefined) return [];
  const selected = scene.podsAndTemplates.select(service.namespace, selector);
  if (selected.length === 0) return [{ ...common, kind: "no endpoints" }];
  const workloads = scene.subject.application.index.select(service.namespace, selector);
  const [workload] = workloads;
  if (workload === undefined) {
    const pods = ofKind<Pod>(selected, "Pod").filter((pod) => !isPodTerminal(pod));
    const isDown = scene.subject.isRunning && pods.length > 0 && !pods.some((pod) => isPodReady(pod));
    return isDown ? [{ ...common, kind: "no ready endpoints" }] : [];
  }
  const found: Damage[] = [];
  const ports = all.filter((port) =>
    typeof port.targetPort === "string" && workloads.every((each) => targetOfPort(each, port) === undefined) &&
    !isServedByCluster(service, port, scene)
  );
  if (ports.length > 0) found.push({ ...common, kind: "no port", workload, ports });
  const isLocal = internalTrafficPolicy === "Local" && clusterIP !== "None" ||
    externalTrafficPolicy === "Local" && type === "NodePort";
  const hosts = isLocal ? new Set(workloads.flatMap((each) => scene.hostsOf(each))).size : 0;
  if (hosts > 0 && hosts < scene.nodes.length) found.push({ ...common, kind: "no local endpoints", workload, hosts });
  return found;
}

/** Whether a ready pod has the port of a Service, although no workload of the manifests may. */
function isServedByCluster(service: Named<Service>, port: ServicePort, scene: Scene): boolean {
  if (scene.subject.isRunning) return false;
  return ofKind<Pod>(scene.podsAndTemplates.select(service.namespace, selectorOfService(service.object)), "Pod")
    .some((pod) => isPodReady(pod) && targetOfPort({ template: pod }, port) !== undefined);
}

function ofRoutes({ subject: { given, own, isRunning } }: Scene): Damage[] {
  const services = new Map(namedOfKind<Service>(given, "Service").map((each) => [each.name, each]));
  // A dump without any Service says nothing about them.
  if (isRunning && services.size === 0) return [];
  // An update of a Service may take away the port that a route of the cluster names.
  const names = new Set(own.map(({ object }) => nameOf(object)));
  const ofCluster = routesOf(given).filter(({ from, service }) => names.has(service) && !names.has(from.name));
  return [...routesOf(own), ...ofCluster].flatMap((route): Damage[] => {
    const backend = services.get(route.service);
    const { ports = [], type } = backend?.object.spec ?? {};
    const hasPort = route.port === undefined || type === "ExternalName" ||
      ports.some(({ name, port }) => name === route.port || port === route.port);
    return backend !== undefined && hasPort ? [] : [{ kind: "no backend", object: route.from, route, backend }];
  });
}
