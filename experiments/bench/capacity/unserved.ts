/** Finds the kinds and fields of manifests that a cluster may not know. */
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { AcceptedInput } from "../../engine/input/manifests.ts";
import { groupOf, isBuiltIn, ofKind } from "../../engine/input/objects.ts";
import { isHook } from "./hooks.ts";
import type { Release } from "./releases.ts";
import { type Remark, remarkOn } from "./remark.ts";

/** Kubernetes 1.25 removed PodSecurityPolicy, the last of the kinds that the reader leaves out. */
const firstMinorWithoutThem = 25;

/** @param clusterVersion the version of the newest kubelet, such as `v1.29.3` */
export function unservedRemarks(
  { objects, unknownFields = [], removedObjects = [] }: AcceptedInput,
  release: Release,
  cluster: readonly KubeObject[],
  clusterVersion: string | undefined,
): Remark[] {
  const given = objects.map(({ object }) => object);
  const kindOf = (object: KubeObject) => `${object.kind}.${groupOf(object)}`;
  const definedIn = (some: readonly KubeObject[]) =>
    new Set(
      ofKind(some, "CustomResourceDefinition")
        .map((each) => `${getPath(each, "spec", "names", "kind")}.${getPath(each, "spec", "group")}`),
    );
  const custom = given.filter((each) => !isBuiltIn(each));
  const present = definedIn(cluster).union(new Set(cluster.filter((each) => !isBuiltIn(each)).map(kindOf)));
  const absent = new Set(custom.map(kindOf)).difference(present);
  // Helm looks up the kinds of all templates but hooks before it creates any of them.
  const late = definedIn([...release.objects].filter((each) => !release.skippedIfPresent.has(each)))
    .intersection(new Set(custom.filter((each) => !isHook(each)).map(kindOf))).intersection(absent);
  const isRemoved = Number(clusterVersion?.split(".")[1]) >= firstMinorWithoutThem;
  return [
    ...isRemoved
      ? remarkOn("does not fit", `Kubernetes ${clusterVersion} no longer serves the kinds of these`, removedObjects)
      : remarkOn("fits", "Left out, because Kubernetes has removed their kinds", removedObjects),
    ...remarkOn("unknown", "Unknown fields, which kubectl and Helm 4 refuse", unknownFields),
    ...remarkOn("unknown", "Kinds that Helm needs before it creates their CRDs", release.isUpgrade ? [] : late),
    ...custom.length === 0 ? [] : [
      { verdict: "fits", text: `Added custom resources, whose pods are not counted: ${custom.length}.` } as const,
    ],
    ...remarkOn(
      definedIn(cluster).size > 0 ? "unknown" : "fits",
      "Kinds whose CRDs must exist, although the input does not show them",
      absent.difference(definedIn(given)),
    ),
  ];
}
