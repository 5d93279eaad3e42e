import assert from "node:assert/strict";
import { manifestText, objectOf } from "../../../tests/kit/objects.ts";
import { nameOf } from "../../objects/objects.ts";
import type { ManifestOptions } from "../types.ts";
import { systemNamespaces } from "./gaps.ts";
import { type DumpSource, readDump } from "./mod.ts";
import { kubectlGet, Scratch, tarOf } from "./test_layouts.ts";

type Texts = Record<string, string>;

const filesOf = (texts: Texts) => new Map(Object.entries(texts));
const archiveOf = (texts: Texts) => ({ file: "a.tar", archive: tarOf(filesOf(texts)) });
const list = (kind: string, ...items: object[]) => manifestText([{ apiVersion: "v1", kind: `${kind}List`, items }]);
const manifest = (kind: string, fields: object = {}) => manifestText([objectOf("v1", kind, "a", fields)]);
const podsIn = (namespace: string) => list("Pod", objectOf("v1", "Pod", "a", { metadata: { namespace } }));
const nodes = list("Node", objectOf("v1", "Node", "a"));
const bound = manifest("Pod", { spec: { nodeName: "a" } });
const inSystemNamespaces = (fileOf: (namespace: string) => [string, string]) =>
  Object.fromEntries(systemNamespaces.map(fileOf));
const clusterInfo = { "nodes.yaml": nodes, ...inSystemNamespaces((name) => [`${name}/pods.yaml`, podsIn(name)]) };
const mustGather = inSystemNamespaces((name) => [`namespaces/${name}/core/pods.yaml`, podsIn(name)]);

async function read(source: DumpSource, options: ManifestOptions = {}): Promise<{ names: string[]; gaps: string }> {
  const { objects, finish } = await readDump(source, options);
  const names = [...objects].map(({ object }) => nameOf(object));
  return { names, gaps: (finish?.().gaps ?? []).filter(({ resource }) => resource).map(({ text }) => text).join() };
}

Deno.test("a subdirectory or a link is a gap only if it has manifests of bound pods", async () => {
  using scratch = new Scratch();
  const cases: [Texts, hasPods: boolean][] = [
    [{ "sub/a.yaml": bound }, true],
    [{ "sub/a.txt": bound, "sub/a.yaml": manifest("Pod"), "sub/values.yaml": "nodeName: a" }, false],
  ];
  for (const [texts, hasPods] of cases) {
    const nested = scratch.write(filesOf({ "a.yaml": bound, ...texts }));
    assert.match((await read({ file: nested })).gaps, hasPods ? /^The pods in sub\/a.yaml are not read/ : /^$/);
    const linking = scratch.write(filesOf({ "a.yaml": bound }));
    Deno.symlinkSync(`${nested}/sub`, `${linking}/link`);
    assert.match((await read({ file: linking })).gaps, hasPods ? /links are not followed.*: link\.$/ : /^$/);
  }
});

Deno.test("an archive without a layout gives the objects of its visible files, and must have some", async () => {
  using scratch = new Scratch();
  const skipped = { "._a.yaml": manifest("Secret"), "values.yaml": "a: 1", "a.log": "text" };
  const texts = { ...skipped, "sub/a.yaml": bound, nodes: kubectlGet([objectOf("v1", "Node", "a")], "yaml") };
  const file = scratch.write(archiveOf(texts).archive, "a.tgz");
  assert.deepEqual(await read({ file }), { names: ["node/a", "pod/a"], gaps: "" });
  await assert.rejects(read(archiveOf(skipped)), /without Kubernetes objects/);
});

Deno.test("a dump of many files has a gap for each sign that it is incomplete", async () => {
  const logs = Object.fromEntries(systemNamespaces.slice(0, -1).map((name) => [`${name}/a/logs.txt`, ""]));
  const cases: [Texts, RegExp][] = [
    [clusterInfo, /^$/],
    [mustGather, /^$/],
    [{ ...clusterInfo, ...logs }, /ends early/],
    [{ ...clusterInfo, ...logs, "kube-system/a/logs.txt": "" }, /^$/],
    [{ ...clusterInfo, ...logs, "kube-system/a/note.txt": "" }, /ends early/],
    [{ ...mustGather, ...logs }, /^$/],
    [{ ...clusterInfo, "values.yaml": "a: 1" }, /^$/],
    [{ ...clusterInfo, "more.yaml": manifest("Namespace") }, /no list of the pods in a\.$/],
    [{ ...clusterInfo, "more.yaml": manifest("Service", { metadata: { namespace: "shop" } }) }, /pods in shop\.$/],
    [{ "nodes.yaml": nodes, "default/pods.yaml": podsIn("default") }, /only some namespaces \(default\)/],
    [{ "a/nodes.yaml": nodes, "a/more.yaml": bound, "a/shop/pods.yaml": podsIn("shop") }, /only some namespaces/],
  ];
  for (const [texts, gap] of cases) assert.match((await read(archiveOf(texts))).gaps, gap, Object.keys(texts).join());
});

Deno.test("a dump is refused without pods, with redacted node names or a damaged file, or beside another", async () => {
  const gathered = "namespaces/shop/core/pods.yaml";
  const cases: [Texts, RegExp][] = [
    [{ "nodes.yaml": nodes }, /no list of pods/],
    [{ ...clusterInfo, "nodes.yaml": list("Node", objectOf("v1", "Node", "***HIDDEN***")) }, /names are redacted/],
    [{ ...clusterInfo, "default/services.yaml": "error: forbidden" }, /Cannot use .*services.yaml/],
    [
      { ...mustGather, "namespaces/shop/pods/a/a.yaml": manifest("Pod", { metadata: { namespace: "shop" } }) },
      /no status/,
    ],
    [{ "a/nodes.yaml": nodes, "b/nodes.yaml": nodes }, /several dumps/],
    [{ [`a/${gathered}`]: "", "b/nodes.yaml": nodes }, /several dumps/],
    [{ [`a/${gathered}`]: "", "b/cluster-resources/nodes.json": "" }, /several dumps/],
    [{ [`a/image/${gathered}`]: "", [`b/image/${gathered}`]: "" }, /several dumps/],
  ];
  for (const [texts, message] of cases) await assert.rejects(read(archiveOf(texts)), message);
});

Deno.test("the layout decides which files are read", async () => {
  const cases: [string, Texts, string[]][] = [
    ["a must-gather of two images", {
      "one/namespaces/x/core/pods.yaml": podsIn("x"),
      "two/namespaces/z/core/pods.yaml": podsIn("z"),
      "beside/a.yaml": bound,
    }, ["pod/x/a", "pod/z/a"]],
    ["a list before a cut-off copy of its pod", {
      "one/namespaces/x/core/pods.yaml": list("Pod"),
      "one/namespaces/z/pods/a/a.yaml": manifest("Pod", { metadata: { namespace: "z" } }),
      "two/namespaces/z/core/pods.yaml": podsIn("z"),
    }, ["pod/z/a"]],
    ["a NodeList among manifests", { "nodes.yaml": nodes, "web.yaml": manifest("Service") }, ["node/a", "service/a"]],
    ["manifests above a dump", { "sub/nodes.yaml": nodes, "web.yaml": manifest("Service") }, ["node/a", "service/a"]],
  ];
  for (const [what, texts, names] of cases) assert.deepEqual((await read(archiveOf(texts))).names, names, what);
});
