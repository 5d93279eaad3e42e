import type { FlowSchemaSpec, PriorityLevelConfigurationSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { must } from "../../base/assert.ts";
import type { Timers } from "../../platform/mod.ts";
import type { User } from "../authn/user.ts";
import { limits } from "../limits.ts";
import type { RequestInfo } from "../request_info.ts";
import { parseCached } from "../watchcache/cached.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import {
  distinguisher,
  type FlowSchemaEntry,
  isHealthCheck,
  matchesRequest,
  rulesForUser,
  sortByPrecedence,
} from "./classify.ts";
import { defaultLevels, defaultSchemas } from "./defaults.ts";
import { FairQueue, flowHash, type QueueConfig } from "./fair_queue.ts";

export type Rejection = "queue-full" | "concurrency-limit" | "time-out";

export interface PriorityLevel {
  readonly name: string;
  uid: string;
  /** The concurrency limit, or null for an exempt level. */
  seats: number | null;
  /** The number of the level's seats that other levels may not borrow. */
  kept: number;
  /** Null if the level rejects excess requests instead of queuing them. */
  queue: FairQueue | null;
  shape: string;
  executing: number;
  dispatched: number;
  readonly rejected: Map<Rejection, number>;
}

export interface FlowClassification {
  readonly flow: FlowSchemaEntry;
  readonly level: PriorityLevel;
}

interface Candidate {
  readonly assignment: FlowClassification;
  readonly rules: ReturnType<typeof rulesForUser>;
}

function sameList(a: readonly string[], b: readonly string[]): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/**
 * Implements API Priority and Fairness (KEP-1040). A request takes one seat at the priority level of the first matching
 * FlowSchema. A level owns a share of the seats and may borrow idle, lendable seats of other levels. Borrowing is
 * decided per request, whereas upstream adjusts it every ten seconds.
 */
export class FlowControl {
  readonly #schemas: ResourceCache;
  readonly #levels: ResourceCache;
  readonly #timers: Timers;
  readonly #totalSeats: number;
  #seenVersions = { schemas: -2, levels: -2, sizes: -1 };
  #flows: readonly FlowClassification[] = [];
  #flowsByName: ReadonlyMap<string, FlowClassification> = new Map();
  readonly #users = new Map<
    string,
    { readonly groups: readonly string[]; readonly candidates: readonly Candidate[] }
  >();
  readonly #byName = new Map<string, PriorityLevel>();
  /** The non-exempt levels, in a fixed order. */
  #limitedLevels: readonly PriorityLevel[] = [];
  #executing = 0;

  /** @param total the server's total number of seats */
  constructor(
    { schemas, levels, timers, total }: {
      readonly schemas: ResourceCache;
      readonly levels: ResourceCache;
      readonly timers: Timers;
      readonly total: number;
    },
  ) {
    this.#schemas = schemas;
    this.#levels = levels;
    this.#timers = timers;
    this.#totalSeats = total;
  }

  get levels(): Iterable<PriorityLevel> {
    this.#refresh();
    return this.#byName.values();
  }

  /** Classifies a request. Superusers and health checks are always exempt, so that bad config can be fixed. */
  assign(user: User, info: RequestInfo): FlowClassification {
    this.#refresh();
    if (user.groups.includes("system:masters")) return this.#mandatory("exempt");
    if (isHealthCheck(info)) {
      const exempt = this.#mandatory("exempt");
      return { ...exempt, flow: (this.#flowsByName.get("probes") ?? exempt).flow };
    }
    for (const each of this.#candidatesFor(user)) if (matchesRequest(each.rules, info)) return each.assignment;
    return this.#mandatory("catch-all");
  }

  #mandatory(name: "exempt" | "catch-all"): FlowClassification {
    return must(this.#flowsByName.get(name), "mandatory FlowSchemas are always there");
  }

  /** Takes a seat without waiting. Returns false if none is free or other requests are queued. */
  tryStart(level: PriorityLevel): boolean {
    if (level.seats === null) {
      level.executing++;
      level.dispatched++;
      return true;
    }
    if ((level.queue?.waiting ?? 0) > 0 || !this.#hasSeat(level)) return false;
    this.#takeSeat(level);
    return true;
  }

  /** Queues the request for a seat. Resolves to null once it has one, or to the reason for rejection. */
  async wait({ flow, level }: FlowClassification, user: User, info: RequestInfo): Promise<Rejection | null> {
    const { queue } = level;
    if (queue === null) return reject(level, "concurrency-limit");
    const seated = Promise.withResolvers<boolean>();
    const request = queue.add(flowHash(flow.name, distinguisher(flow, user, info)), () => {
      this.#takeSeat(level);
      seated.resolve(true);
    });
    if (request === null) return reject(level, "queue-full");
    const timer = this.#timers.schedule(limits.queueWaitMs, () => {
      queue.giveUp(request);
      seated.resolve(false);
    });
    const started = await seated.promise;
    timer.cancel();
    return started ? null : reject(level, "time-out");
  }

  /** Releases a seat and dispatches a queued request of this level, or else of one that may borrow it. */
  finish(level: PriorityLevel): void {
    level.executing--;
    if (level.seats === null) return;
    this.#executing--;
    if (this.#dispatchNext(level)) return;
    for (const other of this.#limitedLevels) if (other !== level && this.#dispatchNext(other)) return;
  }

  /** Returns the FlowSchemas that can match the user. Cached, since a few users make most requests. */
  #candidatesFor(user: User): readonly Candidate[] {
    const { name, groups } = user;
    const cachedUser = this.#users.get(name);
    if (cachedUser !== undefined && sameList(cachedUser.groups, groups)) return cachedUser.candidates;
    const candidates = this.#flows.flatMap((assignment) => {
      const rules = rulesForUser(assignment.flow, user);
      return rules.length === 0 ? [] : [{ assignment, rules }];
    });
    if (this.#users.size >= limits.flowUsers) this.#users.clear();
    this.#users.set(name, { groups, candidates });
    return candidates;
  }

  #dispatchNext(level: PriorityLevel): boolean {
    return level.queue !== null && level.queue.waiting > 0 && this.#hasSeat(level) && level.queue.next();
  }

  #takeSeat(level: PriorityLevel): void {
    level.executing++;
    level.dispatched++;
    if (level.seats !== null) this.#executing++;
  }

  #hasSeat(level: PriorityLevel): boolean {
    if (level.executing < (level.seats ?? Infinity)) return true;
    // To borrow a seat, leave free the unused seats that other levels do not lend.
    let reserved = 0;
    for (const other of this.#limitedLevels) {
      if (other !== level) reserved += Math.max(0, other.kept - other.executing);
    }
    return this.#executing + reserved < this.#totalSeats;
  }

  #refresh(): void {
    const seen = this.#seenVersions;
    const schemas = this.#schemas;
    const levels = this.#levels;
    const sizes = schemas.size + levels.size;
    if (seen.schemas === schemas.changedAt && seen.levels === levels.changedAt && seen.sizes === sizes) return;
    this.#seenVersions = { schemas: schemas.changedAt, levels: levels.changedAt, sizes };
    this.#users.clear();
    this.#setLevels(storedWithDefaults(defaultLevels, levels));
    // Ignore a FlowSchema whose priority level does not exist (upstream's Dangling condition).
    this.#flows = sortByPrecedence(storedWithDefaults(defaultSchemas, schemas)).flatMap((flow) => {
      const level = this.#byName.get(flow.spec.priorityLevelConfiguration?.name ?? "");
      return level === undefined ? [] : [{ flow, level }];
    });
    this.#flowsByName = new Map(this.#flows.map((assignment) => [assignment.flow.name, assignment]));
  }

  #setLevels(all: readonly Configured<PriorityLevelConfigurationSpec>[]): void {
    const sharesOf = ({ spec }: Configured<PriorityLevelConfigurationSpec>) =>
      Math.max(0, spec.limited?.nominalConcurrencyShares ?? spec.exempt?.nominalConcurrencyShares ?? 0);
    const sum = all.reduce((total, level) => total + sharesOf(level), 0);
    const names = new Set(all.map(({ name }) => name));
    for (const [name, level] of this.#byName) if (!names.has(name) && level.executing === 0) this.#byName.delete(name);
    for (const configured of all) {
      const { name, uid, spec } = configured;
      const level = this.#byName.getOrInsertComputed(name, () => newLevel(name));
      level.uid = uid;
      const seats = Math.ceil(this.#totalSeats * sharesOf(configured) / Math.max(1, sum));
      level.seats = spec.type === "Exempt" ? null : seats;
      const lendablePercent = clamp(spec.limited?.lendablePercent ?? 0, 0, 100);
      level.kept = level.seats === null ? 0 : seats - Math.round(seats * lendablePercent / 100);
      setQueue(level, spec);
    }
    this.#limitedLevels = [...this.#byName.values()].filter(({ seats }) => seats !== null);
  }
}

function newLevel(name: string): PriorityLevel {
  return {
    name,
    uid: "",
    seats: null,
    kept: 0,
    queue: null,
    shape: "",
    executing: 0,
    dispatched: 0,
    rejected: new Map(),
  };
}

/** Replaces the level's queue if its queuing configuration changed. */
function setQueue(level: PriorityLevel, { limited }: PriorityLevelConfigurationSpec): void {
  const queuing = limited?.limitResponse?.type === "Queue" ? limited.limitResponse.queuing : undefined;
  const queueConfig: QueueConfig | null = queuing === undefined ? null : {
    queues: clamp(queuing.queues ?? 64, 1, limits.flowQueues),
    handSize: clamp(queuing.handSize ?? 8, 1, limits.flowHandSize),
    lengthLimit: queuing.queueLengthLimit ?? 50,
  };
  const text = JSON.stringify(queueConfig);
  if (text === level.shape) return;
  // Dispatch everything in the old queue. This is safe because queues are bounded and changes are rare.
  while (level.queue?.next() === true);
  level.shape = text;
  level.queue = queueConfig === null ? null : new FairQueue(queueConfig);
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}

function reject(level: PriorityLevel, why: Rejection): Rejection {
  level.rejected.set(why, (level.rejected.get(why) ?? 0) + 1);
  return why;
}

interface Configured<Spec> {
  readonly name: string;
  readonly uid: string;
  readonly spec: Spec;
}

/** Returns the stored objects plus missing mandatory defaults, or all defaults if nothing is stored. */
function storedWithDefaults<Spec extends FlowSchemaSpec | PriorityLevelConfigurationSpec>(
  defaults: readonly { readonly name: string; readonly mandatory: boolean; readonly spec: Spec }[],
  cache: ResourceCache,
): Configured<Spec>[] {
  const stored = cache.list("").map((cached): Configured<Spec> => {
    const object = parseCached(cached) as KubeObject & { spec?: Spec };
    // Earlier releases allowed edits to mandatory objects. Ignore all but the exempt level's shares.
    const mandatoryDefault = defaults.find(({ name, mandatory }) => mandatory && name === cached.name)?.spec;
    const spec = object.spec ?? {} as Spec;
    const shares = "exempt" in spec ? { exempt: spec.exempt } : {};
    return {
      name: cached.name,
      uid: object.metadata?.uid ?? "",
      spec: mandatoryDefault ? { ...mandatoryDefault, ...shares } : spec,
    };
  });
  const names = new Set(stored.map(({ name }) => name));
  const missing = defaults.filter(({ name, mandatory }) => !names.has(name) && (mandatory || stored.length === 0));
  return [...stored, ...missing.map(({ name, spec }) => ({ name, uid: "", spec }))];
}
