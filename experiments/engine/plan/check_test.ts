import { deepStrictEqual as equal } from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { must } from "../../../base/assert.ts";
import { readExperiment } from "../experiment_file/read.ts";
import type { System } from "../recording/rows.ts";
import { expectedCluster, problemsOf, subjectProblems } from "./check.ts";
import { firstProgramOf } from "./check_commands.ts";

const examples = fileURLToPath(new URL("../../../examples/experiments/", import.meta.url));

type Fields = Readonly<Record<string, string>>;
/** A file without an expected problem must have none. */
type Case = readonly [fields: Fields, system: System, problem?: RegExp];

async function variantOf(fields: Fields) {
  const all = { cluster: "{ workers: 2 }", traffic: "[{ api: true }]", steps: "[{ sleep: 1s }]", ...fields };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\n`);
  const text = `apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\n${lines.join("")}`;
  return must((await readExperiment(text, `${examples}a.yaml`)).variants[0], "a file has a variant");
}

async function check(cases: readonly Case[]): Promise<void> {
  const wrong: string[] = [];
  for (const [fields, system, expected = /^$/] of cases) {
    const variant = await variantOf(fields);
    const cluster = must(variant.cluster, "the file describes a cluster");
    const ofSteps = await problemsOf(variant, expectedCluster(cluster.request, system), system);
    const found = [...subjectProblems(cluster, system), ...ofSteps].join("\n");
    if (!expected.test(found)) wrong.push(`${system} ${JSON.stringify(fields)}: "${found}" is not ${expected}`);
  }
  equal(wrong, []);
}

const step = (text: string) => ({ steps: `[{ ${text} }]` });
const traffic = (text: string) => ({ traffic: `[{ ${text} }]` });
const withHello = { cluster: "{ workers: 2, manifests: [../hello.yaml] }" };
const store = { subject: "{ kind: store }", cluster: "{ controlPlanes: 3 }", ...traffic("store: true") };
const etcd = { ...store, subject: "{ kind: etcd }" };
const machines = { subject: "{ kind: machines }", cluster: "{}" };
const allInOne = { cluster: "{ allInOne: true }" };

Deno.test("traffic is refused where the subject has nothing to take it", () =>
  check([
    [traffic("store: true"), "live"],
    [traffic("store: true"), "kubernetes", /no members that a client could reach/],
    [{ ...allInOne, ...traffic("store: true") }, "live", /no members that a client could reach/],
    [traffic("controlPlane: true"), "live"],
    [machines, "live"],
    [{ ...machines, ...traffic("controlPlane: true") }, "live", /need a cluster on one machine/],
    [{ ...machines, ...traffic("lease: a") }, "live", /only traffic to the API/],
    [traffic("service: kubernetes"), "live"],
    [traffic("service: kube-dns, namespace: kube-system"), "live"],
    [traffic("service: absent"), "live", /cluster.manifests has no Service default\/absent$/],
    [{ ...withHello, ...traffic("service: absent") }, "live", /default\/absent, but default\/hello$/],
    [{ ...traffic("service: absent"), steps: "[{ sleep: 1s }, { run: [a] }]" }, "live"],
    [{ ...traffic("service: hello"), ...step("apply: ../hello.yaml") }, "live"],
    [{ ...withHello, ...traffic("service: hello, via: nodes") }, "virtual"],
    [{ ...withHello, ...traffic("service: hello, from: worker-1") }, "live"],
    [{ ...withHello, ...traffic("service: hello, from: store-1") }, "live", /not a node or a zone/],
    [{ ...withHello, ...traffic("service: hello, from: worker-1") }, "virtual", /from needs a live.*out --virtual/],
    [traffic("pod: { image: a }"), "kubernetes", /a client pod needs nodes that run containers/],
    [{ cluster: "{ workers: 0 }", ...traffic("pod: { image: a }") }, "live", /needs nodes that run containers/],
  ]));

Deno.test("a step is refused where the subject cannot take it", () =>
  check([
    [{ ...store, ...step("nemesis: 1s") }, "live"],
    [{ ...etcd, ...step("nemesis: 1s") }, "live", /needs Sauropod's store/],
    [{ ...machines, ...step("nemesis: 1s") }, "live", /needs Sauropod's store/],
    [{ ...allInOne, ...step("nemesis: 1s") }, "live", /needs Sauropod's store/],
    [step("nemesis: 1s"), "kubernetes", /needs Sauropod's store/],
    [{ ...store, ...step("partition: store-1") }, "live"],
    [{ ...store, ...step("drain: worker-1") }, "live", /a store alone has no API/],
    [{ ...etcd, steps: "[{ kill: leader }, { pause: leader }, heal]" }, "live"],
    [{ ...etcd, ...step("partition: leader") }, "live", /only be killed or paused/],
    [{ ...machines, ...step("kill: machine-of/leader") }, "live"],
    [{ ...machines, ...step("kill: [machine-of/leader, store-2]") }, "live", /can only be lost/],
    [{ ...machines, ...step("pause: machine-of/leader") }, "live", /can only be lost/],
    [step("terminate: worker-1"), "live"],
    [{ ...store, ...step("terminate: store-1") }, "live", /cannot be undone.*\(use kill\)$/],
    [step("terminate: store-1"), "live", /not a node or a zone/],
    [step("partition: store-1"), "kubernetes"],
    [step("clock: store-1, by: 1m"), "kubernetes", /no clock fault/],
    [step("kill: balancer"), "live"],
    [step("kill: balancer"), "virtual", /only a live cluster has a balancer/],
    [step("partition: [balancer, apiserver-1]"), "virtual"],
    [step("run: [a]"), "virtual", /run needs a live cluster/],
    [step("exec: pod/a, command: [a]"), "virtual", /exec needs a live cluster/],
    [step("exec: pod/a, command: [a]"), "live"],
  ]));

Deno.test("a step's targets must exist, as far as the file can tell", () =>
  check([
    [{ steps: "[{ heal: store-1 }, { resume: store-1 }, { drain: worker-2 }, { wait: node/worker-2 }]" }, "live"],
    [step("drain: store-1"), "live", /not a node or a zone/],
    [step("kill: worker-3"), "live", /worker-3/],
    [step("wait: node/worker-3"), "live", /worker-3/],
    [{ steps: "[{ wait: pod/any }, { kill: pod/app=any }, { partition: [pod/app=any, worker-1] }]" }, "live"],
    [{ ...withHello, steps: "[{ kill: node-of/deploy/hello }, { kill: one-of/deploy/hello }]" }, "live"],
    [step("kill: node-of/deploy/absent"), "live", /has no Deployment/],
    [step("kill: one-of/deploy/absent"), "live", /has no Deployment/],
    [step("restart: deploy/absent"), "live", /has no Deployment/],
    [{ ...withHello, ...step("drain: one-of/deploy/hello") }, "live", /only a fault takes one-of/],
    [step("kill: machine-of/worker-1"), "live", /needs a component of the control plane/],
    [step("kill: found/db"), "live", /targets has no db/],
    [{ targets: "{ db: { run: [a] } }", ...step("kill: found/db") }, "live"],
    [{ targets: "{ db: { run: [a] } }", ...step("drain: node-of/found/db") }, "virtual", /run needs a live/],
    [step("nemesis: 1s, on: deploy/absent"), "live", /has no Deployment/],
    [{ ...withHello, ...step("nemesis: 1s, on: deploy/hello, faults: [pause]") }, "live"],
    [{ ...withHello, ...step("nemesis: 1s, on: deploy/hello, faults: [pause]") }, "virtual", /cannot be paused/],
    [{ ...withHello, ...step("nemesis: 1s, on: deploy/hello, faults: [kill]") }, "virtual"],
    [{ ...withHello, ...step("nemesis: 1s, on: node-of/deploy/hello, faults: [pause]") }, "virtual"],
  ]));

Deno.test("a subject other than a cluster runs only live, and takes only the fields that it follows", () =>
  check([
    [store, "virtual", /^this subject only runs live/],
    [{ ...store, cluster: "{ controlPlanes: 3, timers: fast }" }, "live"],
    [{ ...store, cluster: "{ workers: 1 }" }, "live", /^subject.kind: store takes no workers$/],
    [{ ...etcd, cluster: "{ manifests: [../hello.yaml] }" }, "live", /^subject.kind: etcd takes no manifests$/m],
    [{ ...machines, cluster: "{ controlPlanes: 3 }" }, "live", /^subject.kind: machines takes no controlPlanes$/],
    [{ cluster: "{ from: ../shop-cluster.yaml }" }, "live", /^the pods of from are simulated/],
  ]));

Deno.test("firstProgramOf() names the first thing in a file that may run the user's code", async () => {
  const files: Fields[] = [
    {},
    { setup: "[{ sleep: 1s }]" },
    step("run: [a]"),
    step("exec: pod/a, command: [a]"),
    traffic("pod: { image: a }"),
    traffic("service: a, from: worker-1"),
    traffic("service: a"),
    { targets: "{ db: { run: [a] } }" },
  ];
  equal((await Promise.all(files.map(variantOf))).map(firstProgramOf), [
    undefined,
    "the field setup",
    "the step run in line 5",
    "the step exec in line 5",
    "traffic with pod in line 4",
    "traffic with from in line 4",
    undefined,
    "the field targets",
  ]);
});
