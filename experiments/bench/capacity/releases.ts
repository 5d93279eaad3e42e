/** Knows what Helm adds to a chart's objects, and how it marks those of a release. */
import type { KubeObject } from "../../../api/meta.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { type Input, nameOf, namespaceOf } from "../../engine/input/mod.ts";
import { podPartOf } from "../../engine/input/objects.ts";
import { renderedAt } from "../../engine/input/sources.ts";
import type { RenderOptions } from "../../engine/input/types.ts";
import type { QuestionOptions } from "../input/options.ts";
import { ownerText } from "../input/owners.ts";
import type { ClusterContents } from "./contents.ts";
import { type Remark, remarkOn } from "./remark.ts";

/**
 * Reads an application as for `helm upgrade` if the cluster has one of its workloads, and else as for `helm install`.
 */
export async function readAsHelmWould(
  { objects, pods }: ClusterContents,
  read: (options: RenderOptions) => Promise<Input>,
): Promise<Input> {
  const present = new Set([...objects.map(nameOf), ...pods.map(({ owner }) => ownerText(owner))]);
  const input = await read({});
  const isUpgrade = input.objects.some(({ object }) =>
    podPartOf(object) !== undefined && !isHook(object) && present.has(nameOf(object))
  );
  return isUpgrade ? await read({ isUpgrade }) : input;
}

export function isHook({ metadata }: KubeObject): boolean {
  return metadata?.annotations?.["helm.sh/hook"] !== undefined;
}

/** Returns the release that an object belongs to, if Helm manages it. */
export function managingReleaseOf({ metadata }: KubeObject): string | undefined {
  const { labels = {} } = metadata ?? {};
  return labels["app.kubernetes.io/managed-by"] === "Helm" ? labels["app.kubernetes.io/instance"] : undefined;
}

/** A chart labels its objects, and Helm annotates them only when it installs them. */
export function isRenderedByHelm(object: KubeObject): boolean {
  return managingReleaseOf(object) !== undefined &&
    object.metadata?.annotations?.["meta.helm.sh/release-name"] === undefined;
}

/** Helm stores each revision of a release in a new Secret, which counts against the namespace's quota. */
export async function releaseSecretsOf(
  { add = [], namespace = "default" }: QuestionOptions,
): Promise<ManifestObject[]> {
  const secrets: ManifestObject[] = [];
  for (const file of add) {
    if ((await renderedAt(file))?.by !== "helm") continue;
    const metadata = { namespace, name: `sh.helm.release.v1.new-${secrets.length + 1}` };
    secrets.push({ file, object: { apiVersion: "v1", kind: "Secret", metadata } });
  }
  return secrets;
}

/**
 * Returns the names of the cluster's objects that `helm upgrade` deletes, because they belong to the release of an
 * upgraded workload and the chart no longer has them.
 */
export function deletedByUpgrade(given: readonly KubeObject[], cluster: readonly KubeObject[]): Set<string> {
  const names = new Set(given.map(nameOf));
  const ownerOf = ({ metadata }: KubeObject) =>
    metadata?.annotations?.["meta.helm.sh/release-name"]?.concat(
      " ",
      metadata.annotations["meta.helm.sh/release-namespace"] ?? "",
    );
  const upgraded = new Set(
    cluster.filter((each) => podPartOf(each) && names.has(nameOf(each))).flatMap((each) => ownerOf(each) ?? []),
  );
  const deleted = cluster.filter((each) =>
    upgraded.has(ownerOf(each) ?? "") && each.metadata?.annotations?.["helm.sh/resource-policy"] !== "keep"
  );
  return new Set(deleted.map(nameOf)).difference(names);
}

/** Names the releases that the namespace has of an added chart, since the user may have meant to upgrade one. */
export function otherReleasesOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  const own = given.flatMap((each) => releaseOf(each) ?? []);
  const charts = new Set(own.map(({ chart }) => chart));
  const names = new Set(own.map(({ name }) => name));
  const present = cluster.flatMap((each) => releaseOf(each) ?? []).filter(({ chart }) => charts.has(chart));
  const others = present.some(({ name }) => names.has(name)) ? [] : present.map(({ name }) => name);
  const lead =
    "This is a second installation, and no upgrade (--release-name) of the namespace's release of that chart";
  return remarkOn("fits", lead, others);
}

/** Reads a workload's labels, in Helm's present or earlier convention. A chart is named with its namespace. */
function releaseOf(object: KubeObject): { readonly chart: string; readonly name: string } | undefined {
  const { labels = {} } = object.metadata ?? {};
  const chart = (labels["helm.sh/chart"] ?? labels["chart"])?.replace(/-v?\d+\.\d+.*/, "") ??
    labels["app.kubernetes.io/name"];
  const name = labels["app.kubernetes.io/instance"] ?? labels["release"];
  const isKnown = podPartOf(object) !== undefined && chart !== undefined && name !== undefined;
  return isKnown ? { chart: `${namespaceOf(object)}/${chart}`, name } : undefined;
}
