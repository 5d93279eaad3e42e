/** Finds the Services, probes and budgets that match nothing in the installed application. */
import type { Container, PodDisruptionBudget, Service, ServicePort } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import { probeKillOf, unknownPortOf } from "../../../kubelet/portable.ts";
import { namespaceOf } from "../../engine/input/portable.ts";
import { podPartOf } from "../../engine/input/objects.ts";
import { grants } from "../../engine/input/rights.ts";
import {
  inNamespaces,
  isMetricsPort,
  mayBringPods,
  type Named,
  namedOfKind,
  serviceSelects,
  type SurveyedService,
  targetOfPort,
  type Workload,
} from "../application.ts";
import type { Subject } from "../input.ts";
import * as remedies from "../remedies.ts";
import type { SavedState } from "../saved_state.ts";
import { type Diagnosis, type Weakness, weaknessOf } from "../weakness.ts";

type Labels = Readonly<Record<string, string>>;

export function diagnoseWiring(subject: Subject, state: SavedState): Weakness[] {
  const { application: { objects, workloads, budgets }, isRunning } = subject;
  const scene = new Scene(subject, state);
  const services = namedOfKind<Service>(objects, "Service");
  return [
    ...services.flatMap((service) => [...emptyService(service, scene), ...localPolicy(service, scene)]),
    ...services.flatMap((service) => strayPorts(service, scene)),
    ...subject.application.services.flatMap(unprobedServers),
    ...budgets.flatMap((budget) => emptyBudget(budget, scene)),
    // The ready pods of a running cluster have passed their probes.
    ...isRunning
      ? []
      : workloads.flatMap((workload) =>
        (workload.template.spec?.containers ?? []).flatMap((each) => doubtfulProbes(workload, each, scene))
          .map((each) => weaknessOf(each, workload, { workload }))
      ),
    ...isRunning ? workloads.flatMap((each) => downNow(each, state)) : [],
  ];
}

class Scene {
  readonly subject: Subject;
  readonly state: SavedState;
  readonly workloadsIn: (namespace: string) => Workload[];
  /** The labels of the pods, and of the templates whose pods do not exist now. */
  readonly labelsIn: (namespace: string) => { readonly labels: Labels | undefined }[];
  /** Whether a program that does not run here may create pods, or label them. */
  readonly mayGetPods: boolean;
  readonly #configuration: (namespace: string) => { readonly text: string }[];

  constructor(subject: Subject, state: SavedState) {
    const given = subject.given.map(({ object }) => object);
    this.subject = subject;
    this.state = state;
    this.workloadsIn = inNamespaces(subject.application.workloads);
    this.labelsIn = inNamespaces([...state.pods, ...given].flatMap((object) => {
      const part = podPartOf(object);
      return part === undefined ? [] : [{ namespace: namespaceOf(object), labels: part.pod.metadata?.labels }];
    }));
    this.mayGetPods = given.some(mayBringPods) ||
      ["create", "patch", "update"].some((verb) => grants(given, verb, "pods")) ||
      ["deployments", "statefulsets", "daemonsets"].some((resource) => grants(given, "create", resource));
    this.#configuration = inNamespaces(
      given.filter(({ kind }) => kind === "ConfigMap")
        .map((object) => ({ namespace: namespaceOf(object), text: JSON.stringify(getPath(object, "data") ?? {}) })),
    );
  }

  /** Whether a workload's arguments, variables or configuration have this number, so that its program may listen there. */
  mentions({ namespace, template }: Workload, port: number): boolean {
    const own = template.spec?.containers.map(({ command, args, env }) => JSON.stringify([command, args, env])) ?? [];
    const pattern = new RegExp(`(?<!\\d)${port}(?!\\d)`);
    return [...own, ...this.#configuration(namespace).map(({ text }) => text)].some((text) => pattern.test(text));
  }

  /** Returns the workload that an empty selector was probably meant for: the only candidate, or the one of its name. */
  meantBy({ object }: Named, candidates: readonly Workload[]): Workload | undefined {
    const name = object.metadata?.name ?? "";
    const namesakes = candidates.filter((each) => name.startsWith(each.object.metadata?.name ?? ""));
    return [namesakes, candidates].find(({ length }) => length === 1)?.[0];
  }
}

function selectorText(labels: Labels | undefined): string {
  return Object.entries(labels ?? {}).map((pair) => pair.join("=")).join(",");
}

/** Returns a patch's fields that turn one set of labels into another. */
function replacing(old: Labels | undefined, wanted: Labels | undefined): Record<string, string | null> {
  return { ...Object.fromEntries(Object.keys(old ?? {}).map((key) => [key, null])), ...wanted };
}

function emptyService(service: Named<Service>, scene: Scene): Weakness[] {
  const { namespace, object } = service;
  const { selector = {}, type } = object.spec ?? {};
  if (Object.keys(selector).length === 0 || type === "ExternalName") return [];
  if (scene.labelsIn(namespace).some(({ labels }) => serviceSelects(object, labels))) return [];
  const { application, isRunning } = scene.subject;
  const isCertain = !scene.mayGetPods && !isRunning && scene.workloadsIn(namespace).length > 0;
  const unserved = scene.workloadsIn(namespace).filter((each) =>
    !application.services.some(({ workloads }) => workloads.includes(each))
  );
  const meant = isCertain ? scene.meantBy(service, unserved) : undefined;
  const doubt = isCertain || isRunning ? "" : " A program that does not run here may create or label such a pod.";
  return [weaknessOf({
    cause: "selector matches nothing",
    severity: isCertain ? "error" : "warning",
    explanation: `No pod has the labels ${selectorText(selector)}, so it has no endpoints.${doubt}`,
    remedy: meant === undefined
      ? remedies.advice("Correct its selector, or delete it.")
      : remedies.changeService(service, `Select the pods of ${meant.name}, if it is meant for them.`, {
        selector: replacing(selector, meant.template.metadata?.labels),
      }),
  }, service)];
}

function selectedBy({ namespace, object }: Named<Service>, scene: Scene): Workload[] {
  return scene.workloadsIn(namespace).filter(({ template }) => serviceSelects(object, template.metadata?.labels));
}

function strayPorts(service: Named<Service>, scene: Scene): Weakness[] {
  const { ports = [], clusterIP } = service.object.spec ?? {};
  const workloads = selectedBy(service, scene);
  const declared = workloads.flatMap(({ template }) =>
    template.spec?.containers.flatMap(({ ports }) => ports ?? []) ?? []
  );
  // A container may listen on a number that it does not declare, and a headless Service's clients choose their port.
  const isStray = ({ port, targetPort = port }: ServicePort) =>
    typeof targetPort === "string" ||
    clusterIP !== "None" && declared.length > 0 && !scene.subject.isRunning &&
      !workloads.some((each) => scene.mentions(each, targetPort) || probesPort(each, targetPort));
  const stray = ports.filter((port) =>
    workloads.every((each) => targetOfPort(each, port) === undefined) && isStray(port)
  );
  const [first] = stray;
  if (first === undefined || workloads.length === 0) return [];
  const isName = typeof first.targetPort === "string";
  const [only, ...others] = declared.filter(({ protocol = "TCP" }) => protocol === (first.protocol ?? "TCP"));
  const target = `Its port ${first.port} leads to ${first.targetPort ?? first.port}, which no container of ${
    workloads[0]?.name
  } declares for ${first.protocol ?? "TCP"}`;
  // A port that nobody uses does no harm beside one that works, and a mesh may add a container with that port.
  const isCertain = isName && stray.length === ports.length && !scene.subject.isRunning;
  return [weaknessOf(
    {
      cause: "port matches nothing",
      severity: isCertain ? "error" : "warning",
      explanation: isName
        ? `${target}, so that port has no endpoints.`
        : `${target}. Requests fail unless one listens there all the same.`,
      remedy: only === undefined || others.length > 0 || ports.length > 1 || !isName
        ? remedies.advice("Correct its targetPort, or declare that port in the container.")
        : remedies.changeService(service, `Set its targetPort to ${only.containerPort}.`, {
          ports: [{ port: first.port, targetPort: only.containerPort }],
        }),
    },
    service,
    { workload: workloads[0] },
  )];
}

function probedPortOf(container: Container, field: remedies.ProbeField): number | string | undefined {
  const { httpGet, tcpSocket, grpc } = container[field] ?? {};
  return (httpGet ?? tcpSocket ?? grpc)?.port;
}

const probeFields = ["startupProbe", "readinessProbe", "livenessProbe"] as const;

function probesPort({ template }: Workload, port: number): boolean {
  return template.spec?.containers.some((each) => probeFields.some((field) => probedPortOf(each, field) === port)) ??
    false;
}

function doubtfulProbes(workload: Workload, container: Container, scene: Scene): Diagnosis[] {
  const declared = workload.template.spec?.containers.flatMap(({ ports = [] }) =>
    ports.map((each) => each.containerPort)
  );
  const isTargeted = (port: number) =>
    scene.subject.application.services.some(({ workloads, object }) =>
      workloads.includes(workload) && object.spec?.ports?.some((each) => (each.targetPort ?? each.port) === port)
    );
  const stray = probeFields.filter((field) => {
    const port = probedPortOf(container, field);
    if (typeof port !== "number") return field === "livenessProbe" && unknownPortOf(container, container[field]);
    return container.ports?.length && !declared?.includes(port) && !isTargeted(port) && !scene.mentions(workload, port);
  });
  const [field] = stray;
  const found: Diagnosis[] = field === undefined ? [] : [{
    cause: "probe port matches nothing",
    severity: "warning",
    explanation: `The ${field} of its container ${container.name} asks the port ${probedPortOf(container, field)}, ` +
      (typeof probedPortOf(container, field) === "string"
        ? "which the container lacks, so that probe never has a result."
        : "which nothing else in the manifests names. It cannot pass unless the program listens there all the same."),
    remedy: remedies.probeDeclaredPort(workload, container, stray),
  }];
  const kill = probeKillOf(container);
  const expectedMs = (container.readinessProbe?.initialDelaySeconds ?? 0) * 1_000;
  const isTimed = workload.template.metadata?.annotations?.["sauropod.dev/start-time"] !== undefined;
  if (kill?.kind !== "liveness" || kill.afterMs >= expectedMs || isTimed) return found;
  return [...found, {
    cause: "slow start",
    severity: "warning",
    explanation: `The readinessProbe of its container ${container.name} waits ${expectedMs / 1_000} s for it to ` +
      `start. If it needs that long, its liveness probe restarts it first, after ${kill.afterMs / 1_000} s.`,
    remedy: remedies.waitForStart(workload, container, expectedMs),
  }];
}

/** Explains the nodes on which a Service with a Local traffic policy has no endpoint, even before a loss. */
function localPolicy(service: Named<Service>, scene: Scene): Weakness[] {
  const { internalTrafficPolicy, externalTrafficPolicy, type, clusterIP } = service.object.spec ?? {};
  const isInternal = internalTrafficPolicy === "Local" && clusterIP !== "None";
  if (!isInternal && !(externalTrafficPolicy === "Local" && type === "NodePort")) return [];
  const workloads = selectedBy(service, scene);
  const hosts = new Set(workloads.flatMap((each) => scene.state.readyPodsOf(each)).map(({ spec }) => spec?.nodeName));
  const { length } = scene.state.nodes;
  // A DaemonSet is on every node that its author has meant it for.
  if (hosts.size === 0 || hosts.size === length || workloads.some(({ replicas }) => replicas === null)) return [];
  const without = `${length - hosts.size} of the ${length} nodes have none of its pods`;
  const diagnosis: Diagnosis = {
    cause: "local traffic policy",
    // A client of a node port may know which nodes to use.
    severity: isInternal ? "error" : "warning",
    explanation: isInternal
      ? `With internalTrafficPolicy Local, it drops the requests of clients on nodes without an endpoint, and ${without}.`
      : `With externalTrafficPolicy Local, its node port drops requests on nodes without an endpoint, and ${without}.`,
    remedy: isInternal
      ? remedies.preferSameNode(service)
      : remedies.changeService(service, "Set it to Cluster, or run a DaemonSet.", { externalTrafficPolicy: "Cluster" }),
  };
  return [weaknessOf(diagnosis, service, { workload: workloads[0] })];
}

function emptyBudget(budget: Named<PodDisruptionBudget>, scene: Scene): Weakness[] {
  const { selector } = budget.object.spec ?? {};
  if (scene.labelsIn(budget.namespace).some(({ labels }) => matchesLabelSelector(selector, labels))) return [];
  const uncovered = scene.workloadsIn(budget.namespace).filter(({ budgets, replicas }) =>
    budgets.length === 0 && replicas
  );
  const meant = scene.subject.isRunning ? undefined : scene.meantBy(budget, uncovered);
  const wanted = meant?.object.spec?.selector;
  const spec = {
    selector: {
      matchLabels: wanted?.matchLabels,
      ...wanted?.matchExpressions && { matchExpressions: wanted.matchExpressions },
    },
  };
  return [weaknessOf(
    {
      cause: "budget selects nothing",
      severity: meant !== undefined && !scene.mayGetPods ? "error" : "warning",
      explanation: `No pod matches its selector${meant ? `, and ${meant.name} has no budget` : ""}.`,
      remedy: meant === undefined
        ? remedies.advice("Correct its selector, or delete it.")
        : { advice: `Select the pods of ${meant.name}.`, patches: [remedies.patchOf(budget, { spec })] },
    },
    budget,
    { workload: meant },
  )];
}

function downNow(workload: Workload, state: SavedState): Weakness[] {
  if (!workload.replicas || state.readyPodsOf(workload).length > 0) return [];
  return [weaknessOf(
    {
      cause: "no replica left",
      // A dump may have caught it while it was starting.
      severity: "warning",
      explanation: `None of its ${workload.replicas} replicas is ready now.`,
      remedy: remedies.advice("Find out why."),
    },
    workload,
    { workload },
  )];
}

/** All simulated containers start at once, so no run shows that a sidecar's probe passes before the server is up. */
function unprobedServers(service: SurveyedService): Weakness[] {
  return service.workloads.flatMap((workload) => {
    const { container, number } = targetOfPort(workload, service.port) ?? {};
    const probed = workload.template.spec?.containers.find((each) => each.readinessProbe ?? each.startupProbe);
    if (container === undefined || number === undefined || probed === undefined) return [];
    if (
      (container.readinessProbe ?? container.startupProbe) || probesPort(workload, number) ||
      isMetricsPort(service.port)
    ) return [];
    const diagnosis: Diagnosis = {
      cause: "no readiness probe",
      severity: "warning",
      explanation: `Its container ${container.name}, to which ${service.name} leads, has none. The pod gets requests ` +
        `as soon as the container ${probed.name} is ready.`,
      remedy: remedies.addProbe(workload, service),
    };
    return [weaknessOf(diagnosis, workload, { workload })];
  });
}
