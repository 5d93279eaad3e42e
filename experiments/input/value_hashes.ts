/** Lets a manifest's variables, arguments and storage options be compared with those of a cluster, whose values the reader removes. */
import type { Container, PodSpec } from "../../api/gen/types.ts";
import { asRecord, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers, nameHash } from "../../api/pods.ts";
import { podPartOf } from "../objects/objects.ts";
import { locationFields, mapFields } from "./redact.ts";
import type { ValueHashes } from "./types.ts";

/** Sauropod's dumps and troubleshoot.sh's support bundles have these in place of values. */
const placeholder = /redacted-\d|\*\*\*HIDDEN\*\*\*/;

/** The kinds without a pod whose free text is immutable. */
export const storageKinds: readonly string[] = ["PersistentVolume", "StorageClass", "VolumeAttributesClass"];

type Value = readonly [name: string, value: string];

function handlerValuesOf(
  { lifecycle, startupProbe, livenessProbe, readinessProbe }: Omit<Container, "name">,
): unknown[] {
  return [lifecycle?.postStart, lifecycle?.preStop, startupProbe, livenessProbe, readinessProbe]
    .map((each) => [each?.exec?.command, each?.httpGet?.httpHeaders?.map(({ value }) => value) ?? []]);
}

/** Returns the values in the source of a volume that redaction replaces, each with its field. */
function sourceValuesOf(volume: unknown): Value[] {
  const maps = Object.keys(asRecord(volume)).flatMap((source) =>
    mapFields.flatMap((name) => mapValuesOf(getPath(volume, source, name), `${source}.${name}`))
  );
  const locations = locationFields.flatMap(([source, name]): Value[] => {
    const value = getPath(volume, source, name);
    return typeof value === "string" ? [[`${source}.${name}`, value]] : [];
  });
  return [...maps, ...locations];
}

function mapValuesOf(map: unknown, path: string): Value[] {
  return Object.entries(asRecord(map)).map(([key, value]) => [`${path}.${key}`, String(value)]);
}

function podValuesOf(spec: PodSpec, kind: string | undefined): Value[] {
  // The volumes of other workloads may change, and their rollouts are found without hashes.
  const fixedVolumes = kind === "Pod" || kind === "Job" ? spec.volumes ?? [] : [];
  return [
    ...allContainers(spec).flatMap(({ name, command = [], args = [], env = [], ...container }): Value[] => [
      [`the command of ${name}`, JSON.stringify([command, args])],
      [`the probes and hooks of ${name}`, JSON.stringify(handlerValuesOf(container))],
      ...env.map((each): Value => [`the variable ${each.name} of ${name}`, each.value ?? ""]),
    ]),
    ...fixedVolumes.flatMap((volume) =>
      sourceValuesOf(volume).map(([path, value]): Value => [`${path} of the volume ${volume.name}`, value])
    ),
  ];
}

function valuesOf(object: KubeObject): Value[] | undefined {
  const spec = podPartOf(object)?.pod.spec;
  if (spec?.containers !== undefined) {
    return placeholder.test(JSON.stringify(spec)) ? undefined : podValuesOf(spec, object.kind);
  }
  if (!storageKinds.includes(object.kind ?? "")) return undefined;
  const values = [
    ...sourceValuesOf(getPath(object, "spec")),
    ...mapValuesOf(getPath(object, "parameters"), "parameters"),
  ];
  return values.some(([, value]) => placeholder.test(value)) ? undefined : values;
}

/** Returns undefined if the object has neither a pod template nor a storage kind, or its values have been removed. */
export function valueHashesOf(object: KubeObject): ValueHashes | undefined {
  const values = valuesOf(object);
  return values && Object.fromEntries(values.map(([key, value]) => [key, nameHash(value)]));
}
