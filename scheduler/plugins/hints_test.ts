/** A wrong queueing hint only delays a pod until the next flush, so tests that wait for the pod do not notice it. */
import assert from "node:assert/strict";
import type { Node, Pod, PodSpec } from "../../api/gen/types.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { selectNode } from "../core/cycle.ts";
import { SchedulingQueue } from "../core/queue.ts";
import { ClusterView } from "../core/view.ts";
import { createFastEvaluator } from "../hot/evaluator.ts";
import * as limits from "../limits.ts";
import { choose, node, pod } from "../testing.ts";
import { defaultProfile } from "./mod.ts";

const term = { topologyKey: "zone", labelSelector: { matchLabels: { app: "a" } } };
const required = { requiredDuringSchedulingIgnoredDuringExecution: [term] };

/** Each plug-in has a spec that makes it reject pods in the generated clusters. */
const specs: Readonly<Record<string, readonly [Partial<PodSpec>, ...Partial<PodSpec>[]]>> = {
  NodeResourcesFit: [{ overhead: { cpu: "1" } }],
  NodeUnschedulable: [{ tolerations: [{ key: "t", operator: "Exists" }] }],
  TaintToleration: [{}],
  NodeAffinity: [{ nodeSelector: { zone: "x" } }],
  NodePorts: [{ containers: [{ name: "c", ports: [{ containerPort: 80, hostPort: 80 }] }] }],
  VolumeRestrictions: [{ volumes: [{ name: "v", gcePersistentDisk: { pdName: "disk" } }] }],
  InterPodAffinity: [{ affinity: { podAffinity: required } }, { affinity: { podAntiAffinity: required } }],
  PodTopologySpread: [{ topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] }],
};

function drawNode(random: Prng, name: string): Node {
  return node(name, {
    labels: { zone: choose(random, ["x", "y"]) },
    allocatable: { cpu: choose(random, ["1", "2", "4"]) },
    taints: random.int(4) === 0 ? [{ key: "t", effect: "NoSchedule" }] : [],
    unschedulable: random.int(4) === 0,
  });
}

/** Returns a function that adds, updates or removes one node or bound pod, and describes the change. */
function changesOf(view: ClusterView, random: Prng, drawSpec: () => Partial<PodSpec>): () => string {
  const nodes = new Map<string, Node>();
  const pods = new Map<string, { readonly spec: Partial<PodSpec>; readonly object: Pod }>();
  return () => {
    const nodeName = `n${random.int(2)}`;
    if (random.int(3) === 0) {
      if (random.int(8) === 0 && nodes.delete(nodeName)) {
        view.removeNode(nodeName, 0);
        return "a node was removed";
      }
      const next = drawNode(random, nodeName);
      view.setNode(nodes.get(nodeName), next, 0);
      nodes.set(nodeName, next);
      return "a node was set";
    }
    const name = `p${random.int(3)}`;
    const old = pods.get(name);
    if (old !== undefined && random.int(2) === 0) {
      view.removePod(old.object, 0);
      pods.delete(name);
      return "a pod was removed";
    }
    const spec = old?.spec ?? { ...drawSpec(), nodeName };
    const requests = { cpu: choose(random, ["0", "1"]) };
    const object = pod(name, { spec, requests, labels: { app: choose(random, ["a", "a", "b"]) } });
    view.setPod(old?.object, object, 0);
    pods.set(name, { spec, object });
    return old === undefined ? "a pod was added" : "a pod was relabelled or resized";
  };
}

for (const [plugin, choices] of Object.entries(specs)) {
  Deno.test(`a pod that ${plugin} has rejected is woken by each change after which it fits`, () => {
    const random = prng(1);
    const deps = { evaluator: createFastEvaluator(defaultProfile), random };
    const helps = defaultProfile.helps.bind(defaultProfile);
    const queue = new SchedulingQueue(limits, { gate: () => null, rank: () => 0, helps }, 0);
    const view = new ClusterView(queue, () => true, { unreadable: () => assert.fail() });
    const change = changesOf(view, random, () => choose(random, choices));
    let wokenToFit = 0;
    let leftAsleep = 0;
    for (let step = 0; step < 1_500; step++) {
      const waiting = pod("waiting", { spec: choose(random, choices), labels: { app: choose(random, ["a", "b"]) } });
      view.setPod(undefined, waiting, 0);
      const { info } = queue.pop(0) ?? assert.fail();
      const decide = () => selectNode(view.snapshot, info, deps, { explain: 0 });
      const before = decide();
      if (!before.ok) queue.unschedulable(info.uid, before.plugins, 0);
      const what = change();
      if (!before.ok && before.plugins.includes(plugin)) {
        const isAsleep = queue.get(info.uid)?.place === "unschedulable";
        const fits = decide().ok;
        assert.ok(!(fits && isAsleep), `step ${step}: ${what}, after "${before.message}"`);
        if (fits) wokenToFit++;
        if (isAsleep) leftAsleep++;
      }
      view.removePod(waiting, 0);
    }
    assert.ok(wokenToFit >= 10 && leftAsleep >= 10, `${wokenToFit} were woken to fit, and ${leftAsleep} left asleep`);
  });
}
