/** Checks an application's custom resources against the CRDs that will be in force, and its CRDs against the cluster's. */
import type { CustomResourceDefinition as Definition } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { groupOf, isBuiltIn, nameOf, ofKind } from "../../objects/objects.ts";
import { mayCreate } from "../../objects/rights.ts";
import { isHook } from "../helm/hooks.ts";
import type { Release } from "../helm/releases.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { type CustomCheck, CustomChecks, servedVersionOf, withDecodedSchemas } from "./custom_checks.ts";
import type { InMemoryApiServer } from "./in_memory_apiserver.ts";

/** The remarks come in this order, with these verdicts. */
const verdicts = [
  ["custom-refused", "does not fit"],
  ["crd-never-created", "does not fit"],
  ["custom-perhaps-refused", "unknown"],
  ["field-not-in-crd", "unknown"],
  ["field-not-in-kept-crd", "unknown"],
  ["crd-overwritten", "unknown"],
  ["crd-too-late", "unknown"],
  ["crd-absent", "unknown"],
  ["crd-outdated", "unknown"],
  ["crd-unlisted", "fits"],
  ["crd-taken-to-be-new", "fits"],
] as const;

type Finding = readonly [code: typeof verdicts[number][0], about: Mention];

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
  readonly api: CustomChecks;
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
  server: InMemoryApiServer,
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
    api: new CustomChecks(server),
  };
  const found = await Array.fromAsync(findingsOnDefinitions(subject, cluster));
  for (const object of custom) found.push(...await Array.fromAsync(findingsOn(object, subject)));
  const byCode = Map.groupBy(found, ([code]) => code);
  return [
    ...verdicts.flatMap(([code, verdict]) =>
      remarkOn(verdict, code, byCode.get(code)?.map(([, about]) => about) ?? [])
    ),
    ...remarkOn("fits", "custom-pods-not-counted", custom.map(nameOf), { isUpgrade: release.isUpgrade }),
  ];
}

function versionsOf(definition: Definition): unknown {
  return withDecodedSchemas(definition).spec.versions;
}

async function* findingsOnDefinitions(
  { release, own, api }: Subject,
  cluster: readonly KubeObject[],
): AsyncGenerator<Finding> {
  const byName = new Map(ofKind<Definition>(cluster, "CustomResourceDefinition").map((each) => [nameOf(each), each]));
  for (const definition of own.values()) {
    const old = byName.get(nameOf(definition));
    const isSkipped = release.skippedIfPresent.has(definition);
    if (isSkipped && release.isRendered && release.isUpgrade) continue;
    const error = await api.definitionError(definition, isHook(definition) ? undefined : old);
    if (error === undefined) {
      const differs = old !== undefined && !equalJson(versionsOf(old), versionsOf(definition));
      if (isSkipped && !release.isUpgrade && differs) yield ["crd-overwritten", { object: nameOf(definition) }];
      continue;
    }
    yield [isSkipped && old !== undefined ? "custom-perhaps-refused" : "custom-refused", {
      object: nameOf(definition),
      reason: error,
    }];
  }
}

async function* findingsOn(object: KubeObject, subject: Subject): AsyncGenerator<Finding> {
  const { release, api, mayChangeDefinitions } = subject;
  const kind = kindOf(object);
  const ofItsKind = { object: nameOf(object), item: kind };
  const own = subject.own.get(kind);
  const old = subject.present.get(kind);
  const isSkipped = own !== undefined && release.skippedIfPresent.has(own);
  const isLeftOut = isSkipped && release.isRendered && release.isUpgrade;
  const hasAllDefinitions = subject.present.size > 0 && !subject.lacksDefinitions;
  if (old === undefined && (own === undefined || isLeftOut)) {
    if (hasAllDefinitions) yield [isLeftOut && !isHook(object) ? "crd-never-created" : "crd-absent", ofItsKind];
    else {yield [
        isLeftOut && release.changesChart && !mayChangeDefinitions ? "crd-outdated" : "crd-unlisted",
        ofItsKind,
      ];}
    return;
  }
  // Helm looks up the kinds of all templates but hooks before it creates any of them.
  if (own !== undefined && release.objects.has(own) && !isSkipped && !isHook(object)) {
    const mayExist = subject.kindsInUse.has(kind) || release.isUpgrade && !hasAllDefinitions;
    if (old === undefined ? !mayExist : servedVersionOf(old, object) === undefined) yield ["crd-too-late", ofItsKind];
  }
  if (isSkipped && !hasAllDefinitions) yield ["crd-taken-to-be-new", ofItsKind];
  // An installation by Helm 4 updates the CRDs of the directory, as kubectl does, and one by Helm 3 does not.
  const inForce = isLeftOut ? [mayChangeDefinitions ? own : old] : isSkipped ? [own, old] : [own ?? old];
  const checks: CustomCheck[] = [];
  for (const definition of inForce) if (definition !== undefined) checks.push(await api.check(object, definition));
  const [error, ...otherErrors] = checks.flatMap(({ error }) => error ?? []);
  // An update may keep a value that a stricter CRD no longer allows, and admission may deny only a creation.
  const mayBeUpdate = release.isUpgrade || subject.kindsInUse.has(kind);
  const isCertain = 1 + otherErrors.length === checks.length && !(release.isUpgrade && inForce.includes(own)) &&
    !(mayBeUpdate && checks.some(({ isDenial }) => isDenial));
  const keptDefinition = isLeftOut && !mayChangeDefinitions ? old : undefined;
  if (error !== undefined) {
    const about = { object: nameOf(object), reason: error, ...keptDefinition && { item: nameOf(keptDefinition) } };
    yield [isCertain ? "custom-refused" : "custom-perhaps-refused", about];
  }
  for (const field of checks.flatMap(({ doubtfulFields }) => doubtfulFields)) {
    yield [keptDefinition ? "field-not-in-kept-crd" : "field-not-in-crd", { object: nameOf(object), item: field }];
  }
}
