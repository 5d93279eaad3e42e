import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting, workload, zonedNodes } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { dumpText } from "../../input/mod.ts";
import { capacityText } from "./text.ts";

function adding(cluster: readonly object[], app: readonly object[], repeat = 1) {
  return benchOn(cluster, (directory) => ({ add: [`${directory}/app.yaml`], repeat }), { "app.yaml": app });
}

Deno.test("the text of --add has the answer as its first and last line, and at most 25 lines of the given width", async () => {
  const nodes = Array.from({ length: 30 }, (_, i) => node(`n${i}`, { pool: `pool-${i}` }));
  // Each workload lacks a node for another reason.
  const app = Array.from({ length: 12 }, (_, i) => {
    const resources = { limits: { [`example.com/device-${i}`]: "1" } };
    return workload("Deployment", `app-${i}`, 2, { containers: [{ name: "c", image: "app", resources }] });
  });
  const { report } = await adding(nodes, app);
  const lines = capacityText(report).split("\n");
  assert.equal(lines[0], "Does not fit. 24 pods do not fit. 0 of 24 added pods get a node. No pod is preempted.");
  assert.equal(lines.at(-1), lines[0]);
  assert.ok(lines.length <= 25, lines.join("\n"));
  assert.ok(lines.includes("- 8 more reasons why pods have no node, which --out and -o json list."));
  for (const width of [60, 80, 120]) {
    assert.deepEqual(capacityText(report, width).split("\n").filter((line) => line.length > width), []);
  }
});

Deno.test("the text of --add counts the findings for which 25 lines have no room", async () => {
  const { report } = await adding(zonedNodes(1), [workload("Deployment", "app", 1, requesting(1))]);
  const sentences = Array.from({ length: 20 }, (_, i) => `Finding ${i} has ${"many words ".repeat(15)}to it.`);
  const lines = capacityText({ ...report, capacity: report.capacity.map((each) => ({ ...each, sentences })) }).split(
    "\n",
  );
  assert.ok(lines.length > 22 && lines.length <= 25, lines.join("\n"));
  const shown = lines.filter((line) => line.includes("Finding ")).length;
  assert.ok(lines.includes(`- ${20 - shown} more findings, which --out and -o json list.`));
});

Deno.test("the text has every sentence of the summary, however narrow the terminal is", async () => {
  const { report } = await adding(zonedNodes(2), [workload("Deployment", "app", 2, requesting(0))]);
  for (const width of [10, 45, 120]) {
    const text = capacityText(report, width);
    const words = text.replace(/\s+/g, " ");
    assert.deepEqual(report.capacity[0]?.sentences.filter((each) => !words.includes(each)), []);
    assert.match(text, /^Fits\.[^]*\nFits\.[^\n]*$/);
  }
});

Deno.test("workloads that lack a node for the same reason share a line", async () => {
  const app = ["a", "b"].map((name) => workload("Deployment", name, 1, requesting(9)));
  const { report } = await adding(zonedNodes(1), app);
  assert.match(
    capacityText(report, 200),
    /^- Not placed: deployment\/a \(1 of 1 pods\), deployment\/b \(1 of 1 pods\): /m,
  );
});

Deno.test("the first line says how many placed pods request nothing, and counts no pod that stays", async () => {
  const cluster = [node("n0"), ...podsOf("Deployment", "old", ["n0"], requesting(0))];
  const sized = workload("Deployment", "sized", 1, requesting(1));
  const bare = await adding(cluster, [sized, workload("Deployment", "bare", 2, requesting(0))]);
  assert.match(capacityText(bare.report), /^Fits\..* 2 of 3 placed pods request no CPU and no memory\.\n/);
  assert.match(answerIn(bare).summary, /set the requests of deployment\/bare\./);
  assert.doesNotMatch(answerIn(await adding(cluster, [sized])).summary, /request/);
});

Deno.test("a pod that requests only a GPU is not said to fit on a full node", async () => {
  const allocatable = { cpu: "1", memory: "1Gi", pods: "9", "nvidia.com/gpu": "1" };
  const containers = [{ name: "c", image: "app", resources: { limits: { "nvidia.com/gpu": "1" } } }];
  const outcome = await adding([{ ...node("n0"), status: { allocatable } }], [
    workload("Deployment", "a", 1, { containers }),
  ]);
  assert.equal(answerIn(outcome).summary, "1 of 1 added pods get a node. No pod is preempted.");
});

Deno.test("the text of several runs opens with their worst verdict", async () => {
  const { report } = await adding(zonedNodes(1), [workload("Deployment", "app", 1, requesting(1))], 3);
  const capacity = report.capacity.map((each, i) => i === 1 ? { ...each, verdict: "unknown" as const } : each);
  assert.match(capacityText(report), /^Fits\. That is the answer of 3 of 3 runs\./);
  assert.match(capacityText({ ...report, capacity }), /^Unknown\. That is the answer of 1 of 3 runs\./);
  assert.match(capacityText({ ...report, interrupted: true }), /^Fits\..*\n- FAILED: interrupted\n/);
});

Deno.test("the text of --add names every webhook that is not run, however many findings come before", async () => {
  const rules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"] }];
  const configurations = ["a", "b", "c", "d", "e"].map((name) => ({
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name },
    webhooks: [{ name: "a.example.com", rules }],
  }));
  const { report } = await adding([node("n0"), ...configurations], [workload("Deployment", "app", 1, requesting(1))]);
  const others = Array.from({ length: 20 }, (_, i) => `Finding ${i} has ${"many words ".repeat(15)}to it.`);
  const capacity = report.capacity.map((each) => ({ ...each, sentences: [...others, ...each.sentences] }));
  const text = capacityText({ ...report, capacity });
  assert.match(text, /are not run: a, b, c, d, e\.\n- \d+ more findings/);
  assert.ok(text.split("\n").length <= 25, text);
});

Deno.test("the text says that admission policies are not checked, if a cluster may have some that the input lacks", async () => {
  const nodes = zonedNodes(2).map((each, i) => ({ ...each, metadata: { ...each.metadata, uid: `${i}` } }));
  const group = "admissionregistration.k8s.io/v1";
  const policy = objectOf(group, "ValidatingAdmissionPolicy", "p");
  const binding = objectOf(group, "ValidatingAdmissionPolicyBinding", "b", { spec: { policyName: "other" } });
  const app = [workload("Deployment", "app", 1, requesting(1))];
  const cases = [
    [dumpText(nodes), "none"],
    [dumpText(nodes, { isListed: true }), "none"],
    [dumpText([...nodes, policy]), "none of their bindings"],
    [dumpText(nodes, { isListed: true, arePoliciesListed: true }), undefined],
    [dumpText([...nodes, policy, binding]), undefined],
    [dumpText(zonedNodes(2)), undefined],
  ] as const;
  for (const [dump, expected] of cases) {
    for (const isAdded of [true, false]) {
      const options = (directory: string) => isAdded ? { add: [`${directory}/app.yaml`] } : { withoutNodes: ["n0"] };
      const { report } = await benchOn([], options, { "in.yaml": dump, "app.yaml": app });
      const line = /^Admission policies are not checked, since the input has (.*)\.$/m;
      assert.equal(line.exec(capacityText(report))?.[1], expected);
      assert.doesNotMatch(report.capacity[0]?.summary ?? "", /Admission policies/);
    }
  }
});

Deno.test("the text of --add shows four pools, and a fifth reason in place of a line that would count it", async () => {
  const app = Array.from(
    { length: 5 },
    (_, i) =>
      workload("Deployment", `app-${i}`, 1, {
        containers: [{ name: "c", image: "a", resources: { limits: { [`a.io/d${i}`]: "1" } } }],
      }),
  );
  for (const [count, more] of [[4, undefined], [5, "1"]] as const) {
    const text = capacityText(
      (await adding(Array.from({ length: count }, (_, i) => node(`n${i}`, { pool: `pool-${i}` })), app)).report,
    );
    assert.deepEqual([text.match(/^pool-/gm)?.length, /^and (\d+) more/m.exec(text)?.[1]], [4, more]);
    assert.equal(text.match(/^- Not placed: /gm)?.length, 5);
    assert.doesNotMatch(text, /more reasons| 0 more/);
  }
});

Deno.test("the headline and the table of pools may be exactly as wide as the terminal", async () => {
  const { report } = await adding(zonedNodes(3), [workload("Deployment", "app", 1, requesting(1))]);
  const lines = capacityText(report, 200).split("\n");
  for (const line of [lines.at(-1) ?? "", lines.find((each) => each.startsWith("main")) ?? ""]) {
    assert.deepEqual([line.length, line.length - 1].map((width) => capacityText(report, width).includes(`\n${line}`)), [
      true,
      false,
    ], line);
  }
});

Deno.test("the text opens with an assumed zone, and other people's pending pods last", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, storageClassName: "now" };
  const claim = objectOf("v1", "PersistentVolumeClaim", "data", { spec });
  const cluster = [
    ...zonedNodes(3),
    objectOf("storage.k8s.io/v1", "StorageClass", "now", { provisioner: "disks.example.com" }),
    objectOf("v1", "Pod", "large", { spec: requesting(999) }),
  ];
  const { report } = await adding(cluster, [
    workload("StatefulSet", "db", 1, requesting(0), { volumeClaimTemplates: [claim] }),
  ]);
  const text = capacityText(report);
  assert.match(text, /^Unknown\. .* chooses a zone [^]*data-db-0\./);
  assert.match(text, /No storage driver or kubelet runs[^]*pending before: /);
});

Deno.test("a fit says that the application has pods which are not ready", async () => {
  const web = workload("Deployment", "web", 1, requesting(1));
  async function textWith(owner: string, ready: string): Promise<string> {
    const status = { phase: "Running", conditions: [{ type: "Ready", status: ready }] };
    const pods = podsOf("Deployment", owner, ["n0"], requesting(1)).map((pod) => ({ ...pod, status }));
    return capacityText((await adding([...zonedNodes(2), web, ...pods], [web])).report);
  }
  assert.match(await textWith("web", "False"), /^Fits\.[^]*These have pods that are not ready.*: deployment\/web\./);
  assert.match(await textWith("web", "Unknown"), /not ready/);
  assert.doesNotMatch(await textWith("web", "True"), /not ready/);
  assert.doesNotMatch(await textWith("other", "False"), /not ready/);
});
