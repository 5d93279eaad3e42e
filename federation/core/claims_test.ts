/** Draws lives of a StatefulSet with claims, and judges the hub's decisions by what happens to the claims in the members. */
import { deepStrictEqual as deepEqual, ok } from "node:assert/strict";
import fc from "fast-check";
import { getPath, numberOrZero } from "../../api/json_value.ts";
import { must } from "../../base/assert.ts";
import type { BindingSpec, Placement, PropagationSettings, Template, Work } from "../types.ts";
import { recoverBindingSpec, workAnnotations } from "./binding.ts";
import { sum } from "./divide.ts";
import { builtInKinds, claimUseOf, mobilityOf } from "./kinds.ts";
import { executionNamespace, referenceOf } from "./names.ts";
import { decidePlacement } from "./place.ts";
import { destinationsOf, manifestOf, renderWorkSpec } from "./render.ts";
import { cluster, member, silent, situation } from "./testing.ts";

const kind = must(builtInKinds.get("apps/StatefulSet"), "StatefulSets are built in");
const names = ["a", "b", "c"];

/** One instance of a claim. A claim that is deleted and created again is another instance. Times count the steps. */
interface Claim {
  readonly name: string;
  readonly createdAt: number;
  writtenAt: number;
  /** The time of the last write that no failback is to abandon, or 0 if there was none. */
  committedAt: number;
  /** False once the user has given up its data, by a move or by a scale-down that deletes. */
  isWanted: boolean;
}

interface Member {
  /** A member that is `justReady` applies its Works, but has not been Ready for long enough for a failback. */
  health: "ready" | "justReady" | "justFailed" | "failed";
  taint: string | undefined;
  room: number;
  isJoined: boolean;
  set: Readonly<Template> | undefined;
  /** The claims by their ordinals. */
  readonly claims: Map<number, Claim>;
  /** The user has scaled away the replicas from this ordinal on. */
  scaledTo: number;
  /** The user's scale-downs began at no more replicas than these. A move has stopped the replicas beyond them. */
  scaledFrom: number;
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

function isUp({ health }: Member): boolean {
  return health === "ready" || health === "justReady";
}

function isWell({ health, taint }: Member): boolean {
  return health === "ready" && taint === undefined;
}

class Federation {
  hub: HubState;
  now = 1;
  /** Whether the hub found no placement, such as for lack of room. */
  isRefused = false;
  readonly members: ReadonlyMap<string, Member> = new Map(names.map((name): [string, Member] => [name, {
    health: "ready",
    taint: undefined,
    room: 50,
    isJoined: true,
    set: undefined,
    claims: new Map(),
    scaledTo: Infinity,
    scaledFrom: 0,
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
    return this.members.values().every(isWell);
  }

  get claims(): Claim[] {
    return [...this.members.values()].flatMap(({ claims }) => [...claims.values()]);
  }

  /** The claims that the hub has assigned replicas to. Unlike `running`, they exclude those that replicas are leaving. */
  get assigned(): Claim[] {
    return (this.hub.binding?.clusters ?? []).flatMap(({ name, replicas = 0 }) =>
      [...this.members.get(name)?.claims ?? []].filter(([ordinal]) => ordinal < replicas).map(([, claim]) => claim)
    );
  }

  get failsBack(): boolean {
    const { moveStateful, failback } = this.hub.settings.failover?.cluster ?? {};
    return moveStateful === true && failback === true;
  }

  /** Returns a function that restores the hub. That repeats a scale-down which a failed member has yet to carry out. */
  backUp(): () => void {
    this.settle();
    const hub = structuredClone(this.hub);
    const pending = [...this.members.values()].map((each) => ({ each, scaledTo: each.scaledTo }));
    return () => {
      this.hub = structuredClone(hub);
      for (const { each, scaledTo } of pending) each.scaledTo = Math.min(each.scaledTo, scaledTo);
      // The hub no longer knows how many replicas its members have run.
      for (const each of this.members.values()) each.scaledFrom = Infinity;
    };
  }

  settle(): void {
    for (let round = 0; round < 6; round++) this.round();
  }

  round(): void {
    this.reconcile();
    for (const [name, each] of this.members) if (each.isJoined && isUp(each)) this.#execute(name, each);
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
      const isApplied = isUp(each) && work !== undefined && each.set === manifestOf(work);
      return member(name, {
        ...(each.health === "justReady" && { readyMs: 0 }),
        ...(!isUp(each) && { ...silent, silentMs: each.health === "failed" ? 60_000 : 1_000 }),
        cluster: cluster(name, { taints: each.taint === undefined ? [] : [{ key: "drain", effect: each.taint }] }),
        room: Math.max(0, each.room - replicasIn(each.set)),
        healthyAt: isApplied ? work.spec.replicas : undefined,
      });
    });
    const held = [...works.values()].filter(({ spec }) => spec.removing !== true);
    const { assignment, refusal } = decidePlacement(situation({
      settings,
      replicas,
      members,
      mobility: mobilityOf(kind, template),
      claims: claimUseOf(kind, template, works),
      previous: recoverBindingSpec(hub.binding, held, settings),
    }));
    this.isRefused = refusal !== undefined;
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
    for (let ordinal = 0; ordinal < replicasIn(each.set); ordinal++) {
      if (each.claims.has(ordinal)) continue;
      const claim = { name: `${name}-${ordinal}`, createdAt: this.now, writtenAt: 0, committedAt: 0, isWanted: true };
      each.claims.set(ordinal, claim);
    }
    for (let ordinal = replicasIn(each.set); ordinal < before && deletes(each.set, "whenScaled"); ordinal++) {
      ok(ordinal >= each.scaledTo && ordinal < each.scaledFrom, `the claim ${name}-${ordinal} was deleted unasked`);
      each.claims.delete(ordinal);
    }
    if (replicasIn(each.set) > each.scaledTo) return;
    each.scaledTo = Infinity;
    if (each.scaledFrom !== Infinity) each.scaledFrom = 0;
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
  moveStateful: fc.constantFrom(true, true, false),
  failback: fc.constantFrom(true, true, false),
  purgeMode: fc.constantFrom("Gracefully" as const, "Directly" as const),
});

function action<const Kind extends string, Value>(is: Kind, value: fc.Arbitrary<Value>, weight = 1) {
  return { weight, arbitrary: fc.record({ is: fc.constant(is), name: memberName, value, isHasty: fc.boolean() }) };
}

const scalingAndOutages = [
  action("scale", fc.constantFrom<number>(0, 0, 1, 1, 2, 3, 4, 5), 8),
  action("health", fc.constantFrom<Member["health"]>("ready", "justReady", "justFailed", "failed", "failed"), 5),
  action("setFailover", fc.option(failovers, { nil: undefined }), 3),
  action("heal", fc.constant(null), 3),
];

const actions = fc.oneof(
  ...scalingAndOutages,
  action("taint", fc.constantFrom("NoSchedule", "NoExecute"), 2),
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
  // Half of the lives have no other steps, because most of those excuse a move.
  steps: fc.oneof(
    fc.array(actions, { maxLength: 16, size: "max" }),
    fc.array(fc.oneof(...scalingAndOutages), { minLength: 4, maxLength: 16, size: "max" }),
  ),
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
    case "setFailover":
      return void (hub.settings = { ...hub.settings, failover: step.value ? { cluster: step.value } : {} });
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
    const earlierShare = before.get(name)?.spec.replicas ?? 0;
    if (share < earlierShare) {
      each.scaledTo = Math.min(each.scaledTo, share);
      each.scaledFrom = Math.max(each.scaledFrom, earlierShare);
    }
    const work = hub.works.get(name);
    if (share >= earlierShare || !deletes(work && manifestOf(work), "whenScaled")) continue;
    for (const [ordinal, claim] of each.claims) claim.isWanted &&= ordinal < share;
  }
}

/** Checks that no replica has left the latest data for an outdated claim or a new one. */
function checkData({ hub, claims, assigned }: Federation): void {
  const { replicaScheduling, spreadConstraints, clusterAffinities } = hub.settings.placement ?? {};
  const isFree = replicaScheduling !== undefined && spreadConstraints === undefined && !clusterAffinities?.length;
  for (const idle of claims.filter((claim) => claim.isWanted && claim.writtenAt > 0 && !assigned.includes(claim))) {
    const worse = assigned.filter(({ committedAt, createdAt, isWanted }) =>
      isWanted && (committedAt < idle.committedAt || (committedAt === 0 && createdAt > idle.writtenAt))
    );
    // Constraints may keep some of the replicas from a claim's member, but not all of them.
    const isAllowed = worse.length === 0 || (!isFree && worse.length < assigned.length);
    ok(isAllowed, `${worse.map(({ name }) => name)} run while ${idle.name} has later data`);
  }
}

/** Returns the members that are down, and have told the hub that they have neither a replica nor a claim. */
function emptyFailedMembers({ hub, members }: Federation): string[] {
  return [...members].filter(([name, each]) =>
    !isUp(each) && each.claims.size === 0 && !hub.works.get(name)?.spec.replicas && !deletes(each.set, "whenScaled")
  ).map(([name]) => name);
}

/** Follows which claims have the data that the replicas must run on. */
class DataJudge {
  readonly #federation: Federation;
  /** Whether replicas may rightly have left their data since the federation was last at rest. */
  #mayHaveMoved = false;

  constructor(federation: Federation) {
    this.#federation = federation;
  }

  allowMove(): void {
    this.#mayHaveMoved = true;
  }

  /** Makes what was written during a failover the data to keep. */
  cancelFailback(): void {
    for (const claim of this.#federation.claims) claim.committedAt = claim.writtenAt;
  }

  observe(): void {
    const federation = this.#federation;
    const { hub, claims, assigned, isHealthy } = federation;
    const isAtRest = isHealthy && !federation.isRefused &&
      !hub.binding?.gracefulEvictionTasks?.some(({ purgeMode }) => purgeMode === "Directly");
    if (isAtRest && !this.#mayHaveMoved) checkData(federation);
    for (const claim of claims) {
      if (assigned.includes(claim)) {
        if (!claim.isWanted) claim.committedAt = 0;
        claim.isWanted = true;
        claim.writtenAt = federation.now;
        if (isAtRest || !federation.failsBack) claim.committedAt = federation.now;
      } else if (isAtRest) {
        claim.isWanted &&= !this.#mayHaveMoved;
        claim.writtenAt = claim.committedAt;
      }
    }
    // The hub cannot see that a member which is down lacks a claim, and only a failback takes the replica from there.
    const shares = sum((hub.binding?.clusters ?? []).map(({ replicas = 0 }) => replicas));
    this.#mayHaveMoved = !isAtRest && (this.#mayHaveMoved || (!federation.failsBack && assigned.length < shares));
    federation.now++;
  }
}

function live({ placement, failover, retention, replicas, steps }: Life): void {
  const settings = { placement, failover: { cluster: failover } };
  const federation = new Federation({ replicas, settings, binding: undefined, works: new Map() }, retention);
  let restore = federation.backUp();
  const data = new DataJudge(federation);
  data.observe();
  /** The claims that were in use at earlier times, since the user last asked for a move. */
  let earlier = [federation.running];
  /** After a restore, or when a member has left, the hub does not know of all that runs. */
  let hasLeftovers = false;
  let isSettled = true;
  for (const step of [...steps, { is: "heal", name: "a", value: null, isHasty: false } as const]) {
    const before = federation.running;
    const isCalm = isSettled && federation.isHealthy && !hasLeftovers &&
      federation.hub.binding?.replicas === federation.hub.replicas;
    const { failsBack } = federation;
    const empty = emptyFailedMembers(federation);
    if (step.is === "backUp") restore = federation.backUp();
    else if (step.is === "restore") restore();
    else take(federation, step);
    hasLeftovers ||= step.is === "restore" || step.is === "join";
    const staysMoved = !federation.failsBack && federation.hub.settings.failover?.cluster?.moveStateful &&
      !federation.isHealthy;
    const cancelsFailback = failsBack && !federation.failsBack;
    const asksToMove = ["restore", "weigh", "exclude", "rebalance", "join"].includes(step.is);
    if (staysMoved || cancelsFailback || asksToMove) earlier = [];
    const wanted = new Set(federation.claims.filter(({ isWanted }) => isWanted).map(({ name }) => name));
    earlier = earlier.map((each) => each.intersection(wanted));
    if (asksToMove) data.allowMove();
    if (cancelsFailback) data.cancelFailback();
    isSettled = !step.isHasty;
    if (isSettled) federation.settle();
    else federation.round();

    const { running } = federation;
    if (!hasLeftovers) data.observe();
    const waiting = empty.filter((name) => federation.hub.works.get(name)?.spec.replicas);
    if (step.is === "scale" && !hasLeftovers) deepEqual(waiting, [], "a replica waits for a member that has nothing");
    if (isCalm && isSettled && step.is === "scale" && retention.whenScaled === "Delete") {
      const claims = federation.claims.map(({ name }) => name);
      deepEqual([...before.difference(running).intersection(new Set(claims))], [], "a scale-down kept claims");
    }
    if (!isSettled || !federation.isHealthy || hasLeftovers) continue;
    // A failback waits until its member has room.
    if (federation.isRefused && federation.hub.binding?.homeClusters !== undefined) continue;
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

/** Returns the life of a divided StatefulSet, in which each step concerns the member `a` unless it names another. */
function lifeOf(whenScaled: "Retain" | "Delete", replicas: number, ...steps: Partial<Step>[]): Life {
  return {
    placement: { replicaScheduling: {} },
    failover: { moveStateful: true, failback: true, purgeMode: "Gracefully" },
    retention: { whenScaled, whenDeleted: "Retain" },
    replicas,
    steps: steps.map((step) => ({ name: "a", isHasty: false, ...step }) as Step),
  };
}

const fail = { is: "health", value: "failed" } as const;
const heal = { is: "heal", value: null } as const;
const noFailover = { is: "setFailover", value: undefined } as const;
const noFailback = {
  is: "setFailover",
  value: { moveStateful: true, failback: false, purgeMode: "Gracefully" },
} as const;

function scaleTo(value: number): Partial<Step> {
  return { is: "scale", value };
}

Deno.test("a replica does not fail back to a claim that a scale-down has deleted", () => {
  live(lifeOf("Delete", 1, scaleTo(0), fail, scaleTo(1)));
  live(lifeOf("Delete", 1, { ...scaleTo(0), isHasty: true }, fail, scaleTo(1)));
  live(lifeOf("Delete", 1, { ...scaleTo(0), isHasty: true }, { ...fail, value: "justFailed" }, scaleTo(1), fail));
});

Deno.test("a replica does not wait for a member whose claim a scale-down has deleted", () => {
  live(lifeOf("Delete", 1, noFailover, scaleTo(0), fail, scaleTo(1)));
});

Deno.test("a replica that is scaled away while its failback is cancelled returns to its latest data", () => {
  live(lifeOf("Retain", 1, fail, scaleTo(0), noFailback, heal, scaleTo(1)));
  live(lifeOf("Retain", 1, fail, scaleTo(0), noFailover, heal, scaleTo(1)));
  live(lifeOf("Retain", 1, fail, { ...fail, name: "b" }, scaleTo(0), noFailback, heal, scaleTo(1)));
  live(lifeOf("Retain", 2, { ...fail, name: "b" }, scaleTo(1), noFailback, heal, scaleTo(2)));
});

Deno.test("a scale-down keeps the claims of replicas that a move has yet to stop", () => {
  const staticWeightList = ["b", "c"].map((name) => ({ targetCluster: { clusterNames: [name] }, weight: 1 }));
  live({
    ...lifeOf("Delete", 2, { ...fail, name: "b" }, scaleTo(3), noFailover, scaleTo(4), scaleTo(0)),
    placement: { replicaScheduling: { weightPreference: { staticWeightList } }, spreadConstraints: [{ maxGroups: 2 }] },
  });
});

Deno.test("a replica does not fail back to a claim that its member was too late to create", () => {
  live(lifeOf("Retain", 3, { ...fail, value: "justFailed" }, scaleTo(4), fail));
});
