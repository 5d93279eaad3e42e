import assert from "node:assert/strict";
import { mirrorAnnotation } from "../../api/pods.ts";
import {
  csiNodes,
  leases,
  nodes,
  persistentVolumeClaims,
  resourceSlices,
  serviceAccounts,
} from "../../api/resources.ts";
import { nodeRestriction } from "./node_restriction.ts";
import { pluginWith } from "./testing.ts";

const volumes = [
  { projected: { sources: [{ serviceAccountToken: { audience: "projected" } }] } },
  { csi: { driver: "d" } },
];
const own = { metadata: { name: "own", uid: "u" }, spec: { nodeName: "own", volumes } };
const other = { metadata: { name: "other", uid: "u" }, spec: { nodeName: "other" } };
const { outcome } = pluginWith(nodeRestriction, {
  pods: [own, other],
  nodes: [{ metadata: own.metadata }],
  csidrivers: [{ metadata: { name: "d" }, spec: { tokenRequests: [{ audience: "driver" }] } }],
});
const allowed = /^allowed$/;

async function check(cases: [Parameters<typeof outcome>[0], RegExp][]): Promise<void> {
  for (const [write, expected] of cases) assert.match(await outcome(write), expected);
}

Deno.test("a kubelet writes only the pods, leases, slices and claim fields that are its own", () =>
  check([
    [{ old: own }, allowed],
    [{ old: other }, /only delete/],
    [{ subresource: "eviction", object: {} }, allowed],
    [{ subresource: "eviction", name: "other", object: {} }, /only evict/],
    [{ subresource: "status", old: own, object: { status: { resourceClaimStatuses: [{}] } } }, /resource claim/],
    [{ info: leases, object: {} }, /kube-node-lease/],
    [{ info: csiNodes, name: "other", object: {} }, /same name/],
    [{ info: resourceSlices, object: own }, allowed],
    [{ info: resourceSlices, old: other }, /only delete/],
    [{ info: persistentVolumeClaims, old: {}, object: {} }, /only update PVC status/],
    [{ info: persistentVolumeClaims, subresource: "status", old: {}, object: { status: { capacity: {} } } }, allowed],
    [
      { info: persistentVolumeClaims, subresource: "status", old: {}, object: { status: { phase: "Lost" } } },
      /other than/,
    ],
  ]));

Deno.test("a kubelet may keep but not set the restricted fields of its Node", async () => {
  const labelled = (key: string) => ({ metadata: { labels: { [key]: "a" } } });
  const restricted = [
    { spec: { configSource: {} } },
    { metadata: { ownerReferences: [{}] } },
    ...["node-restriction.kubernetes.io/a", "k8s.io/a"].map(labelled),
  ];
  for (const object of restricted) {
    await check([
      [{ info: nodes, object }, /not allowed/],
      [{ info: nodes, object, old: {} }, /not allowed/],
      [{ info: nodes, object, old: object }, allowed],
    ]);
  }
  await check(
    ["a", "kubernetes.io/os", "node.kubernetes.io/a"].map((key) => [{ info: nodes, object: labelled(key) }, allowed]),
  );
});

Deno.test("a mirror pod has its Node as its only owner", async () => {
  const node = { apiVersion: "v1", kind: "Node", name: "own", uid: "u", controller: true };
  const owned = (...ownerReferences: object[]) => ({
    object: {
      metadata: { annotations: { [mirrorAnnotation]: "a" }, ownerReferences },
      spec: { nodeName: "own", containers: [] },
    },
  });
  await check([
    [owned(node), allowed],
    [owned(), /an owner reference/],
    [owned(node, node), /single owner/],
    [owned({ ...node, uid: "a" }), /UID mismatch/],
  ]);
  const changes = [
    { apiVersion: "v2" },
    { kind: "Pod" },
    { name: "a" },
    { controller: false },
    { blockOwnerDeletion: true },
  ];
  await check(changes.map((change) => [owned({ ...node, ...change }), /owner reference/]));
});

Deno.test("a kubelet's token is bound to one of its pods, for one audience of that pod's volumes", async () => {
  const token = (change: object, ...audiences: string[]) => ({
    info: serviceAccounts,
    subresource: "token",
    object: { spec: { audiences, boundObjectRef: { apiVersion: "v1", kind: "Pod", ...own.metadata, ...change } } },
  });
  await check([
    [token({}, "projected"), allowed],
    [token({}, "driver"), allowed],
    [token({}, "other"), /not found in pod spec/],
    [token({}, "projected", "driver"), /0 or 1/],
    [token({ kind: "Secret" }), /not bound/],
    [token({ uid: "a" }), /does not match/],
    [token({ name: "other" }), /different node/],
  ]);
});
