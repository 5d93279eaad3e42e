import assert from "node:assert/strict";
import { createCluster, removeCluster, resumeCluster } from "./bring_up.ts";
import { cliPlatform } from "../../host/access/tool_platform.ts";
import type { UpRequest } from "./provision.ts";
import { withLock } from "../../system/mod.ts";
import { ScratchHome } from "../../testing.ts";

const request: UpRequest = {
  name: "a",
  controlPlanes: 1,
  workers: 1,
  runtime: "hollow",
  hollowNodes: 0,
  timers: "fast",
  port: undefined,
};
const options = { waitMs: 60_000, onProgress: () => {}, retain: false, mergeKubeconfig: false };
const stopped = {
  "a/cluster.json": JSON.stringify({ ...request, version: 1, clusterId: "c", slice: 64, port: 1 }),
  "a/pki/sa.key": "key",
  "a/volumes/claim/data": "precious",
};

Deno.test("createCluster() leaves the cluster of that name alone when it rejects a duplicate name or invalid options", async () => {
  using home = new ScratchHome(stopped);
  const refusals: readonly [Partial<UpRequest>, RegExp][] = [
    [{}, /already exists/],
    [{ controlPlanes: 2 }, /even number/],
    [{ evictionHard: "soon" }, /--eviction-hard/],
    [{ listen: "127.0.0.1" }, /Invalid --listen/],
  ];
  for (const [change, reason] of refusals) {
    await assert.rejects(createCluster({ ...request, ...change }, options, cliPlatform()), reason);
    assert.deepEqual(home.files(), stopped);
  }
});

Deno.test("createCluster() refuses to overwrite a cluster whose cluster.json is corrupt or missing", async () => {
  const { "a/cluster.json": _, ...lost } = stopped;
  for (const files of [lost, { ...lost, "a/cluster.json": "{" }]) {
    using home = new ScratchHome(files);
    await assert.rejects(createCluster(request, options, cliPlatform()), /already exists/);
    assert.deepEqual(home.files(), files);
    await removeCluster("a", cliPlatform());
    assert.deepEqual(home.files(), {});
  }
});

Deno.test("createCluster() and removeCluster() do not touch a directory that is not a cluster's", async () => {
  const files = { "a/thesis.tex": "mine", "a/cluster.json": '{"my": "config"}', "a/creation.json": "{}" };
  using home = new ScratchHome(files);
  await assert.rejects(createCluster(request, options, cliPlatform()), /not the directory of a cluster/);
  await assert.rejects(removeCluster("a", cliPlatform()), /not the directory of a cluster/);
  assert.deepEqual(home.files(), files);
});

Deno.test("createCluster() removes the new cluster's directory when a later creation step fails", async () => {
  using home = new ScratchHome({});
  const seed = () => Promise.reject(new Error("no seed"));
  await assert.rejects(createCluster(request, { ...options, seed }, cliPlatform()), /no seed/);
  assert.deepEqual(home.files(), { "slices.lock": "" });
});

Deno.test("resumeCluster() refuses to start a cluster whose creation failed before its initial data was written", async () => {
  using _home = new ScratchHome({});
  const seed = () => Promise.reject(new Error("no seed"));
  await assert.rejects(createCluster(request, { ...options, seed, retain: true }, cliPlatform()), /no seed/);
  await assert.rejects(resumeCluster("a", options, cliPlatform()), /interrupted before it could run/);
  // The name is free for the repeated command.
  await assert.rejects(createCluster(request, { ...options, seed }, cliPlatform()), /no seed/);
});

Deno.test("removeCluster() keeps the context of another home's cluster (same name, other SAUROPOD_HOME) in the kubeconfig", async () => {
  const kubeconfig = `clusters:
- name: sauropod-a
  cluster: {server: "https://127.0.0.1:2", certificate-authority-data: ${btoa("theirs")}}
`;
  using home = new ScratchHome({ ...stopped, "a/pki/ca.crt": "ours", kubeconfig });
  await removeCluster("a", cliPlatform());
  assert.deepEqual(home.files(), { kubeconfig });
});

Deno.test("a renamed copy of a cluster's directory cannot be started, removed or overwritten", async () => {
  const copy = Object.entries(stopped).map(([path, text]) => [path.replace("a/", "copy/"), text]);
  const files = { ...stopped, ...Object.fromEntries(copy) };
  using home = new ScratchHome(files);
  const reason = /copy\/cluster.json belongs to cluster "a"/;
  await assert.rejects(resumeCluster("copy", options, cliPlatform()), reason);
  await assert.rejects(removeCluster("copy", cliPlatform()), reason);
  await assert.rejects(createCluster({ ...request, name: "copy" }, options, cliPlatform()), /left alone/);
  assert.deepEqual(home.files(), files);
});

Deno.test("resumeCluster() reports a corrupt cluster file by name, and removeCluster() still removes the cluster", async () => {
  for (
    const [file, reason] of [["creation.json", /Cannot read .*creation.json/], ["pki/a.crt", /pki\/a.crt/]] as const
  ) {
    using home = new ScratchHome({ ...stopped, [`a/${file}`]: "damaged" });
    await assert.rejects(resumeCluster("a", options, cliPlatform()), reason);
    await removeCluster("a", cliPlatform());
    assert.deepEqual(home.files(), {});
  }
});

Deno.test("removeCluster() removes the temporary revision file of a killed restore, but not of a running one", async () => {
  const kept = { ".revision": "1", ".revision.lock": "", ".revision.mine.tmp": "" };
  const all = { ...kept, ".revision.0123abcd.tmp": "2" };
  using home = new ScratchHome({ ...stopped, ...all });
  await withLock(`${home.path}/.revision.lock`, () => removeCluster("a", cliPlatform()));
  assert.deepEqual(home.files(), all);
  await removeCluster("a", cliPlatform());
  assert.deepEqual(home.files(), kept);
});
