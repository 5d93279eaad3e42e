import { deepStrictEqual as equal } from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { releaseWith } from "../helm/testing.ts";
import type { CapacityScenario } from "../placement/scenario.ts";
import { resourcesDecidingOn, unreadKindsOf } from "./unread_kinds.ts";

const onCreation = ["resourcequotas", "limitranges", "namespaces"];
const onClaims = ["persistentvolumeclaims", "persistentvolumes"];
const unread = [
  ...onCreation,
  "runtimeclasses",
  "priorityclasses",
  ...onClaims,
  "storageclasses",
  "csistoragecapacities",
  "csinodes",
];
const usingClaim = { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] };

interface Scene {
  readonly isAdded?: boolean;
  readonly preempts?: boolean;
  readonly objects?: readonly KubeObject[];
  readonly forbidden?: readonly string[];
}

/** Returns the sentences for one scheduled pod. The sentence of a kind that was not read is its resource. */
function sentencesFor(
  spec: Partial<PodSpec>,
  { isAdded = false, preempts = false, objects = [], forbidden = [] }: Scene = {},
) {
  const { pods } = contentsOf(uncheckedInput(podsOf("Pod", "a", [""], requesting(1, spec))));
  const gaps = unread.map((resource) => ({ resource, text: resource, isForbidden: forbidden.includes(resource) }));
  const contents = { pods, objects, gaps, listedKinds: new Set(objects.map(({ kind }) => kind)) };
  const scenario = { contents, added: new Set(isAdded ? pods : []), decidingResources: [] };
  return unreadKindsOf(scenario as unknown as CapacityScenario, pods, new Set(preempts ? pods : []));
}

Deno.test("an unread kind is named only if it decides about a pod that gets a node", () => {
  const isAdded = true;
  const priorityClass = (value: number) => [objectOf("scheduling.k8s.io/v1", "PriorityClass", "high", { value })];
  const bound = (spec: object) => [
    objectOf("v1", "PersistentVolumeClaim", "data", {
      metadata: { namespace: "default" },
      spec: { volumeName: "disk" },
    }),
    objectOf("v1", "PersistentVolume", "disk", { spec }),
  ];
  const term = { labelSelector: {}, topologyKey: "zone", namespaceSelector: { matchLabels: { a: "b" } } };
  const required = (one: typeof term | { topologyKey: string }) => ({
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [one] } },
  });
  const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }] };
  const high = { priorityClassName: "high" };
  const cases: [Partial<PodSpec>, Scene, string[]][] = [
    [high, {}, []],
    [{}, { isAdded }, onCreation],
    [{ runtimeClassName: "a" }, { isAdded }, [...onCreation, "runtimeclasses"]],
    [{}, { isAdded, preempts: true }, [...onCreation, "priorityclasses"]],
    [high, { isAdded, objects: priorityClass(0) }, [...onCreation, "priorityclasses"]],
    [high, { isAdded, objects: priorityClass(1) }, onCreation],
    [usingClaim, {}, [...onClaims, "storageclasses", "csistoragecapacities", "csinodes"]],
    [usingClaim, { objects: [objectOf("storage.k8s.io/v1", "CSIDriver", "a")] }, [
      ...onClaims,
      "storageclasses",
      "csinodes",
    ]],
    [usingClaim, { objects: bound({ csi: {} }) }, [...onClaims, "csinodes"]],
    [usingClaim, { objects: bound({ nfs: {} }) }, onClaims],
    [usingClaim, { isAdded, objects: bound({ nfs: {} }) }, [...onCreation, ...onClaims, "storageclasses"]],
    [{ volumes: [{ name: "v", csi: { driver: "a" } }] }, {}, ["csinodes"]],
    [required(term), {}, ["namespaces"]],
    [required({ topologyKey: "zone" }), {}, []],
    [{ affinity: { podAntiAffinity: preferred } }, {}, []],
  ];
  for (const [i, [spec, scene, expected]] of cases.entries()) equal(sentencesFor(spec, scene), expected, `case ${i}`);
});

Deno.test("two or more forbidden kinds share one sentence", () => {
  equal(sentencesFor({}, { isAdded: true, forbidden: ["namespaces"] }), onCreation);
  equal(sentencesFor({}, { isAdded: true, forbidden: ["limitranges", "namespaces"] }), [
    "The kubeconfig's user may not list limitranges, namespaces, so none were read.",
    "resourcequotas",
  ]);
});

Deno.test("resourcesDecidingOn() adds a manifest's own kind if Helm, an update or its fixed fields depend on it", () => {
  const web = (spec: Partial<PodSpec> = {}, name = "web") => workload("Deployment", name, 1, requesting(1, spec));
  const account = objectOf("v1", "ServiceAccount", "own", { metadata: { namespace: "default" } });
  const contents = contentsOf(uncheckedInput(podsOf("Deployment", "running", [""], requesting(1))));
  const cases: [KubeObject[], "kubectl" | "install" | "upgrade", string[]][] = [
    [[web()], "kubectl", onCreation],
    [[web({ serviceAccountName: "own" })], "kubectl", [...onCreation, "serviceaccounts"]],
    [[web({ serviceAccountName: "own" }), account], "kubectl", onCreation],
    [[web({}, "running")], "kubectl", [...onCreation, "deployments", "horizontalpodautoscalers"]],
    [[web(usingClaim)], "install", [...onCreation, "deployments"]],
    [[web(usingClaim)], "upgrade", [...onCreation, "deployments", "persistentvolumeclaims"]],
    [[objectOf("v1", "PersistentVolumeClaim", "a")], "kubectl", ["persistentvolumeclaims", "storageclasses"]],
    [[objectOf("v1", "PersistentVolume", "a")], "kubectl", ["persistentvolumes"]],
    [[objectOf("node.k8s.io/v1", "RuntimeClass", "a")], "kubectl", ["runtimeclasses"]],
    [[objectOf("example.com/v1", "Widget", "a")], "install", []],
  ];
  for (const [given, how, expected] of cases) {
    const release = releaseWith(how === "kubectl" ? [] : given, { isUpgrade: how === "upgrade" });
    equal(resourcesDecidingOn(given, release, contents), new Set(expected));
  }
});

Deno.test("resourcesDecidingOn() adds the kinds beside an updated workload that is scaled to zero", () => {
  const idle = workload("Deployment", "idle", 0, requesting(1));
  const given = [idle, objectOf("policy/v1", "PodDisruptionBudget", "idle")];
  const needsBoth = (cluster: KubeObject[]) =>
    resourcesDecidingOn(given, releaseWith([]), contentsOf(uncheckedInput(cluster))).isSupersetOf(
      new Set(["poddisruptionbudgets", "horizontalpodautoscalers"]),
    );
  equal([needsBoth([idle]), needsBoth([])], [true, false]);
});
