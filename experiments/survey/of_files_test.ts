import assert from "node:assert/strict";
import { manifestText, objectOf, zonedNodes } from "../../tests/kit/objects.ts";
import { benchOn } from "../bench/test_cluster.ts";
import { capacityText } from "../capacity/report/text.ts";
import { experimentFormat } from "../engine/experiment_file/fields.ts";
import { readExperiment } from "../engine/experiment_file/read.ts";
import { Scratch } from "../input/dumps/test_layouts.ts";
import { withMetadata } from "../model/helm/testing.ts";
import { ofKind } from "../objects/objects.ts";
import { survey, type SurveyOptions } from "./of_files.ts";
import { app, disk, service, withDisk } from "./testing.ts";

const defaults: SurveyOptions = {
  paths: [],
  controlPlanes: 3,
  workers: 3,
  zones: 3,
  timers: "upstream",
  out: ".",
  seed: 1,
  only: ["installation"],
  signal: new AbortController().signal,
  onProgress() {},
};

Deno.test("survey() refuses options that contradict each other before it reads anything", async () => {
  const cases: [Partial<SurveyOptions>, RegExp][] = [
    [{ paths: ["-"], cluster: { file: "-" } }, /Only one of -f and --cluster/],
    [{ cluster: { file: "absent.yaml" }, namespace: "shop" }, /--namespace needs -f/],
  ];
  for (const [options, message] of cases) await assert.rejects(survey({ ...defaults, ...options }), message);
});

Deno.test("the experiment of a dump's finding has one control plane, and a path relative to --out", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const file = `${directory}/dump.yaml`;
    await Deno.writeTextFile(file, manifestText([...zonedNodes(3), ...app({ unready: 2 }), service()]));
    const { findings } = await survey({ ...defaults, cluster: { file }, out: `${directory}/out` });
    assert.match(findings[0]?.experiment.text ?? "", /controlPlanes: 1\n.*from: \.\.\/dump.yaml\n/s);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a usage error carries the remarks about the cluster, since there is no report", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const file = `${directory}/dump.yaml`;
    const path = `${directory}/app.yaml`;
    await Deno.writeTextFile(file, manifestText(zonedNodes(3)));
    await Deno.writeTextFile(path, manifestText(app({ cpu: 9 }).slice(0, 1)));
    const options = { ...defaults, paths: [path], only: ["nonsense"] };
    await assert.rejects(survey(options), /nonsense/);
    await assert.rejects(survey({ ...options, cluster: { file } }), {
      message: /nonsense/,
      hint: /deployment\/web does not get all its pods/,
    });
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("a remark is a finding of the object that it is about, also if its sentence does not name that", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const file = `${directory}/dump.yaml`;
    const path = `${directory}/app.yaml`;
    const far = service({ clusterIP: "172.31.0.9" }, "far");
    await Deno.writeTextFile(file, manifestText([...zonedNodes(3), service({ clusterIP: "10.96.0.9" }, "old")]));
    await Deno.writeTextFile(path, manifestText([...app().slice(0, 1), far]));
    const { findings } = await survey({ ...defaults, paths: [path], cluster: { file } });
    const blamed = findings.filter(({ cause }) => cause === "update incomplete").map(({ object }) => object);
    assert.deepEqual(blamed, ["service/far"]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "2Gi" } },
  storageClassName: "d",
};
/** Each of these has an immutable field in which a made-up stand-in would differ. */
const neededByRunningPods: Record<string, { readonly pod: object; readonly objects: readonly object[] }> = {
  Secret: {
    pod: { volumes: [{ name: "v", secret: { secretName: "tls", items: [{ key: "old", path: "old" }] } }] },
    objects: [objectOf("v1", "Secret", "tls", {
      type: "kubernetes.io/tls",
      immutable: true,
      stringData: { "tls.crt": "a", "tls.key": "b" },
    })],
  },
  "Secret with a token": {
    pod: { volumes: [{ name: "v", secret: { secretName: "token" } }] },
    objects: [
      objectOf("v1", "ServiceAccount", "robot"),
      objectOf("v1", "Secret", "token", {
        metadata: { annotations: { "kubernetes.io/service-account.name": "robot" } },
        type: "kubernetes.io/service-account-token",
      }),
    ],
  },
  RuntimeClass: {
    pod: { runtimeClassName: "sandbox" },
    objects: [objectOf("node.k8s.io/v1", "RuntimeClass", "sandbox", { handler: "runsc" })],
  },
  PersistentVolumeClaim: {
    pod: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] },
    objects: [
      objectOf("storage.k8s.io/v1", "StorageClass", "d", { provisioner: "ebs.csi.aws.com", reclaimPolicy: "Retain" }),
      objectOf("v1", "PersistentVolumeClaim", "data", { spec: claimSpec }),
    ],
  },
};

for (const [kind, { pod, objects }] of Object.entries(neededByRunningPods)) {
  Deno.test(`an update may have a ${kind} that running pods need, and that the dump lacks`, async () => {
    using scratch = new Scratch();
    const running = app({ on: ["n0"], pod });
    const file = scratch.write(manifestText([...zonedNodes(3), ...running]));
    const path = scratch.write(manifestText([...objects, ...running.slice(0, 1)]));
    const { coverage, findings } = await survey({ ...defaults, paths: [path], cluster: { file } });
    assert.deepEqual([coverage.judged, findings.filter(({ severity }) => severity === "error")], [
      ["deployment/web"],
      [],
    ]);

    const text = JSON.stringify({
      ...experimentFormat,
      cluster: { from: file, manifests: [path] },
      steps: [{ sleep: "1s" }],
    });
    const restored = (await readExperiment(text, "the test")).variants[0]?.cluster?.restored ?? [];
    const [standIn] = ofKind(restored.map(({ object }) => object), kind.replace(/ .*/, ""));
    assert.match(JSON.stringify(standIn), /kubernetes\.io\/(tls|service-account-token)|runsc|2Gi/);
  });
}

Deno.test("a running workload is judged, although the manifests' RuntimeClass selects no node", async () => {
  using scratch = new Scratch();
  const running = app({ on: ["n0"], pod: { runtimeClassName: "sandbox" } });
  const fields = { handler: "runsc", scheduling: { nodeSelector: { sandbox: "true" } } };
  const sandbox = objectOf("node.k8s.io/v1", "RuntimeClass", "sandbox", fields);
  const file = scratch.write(manifestText([...zonedNodes(3), ...running]));
  const path = scratch.write(manifestText([sandbox, ...running.slice(0, 1)]));
  const { coverage } = await survey({ ...defaults, paths: [path], cluster: { file } });
  assert.deepEqual(coverage.judged, ["deployment/web"]);
});

Deno.test("a ready pod keeps its disk when a dump is restored, although an unready one on another node has it too", async () => {
  using scratch = new Scratch();
  const [deployment = {}, first = {}, second = {}] = app({ ...withDisk, on: ["n0", "n1"] });
  const unready = { ...first, status: { phase: "Running", conditions: [{ type: "Ready", status: "False" }] } };
  const [claim = {}] = disk();
  const spec = { ...claimSpec, volumeName: "absent" };
  const file = scratch.write(manifestText([...zonedNodes(3), deployment, unready, second, { ...claim, spec }]));
  const path = scratch.write(manifestText(app({ name: "other" }).slice(0, 1)));
  const { coverage } = await survey({ ...defaults, paths: [path], cluster: { file } });
  assert.deepEqual(coverage.judged, ["deployment/other"]);
});

Deno.test("--only with a workload keeps the findings on the release, and drops those on another workload alone", async () => {
  using scratch = new Scratch();
  const file = scratch.write(manifestText([...zonedNodes(3), service({ clusterIP: "10.96.0.9" }, "old")]));
  async function blamedWith(...others: object[]): Promise<string[]> {
    const path = scratch.write(manifestText([...others, ...app().slice(0, 1)]));
    const only = ["installation", "deployment/web"];
    const { findings } = await survey({ ...defaults, paths: [path], cluster: { file }, only });
    return findings.filter(({ cause }) => cause === "update incomplete").map(({ object }) => object);
  }
  assert.deepEqual(await blamedWith(service({ clusterIP: "172.31.0.9" }, "far")), ["service/far"]);
  assert.deepEqual(await blamedWith(...app({ name: "other", pod: { schedulerName: "absent" } }).slice(0, 1)), []);
});

Deno.test("a finding on the release does not bring along those of the workload under which it is listed", async () => {
  using scratch = new Scratch();
  const file = scratch.write(manifestText(zonedNodes(3)));
  const gated = app({ name: "a", pod: { schedulingGates: [{ name: "wait" }] } }).slice(0, 1);
  const misspelt = (name: string) => app({ name }).slice(0, 1).map((each) => ({ ...each, colour: "red" }));
  const path = scratch.write(manifestText([...gated.map((each) => ({ ...each, colour: "red" })), ...misspelt("web")]));
  const { findings } = await survey({
    ...defaults,
    paths: [path],
    cluster: { file },
    only: ["installation", "deployment/web"],
  });
  const [finding] = findings.filter(({ cause }) => cause === "update incomplete");
  assert.equal(finding?.object, "deployment/a");
  assert.match(finding.explanation, /^Unknown fields/);
  assert.doesNotMatch(finding.explanation, /Gates/);
});

Deno.test("a claim that Helm may delete is a finding of its own, whichever losses and objects are selected", async () => {
  using scratch = new Scratch();
  const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
  const [web = {}, ...pods] = app();
  const [claim = {}, volume = {}] = disk();
  const [cache = {}, ofCache = {}] = disk("ReadWriteOnce", {}, "cache");
  const installed = [web, claim, cache].map((each) => withMetadata(each, { labels, annotations }));
  const file = scratch.write(manifestText([...zonedNodes(3), ...installed, ...pods, volume, ofCache]));
  const path = scratch.write(manifestText([withMetadata(web, { labels })]));
  for (const only of [["installation"], ["drain", "n2"], ["node", "n2", "deployment/web"]]) {
    const { findings, overview } = await survey({ ...defaults, paths: [path], cluster: { file }, only });
    const blamed = findings.filter(({ cause }) => cause === "update incomplete").map(({ object }) => object);
    assert.deepEqual(blamed.sort(), ["persistentvolumeclaim/cache", "persistentvolumeclaim/data"], `${only}`);
    assert.deepEqual([...overview.risks.values()], ["lost data", "lost data"]);
  }
  const outcome = await benchOn([...zonedNodes(3), ...installed, ...pods, volume, ofCache], { add: [path] });
  assert.match(capacityText(outcome.report), /^Unknown\. The update may delete these claims[^]*\/data\./);
});

Deno.test("a running workload whose claim is being deleted is an error, although no other node could take its pod", async () => {
  using scratch = new Scratch();
  const [claim = {}, volume = {}] = disk();
  async function errorsWith(metadata: object): Promise<string[]> {
    const file = scratch.write(
      manifestText([...zonedNodes(1), ...app({ ...withDisk, on: ["n0"] }), withMetadata(claim, metadata), volume]),
    );
    const { findings } = await survey({ ...defaults, cluster: { file }, only: ["drain", "data-not-persistent"] });
    return findings.map(({ severity, object }) => `${severity}: ${object}`);
  }
  assert.deepEqual(await errorsWith({ deletionTimestamp: "2026-01-01T00:00:00Z" }), ["error: deployment/web"]);
  assert.deepEqual(await errorsWith({}), []);
});

Deno.test("a terminating claim that an updated workload mounts is a finding of that claim", async () => {
  using scratch = new Scratch();
  const [claim = {}, volume = {}] = disk("ReadWriteMany");
  const ending = withMetadata(claim, { deletionTimestamp: "2026-01-01T00:00:00Z" });
  const [web = {}, ...pods] = app({ ...withDisk, on: ["n0"] });
  const present = { ...web, status: { replicas: 1, updatedReplicas: 1 } };
  const file = scratch.write(manifestText([...zonedNodes(3), present, ...pods, ending, volume]));
  const path = scratch.write(manifestText([...app({ name: "a" }).slice(0, 1), web]));
  const { findings, overview } = await survey({ ...defaults, paths: [path], cluster: { file } });
  const blamed = findings.filter(({ cause }) => cause === "update incomplete").map(({ object }) => object);
  assert.deepEqual(blamed, ["persistentvolumeclaim/data"]);
  assert.deepEqual([...overview.risks.values()], ["lost data"]);
});

Deno.test("a disk that an old pod may hold puts the update at risk, and not the data", async () => {
  using scratch = new Scratch();
  const [claim = {}, volume = {}] = disk();
  const file = scratch.write(manifestText([...zonedNodes(6), ...app({ ...withDisk, on: ["n0"] }), claim, volume]));
  const path = scratch.write(manifestText([claim, ...app({ ...withDisk, on: ["n0"], cpu: 2 }).slice(0, 1)]));
  const { overview } = await survey({ ...defaults, paths: [path], cluster: { file } });
  assert.deepEqual([...overview.risks.values()], ["failed update"]);
});
