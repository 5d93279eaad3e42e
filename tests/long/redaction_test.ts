/** Plants a marker in each field of the input that may hold a password, and looks for it in all that is written. */
import assert from "node:assert/strict";
import { type Ran, TestHome } from "../e2e/harness.ts";
import { manifestText } from "../kit/objects.ts";
import { budget, node, service, web } from "../sim/survey/manifests.ts";

const annotated = (where: string) => ({
  "monitoring.example/check": `{"password":"marker-${where}"}`,
  "kubernetes.io/description": `marker-description-of-${where}`,
  "nginx.ingress.kubernetes.io/auth-url": `https://auth.example/marker-nginx-of-${where}`,
});

const container = {
  command: ["server", "--key=marker-command"],
  args: ["marker-argument"],
  env: [{ name: "PASSWORD", value: "marker-env" }],
  readinessProbe: {
    httpGet: {
      path: "/ready?token=marker-query",
      port: "http",
      httpHeaders: [{ name: "Key", value: "marker-header" }],
    },
  },
  livenessProbe: { httpGet: { path: "/marker-path/live", port: "http" }, periodSeconds: 2 },
  lifecycle: { postStart: { exec: { command: ["notify", "marker-hook"] } } },
};

const volumes = [
  { name: "host", hostPath: { path: "/home/marker-host-path" } },
  { name: "nfs", nfs: { server: "marker-nfs-server", path: "/marker-nfs-path" } },
  { name: "git", gitRepo: { repository: "https://user:marker-git@git.example/a" } },
  { name: "csi", csi: { driver: "a.example", volumeAttributes: { key: "marker-attribute" } } },
  { name: "flex", flexVolume: { driver: "a.example/b", options: { key: "marker-option" } } },
];

function object(apiVersion: string, kind: string, fields: object): object {
  const name = kind.toLowerCase();
  return { apiVersion, kind, metadata: { name, annotations: annotated(name) }, ...fields };
}

const backend = { service: { name: "web", port: { number: 8080 } } };
const others = [
  service(),
  budget(),
  object("v1", "Secret", { stringData: { a: "marker-secret" } }),
  object("v1", "ConfigMap", { data: { a: "marker-config" } }),
  object("v1", "ServiceAccount", {}),
  object("networking.k8s.io/v1", "Ingress", { spec: { defaultBackend: backend } }),
  object("storage.k8s.io/v1", "StorageClass", { provisioner: "a.example", parameters: { key: "marker-parameter" } }),
  object("v1", "PersistentVolume", {
    spec: {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Gi" },
      csi: { driver: "a.example", volumeHandle: "marker-handle" },
      mountOptions: ["password=marker-mount"],
    },
  }),
  object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", {
    webhooks: [{
      name: "a.b.example",
      clientConfig: { url: "https://hooks.example/marker-webhook" },
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
    }],
  }),
  object("db.example/v1", "Database", { spec: { password: "marker-custom" } }),
  object("gateway.networking.k8s.io/v1", "HTTPRoute", {
    spec: {
      rules: [{
        matches: [{ headers: [{ name: "key", value: "marker-route" }] }],
        backendRefs: [{ name: "web", port: 9999, filters: [{ requestHeaderModifier: { set: ["marker-filter"] } }] }],
      }],
    },
  }),
];

function application(annotations: Readonly<Record<string, string>> = {}): object[] {
  const changes = { annotations: { ...annotated("pod"), ...annotations }, container, pod: { volumes } };
  return [web({ ...changes, spec: { replicas: 1 } }), ...others];
}

/** Returns each marker in the files and in the command's own output, with its place. */
async function markersIn(directory: string, { stdout, stderr }: Ran): Promise<string[]> {
  const texts = [["output", stdout + stderr]];
  async function read(path: string): Promise<void> {
    if ((await Deno.stat(path)).isFile) return void texts.push([path, await Deno.readTextFile(path)]);
    for await (const { name } of Deno.readDir(path)) await read(`${path}/${name}`);
  }
  await read(directory);
  assert.ok(texts.some(([path, text]) => path?.endsWith("report.json") && text !== ""), stdout + stderr);
  return texts.flatMap(([path, text]) => (text?.match(/marker-[a-z-]+/g) ?? []).map((each) => `${path}: ${each}`));
}

/** Returns a survey's findings without the places in the input, which differ between a file and its copy. */
async function findingsIn(directory: string): Promise<string[]> {
  const report: { findings: Record<string, string>[] } = JSON.parse(
    await Deno.readTextFile(`${directory}/report.json`),
  );
  return report.findings.map(({ object, cause, severity }) => `${severity} ${object}: ${cause}`).sort();
}

Deno.test("no file of --out holds a password of the input, and the redacted copies give the same answers", async (t) => {
  await using test = await TestHome.make();
  const cluster = (stdin: string, ...args: string[]) =>
    test.cluster(args, { stdin, cwd: test.home, timeoutMs: 180_000 });

  await t.step("a survey of piped manifests, with its patches and experiments", async () => {
    const manifests = manifestText(application({ "sauropod.dev/start-time": "20s" }));
    const survey = [
      "chaos",
      "survey",
      "--only",
      "installation,rollout",
      "--workers",
      "2",
      "--zones",
      "1",
      "--control-planes",
      "1",
    ];
    const ran = await cluster(manifests, ...survey, "-f", "-", "--out", "piped");
    assert.deepEqual(await markersIn(`${test.home}/piped`, ran), []);
    const findings = await findingsIn(`${test.home}/piped`);
    assert.ok(findings.includes("error deployment/web: slow start"), findings.join("\n"));
    assert.ok(findings.some((each) => each.includes("httproute")), findings.join("\n"));
    assert.match(await Deno.readTextFile(`${test.home}/piped/report.json`), /initialDelaySeconds: 40/);
    await cluster("", ...survey, "-f", "piped/piped-manifests.yaml", "--out", "piped-again");
    assert.deepEqual(await findingsIn(`${test.home}/piped-again`), findings);
  });

  await t.step("a survey and a benchmark of a piped dump", async () => {
    const event = object("v1", "Event", { involvedObject: {}, message: "Liveness probe failed: marker-event" });
    const dump = manifestText([node("a", "zone-1", "4"), node("b", "zone-2", "4"), ...application(), event]);
    const survey = ["chaos", "survey", "--only", "loss of a", "--only", "loss of b"];
    const ran = await cluster(dump, ...survey, "--cluster", "-", "--out", "dump");
    assert.deepEqual(await markersIn(`${test.home}/dump`, ran), []);
    const findings = await findingsIn(`${test.home}/dump`);
    assert.ok(findings.includes("error deployment/web: single replica"), findings.join("\n"));
    await cluster("", ...survey, "--cluster", "dump/input/cluster.yaml", "--out", "dump-again");
    assert.deepEqual(await findingsIn(`${test.home}/dump-again`), findings);
    const bench = await cluster(dump, "bench", "-", "--without-nodes", "a", "--out", "bench");
    assert.deepEqual(await markersIn(`${test.home}/bench`, bench), []);
  });

  await t.step("an experiment with variants", async () => {
    await Deno.writeTextFile(`${test.home}/app.yaml`, manifestText(application()));
    const experiment = `apiVersion: sauropod.dev/v1alpha1
kind: Experiment
metadata: { annotations: { key: marker-metadata } }
cluster: { controlPlanes: 1, workers: 1, manifests: [app.yaml] }
traffic:
  - service: web
    path: /orders?key=marker-path
    # headers: { authorization: Bearer marker-comment }
    headers: { authorization: Bearer marker-header }
    body: |
      marker-body
steps: [{ sleep: 1s }]
vary: { traffic.0.headers.cookie: [marker-first, marker-second] }
`;
    await Deno.writeTextFile(`${test.home}/experiment.yaml`, experiment);
    const ran = await cluster("", "chaos", "run", "experiment.yaml", "--virtual", "--out", "run");
    assert.equal(ran.code, 0, ran.stdout + ran.stderr);
    assert.deepEqual(await markersIn(`${test.home}/run`, ran), []);
  });
});
