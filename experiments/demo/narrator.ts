/** Tells observations as a running account in plain words. It is pure: the caller gives the time. */
import type { AccountLine, Actor, Statement } from "../../addons/dashboard/core/account.ts";
import type { Fault } from "../../cluster/host/faults/mod.ts";
import { addCounts, Incident, type IncidentEnding, noRequests, type RequestCounts } from "./incident.ts";

const maxLines = 100;
/** Equal events of pods within this time share a line, unless that would change the order of the account. */
const mergeMs = 1_500;
/** Requests count as succeeding again, and an incident as over, after this long without a failure or an event. */
const quietMs = 3_000;
const maxNodesNamed = 3;

const podTones = {
  created: "plain",
  evicted: "warn",
  terminating: "plain",
  scheduled: "plain",
  podReady: "good",
  unready: "warn",
  unschedulable: "bad",
} as const;

/** The pods of one batch are created and placed in turn, which is no order worth telling. */
const placementSentence = /^(created|scheduled|unschedulable)/;

export type PodSentence = keyof typeof podTones;

interface MergedLine {
  readonly id: number;
  readonly atMs: number;
  /** The workload of each pod that the line counts. */
  readonly owners: readonly string[];
}

interface Outage {
  /** When its first and last failed requests were sent, as the account counts time. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** When a failure was last seen. */
  readonly seenAtMs: number;
  readonly hasSummary: boolean;
}

export class Narrator {
  lines: readonly AccountLine[] = [];
  /** The number of lines so far, which is also the ID of the latest. */
  lineCount = 0;
  /** The time from which the lines count their seconds. */
  originMs = 0;
  /** The open incident, which ends with a summary. */
  incident: Incident | null = null;
  readonly #merging = new Map<string, MergedLine>();
  /** The ID of the line that counts each silent node's seconds. */
  readonly #silences = new Map<string, number>();
  readonly #failing = new Map<string, Outage>();
  #faults = new Map<string, Fault>();
  #stuck: ReadonlyMap<string, string> = new Map();

  /** Adds a line, or rewrites the one with that ID. @returns its ID */
  say(nowMs: number, said: Omit<AccountLine, "id" | "atSeconds">, rewrittenId?: number): number {
    if (rewrittenId !== undefined) {
      this.lines = this.lines.map((each) => each.id === rewrittenId ? { ...each, ...said } : each);
      return rewrittenId;
    }
    this.#append(nowMs, { id: ++this.lineCount, ...said });
    return this.lineCount;
  }

  #append(nowMs: number, line: Omit<AccountLine, "atSeconds">): void {
    const atSeconds = Math.floor((nowMs - this.originMs) / 1_000);
    this.lines = [...this.lines.slice(1 - maxLines), { atSeconds, ...line }];
  }

  /** Starts an incident, or extends the present one. */
  disturb(nowMs: number): Incident {
    this.incident ??= new Incident();
    this.incident.lastAtMs = nowMs;
    return this.incident;
  }

  /** @param owner the name of the pod's workload */
  pod(nowMs: number, sentence: PodSentence, owner: string, actor?: Actor): void {
    if (this.incident !== null) this.disturb(nowMs);
    for (const [key, each] of this.#merging) if (nowMs - each.atMs >= mergeMs) this.#merging.delete(key);
    const key = `${sentence} ${actor}`;
    const last = this.#merging.get(key);
    const between = this.lines.filter(({ id }) => id > (last?.id ?? Infinity));
    const keepsOrder = between.every((each) =>
      placementSentence.test(each.sentence) && placementSentence.test(sentence)
    );
    const before = keepsOrder ? last : undefined;
    const owners = [...before?.owners ?? [], owner];
    const id = this.say(nowMs, {
      sentence: owners.length === 1 ? sentence : `${sentence}Many`,
      values: [shortList(owners), owners.length],
      tone: podTones[sentence],
      actor,
    }, before?.id);
    this.#merging.set(key, { id, atMs: before?.atMs ?? nowMs, owners });
  }

  /**
   * Tells the faults that have begun or ended, whoever injected them.
   * @param stillAffected returns the parts of an ended fault's target that other faults affect
   * @returns those faults
   */
  faults(
    nowMs: number,
    faults: readonly Fault[],
    stillAffected: (ended: Fault) => readonly string[],
  ): [event: "fault" | "healed", fault: Fault][] {
    const changes: ["fault" | "healed", Fault][] = [];
    const now = new Map(faults.map((each) => [JSON.stringify([each.owner, each.verb, each.targets]), each]));
    const healedNames = new Set<string>();
    for (const [key, fault] of this.#faults) {
      if (now.has(key)) continue;
      changes.push(["healed", fault]);
      const name = nameOf(fault);
      if (healedNames.has(name)) continue;
      healedNames.add(name);
      const affected = stillAffected(fault);
      if (affected.length === 0) this.say(nowMs, { sentence: "healed", values: [name], tone: "good" });
      else this.say(nowMs, { sentence: "partlyHealed", values: [name, shortList(affected)], tone: "warn" });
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

  /**
   * @param silentMs the time since the last heartbeat of each lost node that is still Ready
   * @param upstreamGraceMs Kubernetes's own grace period, if the cluster's is shorter
   */
  silences(nowMs: number, silentMs: ReadonlyMap<string, number>, graceMs: number, upstreamGraceMs?: number): void {
    for (const node of this.#silences.keys()) if (!silentMs.has(node)) this.#silences.delete(node);
    for (const [node, ms] of [...silentMs].slice(0, maxNodesNamed)) {
      const limits = [graceMs, ...upstreamGraceMs === undefined ? [] : [upstreamGraceMs]];
      const sentence = ms > graceMs + 2 * quietMs ? "overdue" : limits.length > 1 ? "silentShortened" : "silent";
      const values = [node, Math.round(ms / 1_000), ...limits.map((each) => Math.round(each / 1_000))];
      this.disturb(nowMs);
      const before = this.lines.find(({ id }) => id === this.#silences.get(node));
      if (before?.values[1] === values[1]) continue;
      // The line moves to the present time, at which alone its count is true.
      const id = this.#silences.getOrInsertComputed(node, () => ++this.lineCount);
      this.lines = this.lines.filter((each) => each !== before);
      this.#append(nowMs, { id, sentence, values, tone: "warn" });
    }
  }

  /** Removes the line that counts a node's silence, whose last count is older than the event that ends it. */
  endSilence(node: string): void {
    this.lines = this.lines.filter(({ id }) => id !== this.#silences.get(node));
  }

  /** Tells each reason once, for as long as it lasts. @param reasons why a container of each workload does not run */
  stuck(nowMs: number, reasons: ReadonlyMap<string, string>): void {
    for (const [owner, reason] of reasons) {
      if (!this.#stuck.has(owner)) this.say(nowMs, { sentence: "stuck", values: [owner, reason], tone: "bad" });
    }
    this.#stuck = reasons;
  }

  /** Takes the requests of one traffic that have ended since the last call. */
  requests(nowMs: number, traffic: string, counts: RequestCounts): void {
    const outage = this.#failing.get(traffic);
    if (counts.failed > 0) {
      if (outage === undefined) this.say(nowMs, { sentence: "failing", values: [traffic], tone: "bad" });
      const { fromMs = counts.failedFromMs, untilMs = -Infinity, hasSummary = false } = outage ?? {};
      this.#failing.set(traffic, {
        fromMs,
        untilMs: Math.max(untilMs, counts.failedUntilMs),
        seenAtMs: nowMs,
        hasSummary,
      });
      const incident = this.disturb(nowMs);
      if (hasSummary) incident.earlierFailures.set(traffic, fromMs);
    } else if (counts.ok > 0 && outage !== undefined && nowMs - outage.seenAtMs >= quietMs) {
      this.#failing.delete(traffic);
      this.incident?.outages.getOrInsert(traffic, []).push(outage);
      const seconds = Math.round((nowMs - this.originMs - outage.untilMs) / 1_000);
      this.say(nowMs, { sentence: "recovered", values: [traffic, seconds], tone: "good" });
    }
    this.incident?.requests.set(traffic, addCounts(this.incident.requests.get(traffic) ?? noRequests, counts));
  }

  isQuiet(nowMs: number): boolean {
    return this.incident === null || nowMs - this.incident.lastAtMs > quietMs;
  }

  /** Ends the incident, and tells its summary. @returns the summary */
  conclude(nowMs: number, ending: Omit<IncidentEnding, "failing">): Statement[] {
    const failing = [...this.#failing].filter(([, { seenAtMs }]) => nowMs - seenAtMs < quietMs);
    for (const [traffic, outage] of failing) this.#failing.set(traffic, { ...outage, hasSummary: true });
    const summary = this.incident?.summary({
      ...ending,
      failing: new Map(failing.map(([traffic, { fromMs }]) => [traffic, fromMs])),
    }) ?? [];
    for (const each of summary) this.say(nowMs, { ...each, isSummary: true });
    this.incident = null;
    return summary;
  }
}

/** Returns the name of the node, zone or component at which a fault was aimed. */
export function nameOf({ targets: [first = ""] }: Fault): string {
  return first.replace(/^(zone=|node\/)/, "");
}

/** Lists the distinct names, as in `a, b +3`. */
function shortList(names: readonly string[]): string {
  const distinct = [...new Set(names)];
  return distinct.slice(0, 2).join(", ") + (distinct.length > 2 ? ` +${distinct.length - 2}` : "");
}
