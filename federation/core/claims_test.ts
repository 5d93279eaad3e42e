/** Draws lives of a StatefulSet with claims, and judges the hub's decisions by what happens to the claims in the members. */
import { deepStrictEqual as deepEqual, ok } from "node:assert/strict";
import fc from "fast-check";
import { getPath, numberOrZero } from "../../api/json_value.ts";
import { must } from "../../base/assert.ts";
import type { BindingSpec, Placement, PropagationSettings, Template, Work } from "../types.ts";
import { recoverBindingSpec, workAnnotations } from "./binding.ts";
import { builtInKinds, claimUseOf, mobilityOf } from "./kinds.ts";
import { executionNamespace, referenceOf } from "./names.ts";
import { decidePlacement } from "./place.ts";
import { destinationsOf, manifestOf, renderWorkSpec } from "./render.ts";
import { cluster, member, silent, situation } from "./testing.ts";

const kind = must(builtInKinds.get("apps/StatefulSet"), "StatefulSets are built in");
const names = ["a", "b", "c"];

interface Member {
  health: "ready" | "justFailed" | "failed";
  taint: string | undefined;
  room: number;
  isJoined: boolean;
  set: Readonly<Template> | undefined;
  /** The ordinals that have a claim. */
  readonly claims: Set<number>;
  /** The user has scaled away the replicas from this ordinal on. */
  scaledTo: number;
}

/** All that a backup of the hub has. */
interface HubState {
  replicas: number;
  settings: PropagationSettings;
  binding: BindingSpec | undefined;
  readonly works: Map<string, Work>;
}

function replicasIn(set: Readonly<Template> | undefined): number {
  return numberOrZero(getPath(set, "spec", "replicas"));
}

function deletes(set: Readonly<Template> | undefined, when: string): boolean {
  return getPath(set, "spec", "persistentVolumeClaimRetentionPolicy", when) === "Delete";
}

class Federation {
  hub: HubState;
  readonly members: ReadonlyMap<string, Member> = new Map(names.map((name): [string, Member] => [name, {
    health: "ready",
    taint: undefined,
    room: 50,
    isJoined: true,
    set: undefined,
    claims: new Set(),
    scaledTo: Infinity,
  }]));
  readonly #retention: object;

  constructor(hub: HubState, retention: object) {
    this.hub = hub;
    this.#retention = retention;
  }

  /** The claims that pods use, as `a-0`. */
  get running(): Set<string> {
    return new Set(
      [...this.members].filter(([, { isJoined }]) => isJoined).flatMap(([name, { set }]) =>
        Array.from({ length: replicasIn(set) }, (_, ordinal) => `${name}-${ordinal}`)
      ),
    );
  }

  get isHealthy(): boolean {
    return this.members.values().every(({ health, taint }) => health === "ready" && taint === undefined);
  }

  /** Returns a function that restores the hub. That repeats a scale-down which a failed member has yet to carry out. */
  backUp(): () => void {
    this.settle();
    const hub = structuredClone(this.hub);
    const pending = [...this.members.values()].map((each) => ({ each, scaledTo: each.scaledTo }));
    return () => {
      this.hub = structuredClone(hub);
      for (const { each, scaledTo } of pending) each.scaledTo = Math.min(each.scaledTo, scaledTo);
    };
  }

  settle(): void {
    for (let round = 0; round < 6; round++) this.round();
  }

  round(): void {
    this.reconcile();
    for (const [name, each] of this.members) if (each.isJoined && each.health === "ready") this.#execute(name, each);
  }

  /** Does what the reconciler does. An object that is to leave a member has a Work that is `removing`. */
  reconcile(): void {
    const { hub } = this;
    const { replicas, settings, works } = hub;
    const template = {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { namespace: "default", name: "db" },
      spec: { replicas, volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy: this.#retention },
    };
    const members = [...this.members].filter(([, { isJoined }]) => isJoined).map(([name, each]) => {
      const work = works.get(name);
      const isApplied = each.health === "ready" && work !== undefined && each.set === manifestOf(work);
      return member(name, {
        ...(each.health !== "ready" && { ...silent, silentMs: each.health === "failed" ? 60_000 : 1_000 }),
        cluster: cluster(name, { taints: each.taint === undefined ? [] : [{ key: "drain", effect: each.taint }] }),
        room: Math.max(0, each.room - replicasIn(each.set)),
        healthyAt: isApplied ? work.spec.replicas : undefined,
      });
    });
    const held = [...works.values()].filter(({ spec }) => spec.removing !== true);
    const { assignment } = decidePlacement(situation({
      settings,
      replicas,
      members,
      mobility: mobilityOf(kind, template),
      claims: claimUseOf(kind, template, held.map(manifestOf)),
      previous: recoverBindingSpec(hub.binding, held, settings),
    }));
    const { placement: _placement, ...others } = settings;
    const binding = hub.binding = { ...others, ...assignment, resource: referenceOf(template) };
    for (const { name, cluster } of members) {
      const work = works.get(name);
      if (destinationsOf(binding).includes(name)) {
        works.set(name, {
          metadata: { namespace: executionNamespace(name), annotations: workAnnotations(work, false, binding) },
          spec: renderWorkSpec({ kind, template, binding, overrides: [] }, cluster, work),
        });
      } else if (work !== undefined) works.set(name, { ...work, spec: { ...work.spec, removing: true } });
    }
  }

  /** Does what the executor and the member's StatefulSet controller do. */
  #execute(name: string, each: Member): void {
    const work = this.hub.works.get(name);
    if (work === undefined) return;
    if (work.spec.removing === true) {
      ok(!deletes(each.set, "whenDeleted") || each.claims.size === 0, `leaving ${name} deleted its claims`);
      this.hub.works.delete(name);
      each.set = undefined;
      return;
    }
    const before = replicasIn(each.set);
    each.set = manifestOf(work);
    for (let ordinal = 0; ordinal < replicasIn(each.set); ordinal++) each.claims.add(ordinal);
    for (let ordinal = replicasIn(each.set); ordinal < before && deletes(each.set, "whenScaled"); ordinal++) {
      ok(ordinal >= each.scaledTo, `the claim ${name}-${ordinal} was deleted unasked`);
      each.claims.delete(ordinal);
    }
    if (replicasIn(each.set) <= each.scaledTo) each.scaledTo = Infinity;
  }
}

const memberName = fc.constantFrom(...names);
const weights = fc.tuple(fc.nat(3), fc.nat(3), fc.nat(3)).map((all) => ({
  staticWeightList: all.flatMap((weight, i) =>
    weight === 0 ? [] : { targetCluster: { clusterNames: names.slice(i, i + 1) }, weight }
  ),
}));

const placements: fc.Arbitrary<Placement> = fc.tuple(
  fc.oneof(
    fc.constantFrom<Placement>(
      {},
      { replicaScheduling: {} },
      { replicaScheduling: { replicaDivisionPreference: "Aggregated" } },
      { replicaScheduling: { weightPreference: { dynamicWeight: "AvailableReplicas" } } },
    ),
    weights.map((weightPreference): Placement => ({ replicaScheduling: { weightPreference } })),
  ),
  fc.constantFrom<Placement>({}, { spreadConstraints: [{ maxGroups: 1 }] }, { spreadConstraints: [{ maxGroups: 2 }] }, {
    clusterAffinities: [{ affinityName: "primary", clusterNames: ["a"] }, { affinityName: "backup", exclude: ["a"] }],
  }),
).map(([scheduling, members]) => ({ ...scheduling, ...members }));

const failovers = fc.record({
  moveStateful: fc.boolean(),
  failback: fc.constantFrom(true, true, false),
  purgeMode: fc.constantFrom("Gracefully" as const, "Directly" as const),
});

function action<const Kind extends string, Value>(is: Kind, value: fc.Arbitrary<Value>, weight = 1) {
  return { weight, arbitrary: fc.record({ is: fc.constant(is), name: memberName, value, isHasty: fc.boolean() }) };
}

const actions = fc.oneof(
  action("scale", fc.nat(5), 8),
  action("health", fc.constantFrom("ready" as const, "justFailed" as const, "failed" as const), 3),
  action("taint", fc.constantFrom("NoSchedule", "NoExecute"), 2),
  action("heal", fc.constant(null), 4),
  action("room", fc.constantFrom(2, 10, 50, 90), 3),
  action("tolerate", fc.nat(9)),
  action("loseBinding", fc.constant(null)),
  action("loseWork", fc.constant(null)),
  action("backUp", fc.constant(null)),
  // The following ones may move replicas, but must delete no claim either.
  action("restore", fc.constant(null)),
  action("weigh", weights),
  action("exclude", fc.boolean()),
  action("rebalance", fc.constant(null)),
  action("join", fc.boolean()),
);

const retentions = fc.record({
  whenScaled: fc.constantFrom("Retain", "Delete"),
  whenDeleted: fc.constantFrom("Retain", "Delete"),
});

const lives = fc.record({
  placement: placements,
  failover: failovers,
  retention: retentions,
  replicas: fc.nat(4),
  steps: fc.array(actions, { maxLength: 16, size: "max" }),
});

type Life = typeof lives extends fc.Arbitrary<infer Value> ? Value : never;
type Step = Life["steps"][number];

/** Takes a step other than a backup or a restore. */
function take(federation: Federation, step: Step): void {
  const { hub, members } = federation;
  const target = must(members.get(step.name), `${step.name} exists`);
  function edit(change: Placement): void {
    hub.settings = { ...hub.settings, placement: { ...hub.settings.placement, ...change } };
  }
  switch (step.is) {
    case "scale":
      return scale(federation, step.value);
    case "health":
      return void (target.health = step.value);
    case "taint":
      return void (target.taint = step.value);
    case "heal":
      return members.forEach((each) => Object.assign(each, { health: "ready", taint: undefined }));
    case "room":
      return void (target.room = step.value);
    case "tolerate":
      return edit({ clusterTolerations: [{ key: `other-${step.value}`, operator: "Exists" }] });
    case "loseBinding":
      return void (hub.binding = undefined);
    case "loseWork":
      return void hub.works.delete(step.name);
    case "weigh":
      return edit({ replicaScheduling: { weightPreference: step.value } });
    case "exclude":
      return edit({ clusterAffinities: [], clusterAffinity: { exclude: step.value ? [step.name] : [] } });
    case "rebalance":
      return void (hub.binding &&= { ...hub.binding, rescheduleTriggeredAt: "now" });
    case "join":
      if (!step.value) hub.works.delete(step.name);
      return void (target.isJoined = step.value);
  }
}

/** Scales the template, and notes in which members the user has thereby given up replicas. */
function scale(federation: Federation, replicas: number): void {
  const { hub, members } = federation;
  const before = new Map(hub.works);
  hub.replicas = replicas;
  federation.reconcile();
  for (const [name, each] of members) {
    const share = Math.min(replicas, hub.works.get(name)?.spec.replicas ?? 0);
    if (share < (before.get(name)?.spec.replicas ?? 0)) each.scaledTo = Math.min(each.scaledTo, share);
  }
}

function live({ placement, failover, retention, replicas, steps }: Life): void {
  const settings = { placement, failover: { cluster: failover } };
  const federation = new Federation({ replicas, settings, binding: undefined, works: new Map() }, retention);
  let restore = federation.backUp();
  /** The claims that were in use at earlier times, since the user last asked for a move. */
  let earlier = [federation.running];
  /** After a restore, or when a member has left, the hub does not know of all that runs. */
  let hasLeftovers = false;
  let isSettled = true;
  for (const step of [...steps, { is: "heal", name: "a", value: null, isHasty: false } as const]) {
    const before = federation.running;
    const isCalm = isSettled && federation.isHealthy && !hasLeftovers &&
      federation.hub.binding?.replicas === federation.hub.replicas;
    if (step.is === "backUp") restore = federation.backUp();
    else if (step.is === "restore") restore();
    else take(federation, step);
    hasLeftovers ||= step.is === "restore" || step.is === "join";
    const staysMoved = failover.moveStateful && !failover.failback && !federation.isHealthy;
    const asksToMove = ["restore", "weigh", "exclude", "rebalance", "join"].includes(step.is);
    if (staysMoved || asksToMove) earlier = [];
    isSettled = !step.isHasty;
    if (isSettled) federation.settle();
    else federation.round();

    const { running } = federation;
    if (isCalm && isSettled && step.is === "scale" && retention.whenScaled === "Delete") {
      const claims = [...federation.members].flatMap(([name, each]) => [...each.claims].map((i) => `${name}-${i}`));
      deepEqual([...before.difference(running).intersection(new Set(claims))], [], "a scale-down kept claims");
    }
    if (!isSettled || !federation.isHealthy || hasLeftovers) continue;
    // As in Kubernetes, the claims in use at a smaller size are among those at a larger one.
    const isDivided = federation.hub.settings.placement?.replicaScheduling !== undefined;
    const lost = earlier.find((each) => !each.isSubsetOf(running) && !running.isSubsetOf(each));
    ok(lost === undefined, `${[...running]} run after ${[...lost ?? []]}`);
    if (federation.hub.binding?.replicas === federation.hub.replicas && isDivided) {
      deepEqual(running.size, federation.hub.replicas);
    }
    earlier.push(running);
  }
}

Deno.test("a StatefulSet returns to its claims, and only its user's scale-down deletes one, in generated lives", () => {
  fc.assert(fc.property(lives, live), { seed: 1, numRuns: 1_000 });
});
