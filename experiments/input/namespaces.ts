/** Decides where the objects go that name no namespace. */
import { getPath, isRecord, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { type Assumption, assumption } from "../objects/assumption.ts";
import { groupOf, ofKind } from "../objects/objects.ts";
import type { ApiRules } from "./api_rules.ts";
import type { SourceObject, SourceObjects } from "./types.ts";

/**
 * Puts those objects into `namespace`. Without one, the objects of a single chart follow those that name its only
 * namespace, because `helm template -n` writes it only where a template asks for it. The others are left for `default`.
 * @throws CliError if the objects cannot be parsed
 */
export function withNamespaces(read: SourceObjects, namespace: string | undefined, rules: ApiRules): SourceObjects {
  if (namespace === undefined && !read.isFromHelm) return read;
  const all = [...read.objects];
  const clusterKinds = clusterScopedCustomKinds(all.map(({ object }) => object));
  const namespaced = all.filter(({ object }) =>
    isRecord(object.metadata) && (rules.isNamespaced(object) ?? !clusterKinds.has(`${groupOf(object)} ${object.kind}`))
  );
  const ofCharts = namespaced.filter(({ chart }) => chart !== undefined);
  const charts = new Set(all.flatMap(({ chart }) => chart ?? []));
  const named = new Set(ofCharts.map(({ object }) => namedIn(object)).filter((name) => name !== ""));
  const [inferred = "default"] = charts.size === 1 && named.size === 1 ? named : [];
  const target = namespace ?? inferred;
  const candidates = target === "default" ? [] : namespace === undefined ? ofCharts : namespaced;
  const moved = new Set(candidates.filter(({ object }) => !object.metadata?.namespace));
  const assumptions: Assumption[] = [];
  const [unplaced] = ofCharts.filter(({ object }) => namedIn(object) === "");
  if (namespace === undefined && unplaced !== undefined && (charts.size > 1 || named.size !== 1)) {
    const assumed =
      "Helm's output does not show the release's namespace, so the objects that name none go to default. " +
      "--namespace chooses another.";
    assumptions.push({
      code: "input-as-read",
      object: unplaced.chart ?? unplaced.file,
      field: "metadata.namespace",
      assumed,
    });
  }
  const objects = all.map((each): SourceObject => {
    const { chart: _chart, ...given } = each;
    if (!moved.has(each)) return given;
    const object = { ...given.object, metadata: { ...given.object.metadata, namespace: target } };
    const assumed = `It names no namespace, and goes to ${target}, the only one that its chart names. ` +
      "--namespace chooses another.";
    if (namespace === undefined) assumptions.push(assumption("input-as-read", object, "metadata.namespace", assumed));
    return { ...given, object };
  });
  return { ...read, objects, assumptions: [...read.assumptions, ...assumptions] };
}

function namedIn(object: KubeObject): string {
  return text(getPath(object, "metadata", "namespace"));
}

/** A custom resource whose CRD is not among the objects is taken to be namespaced, as most are. */
function clusterScopedCustomKinds(objects: readonly KubeObject[]): Set<string> {
  return new Set(
    ofKind(objects, "CustomResourceDefinition").filter((each) => getPath(each, "spec", "scope") === "Cluster")
      .map((each) => `${text(getPath(each, "spec", "group"))} ${text(getPath(each, "spec", "names", "kind"))}`),
  );
}
