import assert from "node:assert/strict";
import { featuresOf } from "../../api/versions/mod.ts";
import type { ClusterSpec } from "../model/mod.ts";
import { ScratchHome, specText } from "../testing.ts";
import { changeSpec, parseSpec, requireSpec } from "./spec_file.ts";

Deno.test("a spec gets format 4 only if a release that knows just Kubernetes 1.36 would misread it", async () => {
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

Deno.test("a spec of format 1 is Kubernetes 1.36, and one of an unknown version is refused", () => {
  const features = featuresOf(parseSpec(specText("a", { featureGates: ["GangScheduling"] }), "cluster.json"));
  assert.deepEqual([features.version, features.has("GenericWorkload")], ["1.36", true]);
  const newer = specText("a", { version: 4, kubernetesVersion: "1.37" }).replace("1.37", "1.99");
  assert.throws(() => parseSpec(newer, "cluster.json"), /not a cluster of this version/);
});

Deno.test("the hint for a missing cluster creates the cluster of that name", async () => {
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
