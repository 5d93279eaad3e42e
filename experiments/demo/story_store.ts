/** Follows the members of the store, and tells of their elections. */
import type { MemberView } from "../../addons/dashboard/demo_types.ts";
import { type ComponentState, type FaultTable, namesIn } from "../../cluster/host/faults/mod.ts";
import { parseMemberDetail, zoneAt } from "../../cluster/model/mod.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import type { ApiProbe } from "./api_probe.ts";
import type { Narrator } from "./narrator.ts";

export class StoryStore {
  members: readonly MemberView[] = [];
  /** Whether a member leads, or a member of this machine follows one on another. */
  hasLeader = false;
  readonly #cluster: Subject["cluster"];
  readonly #narrator: Narrator;
  #leaderTerm: number | undefined;
  #running: number | undefined;
  /** When the number of running members fell, until a later write has shown whether the API works. */
  #reducedAtMs: number | undefined;

  constructor(cluster: Subject["cluster"], narrator: Narrator) {
    this.#cluster = cluster;
    this.#narrator = narrator;
  }

  /** A cluster of several machines has members whose state this machine does not know. */
  get #seesAllMembers(): boolean {
    return this.#cluster.spec.roster === undefined;
  }

  /** @param lastWrite the outcome of the latest write to the API, if the story sends any */
  update(nowMs: number, states: readonly ComponentState[], faults: FaultTable, lastWrite: ApiProbe["last"]): void {
    this.members = this.#membersOf(states, faults);
    if (this.#seesAllMembers) this.#tellOfCount(nowMs);
    this.#tellOfLeader(nowMs);
    if (this.#reducedAtMs === undefined || !lastWrite?.isOk || lastWrite.sentAtMs <= this.#reducedAtMs) return;
    this.#narrator.say(nowMs, {
      sentence: "majority",
      values: [this.#running ?? 0, this.members.length],
      tone: "good",
    });
    this.#reducedAtMs = undefined;
  }

  #tellOfLeader(nowMs: number): void {
    // A leader that is cut off keeps its role for a moment, during which the others may elect one of a later term.
    const [leader] = this.members.filter(({ state }) => state === "leader").toSorted((a, b) => b.term - a.term);
    // A member on another machine may lead, and then all of these are followers.
    const hasLeader = leader !== undefined ||
      !this.#seesAllMembers && this.members.some(({ state }) => state === "follower");
    if (this.hasLeader && !hasLeader && this.#seesAllMembers) {
      this.#narrator.say(nowMs, { sentence: "noLeader", values: [], tone: "bad" });
    }
    this.hasLeader = hasLeader;
    if (leader === undefined) return;
    if (this.#leaderTerm !== undefined && leader.term > this.#leaderTerm) {
      this.#narrator.say(nowMs, { sentence: "storeLeader", values: [leader.name, leader.term], tone: "good" });
      this.#narrator.disturb(nowMs).election = { leader: leader.name, term: leader.term };
    }
    this.#leaderTerm = Math.max(leader.term, this.#leaderTerm ?? 0);
  }

  #tellOfCount(nowMs: number): void {
    const { length } = this.members;
    const running = this.members.filter(({ state }) => state !== "down" && state !== "paused").length;
    // The members of a cluster that is starting come up one by one.
    if (this.#running === undefined && running < length) return;
    if (this.#running !== undefined && running !== this.#running) {
      const tone = running === length ? "good" : 2 * running > length ? "warn" : "bad";
      this.#narrator.say(nowMs, { sentence: "members", values: [running, length], tone });
      this.#reducedAtMs = running < length && 2 * running > length ? nowMs : undefined;
    }
    this.#running = running;
  }

  #membersOf(states: readonly ComponentState[], faults: FaultTable): MemberView[] {
    const { spec, instances } = this.#cluster;
    const stores = instances.filter(({ kind }) => kind === "store");
    const down = namesIn(faults, "component", "down", "off");
    const paused = namesIn(faults, "component", "paused");
    const areCut = (a: string, b: string) => faults.links.some(({ from, to, cut }) => cut && from === a && to === b);
    return stores.map(({ name, number }): MemberView => {
      const { role = "", state = "", detail = "" } = states.find((each) => each.name === name) ?? {};
      const progress = parseMemberDetail(detail);
      const isPaused = paused.has(name) || state === "paused";
      const isDown = down.has(name) || progress === null && !isPaused;
      const before = this.members.find((each) => each.name === name);
      const numbers = progress === null || isDown ? before : { ...progress, vote: progress.vote ?? "" };
      return {
        name,
        zone: zoneAt(spec, number) ?? "",
        state: isDown ? "down" : isPaused ? "paused" : role === "leader" || role === "follower" ? role : "no leader",
        isCutOff: stores.length > 1 && stores.every((peer) => peer.name === name || areCut(name, peer.name)),
        term: numbers?.term ?? 0,
        vote: numbers?.vote ?? "",
        lastIndex: numbers?.lastIndex ?? numbers?.commit ?? 0,
        commit: numbers?.commit ?? 0,
      };
    });
  }
}
