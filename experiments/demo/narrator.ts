/** Tells a timeline, faults and requests as a running account in plain words. It is pure: the caller gives the time. */
import type { AccountLine } from "../../addons/dashboard/core/account.ts";
import type { Fault } from "../../cluster/host/faults/mod.ts";
import type { EventName, TimelineEvent } from "../engine/recording/rows.ts";

type Said = Pick<AccountLine, "sentence" | "values" | "tone">;

interface Incident {
  moved: number;
  failed: number;
  lastAtMs: number;
  /** The nodes of the evicted pods that have no replacement yet, by workload. */
  readonly vacated: Map<string, string[]>;
}

const maxLines = 100;
/** Equal events of one workload's pods within this time share a line. */
const mergeMs = 1_500;
/** Requests count as succeeding again, and an incident as over, after this long without a failure or an event. */
const quietMs = 3_000;

const podSentences = {
  evicted: ["evicted", "warn"],
  terminating: ["terminating", "plain"],
  scheduled: ["scheduled", "plain"],
  Ready: ["podReady", "good"],
  unready: ["unready", "warn"],
  unschedulable: ["unschedulable", "bad"],
} as const satisfies Partial<Record<EventName, readonly [AccountLine["sentence"], AccountLine["tone"]]>>;

export class Narrator {
  lines: readonly AccountLine[] = [];
  readonly #originMs: number;
  readonly #merging = new Map<string, { readonly id: number; readonly atMs: number; readonly count: number }>();
  /** The ID of the line that counts each silent node's seconds. */
  readonly #silences = new Map<string, number>();
  /** When a request of each failing traffic last failed. */
  readonly #failing = new Map<string, number>();
  #faults = new Map<string, Fault>();
  #stuck: ReadonlyMap<string, string> = new Map();
  #store = { leader: "", running: NaN };
  #incident: Incident | null = null;
  #nextId = 1;

  constructor(originMs: number) {
    this.#originMs = originMs;
  }

  /** Adds a line, or rewrites the one with that ID. @returns its ID */
  say(nowMs: number, said: Said, id = this.#nextId++): number {
    const atSeconds = Math.floor((nowMs - this.#originMs) / 1_000);
    this.lines = this.lines.some((each) => each.id === id)
      ? this.lines.map((each) => each.id === id ? { ...each, ...said } : each)
      : [...this.lines.slice(1 - maxLines), { id, atSeconds, ...said }];
    return id;
  }

  /** Starts an incident, or extends the present one. It ends with a summary. */
  disturb(nowMs: number): Incident {
    return Object.assign(this.#incident ??= { moved: 0, failed: 0, lastAtMs: 0, vacated: new Map() }, {
      lastAtMs: nowMs,
    });
  }

  /** @param owner the name of the workload, and `node` that of the node, if the event is a pod's */
  event({ atMs, event, object }: TimelineEvent, owner: string, node = ""): void {
    const [kind, name = ""] = object.split("/");
    if (kind === "node" && event === "NotReady") this.say(atMs, { sentence: "notReady", values: [name], tone: "bad" });
    if (kind === "node" && event === "Ready") this.say(atMs, { sentence: "nodeReady", values: [name], tone: "good" });
    const [, [sentence, tone] = []] = Object.entries(podSentences).find(([each]) => each === event) ?? [];
    if (this.#incident !== null) this.disturb(atMs);
    if (kind !== "pod" || sentence === undefined || tone === undefined) return;
    if (event === "evicted") this.disturb(atMs).vacated.getOrInsert(owner, []).push(node);
    // A pod has moved when its replacement is on another node. A StatefulSet's may wait for its own to return.
    const from = event === "scheduled" ? this.#incident?.vacated.get(owner)?.shift() : undefined;
    if (from !== undefined && from !== node) this.disturb(atMs).moved++;
    const last = this.#merging.get(`${sentence} ${owner}`);
    const before = last !== undefined && atMs - last.atMs < mergeMs ? last : undefined;
    const count = (before?.count ?? 0) + 1;
    const id = this.say(
      atMs,
      { sentence: count === 1 ? sentence : `${sentence}Many`, values: [owner, count], tone },
      before?.id,
    );
    for (const [key, each] of this.#merging) if (atMs - each.atMs >= mergeMs) this.#merging.delete(key);
    this.#merging.set(`${sentence} ${owner}`, { id, atMs: before?.atMs ?? atMs, count });
  }

  /** Tells the faults that have begun or ended, whoever injected them. @returns those faults */
  faults(nowMs: number, faults: readonly Fault[]): [event: "fault" | "healed", fault: Fault][] {
    const changes: ["fault" | "healed", Fault][] = [];
    const now = new Map(faults.map((each) => [JSON.stringify([each.owner, each.verb, each.targets]), each]));
    const nameOf = ({ targets: [first = ""] }: Fault) => first.replace(/^(zone=|node\/)/, "");
    for (const [key, fault] of this.#faults) {
      if (now.has(key)) continue;
      changes.push(["healed", fault]);
      this.say(nowMs, { sentence: "healed", values: [nameOf(fault)], tone: "good" });
    }
    for (const [key, fault] of now) {
      if (this.#faults.has(key)) continue;
      changes.push(["fault", fault]);
      const isOff = fault.outages?.some(({ state }) => state === "off");
      const isIsolation = fault.verb === "partition" && fault.targets[1]?.endsWith(" <-> all others");
      const sentence = isOff ? "off" : isIsolation ? "cutOff" : "fault";
      this.say(nowMs, { sentence, values: [sentence === "fault" ? fault.lines[0] ?? "" : nameOf(fault)], tone: "bad" });
    }
    if (changes.length > 0) this.disturb(nowMs);
    this.#faults = now;
    return changes;
  }

  /** @param silentMs the time since the last heartbeat of each lost node that is still Ready */
  silences(nowMs: number, silentMs: ReadonlyMap<string, number>, graceMs: number): void {
    for (const node of this.#silences.keys()) if (!silentMs.has(node)) this.#silences.delete(node);
    for (const [node, ms] of [...silentMs].slice(0, 3)) {
      const sentence = ms > graceMs + quietMs ? "overdue" : "silent";
      const values = [node, Math.floor(ms / 1_000), Math.round(graceMs / 1_000)];
      this.#silences.set(node, this.say(nowMs, { sentence, values, tone: "warn" }, this.#silences.get(node)));
      this.disturb(nowMs);
    }
  }

  /** Tells each reason once, for as long as it lasts. @param reasons why a container of each workload does not run */
  stuck(nowMs: number, reasons: ReadonlyMap<string, string>): void {
    for (const [owner, reason] of reasons) {
      if (!this.#stuck.has(owner)) this.say(nowMs, { sentence: "stuck", values: [owner, reason], tone: "bad" });
    }
    this.#stuck = reasons;
  }

  store(nowMs: number, { leader, running, members }: { leader: string; running: number; members: number }): void {
    const before = this.#store;
    const hasMajority = 2 * running > members;
    if (running < before.running || running > before.running && 2 * before.running <= members) {
      this.say(nowMs, {
        sentence: hasMajority ? "majority" : "minority",
        values: [running, members],
        tone: hasMajority ? "warn" : "bad",
      });
    }
    if (leader !== "" && before.leader !== "" && leader !== before.leader) {
      this.say(nowMs, { sentence: "storeLeader", values: [leader], tone: "good" });
    }
    this.#store = { leader: leader || before.leader, running };
  }

  /** Takes the requests of one traffic that have ended since the last call. */
  requests(nowMs: number, traffic: string, { ok, failed }: { ok: number; failed: number }): void {
    const failedAtMs = this.#failing.get(traffic);
    if (failed > 0) {
      if (failedAtMs === undefined) this.say(nowMs, { sentence: "failing", values: [traffic], tone: "bad" });
      this.#failing.set(traffic, nowMs);
      this.disturb(nowMs).failed += failed;
    } else if (ok > 0 && failedAtMs !== undefined && nowMs - failedAtMs >= quietMs) {
      this.#failing.delete(traffic);
      this.say(nowMs, { sentence: "recovered", values: [traffic], tone: "good" });
    }
  }

  /** Ends the incident with its summary if it has been quiet. @returns whether none is open */
  conclude(nowMs: number, isForced = false): boolean {
    const incident = this.#incident;
    if (incident === null) return true;
    if (!isForced && nowMs - incident.lastAtMs <= quietMs) return false;
    this.say(nowMs, {
      sentence: "summary",
      values: [incident.moved, incident.failed],
      tone: incident.failed > 0 ? "warn" : "good",
    });
    this.#incident = null;
    return true;
  }
}
