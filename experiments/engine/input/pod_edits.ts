/** Keeps what a pod's managed fields say was changed after its creation, because no replacement gets those changes. */
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { tryParseJson } from "../../../base/json.ts";

const annotation = "sauropod.dev/pod-edits";

export interface PodEdits {
  readonly hasAddedTolerations: boolean;
  /** A program that resizes pods usually has a webhook that sizes their replacements alike. */
  readonly resizedBy: "kubectl" | "program" | null;
  /** The labels that were set with kubectl. A program that labels pods would label their replacements too. */
  readonly labels: readonly string[];
}

const noEdits: PodEdits = { hasAddedTolerations: false, resizedBy: null, labels: [] };

/** Without managed fields, only a pod's generation shows that its spec has changed, and any edit is then possible. */
export function podEditsOf({ metadata }: KubeObject): PodEdits {
  const text = metadata?.annotations?.[annotation];
  if (text === undefined) {
    return (metadata?.generation ?? 1) > 1 ? { ...noEdits, hasAddedTolerations: true, resizedBy: "program" } : noEdits;
  }
  const { hasAddedTolerations, resizedBy, labels } = asRecord(tryParseJson(text));
  return {
    hasAddedTolerations: hasAddedTolerations === true,
    resizedBy: resizedBy === "kubectl" || resizedBy === "program" ? resizedBy : null,
    labels: items(labels).filter((each) => typeof each === "string"),
  };
}

/** Annotates a pod for {@linkcode podEditsOf}, in place. */
export function markPodEdits({ metadata = {} }: KubeObject): void {
  const specOf = (entry: unknown) => asRecord(getPath(entry, "fieldsV1", "f:spec"));
  const isKubectl = (entry: unknown) => String(getPath(entry, "manager")).startsWith("kubectl");
  // Only a pod's creator can own a field that never changes.
  const { creators, later = [] } = Object.groupBy(
    items(metadata.managedFields),
    (each) => "f:dnsPolicy" in specOf(each) ? "creators" : "later",
  );
  const labels = later.filter(isKubectl)
    .flatMap((each) => Object.keys(asRecord(getPath(each, "fieldsV1", "f:metadata", "f:labels"))))
    .filter((key) => key !== ".").map((key) => key.slice("f:".length));
  const ofSpec = later.filter((each) => Object.keys(specOf(each)).length > 0);
  if (creators === undefined || labels.length + ofSpec.length === 0) return;
  const resizes = ofSpec.filter((each) => JSON.stringify(specOf(each)).includes('"f:resources"'));
  const edits: PodEdits = {
    hasAddedTolerations: ofSpec.some((each) => "f:tolerations" in specOf(each)),
    resizedBy: resizes.length === 0 ? null : resizes.every(isKubectl) ? "kubectl" : "program",
    labels,
  };
  metadata.annotations = { ...metadata.annotations, [annotation]: JSON.stringify(edits) };
}
