import assert from "node:assert/strict";
import type { LabelSelector, PodAffinityTerm } from "../../api/gen/types.ts";
import { type Prng, prng } from "../../base/prng.ts";
import * as limits from "../limits.ts";
import { node, pod, randomNode } from "../testing.ts";
import { labelOf, type NodeInfo, type PodInfo, podInfo } from "./node_info.ts";
import { Snapshot } from "./snapshot.ts";
import { type AffinityTerm, termMatchesPod } from "./terms.ts";
import type { CountQuery } from "./topology_counts.ts";

const keys = ["app", "tier", "constructor"];
const namespaceLabels = (name: string) => ({ app: name === "ns0" ? "v0" : "v1" });

function randomSelector(random: Prng): LabelSelector {
  const value = () => `v${random.int(3)}`;
  const matchExpressions = keys.filter(() => random.int(4) === 0).map((key) => {
    const operator = ["In", "In", "NotIn", "Exists", "DoesNotExist"][random.int(5)] ?? "In";
    return { key, operator, ...operator.endsWith("In") && { values: [value(), value()] } };
  });
  return { matchExpressions, matchLabels: random.int(2) === 0 ? { app: value() } : {} };
}

function randomTerm(random: Prng): PodAffinityTerm {
  return {
    topologyKey: ["zone", "kubernetes.io/hostname", "rack"][random.int(3)] ?? "",
    ...random.int(10) > 0 && { labelSelector: randomSelector(random) },
    ...random.int(3) === 0 && { namespaces: [`ns${random.int(3)}`, `ns${random.int(3)}`] },
    ...random.int(5) === 0 && { namespaceSelector: randomSelector(random) },
  };
}

function randomPodWithTerms(random: Prng, name: string): PodInfo {
  const labels = Object.fromEntries(keys.filter(() => random.int(3) > 0).map((key) => [key, `v${random.int(3)}`]));
  const terms = Array.from({ length: random.int(3) }, () => randomTerm(random));
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  return podInfo(pod(name, { labels, namespace: `ns${random.int(3)}`, spec: { affinity } }));
}

function queryOf(term: AffinityTerm, nodes?: CountQuery["nodes"]): CountQuery {
  const counts = (other: PodInfo) => Number(termMatchesPod(term, other.pod, namespaceLabels));
  return { topologyKey: term.topologyKey, condition: term.condition, counts, nodes };
}

/** Counts the pods in a node's domain by looking at every pod. */
function scan(snapshot: Snapshot, { topologyKey, counts, nodes }: CountQuery, { node }: NodeInfo): number {
  const domain = labelOf(node, topologyKey);
  if (domain === undefined) return -1;
  return snapshot.nodes.filter((other) =>
    labelOf(other.node, topologyKey) === domain && (nodes?.includes(other) ?? true)
  )
    .flatMap(({ pods }) => [...pods.values()]).reduce((sum, each) => sum + counts(each), 0);
}

const largeNodes = { id: "large", includes: ({ node }: NodeInfo) => Number(labelOf(node, "size")) > 3 };

Deno.test("TopologyCounts finds the same counts and terms as a scan of all pods, while pods and nodes come and go", () => {
  const found = { pods: 0, terms: 0 };
  for (let seed = 1; seed <= 10; seed++) {
    const random = prng(seed);
    const snapshot = new Snapshot();
    const { topologyCounts } = snapshot;
    const asked = Array.from({ length: 8 }, () => randomPodWithTerms(random, "asking")).flatMap(({ terms }) => terms);
    for (let i = 0; i < 8; i++) snapshot.setNode(randomNode(random, `n${i}`));
    for (let step = 0; step < 120; step++) {
      const where = `seed ${seed}, step ${step}`;
      if (random.int(30) === 0) snapshot.setNode(randomNode(random, `n${random.int(10)}`));
      if (random.int(60) === 0) snapshot.removeNode(`n${random.int(10)}`);
      snapshot.removePod(`${random.int(40)}`);
      const info = randomPodWithTerms(random, "p");
      snapshot.setPod({ ...info, uid: `${random.int(40)}` }, `n${random.int(10)}`);

      for (const [i, term] of asked.entries()) {
        const query = queryOf(term, i % 2 === 0 ? largeNodes : undefined);
        const tally = topologyCounts.tally(`${i}`, () => query);
        const expected = snapshot.nodes.map((each) => scan(snapshot, query, each));
        assert.deepEqual(snapshot.nodes.map((each) => tally.at(each)), expected, where);
        const bound = step % 3;
        assert.deepEqual(
          new Set(tally.nodesAbove(bound)),
          new Set(snapshot.nodes.filter((each) => tally.at(each) > bound)),
          where,
        );
        found.pods += tally.total;
      }
      const selecting = (terms: readonly AffinityTerm[]) =>
        terms.filter((term) => termMatchesPod(term, info.pod, namespaceLabels)).map(({ id }) => id).sort();
      const all = snapshot.nodes.flatMap(({ pods }) => [...pods.values()]).flatMap(({ terms }) => terms);
      assert.deepEqual(selecting(topologyCounts.candidateTerms(info)), [...new Set(selecting(all))], where);
      found.terms += selecting(all).length;
    }
  }
  assert.ok(found.pods > 1_000 && found.terms > 1_000, JSON.stringify(found));
});

Deno.test("TopologyCounts matches a pod only against its own workload's selector, also after evicting counts", () => {
  const snapshot = new Snapshot();
  snapshot.setNode(node("n"));
  const workloads = limits.maxCachedCounts + 100;
  let matches = 0;
  for (let replica = 0; replica < 2; replica++) {
    for (let i = 0; i < workloads; i++) {
      const labels = { "part-of": "shop", app: `app${i}` };
      const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: labels } };
      const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
      const info = podInfo(pod(`p${i}-${replica}`, { labels, spec: { affinity } }));
      snapshot.topologyCounts.trim();
      matches += snapshot.topologyCounts.candidateTerms(info).length;
      for (const query of info.terms.map((each) => queryOf(each))) {
        const counts = (other: PodInfo) => {
          matches++;
          return query.counts(other);
        };
        assert.equal(snapshot.topologyCounts.tally(`${i}`, () => ({ ...query, counts })).total, replica);
      }
      snapshot.setPod(info, "n");
    }
  }
  assert.ok(matches < 10 * workloads, `${matches} selectors were matched`);
});
