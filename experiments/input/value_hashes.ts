/** Lets a manifest's variables and arguments be compared with those of a cluster, whose values the reader removes. */
import type { Container } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers, nameHash } from "../../api/pods.ts";
import { podPartOf } from "../objects/objects.ts";
import type { ValueHashes } from "./types.ts";

/** Sauropod's dumps and troubleshoot.sh's support bundles have these in place of values. */
const placeholder = /redacted-\d|\*\*\*HIDDEN\*\*\*/;

function handlerValuesOf(
  { lifecycle, startupProbe, livenessProbe, readinessProbe }: Omit<Container, "name">,
): unknown[] {
  return [lifecycle?.postStart, lifecycle?.preStop, startupProbe, livenessProbe, readinessProbe]
    .map((each) => [each?.exec?.command, each?.httpGet?.httpHeaders?.map(({ value }) => value) ?? []]);
}

/** Returns undefined if the object has no pod template, or its values have been removed already. */
export function valueHashesOf(object: KubeObject): ValueHashes | undefined {
  const spec = podPartOf(object)?.pod.spec;
  if (spec?.containers === undefined || placeholder.test(JSON.stringify(spec))) return undefined;
  const entries = allContainers(spec).flatMap(({ name, command = [], args = [], env = [], ...container }) => [
    [`the command of ${name}`, JSON.stringify([command, args])] as const,
    [`the probes and hooks of ${name}`, JSON.stringify(handlerValuesOf(container))] as const,
    ...env.map((each) => [`the variable ${each.name} of ${name}`, each.value ?? ""] as const),
  ]);
  return Object.fromEntries(entries.map(([key, value]) => [key, nameHash(value)]));
}
