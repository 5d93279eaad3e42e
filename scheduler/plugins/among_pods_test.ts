import assert from "node:assert/strict";
import type { Node, Pod, PodAffinityTerm, PodSpec, TopologySpreadConstraint } from "../../api/gen/types.ts";
import { matchesLabelSelector, parseSelector } from "../../api/labels.ts";
import { matchesRequiredAffinity } from "../../api/node_selector.ts";
import { prng } from "../../base/prng.ts";
import { explain } from "../core/explanation.ts";
import { FilterRunner } from "../core/filter_runner.ts";
import { podInfo } from "../core/node_info.ts";
import { Snapshot } from "../core/snapshot.ts";
import { emptyListers, type Listers } from "../core/listers.ts";
import { node, pod, randomNode, randomPod, withRandomTerms } from "../testing.ts";
import { defaultProfile } from "./mod.ts";
import { hasUntoleratedTaint } from "./taint_toleration.ts";

const host = "kubernetes.io/hostname";
const web = { labelSelector: { matchLabels: { app: "web" } }, topologyKey: host };

/** Nodes n0, n1, ... with so many pods of `web` each. */
function world(counts: readonly number[], listers: Partial<Listers> = {}, theirs: Partial<PodSpec> = {}) {
  const snapshot = new Snapshot({ ...emptyListers, ...listers });
  counts.forEach((count, i) => {
    snapshot.setNode(node(`n${i}`));
    for (let j = 0; j < count; j++) {
      snapshot.setPod(podInfo(pod(`p${i}-${j}`, { labels: { app: "web", v: "1" }, spec: theirs })), `n${i}`);
    }
  });
  return (spec: Partial<PodSpec>, namespace = "default") => {
    const { fitting } = explain(
      defaultProfile,
      snapshot,
      podInfo(pod("new", { namespace, labels: { app: "web", v: "2" }, spec })),
    );
    const byName = fitting.toSorted((a, b) => a.node.localeCompare(b.node));
    return {
      fits: byName.map((each) => each.node),
      by: (plugin: string) => byName.map(({ scores }) => scores[plugin]),
    };
  };
}

function spread(more: Partial<TopologySpreadConstraint>): Partial<PodSpec> {
  return { topologySpreadConstraints: [{ ...web, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", ...more }] };
}

Deno.test("PodTopologySpread filters nodes by maxSkew, minDomains and matchLabelKeys as in the API documentation's examples", () => {
  assert.deepEqual(world([2, 2, 1])(spread({})).fits, ["n2"]);
  assert.deepEqual(world([2, 2, 1])(spread({ maxSkew: 2 })).fits, ["n0", "n1", "n2"]);
  assert.deepEqual(world([2, 2, 2])(spread({ maxSkew: 2, minDomains: 5 })).fits, []);
  assert.deepEqual(world([2, 0])(spread({ matchLabelKeys: ["v"] })).fits, ["n0", "n1"]);
  assert.deepEqual(world([0])(spread({ topologyKey: "constructor" })).fits, []);
});

Deno.test("PodTopologySpread scores by count * ln(domains + 2) + maxSkew - 1, also for controller-owned pods without constraints", () => {
  // 4, 2, 0, 5 of at most 5; weight 2.
  assert.deepEqual(world([2, 1, 0, 3])(spread({ whenUnsatisfiable: "ScheduleAnyway" })).by("PodTopologySpread"), [
    40,
    120,
    200,
    0,
  ]);
  // maxSkew 3, and no zones: 6, 4, 2, 7.
  assert.deepEqual(world([2, 1, 0, 3], { peersOf: () => parseSelector("app=web") })({}).by("PodTopologySpread"), [
    84,
    142,
    200,
    56,
  ]);
});

Deno.test("InterPodAffinity scores the preferences of the pod and of existing pods, and selects namespaces by label", () => {
  const rather = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 5, podAffinityTerm: web }] };
  const must = (term: PodAffinityTerm) => ({
    affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
  });
  assert.deepEqual(world([3, 1, 0])({ affinity: { podAffinity: rather } }).by("InterPodAffinity"), [200, 66, 0]);
  assert.deepEqual(world([3, 1, 0], {}, { affinity: { podAntiAffinity: rather } })({}).by("InterPodAffinity"), [
    0,
    132,
    200,
  ]);
  assert.deepEqual(world([2, 0], {}, must(web))({}).by("InterPodAffinity"), [200, 0]);
  const teams = world([0, 1], { namespaceLabels: (team) => ({ team }) });
  assert.deepEqual(teams(must({ ...web, namespaceSelector: { matchLabels: { team: "default" } } }), "other").fits, [
    "n1",
  ]);
  assert.deepEqual(teams(must(web), "other").fits, ["n0", "n1"], "the first of its kind");
});

/** The rules as the API's documentation words them: every pod is looked at for every node, and nothing is kept. */
function obviousObjectors({ nodes }: Snapshot, wanted: Pod, here: Node): string[] {
  const placed = nodes.flatMap(({ node, pods }) => [...pods.values()].map(({ pod }) => ({ node, pod })));
  const domain = (node: Node, { topologyKey }: { topologyKey: string }) => node.metadata?.labels?.[topologyKey];
  const isNear = (node: Node, term: { topologyKey: string }) =>
    domain(here, term) !== undefined && domain(here, term) === domain(node, term);
  const required = (pod: Pod, kind: "podAffinity" | "podAntiAffinity") =>
    pod.spec?.affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const means = (owner: Pod, term: PodAffinityTerm, { metadata }: Pod) =>
    matchesLabelSelector(term.labelSelector, metadata?.labels) &&
    (term.namespaceSelector !== undefined ||
      (term.namespaces?.[0] ?? owner.metadata?.namespace) === metadata?.namespace);
  const shuns = (owner: Pod, other: Pod, node: Node) =>
    required(owner, "podAntiAffinity").some((term) => means(owner, term, other) && isNear(node, term));
  const deviceRequests = required(wanted, "podAffinity");
  const friends = placed.filter(({ pod, node }) =>
    deviceRequests.every((term) => means(wanted, term, pod)) && deviceRequests.some((term) => domain(node, term))
  );
  const isContent = deviceRequests.every((term) =>
    friends.length === 0
      ? isNear(here, term) && means(wanted, term, wanted)
      : friends.some(({ node }) => isNear(node, term))
  );
  const isShunned = placed.some(({ pod, node }) => shuns(wanted, pod, node) || shuns(pod, wanted, node));
  const hard = (wanted.spec?.topologySpreadConstraints ?? []).filter((each) =>
    each.whenUnsatisfiable === "DoNotSchedule"
  );
  const info = podInfo(wanted);
  const isEven = hard.every((rule) => {
    const eligible = nodes.map(({ node }) => node).filter((node) =>
      hard.every((each) => domain(node, each)) &&
      (rule.nodeAffinityPolicy === "Ignore" || matchesRequiredAffinity(info.affinity, node)) &&
      (rule.nodeTaintsPolicy === "Ignore" || !hasUntoleratedTaint(info, node))
    );
    const count = (value: string | undefined) =>
      placed.filter(({ node, pod }) =>
        eligible.includes(node) && domain(node, rule) === value && means(wanted, rule, pod) &&
        !pod.metadata?.deletionTimestamp
      ).length;
    const counts = [...new Set(eligible.map((node) => domain(node, rule)))].map(count);
    const least = counts.length < (rule.minDomains ?? 1) ? 0 : Math.min(...counts);
    return isNear(here, rule) &&
      count(domain(here, rule)) + Number(means(wanted, rule, wanted)) - least <= rule.maxSkew;
  });
  return [...isEven ? [] : ["PodTopologySpread"], ...isContent && !isShunned ? [] : ["InterPodAffinity"]];
}

Deno.test("PodTopologySpread and InterPodAffinity filter like a naive model while pods and nodes change under cached counts", () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const random = prng(seed);
    const snapshot = new Snapshot();
    const anyPod = () => withRandomTerms(random, randomPod(random, `p${random.int(30)}`));
    const candidates = Array.from({ length: 6 }, anyPod);
    for (let step = 0; step < 150; step++) {
      const name = `n${random.int(8)}`;
      const what = step < 8 ? 0 : random.int(40);
      if (what < 2) snapshot.setNode(randomNode(random, name));
      else if (what < 3) snapshot.removeNode(name);
      else if (what < 15) snapshot.removePod(podInfo(anyPod()).uid);
      else snapshot.setPod(podInfo(anyPod()), name);
      const wanted = candidates[step % 7] ?? anyPod();
      const filterRunner = new FilterRunner(defaultProfile, snapshot, podInfo(wanted));
      for (const each of snapshot.nodes) {
        const objectors = filterRunner.objections(each).map(({ plugin }) => plugin).filter((plugin) =>
          plugin.includes("Pod")
        );
        assert.deepEqual(
          objectors,
          obviousObjectors(snapshot, wanted, each.node),
          `seed ${seed} step ${step} ${each.name}`,
        );
        seen.add(objectors.join());
      }
    }
  }
  assert.equal(seen.size, 4, "each objects alone, both do, and neither does");
});
