/** Keeps what a pod's managed fields say was changed after its creation, because no replacement gets those changes. */
import { asRecord, getPath, items, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { tryParseJson } from "../../base/json.ts";

const annotation = "sauropod.dev/pod-edits";

export interface PodEdits {
  readonly hasAddedTolerations: boolean;
  readonly hasOtherImage: boolean;
  /** A program that resizes pods usually has a webhook that sizes their replacements alike. */
  readonly isResizedByProgram: boolean;
  /** The requests and limits that were set with kubectl, such as `app/requests/cpu` for the container `app`. */
  readonly sizes: readonly string[];
  /** The labels that were set with kubectl. A program that labels pods would label their replacements too. */
  readonly labels: readonly string[];
}

const noEdits: PodEdits = {
  hasAddedTolerations: false,
  hasOtherImage: false,
  isResizedByProgram: false,
  sizes: [],
  labels: [],
};

/** Without managed fields, only a pod's generation shows that its spec has changed, and any edit is then possible. */
export function podEditsOf({ metadata }: KubeObject): PodEdits {
  const json = metadata?.annotations?.[annotation];
  if (json === undefined) {
    const isEdited = (metadata?.generation ?? 1) > 1;
    return isEdited
      ? { ...noEdits, hasAddedTolerations: true, hasOtherImage: true, isResizedByProgram: true }
      : noEdits;
  }
  const { hasAddedTolerations, hasOtherImage, isResizedByProgram, sizes, labels } = asRecord(tryParseJson(json));
  return {
    hasAddedTolerations: hasAddedTolerations === true,
    hasOtherImage: hasOtherImage === true,
    isResizedByProgram: isResizedByProgram === true,
    sizes: items(sizes).filter((each) => typeof each === "string"),
    labels: items(labels).filter((each) => typeof each === "string"),
  };
}

/** Annotates a pod for {@linkcode podEditsOf}, in place. */
export function markPodEdits(pod: KubeObject): void {
  const { metadata = {} } = pod;
  // Some charts run kubectl in a sidecar, which then counts as a program.
  const hasSidecar = items(getPath(pod, "spec", "containers")).some((each) =>
    /kubectl/.test(text(getPath(each, "image")))
  );
  const specOf = (entry: unknown) => asRecord(getPath(entry, "fieldsV1", "f:spec"));
  const isKubectl = (entry: unknown) => !hasSidecar && text(getPath(entry, "manager")).startsWith("kubectl");
  // Only a pod's creator can own a field that never changes.
  const { creators, later = [] } = Object.groupBy(
    items(metadata.managedFields),
    (each) => "f:dnsPolicy" in specOf(each) ? "creators" : "later",
  );
  const labels = later.filter(isKubectl)
    .flatMap((each) => fieldNamesOf(getPath(each, "fieldsV1", "f:metadata", "f:labels")));
  const ofSpec = later.filter((each) => Object.keys(specOf(each)).length > 0);
  if (creators === undefined || labels.length + ofSpec.length === 0) return;
  const edits: PodEdits = {
    hasAddedTolerations: ofSpec.some((each) => "f:tolerations" in specOf(each)),
    hasOtherImage: ofSpec.map(specOf).flatMap(containersIn).some(([, fields]) => "f:image" in asRecord(fields)),
    isResizedByProgram: ofSpec.some((each) => !isKubectl(each) && sizesIn(specOf(each)).length > 0),
    sizes: ofSpec.filter(isKubectl).map(specOf).flatMap(sizesIn),
    labels,
  };
  metadata.annotations = { ...metadata.annotations, [annotation]: JSON.stringify(edits) };
}

/** Returns the requests and limits among the managed fields of a pod's spec. */
function sizesIn(spec: unknown): string[] {
  return containersIn(spec).flatMap(([key, fields]) => {
    const container = getPath(tryParseJson(key.slice("k:".length)), "name");
    return ["requests", "limits"].flatMap((kind) =>
      fieldNamesOf(getPath(fields, "f:resources", `f:${kind}`)).map((name) => `${container}/${kind}/${name}`)
    );
  });
}

function containersIn(spec: unknown): [key: string, fields: unknown][] {
  return ["f:containers", "f:initContainers"].flatMap((list) => Object.entries(asRecord(getPath(spec, list))));
}

function fieldNamesOf(fields: unknown): string[] {
  return Object.keys(asRecord(fields)).filter((key) => key !== ".").map((key) => key.slice("f:".length));
}
