/** The signs that a program listens on a port which its container does not declare. */
import type { Container } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { podReferences } from "../../../api/pod_references.ts";
import { namedOfKind, type Workload } from "../input/application.ts";
import type { Scene } from "../scene.ts";

export const probeFields = ["startupProbe", "readinessProbe", "livenessProbe"] as const;
export type ProbeField = typeof probeFields[number];

export function probedPortOf(container: Container, field: ProbeField): number | string | undefined {
  const { httpGet, tcpSocket, grpc } = container[field] ?? {};
  return (httpGet ?? tcpSocket ?? grpc)?.port;
}

export function probesPort({ template }: Workload, port: number): boolean {
  return template.spec?.containers.some((each) => probeFields.some((field) => probedPortOf(each, field) === port)) ??
    false;
}

/** Whether a workload's arguments, variables or own ConfigMaps have this number, so that its program may listen there. */
export function isMentioned(port: number, { namespace, template }: Workload, { subject }: Scene): boolean {
  const used = podReferences.configmaps(template);
  const maps = namedOfKind(subject.own, "ConfigMap")
    .filter((each) => each.namespace === namespace && used.includes(each.object.metadata?.name ?? ""));
  const values = [
    ...template.spec?.containers.map(({ command, args, env }) => [command, args, env]) ?? [],
    ...maps.map(({ object }) => getPath(object, "data")),
  ];
  return new RegExp(`(?<!\\d)${port}(?!\\d)`).test(JSON.stringify(values));
}
