import type { Container, ContainerState, EnvVar, Pod, Probe } from "../../../../../api/gen/types.ts";
import { getPath, text } from "../../../../../api/json_value.ts";
import { parseMilli } from "../../../../../api/quantity.ts";
import { goText, sortedEntries } from "../output/json.ts";
import { containerStatus } from "../container_status.ts";
import { fields, indented, type Lines, notModelled, section, timeText } from "./layout.ts";

/** @param pod is absent for the container of a template */
export function containerLines(container: Container, pod?: Pod): Lines {
  const { ports = [], resources, securityContext } = container;
  const status = pod && containerStatus(pod, container.name);
  const plural = ports.length > 1 ? "s" : "";
  const portsText = (field: "containerPort" | "hostPort") =>
    ports.map((each) => `${each[field] ?? 0}/${each.protocol}${each.name ? ` (${each.name})` : ""}`).join(", ") ||
    "<none>";
  const words = (title: string, list?: readonly string[]) =>
    list?.length && [`${title}:`, list.flatMap((word) => word.split("\n")).map((line) => `  ${line}`)];
  return [
    fields({
      "Container ID": status && (status.containerID ?? ""),
      Image: container.image,
      "Image ID": status && (status.imageID ?? ""),
      [`Port${plural}`]: portsText("containerPort"),
      [`Host Port${plural}`]: portsText("hostPort"),
      SeccompProfile: securityContext?.seccompProfile?.type,
      "  LocalhostProfile": securityContext?.seccompProfile?.localhostProfile,
    }),
    words("Command", container.command),
    words("Args", container.args),
    status && [
      stateLines("State", status.state),
      status.lastState?.terminated && stateLines("Last State", status.lastState),
      fields({ Ready: status.ready ? "True" : "False", "Restart Count": status.restartCount }),
    ],
    section("Limits", quantityLines(resources?.limits)),
    section("Requests", quantityLines(resources?.requests)),
    fields({
      Liveness: probeText(container.livenessProbe),
      Readiness: probeText(container.readinessProbe),
      Startup: probeText(container.startupProbe),
    }),
    section(
      "Environment Variables from",
      container.envFrom?.map(({ configMapRef, secretRef, prefix }) => {
        const { name, optional = false } = configMapRef ?? secretRef ?? {};
        return `${name}\t${configMapRef ? "ConfigMap" : "Secret"}${
          prefix ? ` with prefix '${prefix}'` : ""
        }\tOptional: ${optional}`;
      }),
    ),
    section(
      "Environment",
      container.env?.map((each) => `${each.name}:\t${variableText(each, container, pod)}`),
      "<none>",
    ),
    section(
      "Mounts",
      container.volumeMounts?.map(({ mountPath, name, readOnly, subPath }) =>
        `${mountPath} from ${name} (${readOnly ? "ro" : "rw"}${subPath ? `,path="${subPath}"` : ""})`
      ).sort(),
      "<none>",
    ),
    notModelled(container, "volumeDevices"),
  ];
}

export function quantityLines(list: Readonly<Record<string, string>> | undefined): Lines {
  return sortedEntries(list).map((pair) => pair.join(":\t"));
}

function stateLines(title: string, { running, waiting, terminated }: ContainerState = {}): Lines {
  if (running) return [`${title}:\tRunning`, `  Started:\t${timeText(running.startedAt)}`];
  if (!terminated) return [`${title}:\tWaiting`, indented(fields({ Reason: waiting?.reason }))];
  const { reason, message, exitCode, signal, startedAt, finishedAt } = terminated;
  return [
    `${title}:\tTerminated`,
    indented(
      fields({
        Reason: reason,
        Message: message,
        "Exit Code": exitCode,
        Signal: signal,
        Started: timeText(startedAt),
        Finished: timeText(finishedAt),
      }),
    ),
  ];
}

function probeText(probe: Probe | undefined): string | undefined {
  if (probe === undefined) return undefined;
  const { initialDelaySeconds = 0, timeoutSeconds, periodSeconds, successThreshold, failureThreshold } = probe;
  return `${
    actionText(probe)
  } delay=${initialDelaySeconds}s timeout=${timeoutSeconds}s period=${periodSeconds}s #success=${successThreshold} #failure=${failureThreshold}`;
}

function actionText({ exec, httpGet, tcpSocket, grpc }: Probe): string {
  if (exec) return `exec ${goText(exec.command ?? [])}`;
  if (tcpSocket) return `tcp-socket ${tcpSocket.host ?? ""}:${tcpSocket.port}`;
  if (!httpGet) return `grpc <pod>:${grpc?.port} ${grpc?.service ?? ""}`;
  const { scheme = "", host = "", port, path = "" } = httpGet;
  return `http-get ${scheme.toLowerCase()}://${host}:${port}${path.replace(/^\/?/, "/").replaceAll("?", "%3F")}`;
}

function variableText({ value = "", valueFrom }: EnvVar, container: Container, pod: Pod | undefined): string {
  if (valueFrom === undefined) return value.replaceAll("\n", "\n      \t");
  const { fieldRef, resourceFieldRef, secretKeyRef, configMapKeyRef } = valueFrom;
  if (fieldRef) {
    const [, field = "", key] = /^metadata\.(\w+)(?:\['(.*)'\])?$/.exec(fieldRef.fieldPath) ?? [];
    return `${text(getPath(pod?.metadata, field, ...key ? [key] : []))} (${fieldRef.apiVersion}:${fieldRef.fieldPath})`;
  }
  if (resourceFieldRef) {
    const { resource, divisor = "0" } = resourceFieldRef;
    const amount = Math.ceil(
      parseMilli(text(getPath(container.resources, ...resource.split("."))) || "0") / (parseMilli(divisor) || 1_000),
    );
    return `${amount === 0 && /^limits\.(cpu|memory)$/.test(resource) ? "node allocatable" : amount} (${resource})`;
  }
  const reference = secretKeyRef ?? configMapKeyRef;
  if (reference === undefined) return "(The description of this source is not modelled.)";
  return `<set to the key '${reference.key}' ${
    secretKeyRef ? "in secret" : "of config map"
  } '${reference.name}'>\tOptional: ${reference.optional ?? false}`;
}
