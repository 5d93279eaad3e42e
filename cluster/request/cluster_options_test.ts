import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { omitUndefined } from "../../base/objects.ts";
import { readConfiguration } from "../compat/config/mod.ts";
import type { Flag } from "../model/mod.ts";
import { startEnvtest } from "../npm/mod.ts";
import { checkRequest } from "../operations/lifecycle/mod.ts";
import { clusterOptions, configurableFlags, defaultValues } from "../options/mod.ts";
import { startSimCluster } from "../sim/mod.ts";
import { readClusterOptions } from "./cluster_options.ts";
import { resolveConfiguration, upRequestOf } from "./configuration.ts";

const packing = new URL("../../examples/packing.yaml", import.meta.url).pathname;
const requestOf = async (options: object) => (await readClusterOptions(options, "default")).request;

/** Returns a value, as a program would write it, that differs from the option's default. */
function sampleOf(name: string, { value, choices }: Flag): unknown {
  const byName: Record<string, unknown> = {
    schedulerConfig: packing,
    addons: ["dns"],
    controllers: ["ttl"],
    timerOverrides: ["podEviction=9s"],
    clientRateLimits: ["upstream"],
    nodeResources: ["example.com/gpu=2"],
  };
  const byValue: Record<string, unknown> = {
    "<n>": 5,
    "<port>": 8080,
    "<version>": "1.34",
    "<cpus>": "500m",
    "<size>": "2Gi",
    "<duration>": "5m",
    "<names>": ["a"],
  };
  return value === undefined ? true : byName[name] ?? choices?.at(-1) ?? byValue[value] ?? "/a";
}

Deno.test("every cluster option takes effect, and identically whether passed to Cluster.up or set in a config file", async () => {
  const plain = await requestOf({});
  for (const [name, flag] of Object.entries<Flag>(clusterOptions)) {
    const options = { [name]: sampleOf(name, flag) };
    const text = JSON.stringify({ apiVersion: "sauropod.dev/v1alpha1", kind: "Cluster", ...options });
    const read = { file: "a.json", configuration: readConfiguration(utf8(text), "a.json", configurableFlags) };
    const { output: _, ...given } = defaultValues(configurableFlags);
    const fromProgram = await requestOf(options);
    assert.notDeepEqual(fromProgram, plain, name);
    // The gates of a file are checked as it is read, and the sample is not a real one.
    if (name === "featureGates") continue;
    const fromFile = await upRequestOf(resolveConfiguration({ given, sources: new Map() }, read, () => {}), () => {});
    assert.deepEqual(omitUndefined(fromProgram), omitUndefined(fromFile), name);
  }
});

Deno.test("Cluster.up accepts numeric sizes and earlier releases' nested options as equivalents of today's options", async () => {
  assert.deepEqual(
    await requestOf({
      nodeCpus: 500,
      nodeMemory: 2 ** 31,
      apiServer: { auditPolicyFile: "/$a", eventTtlMs: 1_500, oidc: { issuerUrl: "https://a" } },
      store: { url: "etcd://a:1", caFile: "/ca", certFile: undefined },
      storeOptions: { quotaBackendBytes: "5" },
      addOns: ["dns"],
      moreAddOns: ["metrics"],
    }),
    await requestOf({
      nodeCpus: "500m",
      nodeMemory: "2Gi",
      auditPolicy: "/$a",
      eventTtl: "1500ms",
      oidcIssuerUrl: "https://a",
      store: "etcd://a:1",
      storeCacert: "/ca",
      quotaBackendBytes: 5,
      addons: ["none", "dns", "metrics"],
    }),
  );
});

Deno.test("Cluster.up refuses an option that is unknown, mistyped or without effect", async () => {
  const node = { isHollow: false, labels: {}, taints: [] };
  const refused: [object, RegExp][] = [
    [{ worker: 1 }, /worker is unknown; did you mean workers\?/],
    [{ output: "json" }, /output is unknown/],
    [{ apiServer: { encryptSecret: true } }, /apiServer.encryptSecret is unknown/],
    [{ apiServer: true }, /apiServer is unknown/],
    [{ nodes: [{ ...node, label: {} }] }, /nodes\[0\].label is unknown/],
    [{ encryptSecrets: "yes" }, /encryptSecrets must be true or false, not "yes"/],
    [{ workers: null }, /workers must be a number, not null/],
    [{ workers: 1.5 }, /workers \(--workers\) is 1.5/],
    [{ kubernetesVersion: 1.4 }, /kubernetesVersion must be a string/],
    [{ timers: "fats" }, /Did you mean fast\?/],
    [{ nodeCpus: 2 }, /from 10m/],
    [{ auditPolicy: "/a", apiServer: { auditPolicyFile: "/b" } }, /auditPolicy is given under two names/],
    [{ workers: 1, nodes: [node, node] }, /nodes lists 2/],
    [
      { hollowNodes: 1, nodes: [{ ...node, isHollow: true, options: { reservedCpuMillis: 32_000 } }] },
      /reserve all of its CPU/,
    ],
    [{ storeCacert: "/a" }, /--store-cacert goes with --store/],
    [{ oidcClientId: "a" }, /--oidc-client-id goes with --oidc-issuer-url/],
    [{ minWorkers: 1 }, /--min-workers goes with --max-workers/],
    [{ criSocket: "/a", runtime: "hollow" }, /--cri-socket goes with --runtime cri/],
  ];
  for (const [options, message] of refused) await assert.rejects(requestOf(options).then(checkRequest), message);
});

Deno.test("the APIs that start simulated and envtest clusters reject unknown options, and options that would have no effect", async () => {
  const sim = (options: object) => startSimCluster({ seed: 1, ...options });
  await assert.rejects(sim({ worker: 1 }), /worker is unknown/);
  await assert.rejects(sim({ encryptSecrets: true }), /encryptSecrets would have no effect here/);
  await assert.rejects(startEnvtest(Object({ version: "1.34" })), /version is unknown/);
});
