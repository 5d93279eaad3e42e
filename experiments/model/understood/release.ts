/** Lists what a release of Helm may do in a fit: create objects, update its own, and run hooks. It may delete nothing. */
import type { KubeObject } from "../../../api/meta.ts";
import { infoOfObject, nameOf, objectText, podPartOf } from "../../objects/objects.ts";
import { mayCreate } from "../../objects/rights.ts";
import { isDeletedBeforeCreation, isHook } from "../helm/hooks.ts";
import { namesInUse, namesUsedBy } from "../helm/prerequisites.ts";
import { hasHelmLabel, hasSibling, isOwnedBy, managingReleaseOf, ownerOf } from "../helm/releases.ts";
import type { Mention } from "../remark.ts";
import type { Addition } from "./application.ts";

/** A hook of another kind has pods or data that would come and go with it. */
const hookKinds = /^(Job|Pod|ConfigMap|Secret|ServiceAccount|(Cluster)?Role(Binding)?|NetworkPolicy)$/;

export function* unlistedPartsOfRelease(application: Addition): Generator<Mention> {
  const { given, release, present, before, rules } = application;
  // A dropped claim has a code of its own.
  yield* [...release.deleted].filter((name) => !name.startsWith("persistentvolumeclaim/"))
    .map((object) => ({ object, reason: "the release has it, and the manifests lack it" }));
  for (const each of given.filter((one) => ownerOf(present.get(nameOf(one)) ?? {}) === undefined)) {
    const holder = managingReleaseOf(present.get(nameOf(each)) ?? {});
    if (holder !== undefined && holder !== (managingReleaseOf(each) ?? holder)) {
      yield { object: nameOf(each), reason: `it has the labels of the release ${holder}` };
    }
  }
  const own = given.filter((each) => release.objects.has(each));
  const mayBeShared = !release.isInstalled && own.length > 0 && hasSibling(release, [...present.values()]);
  const lacksNamespace = (name: string) =>
    release.isRendered && before.listedKinds.has("Namespace") && !present.has(objectText("namespace", { name }));
  const brought = new Set(given.map(nameOf));

  function obstacleTo(object: KubeObject): string | undefined {
    const earlier = present.get(nameOf(object));
    const { name = "", namespace = release.namespace } = object.metadata ?? {};
    if (isHook(object)) {
      if (!hookKinds.test(object.kind ?? "")) return "a hook of this kind";
      const isReplaced = release.isUpgrade && isDeletedBeforeCreation(object);
      return earlier === undefined || isReplaced ? undefined : "a hook that exists already";
    }
    if (release.skippedIfPresent.has(object)) return undefined;
    // An object without a UID was written by hand, and `helm template | kubectl apply` leaves only Helm's label.
    const mayBeOthers = earlier !== undefined && !isOwnedBy(release, earlier) &&
      (ownerOf(earlier) !== undefined ||
        earlier.metadata?.uid !== undefined && (release.isRendered || !hasHelmLabel(earlier)));
    if (mayBeOthers) return "it exists, and is not the release's";
    const isUnseen = infoOfObject(object)?.namespaced === false && !before.listedKinds.has(object.kind ?? "");
    if (mayBeShared && isUnseen && !`-${name.replace(/[.:]/g, "-")}-`.includes(`-${release.name}-`)) {
      return "another release of the chart may own it";
    }
    // Helm creates the namespace of the release by itself, and no other.
    if (object.kind === "Namespace") {
      return name === release.namespace && lacksNamespace(name) ? "Helm needs it first" : undefined;
    }
    const isCreated = namespace === release.namespace || brought.has(objectText("namespace", { name: namespace }));
    return !isCreated && lacksNamespace(namespace) ? "the cluster lacks its namespace" : undefined;
  }

  for (const each of own) {
    const object = nameOf(each);
    const reason = obstacleTo(each);
    if (reason !== undefined) yield { object, reason };
    yield* rules.unappliablePaths(each).map((item) => ({
      object,
      item,
      reason: "Helm 4 refuses a repeated or missing key",
    }));
  }
  if (release.isUpgrade) yield* unseenDeletionsOf(own, application);
}

/** Few dumps have Secrets and ConfigMaps. One that is named like the chart's objects was probably in the chart. */
function unseenDeletionsOf(own: readonly KubeObject[], { given, present, before }: Addition): Mention[] {
  const stated = new Set(given.map(nameOf));
  const chartNames = new Set(mayCreate(own, "secrets") ? [] : own.map(({ metadata }) => metadata?.name));
  const needed = new Set(own.filter((each) => podPartOf(each) !== undefined).flatMap(namesUsedBy));
  return [...needed.intersection(namesInUse(before.pods))]
    .filter((name) => /^(secret|configmap)\//.test(name) && !stated.has(name) && !present.has(name))
    .filter((name) => chartNames.has(name.split("/").at(-1)))
    .map((object) => ({ object, reason: "the upgrade may delete it" }));
}
