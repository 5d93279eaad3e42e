import assert from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { createFastEvaluator } from "../hot/evaluator.ts";
import { defaultProfile, plugins } from "../plugins/mod.ts";
import { node, pod, randomNode, randomPod, withRandomTerms } from "../testing.ts";
import { InstantScheduler } from "./instant_scheduler.ts";
import { emptyListers } from "./listers.ts";
import { type PodInfo, podInfo } from "./node_info.ts";
import type { Plugin } from "./plugin.ts";
import { Profile } from "./profile.ts";

const localPlugins = new Set(
  ["NodeUnschedulable", "NodeName", "TaintToleration", "NodeAffinity", "NodePorts", "NodeResourcesFit"],
);

/** Records what a scheduler does. The naive one has no local plug-ins, so each waiting pod is retried after every end. */
function world(profile: Profile, isNaive: boolean) {
  const history: string[] = [];
  const running: PodInfo[] = [];
  const counts = { attempts: 0 };
  const scheduler = new InstantScheduler([createFastEvaluator(profile)], {
    attempted: () => counts.attempts++,
    bound(info, name) {
      history.push(`${info.name} on ${name} at ${info.startedAt}`);
      running.push(info);
    },
    preempted(info) {
      history.push(`${info.name} preempted`);
      running.splice(running.findIndex(({ uid }) => uid === info.uid), 1);
    },
  }, { listers: emptyListers, trustsShapes: false, localPlugins: isNaive ? new Set() : localPlugins });
  const addNode = (added: Node) => scheduler.view.setNode(undefined, added, scheduler.now);
  const end = (index: number) => running.splice(index, 1).forEach((info) => scheduler.remove(info));
  return { scheduler, history, running, counts, addNode, end };
}

/** Without its hint, a plug-in has every pod that it rejected retried after every end. */
function withEagerHints(listed: readonly Plugin[]): Plugin[] {
  return listed.map((plugin) => localPlugins.has(plugin.name) ? { ...plugin, hint: () => true } : plugin);
}

function randomJob(random: Prng, name: string): Pod {
  const plain = randomPod(random, name);
  const job = random.int(8) === 0 ? withRandomTerms(random, plain) : plain;
  const policy = random.int(6) === 0 ? { preemptionPolicy: "Never" } : {};
  return { ...job, spec: { containers: [], ...job.spec, ...policy } };
}

function overload(listed: readonly Plugin[], seed: number, isNaive: boolean) {
  const random = prng(seed);
  const run = world(new Profile(withEagerHints(listed)), isNaive);
  const added: PodInfo[] = [];
  for (let step = 0; step < 120; step++) {
    if (step % 30 === 0) run.addNode(randomNode(random, `n${step / 30}`));
    for (let left = random.int(3); left > 0; left--) run.end(random.int(2 * run.running.length));
    const withdrawn = added[random.int(20 * added.length)];
    if (withdrawn !== undefined && !run.running.some(({ uid }) => uid === withdrawn.uid)) {
      run.scheduler.remove(withdrawn);
    }
    for (let left = random.int(4); left > 0; left--) {
      const info = podInfo(randomJob(random, `p${added.length}`));
      added.push(info);
      run.scheduler.add(info);
    }
    assert.ok(run.scheduler.run(step, 100_000));
  }
  return run;
}

const smallestFirst: Plugin = { name: "SmallestFirst", queueSort: ({ request }) => -request.cpu };

for (const [order, listed] of [["priority", plugins], ["a plug-in", [...plugins, smallestFirst]]] as const) {
  Deno.test(`InstantScheduler decides as if it retried every waiting pod after every end, in the order of ${order}`, () => {
    const totals = { attempts: 0, naiveAttempts: 0, preemptions: 0 };
    for (let seed = 1; seed <= Number(Deno.env.get("SCHEDULER_SEEDS") ?? 6); seed++) {
      const indexed = overload(listed, seed, false);
      const naive = overload(listed, seed, true);
      assert.deepEqual(indexed.history, naive.history, `seed ${seed}`);
      totals.attempts += indexed.counts.attempts;
      totals.naiveAttempts += naive.counts.attempts;
      totals.preemptions += naive.history.filter((line) => line.endsWith("preempted")).length;
    }
    assert.ok(totals.preemptions > 10 && totals.attempts < totals.naiveAttempts / 2, JSON.stringify(totals));
  });
}

Deno.test("InstantScheduler tries each of 1,000 varied pods in a long queue at most twice", () => {
  const { scheduler, addNode, end, running, history, counts } = world(defaultProfile, false);
  const random = prng(1);
  addNode(node("n"));
  for (let i = 0; i < 1_000; i++) {
    const requests = { cpu: `${1 + random.int(2_000)}m`, memory: `${1 + random.int(4_000)}Mi` };
    scheduler.add(podInfo(pod(`p${i}`, { requests })));
  }
  for (let now = 0; scheduler.run(now, Infinity) && running.length > 0; now++) end(0);
  assert.equal(history.length, 1_000);
  assert.ok(counts.attempts <= 2_000, `${counts.attempts} attempts`);
});

Deno.test("InstantScheduler starts a pod whose host port becomes free before its CPU does", () => {
  const { scheduler, addNode, end, history } = world(defaultProfile, false);
  const withPort = (name: string, cpu: string) => {
    const ports = [{ containerPort: 80, hostPort: 80 }];
    return pod(name, { spec: { containers: [{ name: "c", ports, resources: { requests: { cpu } } }] } });
  };
  addNode(node("n"));
  for (const each of [withPort("port", "1"), pod("cpu", { requests: { cpu: "3" } }), withPort("both", "2")]) {
    scheduler.add(podInfo(each));
  }
  for (const now of [0, 1, 2]) {
    if (now > 0) end(0);
    scheduler.run(now, Infinity);
  }
  assert.deepEqual(history, ["port on n at 0", "cpu on n at 0", "both on n at 2"]);
});
