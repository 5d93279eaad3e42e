/** Finds the objects of a release that Helm refuses to create or take over. @see helm pkg/action/validate.go */
import type { KubeObject } from "../../../api/meta.ts";
import { groupOf, infoOfObject, isBuiltIn, nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { isDeletedBeforeCreation, isHook } from "./hooks.ts";
import { hasHelmLabel, ownerOf, type Release, siblingsOf } from "./releases.ts";

/**
 * @param listedKinds the built-in kinds of which the input has all objects
 * @param lacksDefinitions whether the cluster may have more CRDs than the input
 */
export function ownershipRemarks(
  release: Release,
  cluster: readonly KubeObject[],
  listedKinds: ReadonlySet<string>,
  lacksDefinitions: boolean,
): Remark[] {
  const keyOf = ({ metadata, ...object }: KubeObject, namespace = metadata?.namespace ?? "") =>
    `${groupOf(object)} ${object.kind} ${namespace}/${metadata?.name}`;
  // The reader gives a namespace to a custom resource whose CRD it lacks, unless that namespace is the default.
  const keysOf = (
    object: KubeObject,
  ) => [keyOf(object), ...isBuiltIn(object) ? [] : [keyOf(object, namespaceOf(object)), keyOf(object, "")]];
  const present = new Map(cluster.map((each) => [keyOf(each), each]));
  const foreign: Mention[] = [];
  const unannotated: Mention[] = [];
  const leftHooks: string[] = [];
  for (const object of release.objects) {
    const before = keysOf(object).map((key) => present.get(key)).find(Boolean);
    if (before === undefined || release.skippedIfPresent.has(object)) continue;
    const name = nameOf(object);
    const owner = ownerOf(before);
    if (isHook(object)) {
      if (!isDeletedBeforeCreation(object)) leftHooks.push(name);
    } else if (owner !== undefined) {
      const isOwn = owner.name === release.name && owner.namespace === release.namespace;
      if (!isOwn) foreign.push({ object: name, reason: `of ${owner.name} in ${owner.namespace}` });
    } else if (before.metadata?.uid !== undefined) {
      // An object without a UID was written by hand, and says nothing about its owner.
      (hasHelmLabel(before) ? unannotated : foreign).push({ object: name });
    }
  }
  const { isRendered } = release;
  return [
    ...remarkOn(
      isRendered ? "does not fit" : "unknown",
      "owned-by-others",
      foreign,
    ),
    // Argo CD and `helm template | kubectl apply` leave such objects, and update them without complaint.
    ...remarkOn(
      isRendered ? "unknown" : "fits",
      "helm-annotations-lacking",
      unannotated,
    ),
    ...remarkOn("unknown", "hook-exists", leftHooks),
    ...unlistedRemarks(release, cluster, listedKinds, lacksDefinitions),
  ];
}

/** Few dumps show who owns an IngressClass or a ClusterRole, and a second release of a chart often wants the same. */
function unlistedRemarks(
  release: Release,
  cluster: readonly KubeObject[],
  listedKinds: ReadonlySet<string>,
  lacksDefinitions: boolean,
): Remark[] {
  const listed = new Set([...listedKinds, ...cluster.map(({ kind }) => kind)]);
  if (lacksDefinitions) listed.delete("CustomResourceDefinition");
  const definitions = new Set(ofKind(cluster, "CustomResourceDefinition").map(nameOf));
  const unlisted = [...release.objects].filter((each) =>
    !listed.has(each.kind) && !definitions.has(nameOf(each)) && !isHook(each) && !release.skippedIfPresent.has(each)
  );
  const { wide = [], local = [] } = Object.groupBy(
    unlisted,
    (each) => infoOfObject(each)?.namespaced === false ? "wide" : "local",
  );
  const siblings = release.isInstalled ? [] : siblingsOf(release, cluster);
  const ownWords = (["name", "namespace"] as const)
    .filter((field) => siblings.every((other) => other[field] !== release[field])).map((field) =>
      `-${release[field]}-`
    );
  const hasOwnName = ({ kind, metadata }: KubeObject) =>
    kind !== "CustomResourceDefinition" &&
    ownWords.some((word) => `-${metadata?.name?.replace(/[.:]/g, "-")}-`.includes(word));
  const { own = [], fixed = [] } = Object.groupBy(wide, (each) => hasOwnName(each) ? "own" : "fixed");
  const [sibling] = siblings;
  const resourcesOf = (
    some: readonly KubeObject[],
  ) => [...new Set(some.flatMap((each) => infoOfObject(each)?.resource ?? []))];
  const { isUpgrade } = release;
  // An object without the release's name is the likelier to be another's, so it comes first.
  const named = [...sibling === undefined ? fixed : [], ...own];
  const unchecked: Remark = {
    code: "cluster-wide-unchecked",
    verdict: "fits",
    about: named.map((each) => ({ object: nameOf(each) })),
    facts: { isUpgrade, resources: resourcesOf(named) },
  };
  const namespaces = new Set(ofKind(cluster, "Namespace").map(({ metadata }) => metadata?.name));
  const mayExist = (object: KubeObject) =>
    namespaces.size === 0 || !isBuiltIn(object) || namespaces.has(namespaceOf(object));
  const ofUnlistedKinds = local.filter(mayExist).map((each) => ({ object: nameOf(each), item: each.kind ?? "" }));
  return [
    ...sibling === undefined
      ? []
      : remarkOn("unknown", "owned-by-sibling", fixed.map(nameOf), { sibling, resources: resourcesOf(fixed) }),
    ...named.length === 0 ? [] : [unchecked],
    ...remarkOn("fits", "owners-unchecked", ofUnlistedKinds, { isUpgrade }),
  ];
}
