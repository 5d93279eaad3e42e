import assert from "node:assert/strict";
import { deployment, manifestText, objectOf } from "../kit/objects.ts";
import { runCli } from "../recorded/run.ts";
import { examples, run, runWith, withManifest } from "./virtual_experiment.ts";

const small = { controlPlanes: 1, workers: 2 };
const service = (spec: object = {}) =>
  objectOf("v1", "Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 8080 }], ...spec } });
const webhook = (group: string, resource: string) =>
  objectOf("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "opa", {
    webhooks: [{
      name: "opa.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig: { service: { name: "opa", namespace: "default" } },
      rules: [{ apiGroups: [group], apiVersions: ["v1"], operations: ["CREATE"], resources: [resource] }],
    }],
  });
const policy = (app: string, ingress: object[]) =>
  objectOf("networking.k8s.io/v1", "NetworkPolicy", "p", { spec: { podSelector: { matchLabels: { app } }, ingress } });

/** Returns the verdict and the codes of the doubts, for requests to the Service `web`. */
async function outcomeOf(objects: readonly object[], fields: object = {}): Promise<string> {
  const { verdict, doubts } = await runWith(objects, (file) => ({
    cluster: { ...small, manifests: [file] },
    traffic: [{ service: "web", rate: "5rps" }],
    steps: [{ restart: "deployment/web" }, { sleep: "3s" }],
    expect: { outage: "60s" },
    ...fields,
  }));
  return [verdict, ...new Set(doubts.map(({ code }) => code))].join(" ");
}

Deno.test("an assumption about the manifests changes the verdict only if it touches the traffic", async () => {
  const gates = { readinessGates: [{ conditionType: "example.com/a" }] };
  const web = [deployment("web"), service()];
  const untouched = [
    webhook("example.com", "widgets"),
    objectOf("example.com/v1", "Widget", "a"),
    deployment("other", { ...gates, schedulerName: "mine", serviceAccountName: "absent" }),
    policy("web", [{}]),
  ];
  assert.equal(await outcomeOf([...web, ...untouched]), "green");
  const cases = {
    "webhook-left-out": [...web, webhook("", "pods")],
    "gates-opened": [deployment("web", gates), service()],
    "scheduler-replaced": [deployment("web", { schedulerName: "mine" }), service()],
    "network-policy-ignored": [...web, policy("web", [])],
    "traffic-policy-untested": [deployment("web"), service({ internalTrafficPolicy: "Local" })],
  };
  for (const [code, objects] of Object.entries(cases)) assert.equal(await outcomeOf(objects), `inconclusive ${code}`);
  assert.equal(await outcomeOf(cases["gates-opened"], { accept: "gates-opened" }), "green gates-opened");
  const afterApplying = (object: object) => withManifest([object], (apply) => outcomeOf(web, { steps: [{ apply }] }));
  assert.equal(await afterApplying(policy("web", [{}])), "inconclusive network-policy-ignored");
  assert.equal(await afterApplying(policy("other", [])), "green");
});

Deno.test("a dead webhook and an expired certificate leave the API's figures inconclusive in virtual time", async () => {
  const codesAfter = async (step: object) => {
    const traffic = [{ api: true, rate: "2rps" }];
    const report = await run({ cluster: small, traffic, steps: [step, { settle: "1s" }], expect: { outage: "1s" } });
    return [report.verdict, ...report.doubts.map(({ code }) => code)];
  };
  assert.deepEqual(await withManifest([webhook("", "configmaps"), service()], (apply) => codesAfter({ apply })), [
    "inconclusive",
    "webhook-left-out",
  ]);
  assert.deepEqual(await codesAfter({ clock: "apiserver", by: "9000h", for: "1s" }), [
    "inconclusive",
    "certificates-not-simulated",
  ]);
});

Deno.test("a claim without a class stays with its lost node, and one of the class standard is in doubt if it moves", async () => {
  const outcomeWith = (spec: object) =>
    outcomeOf([
      objectOf("v1", "PersistentVolumeClaim", "data", {
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...spec },
      }),
      deployment("web", { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }),
      service(),
    ], { steps: [{ kill: "node-of/deployment/web" }] });
  assert.equal(await outcomeWith({}), "red");
  assert.equal(await outcomeWith({ storageClassName: "standard" }), "inconclusive volume-followed-pod");
  assert.equal(await outcomeWith({ accessModes: ["ReadWriteMany"] }), "green");
});

Deno.test("an outage that ends during the last settle has ended", async () => {
  const steps = [{ delete: "pod-of/service/web", gracePeriod: "0s" }, { settle: "30s" }];
  assert.equal(await outcomeOf([deployment("web"), service()], { containers: { start: "5s" }, steps }), "green");
});

Deno.test("each command exits with 4 for a doubt, with 0 once its code is accepted, and with 2 for an unknown code", async () => {
  await using stack = new AsyncDisposableStack();
  const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  const files = {
    "web.yaml": manifestText([deployment("web", { schedulerName: "mine" }), service()]),
    "a.yaml": "apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\ncluster: { workers: 1, manifests: [web.yaml] }\n" +
      "traffic: [{ service: web }]\nsteps: [{ restart: deployment/web }]\nexpect: { outage: 60s }",
    "db.yaml": manifestText([objectOf("postgresql.cnpg.io/v1", "Cluster", "pg")]),
    "jobs.csv": "cpu,duration,time_limit\n1,10,20\n1,5,30",
  };
  for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${directory}/${name}`, text);
  const commands = {
    "scheduler-replaced": ["chaos", "run", "a.yaml", "--virtual"],
    "workload-not-judged": [
      "chaos",
      "survey",
      "--only=node",
      "-f",
      `${examples}experiments/shop.yaml`,
      "-f",
      "db.yaml",
    ],
    "column-not-read": ["bench", "jobs.csv", "--virtual", "--nodes=1"],
  };
  for (const [code, args] of Object.entries(commands)) {
    const cli = (...more: string[]) => runCli([...args, "--out=out", ...more], directory);
    const { exitCode, stdout } = await cli("--accept", "fault-missed");
    assert.deepEqual([exitCode, stdout.includes(`--accept ${code}`)], [4, true], stdout);
    assert.match(await Deno.readTextFile(`${directory}/out/junit.xml`), /<failure message="inconclusive/);
    assert.equal((await cli("--accept", `fault-missed,${code}`)).exitCode, 0, code);
    assert.equal((await cli("--accept", `${code}x`)).exitCode, 2, code);
  }
});
