import assert from "node:assert/strict";
import { featuresOf } from "../../api/versions/mod.ts";
import type { ClusterSpec } from "../model/mod.ts";
import { ScratchHome, specText } from "../testing.ts";
import { changeSpec, parseSpec, requireKnownFields, requireSpec } from "./spec_file.ts";

Deno.test("cluster.json gets a newer format version only if older releases would misread its Kubernetes version or gates", async () => {
  const formatAfter = async (fields: Partial<ClusterSpec>, before: Partial<ClusterSpec> = {}) => {
    using home = new ScratchHome({ "a/cluster.json": specText("a", before) });
    await changeSpec(`${home.path}/a`, (spec) => ({ ...spec, ...fields }));
    return parseSpec(home.files()["a/cluster.json"] ?? "", "cluster.json").version;
  };
  assert.equal(await formatAfter({ kubernetesVersion: "1.36", featureGates: ["GangScheduling"] }), 1);
  assert.equal(await formatAfter({ kubernetesVersion: "1.37" }), 4);
  assert.equal(await formatAfter({ featureGates: ["WatchList=false"] }), 4);
  assert.equal(await formatAfter({ kubernetesVersion: "1.33" }, { version: 3, firstPort: 20_000 }), 4);
});

Deno.test("a cluster.json without a Kubernetes version means 1.36, and one with an unknown Kubernetes version is refused", () => {
  const features = featuresOf(parseSpec(specText("a", { featureGates: ["GangScheduling"] }), "cluster.json"));
  assert.deepEqual([features.version, features.has("GenericWorkload")], ["1.36", true]);
  const newer = specText("a", { version: 4, kubernetesVersion: "1.37" }).replace("1.37", "1.99");
  assert.throws(() => parseSpec(newer, "cluster.json"), /not a cluster of this version/);
});

Deno.test("the error for a missing cluster suggests the command that creates a cluster of that name", async () => {
  using _home = new ScratchHome({});
  const commands = {
    "a": "up --name a",
    "kind-a": "kind create cluster --name a",
    "kind--a": "up --name kind--a",
  };
  for (const [name, command] of Object.entries(commands)) {
    await assert.rejects(requireSpec(name), { hint: `deno task cluster ${command} makes it` });
  }
});

Deno.test("a value of the wrong type anywhere in cluster.json is refused with the name of its field", () => {
  const spec = JSON.parse(specText("a", {
    ports: [{ listenAddress: "127.0.0.1", hostPort: 8080, nodePort: 80 }],
    addOns: ["dns"],
    workerNumbers: [2],
    workerOptions: { 2: { mounts: [{ hostPath: "/a", nodePath: "/b", readOnly: true }] } },
    tlsSan: ["a.example"],
    nodeMemory: 2 ** 30,
    allInOne: true,
    storeMembers: { numbers: [0], next: 1 },
    storeOptions: { compaction: { mode: "periodic", keepMs: 1_000 }, quotaBytes: 5 },
    apiServer: { admissionPlugins: { enable: ["A"], disable: [] } },
    federation: { role: "hub", members: ["b"] },
    schedulerProfiles: [{ schedulerName: "a", weights: { A: 1 } }],
    joined: { node: "n", number: 2, server: "a:1" },
  }));
  parseSpec(JSON.stringify(spec), "cluster.json");
  const kindOf = (value: unknown) => value === null ? "null" : Array.isArray(value) ? "list" : typeof value;
  let tried = 0;
  function mistype(parent: Record<string, unknown>, field: string, top: string): void {
    const right = parent[field];
    for (const wrong of [8080, "x", true, [], {}].filter((each) => kindOf(each) !== kindOf(right))) {
      parent[field] = wrong;
      const message = new RegExp(`^Cannot read cluster.json: ${top}\\b.* must be `);
      assert.throws(() => parseSpec(JSON.stringify(spec), "cluster.json"), { message }, `${top}: ${field}`);
      tried++;
    }
    parent[field] = right;
    if (typeof right === "object") { for (const each of Object.keys(Object(right))) mistype(Object(right), each, top); }
  }
  for (const field of Object.keys(spec).filter((each) => each !== "version")) mistype(spec, field, field);
  assert.ok(tried > 200);
});

Deno.test("an unknown field in cluster.json blocks start, except on a machine that joined a cluster running elsewhere", () => {
  const read = (fields: object) => parseSpec(specText("a", fields), "cluster.json");
  assert.throws(() => requireKnownFields(read({ addons: [] })), /addons is unknown; did you mean addOns\?/);
  assert.throws(() => requireKnownFields(read({ storeOptions: { quota: 1 } })), /storeOptions.quota is unknown/);
  requireKnownFields(read({ newer: 1, joined: { node: "n", number: 2, server: "a:1" } }));
});
