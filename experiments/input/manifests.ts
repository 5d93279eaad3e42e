/** Reads an application's manifests as `kubectl apply` or `helm install` would send them to a cluster. */
import { asRecord, getPath, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { featuresOf, type VersionSettings } from "../../api/versions/mod.ts";
import { ValueError } from "../../base/values/mod.ts";
import type { ManifestObject, ManifestSource } from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/portable.ts";
import { type Assumption, assumption } from "../objects/assumption.ts";
import { groupOf, isBuiltIn, nameOf, placeOf, standardInput } from "../objects/objects.ts";
import { ApiRules } from "./api_rules.ts";
import { GeneratedNames } from "./generated_names.ts";
import { objectsWithCharts } from "./helm_sources.ts";
import { maxInputBytes } from "./limits.ts";
import { isDeletedOnSuccess } from "./hook_policies.ts";
import { withNamespaces } from "./namespaces.ts";
import type { Input, ManifestOptions, SourceObject, SourceObjects } from "./types.ts";

const maxReportedProblems = 20;

/** Old charts still have these kinds, and no result depends on them. */
const removedKinds = /^(policy\/v1beta1 PodSecurityPolicy|extensions\/v1beta1 (PodSecurityPolicy|Ingress))$/;

export interface AcceptOptions extends Pick<ManifestOptions, "namespace"> {
  /** The objects that the cluster has, whose names `generateName` must not take. */
  readonly existing?: readonly KubeObject[];
  /** Whether the hooks of `helm upgrade` are kept, and not those of `helm install`. */
  readonly isUpgrade?: boolean | undefined;
  /** Whether a hook stays beside an object of its name that Helm creates at another time, instead of replacing it. */
  readonly keepsEachHook?: boolean | undefined;
  /** The hint of the error that lists the invalid objects. */
  readonly hintIfInvalid?: string | undefined;
}

export interface AcceptedInput extends Input {
  readonly objects: readonly SourceObject[];
  /** The objects of Helm, each with whether it was rendered from a chart or given as Helm's output. */
  readonly fromHelm?: ReadonlyMap<KubeObject, "chart" | "output">;
  /**
   * The objects of the charts' templates, also those that a later file replaces. Without a chart, these are the objects
   * that follow the `# Source:` comment of a template.
   */
  readonly rendered?: readonly KubeObject[];
  /** Whether there is a chart, and it was given no values. */
  readonly hasDefaultValues?: boolean;
  /** Each has the name of an object and the path of a field that is ignored. */
  readonly unknownFields?: readonly Pick<Assumption, "object" | "field">[];
  /** The names of the objects that are left out because Kubernetes has removed their kinds. */
  readonly removedObjects?: readonly string[];
}

/** The reader collects these while it accepts the objects. */
interface Findings {
  readonly assumptions: Assumption[];
  readonly unknownFields: Pick<Assumption, "object" | "field">[];
  readonly removedObjects: string[];
}

/**
 * Returns the objects with the API's defaults. A workload without `replicas` keeps none, so that applying it again
 * does not undo a scaling.
 * @throws CliError that lists each invalid object with its file, line and cause
 */
export async function acceptSources<Source extends ManifestSource>(
  sources: readonly Source[],
  readSource: (source: Source) => Promise<SourceObjects>,
  version: VersionSettings,
  { namespace, existing = [], isUpgrade = false, keepsEachHook = false, hintIfInvalid }: AcceptOptions = {},
): Promise<AcceptedInput> {
  if (sources.length === 0) return { objects: [], assumptions: [] };
  const rules = new ApiRules(featuresOf(version));
  const byName = new Map<string, SourceObject>();
  const names = new GeneratedNames(existing);
  const assumptions: Assumption[] = [];
  const findings: Findings = { assumptions, unknownFields: [], removedObjects: [] };
  const originsByFile = new Map<string, "chart" | "output">();
  const renderedBy: Record<"chart" | "output", KubeObject[]> = { chart: [], output: [] };
  const problems: string[] = [];
  let hasDefaultValues = false;

  function add(given: SourceObject): void {
    try {
      const object = accept(given.object, rules, findings, isUpgrade ? "upgrade" : "install");
      if (object === null) return;
      const origin = originsByFile.get(given.file);
      // A directory may have other files beside Helm's output, and a release does not track the objects of `crds`.
      if (origin !== undefined && given.isTemplate) renderedBy[origin].push(object);
      const { "helm.sh/hook": events, "helm.sh/hook-weight": weight } = object.metadata?.annotations ?? {};
      const key = `${groupOf(object)} ${nameOf(object)} ${keepsEachHook && events ? [events, weight] : ""}`;
      const earlier = byName.get(key);
      if (earlier !== undefined && isDeletedOnSuccess(object) && !isDeletedOnSuccess(earlier.object)) {
        const assumed = `The hook in ${placeOf(given)} is left out, because Helm deletes it once it has succeeded.`;
        assumptions.push(assumption("input-as-read", object, "", assumed));
        return;
      }
      if (earlier !== undefined) {
        const assumed = `The definition in ${placeOf(given)} replaces the one in ${placeOf(earlier)}.`;
        assumptions.push(assumption("input-as-read", object, "", assumed));
      }
      byName.set(key, { ...given, object, written: given.object });
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      problems.push(problemText(given, error));
    }
  }

  for (const source of sources) {
    const read = withNamespaces(await readSource(source), namespace, rules);
    assumptions.push(...read.assumptions);
    hasDefaultValues ||= read.hasDefaultValues === true;
    let isEmpty = true;
    for (const given of read.objects) {
      isEmpty = false;
      if (read.isFromHelm) originsByFile.set(given.file, read.isRendered ? "chart" : "output");
      if (!names.defers(given)) add(given);
    }
    if (!isEmpty || !("path" in source)) continue;
    // The program before a pipe has probably failed.
    if (source.path === standardInput.path) throw usageError(`Cannot use ${standardInput.name}: it has no objects`);
    assumptions.push({ code: "input-as-read", object: source.path, field: "", assumed: "It has no objects." });
  }
  names.named().forEach(add);
  refuseProblems(problems, hintIfInvalid);
  const objects = [...byName.values()];
  const fromHelm = new Map(objects.flatMap(({ object, file }) => {
    const origin = originsByFile.get(file);
    return origin === undefined ? [] : [[object, origin] as const];
  }));
  const rendered = renderedBy.chart.length > 0 ? renderedBy.chart : renderedBy.output;
  return { objects, fromHelm, rendered, hasDefaultValues, ...findings };
}

/** Reads manifests that are no file, such as pasted ones. @param name what messages call them @throws CliError */
export async function objectsOfText(text: string, name: string, version: VersionSettings = {}): Promise<Input> {
  if (text.length > maxInputBytes) throw usageError(`Cannot use ${name}: it is larger than ${maxInputBytes >> 20} MiB`);
  return await acceptSources([{ name, text }], readText, version);
}

export async function readText(
  { name, text }: { readonly name: string; readonly text: string },
): Promise<SourceObjects> {
  return objectsWithCharts(name, text);
}

export function problemText(given: ManifestObject, { message }: ValueError): string {
  const name = text(getPath(given.object, "metadata", "name"));
  return `${placeOf(given)}: ${`${given.object.kind} ${name}`.trim()}: ${message}`;
}

/** @throws CliError if there are any */
export function refuseProblems(problems: readonly string[], hint?: string): void {
  if (problems.length === 0) return;
  if (problems.length === 1) throw usageError(`Cannot use ${problems[0]}`, { hint });
  const more = problems.length > maxReportedProblems ? [`and ${problems.length - maxReportedProblems} more`] : [];
  const lines = [...problems.slice(0, maxReportedProblems), ...more];
  throw usageError([`Cannot use ${problems.length} objects:`, ...lines].join("\n   "), { hint });
}

/** Returns the object to apply, or null if it is left out. @throws ValueError */
function accept(given: KubeObject, rules: ApiRules, findings: Findings, command: string): KubeObject | null {
  const { assumptions } = findings;
  const omission = omissionOf(given, rules, command);
  if (omission !== null) {
    const named = { ...given, metadata: asRecord(given.metadata) };
    assumptions.push(assumption("input-as-read", named, "", omission));
    if (otherHookOf(given, command) === null) findings.removedObjects.push(nameOf(named));
    return null;
  }
  requireKnownKind(given, rules);
  if (!rules.serves(given)) {
    if (text(getPath(given, "metadata", "name")) === "") throw new ValueError("metadata.name: Required value");
    return given;
  }
  const { object, unknownFields } = rules.decode(given);
  const metadata = object.metadata ??= {};
  // An object that was copied from a cluster has these, and another cluster would refuse them.
  delete metadata.uid;
  delete metadata.resourceVersion;
  delete metadata.managedFields;
  rules.validate(object);
  if (getPath(given, "spec", "replicas") === undefined) delete asRecord(getPath(object, "spec"))["replicas"];
  const unknown = `Kubernetes ${rules.features.version} has no such field, so it is ignored.`;
  assumptions.push(...unknownFields.map((field) => assumption("input-as-read", object, field, unknown)));
  findings.unknownFields.push(...unknownFields.map((field) => ({ object: nameOf(object), field })));
  return object;
}

function omissionOf(object: KubeObject, rules: ApiRules, command: string): string | null {
  if (removedKinds.test(`${object.apiVersion} ${object.kind}`)) {
    return `It is left out, because Kubernetes ${rules.features.version} does not serve ${object.apiVersion}.`;
  }
  return otherHookOf(object, command);
}

/** Returns why a hook is left out, or null if the command creates the object. */
function otherHookOf(object: KubeObject, command: string): string | null {
  const hooks = text(getPath(object, "metadata", "annotations", "helm.sh/hook")).split(",").map((each) => each.trim());
  const isCreated = hooks.some((each) => each.endsWith(`-${command}`));
  if (hooks.join("") === "" || isCreated) return null;
  return `It is left out, because helm ${command} does not create a hook for ${hooks.join(", ")}.`;
}

/** A custom resource's group has a dot, so any other unknown kind is a mistake. @throws ValueError */
function requireKnownKind(object: KubeObject, rules: ApiRules): void {
  if (groupOf(object) === "kustomize.config.k8s.io") {
    throw new ValueError("a kustomization must be rendered: give its directory, or pipe in kubectl kustomize");
  }
  if (rules.serves(object) || !isBuiltIn(object) && groupOf(object).includes(".")) return;
  const closest = rules.closestKind(object);
  const advice = closest === null ? "" : `; it has ${closest}`;
  throw new ValueError(`Kubernetes ${rules.features.version} has no ${object.apiVersion} ${object.kind}${advice}`);
}
