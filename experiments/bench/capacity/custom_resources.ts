/** Checks an application's custom resources against the CRDs that will be in force, and its CRDs against the cluster's. */
import type { CustomResourceDefinition as Definition } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { CustomRules, servedVersionOf, withDecodedSchemas } from "../../engine/input/custom_rules.ts";
import { groupOf, isBuiltIn, nameOf, ofKind } from "../../engine/input/objects.ts";
import { mayCreate } from "../../engine/input/rights.ts";
import { isHook } from "./hooks.ts";
import type { Release } from "./releases.ts";
import { type Remark, remarkOn } from "./remark.ts";

/** Each lead is that of a remark, with its verdict. */
const findings = {
  refused: ["does not fit", "The API would refuse these"],
  neverCreated: ["does not fit", "Kinds whose CRDs the cluster lacks, and helm upgrade does not create"],
  perhapsRefused: ["unknown", "The API may refuse these, depending on whether their CRDs are updated"],
  doubtfulFields: ["unknown", "Fields that their CRDs lack or do not allow to be null, which Helm 4 refuses"],
  keptFields: ["unknown", "helm upgrade keeps the old CRDs, so Helm 4 would refuse these fields, and Helm 3 drop them"],
  overwritten: [
    "unknown",
    "CRDs that differ from the cluster's, which Helm 4 refuses to overwrite if another made them",
  ],
  late: ["unknown", "Kinds that Helm needs before it creates or updates their CRDs"],
  absent: ["unknown", "Kinds whose CRDs must exist, although the input does not show them"],
  outdated: ["unknown", "helm upgrade keeps the old CRDs of these kinds, so add crd to the dump's kinds"],
  unlisted: ["fits", "Kinds whose CRDs must exist and accept the resources, although the input does not show them"],
  takenToBeNew: ["fits", "Kinds that are checked against the chart's CRDs, although Helm may keep older ones"],
} as const;

type Finding = readonly [keyof typeof findings, string];

interface Subject {
  readonly release: Release;
  /** The CRDs of the application and of the cluster, by the kind that each defines. */
  readonly own: ReadonlyMap<string, Definition>;
  readonly present: ReadonlyMap<string, Definition>;
  /** The kinds of which the cluster has resources. */
  readonly kindsInUse: ReadonlySet<string>;
  /** Whether a hook may create or update CRDs, as some charts do because Helm does not. */
  readonly mayChangeDefinitions: boolean;
  /** Whether the input has only some of the cluster's CRDs. */
  readonly lacksDefinitions: boolean;
  readonly rules: CustomRules;
}

function kindOf(object: KubeObject): string {
  return `${object.kind}.${groupOf(object)}`;
}

export function definitionsIn(objects: readonly KubeObject[]): Map<string, Definition> {
  return new Map(
    ofKind<Definition>(objects, "CustomResourceDefinition").map((each) => [
      `${each.spec.names.kind}.${each.spec.group}`,
      each,
    ]),
  );
}

/** Returns the CRD of a custom resource. */
export function definitionOf(object: KubeObject, all: ReadonlyMap<string, Definition>): Definition | undefined {
  return all.get(kindOf(object));
}

/** Returns what CRDs add to a chart's `.Capabilities.APIVersions`. */
export function apiVersionsOf(objects: readonly KubeObject[]): string[] {
  const all = definitionsIn(objects).values().flatMap(({ spec: { group, names, versions } }) =>
    versions.filter(({ served }) => served).flatMap((
      { name },
    ) => [`${group}/${name}`, `${group}/${name}/${names.kind}`])
  );
  return [...new Set(all)];
}

export async function customResourceRemarks(
  given: readonly KubeObject[],
  release: Release,
  cluster: readonly KubeObject[],
  features: Features,
  lacksDefinitions: boolean,
): Promise<Remark[]> {
  const custom = given.filter((each) => !isBuiltIn(each));
  const own = definitionsIn(given);
  if (custom.length + own.size === 0) return [];
  const hasEarlyTask = given.some((each) =>
    each.kind === "Job" && each.metadata?.annotations?.["helm.sh/hook"]?.includes("pre-")
  );
  const hooks = given.filter(isHook);
  const subject: Subject = {
    release,
    own,
    present: definitionsIn(cluster),
    kindsInUse: new Set(cluster.filter((each) => !isBuiltIn(each)).map(kindOf)),
    mayChangeDefinitions: hasEarlyTask && mayCreate(hooks, "customresourcedefinitions"),
    lacksDefinitions,
    rules: await CustomRules.load(features),
  };
  const found = [
    ...findingsOnDefinitions(subject, cluster),
    ...custom.flatMap((each) => [...findingsOn(each, subject)]),
  ];
  const namesOf = Map.groupBy(found, ([key]): string => key);
  const unchecked = release.isUpgrade
    ? " Neither their quotas nor their immutable fields are checked."
    : " Their quotas are not checked.";
  return [
    ...Object.entries(findings).flatMap(([key, [verdict, lead]]) =>
      remarkOn(verdict, lead, namesOf.get(key)?.map(([, name]) => name) ?? [])
    ),
    ...custom.length === 0 ? [] : [
      {
        verdict: "fits",
        text: `Added custom resources, whose pods are not counted: ${custom.length}.${unchecked}`,
      } as const,
    ],
  ];
}

function versionsOf(definition: Definition): unknown {
  return withDecodedSchemas(definition).spec.versions;
}

function* findingsOnDefinitions({ release, own, rules }: Subject, cluster: readonly KubeObject[]): Generator<Finding> {
  const byName = new Map(ofKind<Definition>(cluster, "CustomResourceDefinition").map((each) => [nameOf(each), each]));
  for (const definition of own.values()) {
    const old = byName.get(nameOf(definition));
    const isSkipped = release.skippedIfPresent.has(definition);
    if (isSkipped && release.isRendered && release.isUpgrade) continue;
    const error = rules.definitionError(definition, isHook(definition) ? undefined : old);
    if (error === undefined) {
      const differs = old !== undefined && !equalJson(versionsOf(old), versionsOf(definition));
      if (isSkipped && !release.isUpgrade && differs) yield ["overwritten", nameOf(definition)];
      continue;
    }
    yield [isSkipped && old !== undefined ? "perhapsRefused" : "refused", `${nameOf(definition)} (${error})`];
  }
}

function* findingsOn(object: KubeObject, subject: Subject): Generator<Finding> {
  const { release, rules, mayChangeDefinitions } = subject;
  const kind = kindOf(object);
  const own = subject.own.get(kind);
  const old = subject.present.get(kind);
  const isSkipped = own !== undefined && release.skippedIfPresent.has(own);
  const isLeftOut = isSkipped && release.isRendered && release.isUpgrade;
  const hasAllDefinitions = subject.present.size > 0 && !subject.lacksDefinitions;
  if (old === undefined && (own === undefined || isLeftOut)) {
    if (hasAllDefinitions) yield [isLeftOut && !isHook(object) ? "neverCreated" : "absent", kind];
    else yield [isLeftOut && release.changesChart && !mayChangeDefinitions ? "outdated" : "unlisted", kind];
    return;
  }
  // Helm looks up the kinds of all templates but hooks before it creates any of them.
  if (own !== undefined && release.objects.has(own) && !isSkipped && !isHook(object)) {
    const mayExist = subject.kindsInUse.has(kind) || release.isUpgrade && !hasAllDefinitions;
    if (old === undefined ? !mayExist : servedVersionOf(old, object) === undefined) yield ["late", kind];
  }
  if (isSkipped && !hasAllDefinitions) yield ["takenToBeNew", kind];
  // An installation by Helm 4 updates the CRDs of the directory, as kubectl does, and one by Helm 3 does not.
  const inForce = isLeftOut ? [mayChangeDefinitions ? own : old] : isSkipped ? [own, old] : [own ?? old];
  const checks = inForce.flatMap((definition) => definition === undefined ? [] : rules.check(object, definition));
  const [error, ...otherErrors] = checks.flatMap(({ error }) => error ?? []);
  // An update may keep a value that a stricter CRD no longer allows.
  const isCertain = 1 + otherErrors.length === checks.length && !(release.isUpgrade && inForce.includes(own));
  const name = `${nameOf(object)}${isLeftOut && !mayChangeDefinitions ? ", for the CRD that helm upgrade keeps" : ""}`;
  if (error !== undefined) yield [isCertain ? "refused" : "perhapsRefused", `${name} (${error})`];
  for (const field of checks.flatMap(({ doubtfulFields }) => doubtfulFields)) {
    yield [isLeftOut && !mayChangeDefinitions ? "keptFields" : "doubtfulFields", `${field} of ${nameOf(object)}`];
  }
}
