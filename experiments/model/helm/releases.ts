/** Finds the release of Helm that an application is, and knows how Helm marks the objects of one. */
import type { KubeObject } from "../../../api/meta.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import type { AcceptedInput } from "../../input/manifests.ts";
import type { SourceObject } from "../../input/types.ts";
import { nameOf, namespaceOf, podPartOf } from "../../objects/objects.ts";
import { ownerText, templateHashLabel } from "../../objects/owners.ts";
import type { ClusterContents } from "../contents.ts";
import type { QuestionOptions } from "../question_options.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { isHook } from "./hooks.ts";

export interface Release {
  /** It is undefined if Helm's output does not show it. */
  readonly name: string | undefined;
  readonly namespace: string;
  /** Whether a chart was given. Helm's output may be only a part of the release, or may go to kubectl. */
  readonly isRendered: boolean;
  readonly isUpgrade: boolean;
  /** Whether it is an upgrade of a release that the cluster has or may have, and not of another's workloads. */
  readonly isInstalled: boolean;
  /** The application's objects that come from Helm, with the hooks. There are none if it is no release. */
  readonly objects: ReadonlySet<KubeObject>;
  /** The application's claims that are not hooks, and that the chart lacks or may lack, by name. */
  readonly claimsOutsideChart: ReadonlyMap<string, KubeObject>;
  /** The CRDs of a chart's directory `crds`, which `helm install` creates first, and `helm upgrade` ignores. */
  readonly skippedIfPresent: ReadonlySet<KubeObject>;
  /** The names of the cluster's objects that an upgrade deletes, because the chart no longer has them. */
  readonly deleted: ReadonlySet<string>;
}

/** It is an upgrade if the cluster has an object of that release, or one of its workloads. */
export function releaseIn(
  { objects: read, fromHelm = new Map(), rendered = [] }: AcceptedInput,
  options: QuestionOptions,
  cluster: readonly KubeObject[],
  { pods }: ClusterContents,
): Release {
  const given = read.map(({ object }) => object);
  const objects = given.filter((each) => fromHelm.has(each) || isRenderedByHelm(each) || isHook(each));
  const isRendered = fromHelm.values().some((origin) => origin === "chart");
  const workloads = given.filter((each) => podPartOf(each) !== undefined && !isHook(each));
  const byName = new Map(cluster.map((each) => [nameOf(each), each]));
  const [holder] = workloads.flatMap((each) => ownerOf(byName.get(nameOf(each)) ?? {}) ?? []);
  const name = isRendered
    ? options.releaseName ?? "release"
    : objects.map(managingReleaseOf).find(Boolean) ?? holder?.name ?? commonReleaseOf(objects);
  const namespace = options.namespace ??
    (isRendered ? "default" : holder?.namespace ?? namespaceOf(workloads[0] ?? objects[0] ?? {}));
  // A ReplicaSet has a copy of its Deployment's annotations, and keeps it as an orphan.
  const isDerived = ({ kind, metadata }: KubeObject) =>
    Boolean(metadata?.ownerReferences?.length) ||
    kind === "ReplicaSet" && metadata?.labels?.[templateHashLabel] !== undefined;
  const installed = objects.every(isHook)
    ? []
    : cluster.filter((each) => isOwnedBy({ name, namespace }, each) && !isDerived(each));
  const running = new Set(pods.map(({ owner }) => ownerText(owner)));
  const deletable = new Set(installed.filter((each) => !isKept(each)).map(nameOf));
  const skipped = read.filter(({ object, isTemplate }) =>
    object.kind === "CustomResourceDefinition" && fromHelm.has(object) && !isTemplate
  );
  const renderedNames = new Set(rendered.filter((each) => !isHook(each)).map(nameOf));
  // Helm deletes a claim that the chart drops, even if another file states it.
  const isMovedOut = (object: KubeObject) =>
    object.kind === "PersistentVolumeClaim" && rendered.length > 0 && !isHook(object) &&
    !renderedNames.has(nameOf(object));
  // A claim in a file without a workload may be a copy that has kept Helm's comment, or the output of one template.
  const filesOfWorkloads = new Set(
    read.filter(({ object }) => podPartOf(object) !== undefined).map(({ file }) => file),
  );
  const mayBeCopy = ({ object, file, isTemplate }: SourceObject) =>
    object.kind === "PersistentVolumeClaim" && !isRendered && isTemplate && !isHook(object) &&
    !filesOfWorkloads.has(file);
  const outside = read.filter((each) => isMovedOut(each.object) || mayBeCopy(each));
  return {
    name,
    namespace,
    isRendered,
    // An uninstallation leaves the objects that are to be kept.
    isUpgrade: deletable.size > 0 || workloads.map(nameOf).some((each) => byName.has(each) || running.has(each)),
    isInstalled: deletable.size > 0 || workloads.map(nameOf).some((each) => !byName.has(each) && running.has(each)),
    objects: new Set(objects),
    claimsOutsideChart: new Map(outside.map(({ object }) => [nameOf(object), object])),
    skippedIfPresent: new Set(skipped.map(({ object }) => object)),
    deleted: deletable.difference(new Set(given.filter((each) => !isHook(each) && !isMovedOut(each)).map(nameOf))),
  };
}

/** Returns the release that has installed an object of the cluster. */
export function ownerOf({ metadata }: KubeObject): { readonly name: string; readonly namespace: string } | undefined {
  const name = metadata?.annotations?.["meta.helm.sh/release-name"];
  const namespace = metadata?.annotations?.["meta.helm.sh/release-namespace"] ?? "";
  return name === undefined ? undefined : { name, namespace };
}

export function isOwnedBy({ name, namespace }: Pick<Release, "name" | "namespace">, object: KubeObject): boolean {
  const owner = ownerOf(object);
  return owner?.namespace === namespace && owner.name === name;
}

/** A chart may put its objects into another namespace than that of its release, so either one counts. */
export function isOfReleaseIn(namespace: string, object: KubeObject): boolean {
  const owner = ownerOf(object);
  return owner !== undefined && [owner.namespace, namespaceOf(object)].includes(namespace);
}

/** Returns whether Helm leaves an object in the cluster when its chart no longer has it. */
export function isKept({ metadata }: KubeObject): boolean {
  return metadata?.annotations?.["helm.sh/resource-policy"] === "keep";
}

export function hasHelmLabel({ metadata }: KubeObject): boolean {
  return metadata?.labels?.["app.kubernetes.io/managed-by"] === "Helm";
}

/** Returns the release that an object's labels name, if Helm manages it. */
export function managingReleaseOf(object: KubeObject): string | undefined {
  return hasHelmLabel(object) ? object.metadata?.labels?.["app.kubernetes.io/instance"] : undefined;
}

/** Returns whether an object has the labels that a chart gives to the objects of a release. */
export function hasLabelsOf({ name }: Release, object: KubeObject): boolean {
  return name !== undefined && (hasHelmLabel(object) || chartOf(object) !== undefined) &&
    labelledReleaseOf(object) === name;
}

/** Only workloads count, and only if they agree, because a label such as `release: prometheus` may be for a selector. */
function commonReleaseOf(objects: readonly KubeObject[]): string | undefined {
  const workloads = objects.filter((each) => podPartOf(each) !== undefined && !isHook(each));
  const [name, ...others] = new Set(workloads.map(labelledReleaseOf));
  const isContradicted = objects.some(({ metadata }) =>
    (metadata?.labels?.["app.kubernetes.io/instance"] ?? name) !== name
  );
  return others.length === 0 && !isContradicted ? name : undefined;
}

/** Many charts name their release in a label, without saying that Helm manages it. Older ones use no prefix. */
function labelledReleaseOf({ metadata }: KubeObject): string | undefined {
  return metadata?.labels?.["app.kubernetes.io/instance"] ?? metadata?.labels?.["release"];
}

/** A chart labels its objects, and Helm annotates them only when it installs them. */
function isRenderedByHelm(object: KubeObject): boolean {
  return managingReleaseOf(object) !== undefined && ownerOf(object) === undefined;
}

export const releaseSecretName = "sh.helm.release.v1.new-1";

/** Helm stores each revision of a release in a new Secret, which counts against the namespace's quota. */
export function releaseSecretOf({ namespace }: Release): ManifestObject {
  const metadata = { namespace, name: releaseSecretName };
  return { file: "", object: { apiVersion: "v1", kind: "Secret", metadata } };
}

/** Names the releases that the namespace has of an added chart, since the user may have meant to upgrade one. */
export function otherReleasesOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  const own = given.flatMap((each) => releaseOf(each) ?? []);
  const charts = new Set(own.map(({ chart }) => chart));
  const names = new Set(own.map(({ name }) => name));
  const present = cluster.flatMap((each) => {
    const release = releaseOf(each);
    return release !== undefined && charts.has(release.chart) ? [{ object: nameOf(each), item: release.name }] : [];
  });
  return remarkOn("second-installation", present.some(({ item }) => names.has(item)) ? [] : present);
}

/** Returns whether the cluster has another release of the application's chart, in any namespace. */
export function hasSibling(release: Release, cluster: readonly KubeObject[]): boolean {
  const nameOfChart = (object: KubeObject) => releaseOf(object)?.chart.split("/")[1];
  const charts = new Set([...release.objects].flatMap((each) => nameOfChart(each) ?? []));
  return cluster.some((each) =>
    charts.has(nameOfChart(each) ?? "") && ownerOf(each) !== undefined && !isOwnedBy(release, each)
  );
}

/** Returns the name and version of an object's chart. */
function chartOf({ metadata }: KubeObject): string | undefined {
  return metadata?.labels?.["helm.sh/chart"] ?? metadata?.labels?.["chart"];
}

/** Reads a workload's labels, in Helm's present or earlier convention. A chart is named with its namespace. */
function releaseOf(object: KubeObject): { readonly chart: string; readonly name: string } | undefined {
  const { labels = {} } = object.metadata ?? {};
  const chart = chartOf(object)?.replace(/-v?\d+\.\d+.*/, "") ??
    labels["app.kubernetes.io/name"];
  const name = labelledReleaseOf(object);
  const isKnown = podPartOf(object) !== undefined && chart !== undefined && name !== undefined;
  return isKnown ? { chart: `${namespaceOf(object)}/${chart}`, name } : undefined;
}
