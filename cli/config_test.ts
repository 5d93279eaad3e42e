import assert from "node:assert/strict";
import { readConfiguration } from "../cluster/compat/config/read.ts";
import { configJsonSchema } from "../cluster/compat/config/schema.ts";
import { defaultsOf, runVerb } from "./frame.ts";
import { configurableFlags } from "../cluster/options/mod.ts";
import { configVerbs } from "./verbs/config.ts";
import { up } from "./verbs/up.ts";
import { defineVerb } from "./verb.ts";
import { resolveWithFile, withVersionInForce } from "./config.ts";
import { ScratchHome } from "../cluster/testing.ts";

const examples = new URL("../examples/", import.meta.url);

Deno.test("every flag of `up` is a config file field, and examples/cluster.schema.json is up to date", async () => {
  const { file: _, ...flags } = up.flags;
  assert.deepEqual(Object.keys(flags), Object.keys(configurableFlags));
  const written: unknown = JSON.parse(await Deno.readTextFile(new URL("cluster.schema.json", examples)));
  const now: unknown = JSON.parse(JSON.stringify(configJsonSchema(configurableFlags)));
  assert.deepEqual(written, now, "write it anew: deno task cluster config schema > examples/cluster.schema.json");
});

Deno.test("examples/cluster.yaml is parsed without a warning", async () => {
  const { values, nodes, notes } = readConfiguration(
    await Deno.readFile(new URL("cluster.yaml", examples)),
    "examples/cluster.yaml",
    configurableFlags,
  );
  assert.deepEqual([values.get("name")?.value, nodes.length, notes], ["demo", 13, []]);
});

Deno.test("an omitted flag is read from its environment variable, and an invalid variable is named", async () => {
  const variable = "SAUROPOD_TEST_COATS";
  const seen: unknown[] = [];
  const flags = {
    coats: { value: "<n>", help: "how many", variable, parse: configurableFlags.workers.parse, default: 2 },
  };
  const paint = defineVerb({
    name: "paint",
    summary: "for this test",
    flags,
    run: async ({ coats }, sources) => void seen.push([coats, sources.get("coats")]),
  });
  try {
    Deno.env.set(variable, " 5 ");
    assert.equal(await runVerb([paint], ["paint"]), 0);
    assert.equal(await runVerb([paint], ["paint", "—coats\u00a07"]), 0);
    assert.deepEqual(defaultsOf(flags).given, { coats: 5 });
    Deno.env.set(variable, "0x5");
    assert.throws(() => defaultsOf(flags), /Invalid SAUROPOD_TEST_COATS "0x5": Not a whole number: write 5\./);
  } finally {
    Deno.env.delete(variable);
  }
  assert.equal(await runVerb([paint], ["paint"]), 0);
  assert.deepEqual(seen, [[5, "environment"], [7, "flag"], [2, undefined]]);
});

Deno.test("`config view` rejects the same invalid cluster config files as `up`", async () => {
  const view = configVerbs.verbs.find(({ name }) => name === "view");
  const file = await Deno.makeTempFile();
  const refused = {
    "name: My Cluster": /Invalid cluster name/,
    "controlPlanes: 2": /an even number/,
    "podCidr: 10.244.0.0/24": /must be a \/16/,
    "ports: [{nodePort: 80, node: worker-9}]": /there are 3 workers/,
    "nodes: [{evictionHard: disk<1}]": /unsupported eviction signal/,
    "enableAdmissionPlugins: [Nothing]": /Nothing/,
    "runtime: process\nnodes: [{mounts: [{hostPath: /a, nodePath: /b}]}]": /mount .* needs .*--runtime container/,
  };
  try {
    for (const [text, says] of Object.entries(refused)) {
      await Deno.writeTextFile(file, `apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\n${text}`);
      await assert.rejects(async () => await view?.run({ file, output: "text" }, new Map()), says, text);
    }
  } finally {
    await Deno.remove(file);
  }
});

Deno.test("`config view` prints the Kubernetes version and feature gates in effect, not the unsupported ones requested", () => {
  const file = {
    values: { kubernetesVersion: "1.29", featureGates: ["InPlacePodVerticalScaling=false"] },
    origins: {},
  };
  assert.deepEqual(withVersionInForce(file, null).values, { kubernetesVersion: "1.33", featureGates: undefined });
  const upgraded = { kubernetesVersion: "1.37", featureGates: ["HostnameOverride=false", "GangScheduling"] } as const;
  assert.deepEqual(withVersionInForce(file, upgraded).values.featureGates, ["GenericWorkload"]);
});

Deno.test("an unknown feature gate in a config file is an error with its line, but ignored in a kind file without a version", async () => {
  const gates = "kind: Cluster\nfeatureGates:\n  WatchList: true\n  Nothing: false\n  kube:HPAScaleToZero: true\n";
  const kind = `apiVersion: kind.x-k8s.io/v1alpha4\n${gates}`;
  using home = new ScratchHome({
    own: `apiVersion: sauropod.dev/v1alpha1\n${gates}`,
    pinned: `${kind}nodes: [{role: control-plane, image: "kindest/node:v1.35.0"}]`,
    unpinned: kind,
  });
  const resolve = (name: string) => resolveWithFile({ given: {}, sources: new Map() }, `${home.path}/${name}`);
  for (const name of ["own", "pinned"]) {
    const message = `${home.path}/${name}, line 5: unrecognized feature gate: Nothing`;
    await assert.rejects(resolve(name), { message });
  }
  assert.deepEqual((await resolve("unpinned")).values.featureGates, ["WatchList", "kube:HPAScaleToZero"]);
});
