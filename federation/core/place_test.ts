import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import fc from "fast-check";
import type { Assignment, Placement, PropagationSettings } from "../types.ts";
import { sum } from "./divide.ts";
import { decidePlacement, describeClusters, type PlacementDecision } from "./place.ts";
import { assignedMembers, effectiveReplicas, type MemberView, type PlacementContext } from "./situation.ts";
import { cluster, member, silent, situation } from "./testing.ts";

const divided: Placement = { replicaScheduling: {} };
const failover = { cluster: {} };

/** Decides once for each change, always from the decision before. */
function story(first: Partial<PlacementContext>, ...changes: Partial<PlacementContext>[]): PlacementDecision[] {
  let current = situation(first);
  return [{}, ...changes].map((change) => {
    const decision = decidePlacement(current = { ...current, ...change });
    current = { ...current, previous: decision.assignment };
    return decision;
  });
}

function shares(decisions: readonly PlacementDecision[]): string[] {
  return decisions.map(({ assignment }) => describeClusters(assignment.clusters ?? []));
}

function members(states: Record<string, Partial<MemberView>>): Pick<PlacementContext, "members"> {
  return { members: Object.entries(states).map(([name, state]) => member(name, state)) };
}

Deno.test("decidePlacement() duplicates a workload to every cluster by default, and does not rebalance a divided one", () => {
  const grown = members({ a: {}, b: {}, c: {}, d: {} });
  deepEqual(shares(story({ replicas: 2 }, grown)), ["a (2), b (2), c (2)", "a (2), b (2), c (2), d (2)"]);
  deepEqual(shares(story({ settings: { placement: divided } }, grown)), ["a (2), b (2), c (2)", "a (2), b (2), c (2)"]);
});

Deno.test("decidePlacement() spreads different single-replica workloads over different member clusters", () => {
  const first = (salt: number) => shares(story({ settings: { placement: divided }, replicas: 1, salt }))[0];
  deepEqual([0, 1, 2].map(first).sort(), ["a (1)", "b (1)", "c (1)"]);
});

Deno.test("decidePlacement() with a zone spread constraint picks one cluster per zone before a second in any zone", () => {
  const zoned = ["a:1", "b:1", "c:2"].map((each) =>
    member(each[0] ?? "", { cluster: cluster(each[0] ?? "", { zones: [each.slice(2)] }) })
  );
  const spreadConstraints = [{ spreadByField: "zone", minGroups: 2 } as const, { maxGroups: 2 }];
  deepEqual(shares(story({ settings: { placement: { spreadConstraints } }, replicas: undefined, members: zoned })), [
    "a, c",
  ]);
});

Deno.test("decidePlacement() keeps old replicas until the new cluster's replicas are healthy, in failover and failback", () => {
  const decisions = story(
    { settings: { placement: divided, failover } },
    members({ a: { ...silent, silentMs: 4_000 }, b: { healthyAt: 2 }, c: { healthyAt: 2 } }),
    members({ a: silent, b: { healthyAt: 2 }, c: { healthyAt: 2 } }),
    members({ a: silent, b: { healthyAt: 3 }, c: { healthyAt: 3 } }),
    members({ a: { readyMs: 19_000, healthyAt: 0 }, b: { healthyAt: 3 }, c: { healthyAt: 3 } }),
    members({ a: { healthyAt: 0 }, b: { healthyAt: 3 }, c: { healthyAt: 3 } }),
    { now: 86_400_000 },
    members({ a: { healthyAt: 2 }, b: { healthyAt: 3 }, c: { healthyAt: 3 } }),
  );
  const running = ({ assignment }: PlacementDecision) =>
    ["a", "b", "c"].map((name) => effectiveReplicas(assignment, name)).join("");
  deepEqual(decisions.map(running), ["222", "222", "233", "033", "033", "233", "233", "222"]);
  deepEqual(decisions.map(({ move }) => move?.reason).filter(Boolean), ["Failover", "Failback"]);
  deepEqual([decisions[1]?.requeueMs, decisions[4]?.requeueMs], [1_000, 1_000]);
  deepEqual(decisions.at(-1)?.assignment, decisions[0]?.assignment);
});

Deno.test("decidePlacement() reports the reason when replicas are not failed over from an unreachable member cluster", () => {
  const reason = (more: Partial<PlacementContext>, settings: PropagationSettings = {}) => {
    const [before, after] = story({ settings: { placement: divided, failover, ...settings } }, {
      ...members({ a: silent, b: {}, c: {} }),
      ...more,
    });
    deepEqual(after?.assignment.clusters, before?.assignment.clusters);
    return after?.waiting?.reason;
  };
  const clusterTolerations = [{
    key: "cluster.karmada.io/not-ready",
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds: 300,
  }];
  equal(reason({}, { failover: {} }), "FailoverNotRequested");
  equal(reason({ hasQuorum: false }), "NoQuorum");
  equal(reason({ mobility: "stateful" }), "Stateful");
  equal(reason({ mobility: "fixed" }), "NotMovable");
  equal(reason({}, { placement: {} }), "NoPlaceToGo");
  equal(reason({}, { placement: { ...divided, clusterTolerations } }), "Tolerated");
});

Deno.test("with Karmada's purgeMode Directly, failover stops old replicas before starting new ones, unless they are unreachable", () => {
  const clusterAffinities = ["a", "b"].map((name) => ({ affinityName: name, clusterNames: [name] }));
  const decisions = story(
    { settings: { placement: { clusterAffinities }, failover: { cluster: { purgeMode: "Directly" } } }, replicas: 1 },
    members({ a: silent, b: {} }),
    members({ a: { healthyAt: 0 }, b: { healthyAt: 1 } }),
    members({ a: { healthyAt: 0 }, b: {} }),
    members({ a: { healthyAt: 0 }, b: { healthyAt: 0 } }),
  );
  const running = ({ assignment }: PlacementDecision) =>
    ["a", "b"].map((name) => effectiveReplicas(assignment, name)).join("");
  deepEqual(decisions.map(running), ["10", "01", "00", "00", "10"]);
});

Deno.test("a workload stays in its clusters if its edited placement policy is unsatisfiable, and obeys a valid edit in an outage", () => {
  const only = (name: string) => ({
    settings: { placement: { ...divided, clusterAffinity: { clusterNames: [name] } } },
  });
  const decisions = story(only("a"), only("typo"), {
    ...only("c"),
    ...members({ a: silent, b: silent, c: {} }),
    hasQuorum: false,
  });
  deepEqual(shares(decisions), ["a (6)", "a (6)", "c (6)"]);
  match(decisions[1]?.refusal?.message ?? "", /typo is not a member/);
});

Deno.test("decidePlacement() converges to the exact replica total under random member cluster failures", () => {
  const state = fc.record({
    isReady: fc.boolean(),
    ms: fc.constantFrom(0, 60_000),
    healthyAt: fc.constantFrom(undefined, 0, 9),
  });
  const step = fc.record({ states: fc.tuple(state, state, state), replicas: fc.nat(7), hasQuorum: fc.boolean() });
  const placements = fc.constantFrom<Placement>(
    divided,
    { replicaScheduling: { replicaDivisionPreference: "Aggregated" } },
    {
      replicaScheduling: { weightPreference: { dynamicWeight: "AvailableReplicas" } },
      spreadConstraints: [{ maxGroups: 2 }],
    },
    {
      ...divided,
      clusterAffinities: [{ affinityName: "1", clusterNames: ["a"] }, { affinityName: "2", exclude: ["a"] }],
    },
  );
  const purgeModes = fc.constantFrom("Gracefully" as const, "Directly" as const);
  fc.assert(
    fc.property(placements, purgeModes, fc.array(step, { maxLength: 8 }), (placement, purgeMode, steps) => {
      const settings = { placement, failover: { cluster: { purgeMode } } };
      let previous: Assignment = {};
      const decide = (more: Partial<PlacementContext>) => {
        const { assignment } = decidePlacement(situation({ settings, previous, ...more }));
        ok(
          assignedMembers(previous).every((name) => assignedMembers(assignment).includes(name)),
          "a member was dropped",
        );
        previous = assignment;
      };
      for (const { states, ...more } of steps) {
        const views = states.map(({ isReady, ms, healthyAt }, i) =>
          member("abc"[i] ?? "", { isReady, silentMs: isReady ? 0 : ms, readyMs: isReady ? ms : 0, healthyAt })
        );
        decide({ ...more, members: views });
      }
      const healthy = () =>
        ["a", "b", "c"].map((name) => member(name, { healthyAt: effectiveReplicas(previous, name) }));
      for (let times = 0; times < 5; times++) decide({ members: healthy() });
      const rested = previous;
      decide({ members: healthy() });
      deepEqual(previous, rested);
      deepEqual([rested.gracefulEvictionTasks, rested.homeClusters], [undefined, undefined]);
      equal(sum(["a", "b", "c"].map((name) => effectiveReplicas(rested, name))), 6);
    }),
    { seed: 1, numRuns: 1_000 },
  );
});

const withClaims = { mobility: "stateful", claims: { areOwned: false } } as const;

function dividedOn(...clusterNames: string[]): Partial<PlacementContext> {
  return { settings: { placement: { ...divided, clusterAffinity: { clusterNames } } } };
}

Deno.test("a workload with claims that is taken out of a member returns to them, but does not leave its newer ones", () => {
  const first = { ...withClaims, ...dividedOn("a"), replicas: 1 };
  deepEqual(shares(story(first, dividedOn("b"), dividedOn("a", "b", "c"), dividedOn("a", "c"))), [
    "a (1)",
    "b (1)",
    "b (1)",
    "a (1)",
  ]);
});

Deno.test("a workload with claims moves for new static weights, a new first group or a rebalancer", () => {
  const weighted = (name: string) => {
    const staticWeightList = [{ targetCluster: { clusterNames: [name] }, weight: 1 }];
    return { settings: { placement: { replicaScheduling: { weightPreference: { staticWeightList } } } } };
  };
  const grouped = (...names: string[]) => {
    const clusterAffinities = names.map((name) => ({ affinityName: name, clusterNames: [name] }));
    return { settings: { placement: { clusterAffinities } } };
  };
  const first = { ...withClaims, replicas: 1 };
  deepEqual(shares(story({ ...first, ...weighted("a") }, weighted("b"), { replicas: 2 })), ["a (1)", "b (1)", "b (2)"]);
  deepEqual(shares(story({ ...first, ...grouped("a", "b") }, grouped("b", "a"), {})), ["a (1)", "b (1)", "b (1)"]);

  const grown = { ...withClaims, ...dividedOn("a", "b"), replicas: 2 };
  const stayed = story({ ...grown, ...dividedOn("a") }, grown).slice(1);
  const previous = { ...stayed[0]?.assignment, rescheduleTriggeredAt: "now" };
  deepEqual(shares([...stayed, ...story({ ...grown, previous })]), ["a (2)", "a (1), b (1)"]);
});

Deno.test("a failover that an earlier release began, without a record of claims, still fails back", () => {
  const settings = { placement: divided, failover: { cluster: { moveStateful: true } } };
  const previous = {
    ...settings,
    replicas: 2,
    clusters: [{ name: "b", replicas: 2 }],
    retainedClusters: ["a"],
    homeClusters: ["a", "b"],
  };
  const decisions = story(
    { ...withClaims, settings, previous, replicas: 2, ...members({ a: silent, b: {} }) },
    members({ a: {}, b: {} }),
    {},
  );
  deepEqual(shares(decisions), ["b (2)", "a (1), b (1)", "a (1), b (1)"]);
  deepEqual(decisions.at(-1)?.assignment.claims?.order, [[{ name: "a", replicas: 1 }, { name: "b", replicas: 1 }]]);
});

Deno.test("a propagated claim stays in a member that is taken out of its policy", () => {
  const first = { ...dividedOn("a"), mobility: "stateful", isStorage: true, replicas: undefined } as const;
  const moved = story(first, dividedOn("b"), members({ a: {}, b: { healthyAt: 0 } })).at(-1);
  deepEqual([moved?.assignment.clusters, moved?.assignment.retainedClusters], [[{ name: "b" }], ["a"]]);
});

Deno.test("a workload that is scaled to zero does not fail back to a member that was taken out of its policy", () => {
  const failover = { cluster: { moveStateful: true } };
  const on = (...names: string[]) => ({ settings: { ...dividedOn(...names).settings, failover } });
  const decisions = story(
    { ...withClaims, ...on("a", "b"), replicas: 1 },
    members({ a: silent, b: {} }),
    { replicas: 0 },
    on("b"),
    { ...on("a", "b"), ...members({ a: {}, b: {} }) },
    { replicas: 1 },
  );
  deepEqual(shares(decisions), ["a (1)", "b (1)", "b (0)", "b (0)", "a (0), b (0)", "b (1)"]);
});
