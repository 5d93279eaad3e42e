import { getPath, isRecord, type Json, text } from "../../api/json_value.ts";
import type { DataHistory } from "./data_history.ts";
import { isLeaderLock } from "./leader_lock.ts";

/** Maps `Kind namespace/name` to the object's JSON values by field path. Nondeterministic values are omitted. */
export type ClusterState = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** Excludes from comparison a kind, a field with its children, or a field of one kind. */
export interface IgnoreRule {
  readonly kind?: string | undefined;
  readonly field?: string | undefined;
}

export interface StateDifference {
  readonly object: string;
  /** "" if the whole object is missing or surplus. */
  readonly field: string;
  readonly expected: string | undefined;
  readonly actual: string | undefined;
}

/** A state has an extra field, with this after the path, for each field whose data has survived from an earlier step. */
export const keptSuffix = " (kept)";

const alwaysIgnored: readonly IgnoreRule[] = [
  ...["Event", "Lease", "IPAddress"].map((kind) => ({ kind })),
  ...["resourceVersion", "generation", "managedFields"].map((field) => ({ field: `metadata.${field}` })),
  { field: "metadata.annotations.deployment.kubernetes.io/revision" },
  { field: "metadata.annotations.deprecated.daemonset.template.generation" },
  { kind: "Node", field: "status" },
  { kind: "Endpoints", field: "subsets" },
  { kind: "EndpointSlice", field: "endpoints" },
  ...["spec.nodeName", "status.containerStatuses", "status.initContainerStatuses"].map((field) => ({
    kind: "Pod",
    field,
  })),
];

/**
 * The test server's first revision. It is distinctive, so that resourceVersions that operators copy into annotations
 * and statuses can be recognised.
 */
export const firstRevision = 731_000_000;

/** UIDs, resourceVersions, times, and the addresses that the test server gives to Services and pods. */
const nondeterministicValues: readonly (readonly [RegExp, string])[] = [
  [/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, "<uid>"],
  [/\b7310\d{5}\b/g, "<resourceVersion>"],
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/g, "<time>"],
  [/\b(10\.0\.0|100\.64\.\d+|198\.18\.\d+)\.\d+\b/g, "<address>"],
];

/** The API groups of the kinds above. A CRD may have a kind of the same name. */
const builtInVersion = /^((events|coordination|networking|discovery)\.k8s\.io\/)?[^/]*$/;

function rulesFor(object: Json, ignored: readonly IgnoreRule[]): IgnoreRule[] {
  const always = alwaysIgnored.filter(({ kind }) => kind === undefined || builtInVersion.test(text(object.apiVersion)));
  return [...always, ...ignored].filter(({ kind = object.kind }) => kind === object.kind);
}

export function isIgnored(object: Json, ignored: readonly IgnoreRule[]): boolean {
  return isLeaderLock(object) || rulesFor(object, ignored).some(({ field }) => field === undefined);
}

/** Returns whether the object is an old ReplicaSet of a Deployment. Which ones exist depends on timing. */
function isHistory(object: Json): boolean {
  return object.kind === "ReplicaSet" && getPath(object, "spec", "replicas") === 0 &&
    getPath(object, "metadata", "ownerReferences") !== undefined;
}

export function stateOf(objects: readonly Json[], ignored: readonly IgnoreRule[], history?: DataHistory): ClusterState {
  const generated = new Map(objects.flatMap(({ metadata }): [string, string][] => {
    const name = text(getPath(metadata, "name"));
    const prefix = text(getPath(metadata, "generateName"));
    // A StatefulSet's pods have a generateName too, but their ordinal is not random.
    return prefix !== "" && /^[a-z0-9]{5}$/.test(name.slice(Math.min(prefix.length, 58))) ? [[name, `${prefix}*`]] : [];
  }));
  function normalize(value: string): string {
    const named = generated.size === 0
      ? value
      : value.replace(/[a-z0-9][a-z0-9-]*/g, (word) => generated.get(word) ?? word);
    return generated.get(value) ??
      nondeterministicValues.reduce((sofar, [pattern, name]) => sofar.replace(pattern, name), named);
  }
  const entries = objects.filter((each) => !isIgnored(each, ignored) && !isHistory(each)).map(
    (object) => {
      const [namespace, name] = ["namespace", "name"].map((field) =>
        normalize(text(getPath(object, "metadata", field)))
      );
      const skipped = rulesFor(object, ignored);
      const fields = fieldsOf(object, new Set(skipped.flatMap(({ field }) => field ?? [])), normalize);
      for (const field of history?.keptFields(object) ?? []) {
        if (fields.has(field)) fields.set(field + keptSuffix, "true");
      }
      return { key: `${object.kind} ${namespace ? `${namespace}/` : ""}${name}`, fields };
    },
  );
  // Objects whose names are generated from one prefix are numbered in the order of their content.
  const contentOf = ({ fields }: typeof entries[number]) => JSON.stringify([...fields]);
  return new Map(
    [...Map.groupBy(entries, ({ key }) => key)].flatMap(([key, group]) =>
      group.sort((a, b) => contentOf(a) < contentOf(b) ? -1 : 1)
        .map(({ fields }, index) => [index === 0 ? key : `${key} (${index + 1})`, fields] as const)
    ),
  );
}

function fieldsOf(
  object: Json,
  skipped: ReadonlySet<string>,
  normalize: (text: string) => string,
): Map<string, string> {
  const fields = new Map<string, string>();
  function add(path: string, name: string, value: unknown): void {
    if (skipped.has(path)) return;
    if (Array.isArray(value)) {
      const types = new Set<string>();
      for (const [index, item] of (name === "finalizers" ? value.toSorted() : value).entries()) {
        // Conditions are keyed by type, or by index if the type is repeated.
        const type = name === "conditions" ? text(getPath(item, "type")) : "";
        add(`${path}[${type === "" || types.has(type) ? index : type}]`, "", item);
        types.add(type);
      }
    } else if (isRecord(value)) {
      for (const key of Object.keys(value).sort()) add(`${path}${path && "."}${normalize(key)}`, key, value[key]);
    } else if (name === "observedGeneration") {
      fields.set(path, value === getPath(object, "metadata", "generation") ? "<current>" : "<outdated>");
    } else if (name === "nodePort" || name === "healthCheckNodePort") {
      fields.set(path, `<${name}>`);
    } else fields.set(path, typeof value === "string" ? JSON.stringify(normalize(value)) : normalize(String(value)));
  }
  add("", "", object);
  return fields;
}

/** Returns a difference's key for the `masked` argument of {@linkcode diffStates}. A masked field must still exist. */
export function maskKeyOf({ object, field, expected, actual }: StateDifference): string {
  return `${object} ${field}${expected === undefined || actual === undefined ? " (present or not)" : ""}`;
}

export function diffStates(
  expected: ClusterState,
  actual: ClusterState,
  masked: ReadonlySet<string> = new Set(),
): StateDifference[] {
  return [...new Set([...expected.keys(), ...actual.keys()])].sort().flatMap((object): StateDifference[] => {
    const before = expected.get(object);
    const after = actual.get(object);
    if (before === undefined || after === undefined) {
      return [{ object, field: "", expected: before && "present", actual: after && "present" }];
    }
    return [...new Set([...before.keys(), ...after.keys()])]
      // Data that only the run with faults has kept is no loss.
      .filter((field) => before.has(field) || !field.endsWith(keptSuffix))
      .map((field) => ({ object, field, expected: before.get(field), actual: after.get(field) }))
      .filter((each) =>
        each.expected !== each.actual && !masked.has(maskKeyOf(each)) &&
        !masked.has(maskKeyOf({ ...each, actual: undefined }))
      );
  });
}

/** Lists all that is not compared. @param masked the fields that differed between runs without faults */
export function ignoredText(ignored: readonly IgnoreRule[], masked: readonly string[]): string {
  const ruleText = ({ kind = "any kind", field }: IgnoreRule) => field === undefined ? kind : `${kind} ${field}`;
  const placeholders = [...nondeterministicValues.map(([, name]) => name), "<nodePort>"].join(", ");
  const sections: Record<string, readonly string[]> = {
    "Never compared": [
      ...alwaysIgnored.map(ruleText),
      "a ConfigMap or Endpoints that is only the lock of a leader election",
      "a Deployment's ReplicaSets without replicas",
      "the order of conditions and finalizers, and the random end of a generated name",
      `in any field, the values that reports show as ${placeholders}`,
    ],
    "Not compared, by the scenario's `ignore`": ignored.map(ruleText),
    "Not compared, because they differ without faults too": masked,
  };
  return Object.entries(sections).filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => [`${title}:`, ...lines].join("\n  ")).join("\n");
}
