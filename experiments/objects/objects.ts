/** Names objects, and finds the parts that the reader looks at. The casts follow a check of the kind. */
import type { PersistentVolumeClaim, PodTemplateSpec, StatefulSet } from "../../api/gen/types.ts";
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { controllerOf } from "../../api/pods.ts";
import { type ResourceInfo, resources } from "../../api/resources.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";

/** Returns a name such as `deployment/web`, or `deployment/shop/web` outside the default namespace. */
export function objectText(
  kind: string,
  { namespace = "default", name }: NonNullable<KubeObject["metadata"]> = {},
): string {
  return `${kind}/${namespace === "default" ? "" : `${namespace}/`}${name}`;
}

export function nameOf({ kind = "", metadata }: KubeObject): string {
  return objectText(kind.toLowerCase(), metadata);
}

export function namespaceOf({ metadata }: KubeObject): string {
  return metadata?.namespace ?? "default";
}

/** Returns the name of the controller of a pod. */
export function ownerNameOf(pod: KubeObject): string {
  const { kind = "", name = "" } = controllerOf(pod.metadata) ?? {};
  return objectText(kind.toLowerCase(), { namespace: namespaceOf(pod), name });
}

/** Returns the file and, if it is known, the line. */
export function placeOf({ file, line }: Pick<ManifestObject, "file" | "line">): string {
  return line === undefined ? file : `${file}, line ${line}`;
}

export function groupOf({ apiVersion = "" }: KubeObject): string {
  return apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/")));
}

const builtInGroups: ReadonlySet<string> = new Set(resources.map(({ group }) => group));

export function isBuiltIn(object: KubeObject): boolean {
  return builtInGroups.has(groupOf(object));
}

const infosByKind: ReadonlyMap<string, ResourceInfo> = new Map(
  resources.toReversed().map((info) => [`${info.group} ${info.kind}`, info]),
);

/** Returns the resource of a built-in object, in any of its versions. */
export function infoOfObject(object: KubeObject): ResourceInfo | undefined {
  return infosByKind.get(`${groupOf(object)} ${object.kind}`);
}

/** Returns the objects of a built-in kind. A custom resource may have the same name, as Knative's Service has. */
export function ofKind<T extends KubeObject>(objects: readonly KubeObject[], kind: string): T[] {
  return objects.filter((each) => each.kind === kind && isBuiltIn(each)) as T[];
}

const templatePaths: ReadonlyMap<string, readonly string[]> = new Map([
  ["Pod", []],
  ["Deployment", ["spec", "template"]],
  ["StatefulSet", ["spec", "template"]],
  ["DaemonSet", ["spec", "template"]],
  ["ReplicaSet", ["spec", "template"]],
  ["ReplicationController", ["spec", "template"]],
  ["Job", ["spec", "template"]],
  ["CronJob", ["spec", "jobTemplate", "spec", "template"]],
]);

export interface PodPart {
  /** The pod itself, or a workload's template. */
  readonly pod: PodTemplateSpec & Required<Pick<PodTemplateSpec, "spec">>;
  /** The path of its `spec`, such as `spec.template.spec`. */
  readonly path: string;
}

export function podPartOf(object: KubeObject): PodPart | undefined {
  const path = isBuiltIn(object) ? templatePaths.get(object.kind ?? "") : undefined;
  if (path === undefined || getPath(object, ...path, "spec") === undefined) return undefined;
  return { pod: getPath(object, ...path) as PodPart["pod"], path: [...path, "spec"].join(".") };
}

/** Returns a claim itself, or the templates from which a workload's claims are made. */
export function claimsOf(object: KubeObject): Pick<PersistentVolumeClaim, "metadata" | "spec">[] {
  if (!isBuiltIn(object)) return [];
  if (object.kind === "PersistentVolumeClaim") return [object as PersistentVolumeClaim];
  const volumes = podPartOf(object)?.pod.spec.volumes ?? [];
  return [
    ...object.kind === "StatefulSet" ? (object as StatefulSet).spec?.volumeClaimTemplates ?? [] : [],
    ...volumes.flatMap(({ ephemeral }) => ephemeral?.volumeClaimTemplate ?? []),
  ];
}

export function isSuspended(object: KubeObject): boolean {
  return podPartOf(object) !== undefined && getPath(object, "spec", "suspend") === true;
}

/** Lists some names, and counts the others. */
export function someOf(names: readonly string[], shown = 5): string {
  return names.slice(0, shown).join(", ") + (names.length > shown ? ` and ${names.length - shown} more` : "");
}

/** The path that stands for standard input, and the name by which reports call it. */
export const standardInput = { path: "-", name: "standard input" } as const;
