/** Decides which container of a simulated pod listens on a port. Probes, requests and the survey all follow this. */
import type { Container, PodTemplateSpec, Probe } from "../../api/gen/types.ts";
import { isSidecar } from "../../api/pods.ts";

export const defaultEchoPort = 8080;

export interface PortOwner {
  readonly container: Container;
  /** Whether the manifest leaves it open, so that a report must state the choice. */
  readonly isAssumed: boolean;
}

/** Returns the number of the pod's own port to which a container's probe connects, if it does. */
export function probedPort(container: Container, probe: Probe | undefined): number | undefined {
  const { port, host }: { port?: number | string; host?: string } = probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc ??
    {};
  if (port === undefined || host && host !== "localhost" && host !== "127.0.0.1") return undefined;
  return /^\d+$/.test(`${port}`) ? Number(port) : container.ports?.find(({ name }) => name === port)?.containerPort;
}

/** @param port a number, or the name that a container declares */
export function portOwner(
  { metadata, spec }: Readonly<PodTemplateSpec>,
  port: number | string,
  protocol = "TCP",
): PortOwner | undefined {
  const running = [...spec?.containers ?? [], ...spec?.initContainers?.filter(isSidecar) ?? []];
  const declaring = running.filter(({ ports }) =>
    ports?.some((each) => (each.containerPort === port || each.name === port) && (each.protocol ?? "TCP") === protocol)
  );
  let candidates = declaring.length > 0 ? declaring : running;
  const isAssumed = candidates.length > 1;
  const preferences: ((each: Container) => boolean)[] = [
    (each) =>
      [each.readinessProbe, each.livenessProbe, each.startupProbe].some((probe) => probedPort(each, probe) === port),
    ({ name }) => name === metadata?.annotations?.["kubectl.kubernetes.io/default-container"],
    (each) => !isSidecar(each),
    ({ ports = [] }) => ports.length === 0,
  ];
  for (const prefers of preferences) if (candidates.some(prefers)) candidates = candidates.filter(prefers);
  const [container] = candidates;
  return container && { container, isAssumed };
}

/** Returns the port on which a container of `sauropod.dev/echo` listens, if its manifest decides that. */
function echoPortOf({ image = "", command = [], args = [], env = [], envFrom = [] }: Container): number | undefined {
  if (!/^sauropod\.dev\/echo(:|@|$)/.test(image) || command.length + args.length > 0) return undefined;
  const variable = env.findLast(({ name }) => name === "PORT");
  if (variable === undefined) return envFrom.length === 0 ? defaultEchoPort : undefined;
  return /^[1-9]\d*$/.test(variable.value ?? "") ? Number(variable.value) : undefined;
}

/** Whether no container listens on a port. That is known only of pods in which all run `sauropod.dev/echo`. */
export function isPortClosed({ spec }: Readonly<PodTemplateSpec>, port: number | undefined): boolean {
  if (spec === undefined || port === undefined || spec.hostNetwork) return false;
  const listensElsewhere = (each: Container) => (echoPortOf(each) ?? port) !== port;
  return spec.containers.every(listensElsewhere) &&
    (spec.initContainers ?? []).filter(isSidecar).every(listensElsewhere);
}
