import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { createTestKeys } from "../../cluster/compat/envtest/mod.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { DataHistory } from "./data_history.ts";
import { operatorUser } from "./injector.ts";
import { differenceText } from "./report.ts";
import { runScenario } from "./run.ts";
import { type ClusterState, diffStates, type IgnoreRule, maskKeyOf, stateOf } from "./state.ts";

function statesOf(steps: Json[][], ignored: IgnoreRule[] = []): ClusterState[] {
  const history = new DataHistory();
  return steps.map((objects) => {
    const state = stateOf(objects, ignored, history);
    history.endStep(objects);
    return state;
  });
}

/** At each start, this operator needs a free lock, and replaces its claim. It renews the lock and a heartbeat forever. */
const operator = `
const { clusters: [{ cluster }], users: [{ user }] } = JSON.parse(Deno.readTextFileSync(Deno.env.get("KUBECONFIG")));
const [cert, key] = [atob(user["client-certificate-data"]), atob(user["client-key-data"])];
const client = Deno.createHttpClient({ caCerts: [atob(cluster["certificate-authority-data"])], cert, key });
const send = (method, path, body) => fetch(cluster.server + "/api/v1/namespaces/default/" + path, {
  client, method, headers: { "content-type": "application/json" }, body: JSON.stringify(body),
});
const pause = () => new Promise((done) => setTimeout(done, 30));
const renewed = (key) => ({ metadata: { name: "own", annotations: { [key]: String(Date.now()) } } });
const lock = () => renewed("control-plane.alpha.kubernetes.io/leader");
if (!(await send("POST", "configmaps", lock())).ok) throw new Error("the lock is held");
await send("POST", "secrets", renewed("heartbeat"));
await send("DELETE", "persistentvolumeclaims/data");
const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
while (!(await send("POST", "persistentvolumeclaims", { metadata: { name: "data" }, spec })).ok) await pause();
(await send("GET", "pods?watch=1")).text();
for (;; await pause()) await send("PUT", "configmaps/own", lock()), await send("PUT", "secrets/own", renewed("heartbeat"));
`;

Deno.test("explore comes to rest beside a renewed lock and an ignored heartbeat, and sees a claim that a restart replaced", async () => {
  const ignore = [
    { kind: "Secret" },
    ...["spec", "status", "metadata.finalizers", "metadata.creationTimestamp"].map((field) => ({ field })),
  ];
  const metadata = { namespace: "default", name: "data", uid: "00000000-0000-4000-8000-000000000000" };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata };
  const directory = await Deno.makeTempDir();
  try {
    const step = { apply: [], delete: [] };
    const { failure, crashes, story } = await runScenario(
      {
        scenario: { setup: [], steps: [step, step], ignore },
        command: [Deno.execPath(), "eval", "--no-config", operator],
        mode: "cleanup",
        keys: await createTestKeys(operatorUser),
        directory,
        restMs: 300,
        settleMs: 300,
        waitMs: 20_000,
        signal: new AbortController().signal,
      },
      [{ kind: "down", step: 2 }],
      {
        states: statesOf([[claim], [claim], [claim]], ignore),
        masked: new Set(),
        watched: new Set(["pods"]),
        pauseMs: 300,
      },
      createDenoPlatform({ component: "test", logSink() {} }),
    );
    assert.match(story.join("\n"), /^Step 2: /m);
    assert.deepEqual([failure?.step, crashes, differenceText(failure?.differences ?? [])], [
      2,
      0,
      "  PersistentVolumeClaim default/data: metadata.uid was replaced, although a run without faults keeps it",
    ]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("explore reports a replaced password, but no planned rotation, certificate or Secret of the operator's start", () => {
  // Each letter is the generated value after a step, and a dash says that there is no Secret yet.
  function losses(quiet: string, faulty: string, prefix = "", ignored: IgnoreRule[] = []): string {
    const secret = (value: string) => ({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "db" },
      data: { key: btoa(prefix + value) },
    });
    const endOf = (values: string) =>
      statesOf([...values].map((value) => value === "-" ? [] : [secret(value)]), ignored).at(-1) ?? new Map();
    const masked = new Set(diffStates(endOf(quiet), endOf(quiet.toUpperCase())).map(maskKeyOf));
    return differenceText(diffStates(endOf(quiet), endOf(faulty), masked));
  }
  assert.equal(losses("-aa", "-xy"), "  Secret db: data.key was replaced, although a run without faults keeps it");
  assert.equal(losses("-aa", "-xx"), "");
  assert.equal(losses("-ab", "-xx"), "");
  assert.equal(losses("-abb", "-xxy"), "");
  assert.equal(losses("aaa", "xxy"), "");
  assert.equal(losses("-aa", "-xy", "-----BEGIN CERTIFICATE-----"), "");
  assert.equal(losses("-aa", "-xy", "", [{ kind: "Secret", field: "data.key" }]), "");
});
