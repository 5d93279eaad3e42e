import assert from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import { utf8 } from "../../../base/bytes.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { nameOf } from "../../objects/objects.ts";
import { findDump } from "./layouts.ts";
import { readTree } from "./tree.ts";

const pod = objectOf("v1", "Pod", "a");
const role = objectOf("rbac.authorization.k8s.io/v1", "ClusterRole", "r");

interface Reading {
  readonly names: string[];
  readonly gaps: string;
  readonly notes: string;
}

/** Reads a complete support bundle without objects, to which these files of `cluster-resources/` are added. */
async function treeOf(
  added: Record<string, unknown>,
  isForInstallation = false,
  links: string[] = [],
): ReturnType<typeof readTree> {
  const all = {
    "namespaces.json": { apiVersion: "v1", kind: "NamespaceList", items: [] },
    "pods/default.json": [],
    ...added,
  };
  const files = Object.entries(all).map(([path, value]) => ({
    path: `bundle/cluster-resources/${path}`,
    read: async () => utf8(typeof value === "string" ? value : JSON.stringify(value)),
  }));
  const listing = { name: "dump", files, unreadable: [], links };
  return await readTree(listing, await findDump(listing) ?? assert.fail(), { isForInstallation });
}

async function read(...args: Parameters<typeof treeOf>): Promise<Reading> {
  const tree = await treeOf(...args);
  const names = [...tree.objects].map(({ object }) => nameOf(object));
  const { gaps = [], assumptions = [] } = tree.finish?.() ?? {};
  return {
    names,
    gaps: gaps.filter(({ resource }) => resource).map(({ text }) => text).join(),
    notes: assumptions.map(({ assumed }) => assumed).join(),
  };
}

Deno.test("a bundle's ClusterRoles are read only for an installation, and may be damaged or empty", async () => {
  assert.deepEqual(await read({ "clusterroles.json": [role] }, true), {
    names: ["clusterrole/r"],
    gaps: "",
    notes: "",
  });
  const cases: [Record<string, unknown>, isForInstallation: boolean, RegExp][] = [
    [{ "clusterroles.json": [role] }, false, /does not depend on.*: 1\.$/],
    [{ "clusterroles-errors.json": ["forbidden"], "events/default.json": "[" }, true, /does not depend on.*: 2\.$/],
    [{ "clusterroles.json": "[" }, true, /cannot be read.*clusterroles/],
    [{ "clusterroles.json": "null" }, true, /clusterroles/],
    [{ "custom-resources/a.json": "[" }, false, /cannot be read.*a\.json/],
  ];
  for (const [files, isForInstallation, note] of cases) {
    const { names, gaps, notes } = await read(files, isForInstallation);
    assert.deepEqual([names, gaps], [[], ""]);
    assert.match(notes, note);
  }
  await assert.rejects(read({ "nodes.json": "[" }, true), /Cannot use .*nodes/);
});

Deno.test("a bundle's pods may be an array, a list without a kind or one object, but nothing else", async () => {
  const { metadata } = pod;
  for (const value of [[pod, pod], { items: [{ metadata }] }, { metadata }]) {
    assert.deepEqual(await read({ "pods/default.json": value }), { names: ["pod/a"], gaps: "", notes: "" });
  }
  for (const item of [1, { ...pod, apiVersion: 1 }]) {
    await assert.rejects(read({ "pods/default.json": [item] }), /not a Kubernetes object/);
  }
  await assert.rejects(read({ "pods/default.json": [role] }), /not Pod/);
});

Deno.test("an empty file or a collector's error is a gap only for a built-in kind", async () => {
  const cases: [Record<string, unknown>, RegExp][] = [
    [{ "pods-errors.json": [], "other-errors.json": ["x"], "other.json": "null", "pods/._a.json": "[" }, /^$/],
    [{ "pods-errors.json": ["x"] }, /pods could not be collected/],
    [{ "pvs.json": "null" }, /pvs.json is empty/],
    [{ "services/shop.json": [] }, /no list of the pods in shop/],
  ];
  for (const [files, gap] of cases) assert.match((await read(files)).gaps, gap);
});

Deno.test("a symbolic link is a gap only where needed objects could be", async () => {
  const within = (path: string) => `bundle/cluster-resources/${path}`;
  for (const link of ["pods", "pods/shop.json"].map(within)) {
    assert.match((await read({}, false, [link])).gaps, /links are not followed/);
  }
  const harmless = [
    "beside",
    "bundle/logs",
    "bundle/version.yaml",
    within("events/shop.json"),
    within("custom-resources/a.json"),
  ];
  assert.equal((await read({}, false, harmless)).gaps, "");
});

Deno.test("a custom resource may have the redaction mask without quotes, and must have a name", async () => {
  const type = "- apiVersion: a.example/v1\n  kind: Disk\n";
  const text = `${type}  metadata: { name: a }\n  spec: ***HIDDEN***\n${type}`;
  assert.deepEqual(await read({ "custom-resources/a.yaml": text }), { names: ["disk/a"], gaps: "", notes: "" });
});

Deno.test("a file that cannot be read is skipped only if its kind is optional", async () => {
  async function readFailing(name: string, error: Error): ReturnType<typeof readTree> {
    const files = [
      { path: "cluster-resources/pods/default.json", read: async () => utf8("[]") },
      { path: `cluster-resources/${name}.json`, read: () => Promise.reject(error) },
    ];
    const listing = { name: "dump", files, unreadable: [], links: [] };
    return await readTree(listing, await findDump(listing) ?? assert.fail(), { isForInstallation: true });
  }
  assert.deepEqual([...(await readFailing("clusterroles", usageError("denied"))).objects], []);
  await assert.rejects(readFailing("nodes", usageError("denied")), /denied/);
  await assert.rejects(readFailing("clusterroles", new TypeError()), TypeError);
});

Deno.test("a namespace whose pods a bundle lacks is a gap, whichever built-in object shows that namespace", async () => {
  const inShop = { metadata: { namespace: "shop" } };
  const namespaces = { "namespaces.json": [objectOf("v1", "Namespace", "shop")] };
  const pods = { "pods/default.json": [objectOf("v1", "Pod", "a", inShop)] };
  const lacksShop = async (files: Record<string, unknown>) =>
    /no list of the pods in shop/.test((await read(files)).gaps);
  assert.equal(await lacksShop(namespaces), true);
  assert.equal(await lacksShop({ "services/default.json": [objectOf("v1", "Service", "a", inShop)] }), true);
  assert.equal(await lacksShop({ "custom-resources/a.json": [objectOf("a.example/v1", "Disk", "a", inShop)] }), false);
  assert.equal(await lacksShop({ ...namespaces, "pods/shop.json": [] }), false);
  assert.equal(await lacksShop({ ...namespaces, ...pods }), false);
});

Deno.test("only a node may not have a redacted name, and only its numeric IDs become text", async () => {
  const name = "ip-***HIDDEN***";
  await assert.rejects(read({ "nodes.json": [objectOf("v1", "Node", name)] }), /names are redacted/);
  assert.deepEqual((await read({ "pods/default.json": [objectOf("v1", "Pod", name)] })).names, [`pod/${name}`]);
  const status = { nodeInfo: { machineID: 0, swap: { capacity: 1 } } };
  const { objects } = await treeOf({ "nodes.json": [objectOf("v1", "Node", "n", { status })] });
  assert.deepEqual([...objects].map(({ object }) => getPath(object, "status", "nodeInfo")), [
    { machineID: "0", swap: { capacity: 1 } },
  ]);
});
