/**
 * Each seed draws a node's limit of disks, disks that pods use, and disks that are still attached without a pod. An
 * added pod with more disks must fit just if the real scheduler gives it the node. The answer may also be `unknown`.
 * The survey must doubt each installation that fails in Kubernetes.
 */
import assert from "node:assert/strict";
import type { PodSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { must } from "../../base/assert.ts";
import type { BenchOptions } from "../../experiments/bench/setup.ts";
import { runBench } from "../../experiments/bench_command.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import { readCluster } from "../../experiments/input/mod.ts";
import type { CapacityAnswer } from "../../experiments/model/answer_types.ts";
import { readForCluster } from "../../experiments/survey/release.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { hostLabel, manifestText, node, objectOf, requesting } from "../kit/objects.ts";
import { chooser } from "../kit/random.ts";
import { numberVariable, seedRange } from "../kit/seeds.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { upstreamPrograms } from "../long/upstream.ts";

const driver = "disks.example.com";
const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
const size = { storage: "1Gi" };
const metadata = { namespace: "default" };

function volumeOf(name: string): KubeObject {
  const spec = { ...common, capacity: size, csi: { driver, volumeHandle: name } };
  return objectOf("v1", "PersistentVolume", name, { spec });
}

function claimOf(name: string): KubeObject {
  const spec = { ...common, resources: { requests: size }, volumeName: name };
  return objectOf("v1", "PersistentVolumeClaim", name, { metadata, spec });
}

function attachmentOf(name: string, nodeName: string): KubeObject {
  const spec = { attacher: driver, nodeName, source: { persistentVolumeName: name } };
  return objectOf("storage.k8s.io/v1", "VolumeAttachment", name, { spec });
}

function podOf(name: string, disks: readonly string[], placement: Partial<PodSpec>): KubeObject {
  const volumes = disks.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } }));
  return objectOf("v1", "Pod", name, { metadata, spec: requesting(1, { volumes, ...placement }) });
}

interface Case {
  readonly present: readonly KubeObject[];
  readonly added: KubeObject;
}

function caseOf(seed: number): Case {
  const choose = chooser(seed);
  const name = `n${seed}`;
  const disks = (role: string, count: number) => Array.from({ length: count }, (_, i) => `${name}-${role}${i}`);
  const used = disks("used", choose(0, 1));
  const idle = disks("idle", choose(0, 1, 2));
  const own = disks("own", choose(1, 2));
  const drivers = [{ name: driver, nodeID: name, allocatable: { count: choose(2, 3) } }];
  const variant = choose("plain", "preempting", "attached");
  const attached = [...used, ...idle, ...variant === "attached" ? own.slice(0, 1) : []];
  const priority = variant === "preempting" ? { priorityClassName: "high" } : {};
  return {
    present: [
      node(name),
      objectOf("storage.k8s.io/v1", "CSINode", name, { spec: { drivers } }),
      ...[...used, ...idle, ...own].flatMap((each) => [volumeOf(each), claimOf(each)]),
      ...attached.map((each) => attachmentOf(each, name)),
      podOf(`${name}-old`, used, { nodeName: name }),
    ],
    added: podOf(`${name}-new`, own, { nodeSelector: { [hostLabel]: name }, ...priority }),
  };
}

async function ask(options: BenchOptions): Promise<CapacityAnswer> {
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  return must((await runBench(options, hooks)).capacity[0], "there is an answer");
}

testWith([...upstreamPrograms(), "kubectl"], "attached disks count towards a node's limit without a pod", async () => {
  await using cluster = await RealCluster.start({ admits: true });
  using scratch = new Scratch();
  const cases = seedRange(1, numberVariable("ATTACHMENT_SEEDS", 40)).map(caseOf);
  await cluster.settle();
  await cluster.create([objectOf("scheduling.k8s.io/v1", "PriorityClass", "high", { value: 10 })]);
  // Hundreds of requests at once can make the apiserver drop connections.
  for (const { present } of cases) await cluster.create(present);
  await cluster.settle();
  const whole = scratch.write(await cluster.dump("json", "volumeattachments"));
  const answers = new Map<string, readonly CapacityAnswer[]>();
  const dump = await readCluster({ file: whole }, { isForInstallation: true });
  const passingSurvey = new Set<string>();
  for (const { added } of cases) {
    const add = [scratch.write(manifestText([added]))];
    if (!(await readForCluster(dump, { add })).remarks?.length) passingSurvey.add(added.metadata?.name ?? "");
    answers.set(added.metadata?.name ?? "", [
      await ask({ input: whole, add }),
      await ask({ kubeconfig: cluster.kubeconfig, add }),
    ]);
  }
  await cluster.create(cases.map(({ added }) => added));
  const placed = new Set(
    (await cluster.settle()).filter(({ spec }) => spec?.nodeName).map((pod) => pod.metadata?.name),
  );
  const wrong: string[] = [];
  for (const { added } of cases) {
    const name = added.metadata?.name ?? "";
    const ofWhole = must(answers.get(name), "every case was asked");
    const expected = placed.has(name) ? "fits" : "does not fit";
    const isRight = ({ verdict }: CapacityAnswer) => verdict === expected || verdict === "unknown";
    if (!ofWhole.every(isRight)) wrong.push(`${name}: ${expected} in Kubernetes, but ${ofWhole[0]?.summary}`);
    if (passingSurvey.has(name) !== (ofWhole[0]?.verdict === "fits")) wrong.push(`${name}: the survey differs`);
  }
  assert.deepEqual(wrong, []);
  assert.equal(new Set(answers.keys().map((name) => placed.has(name))).size, 2);
});
