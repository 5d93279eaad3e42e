import { deepStrictEqual as equal } from "node:assert/strict";
import { type FaultTable, noFaults } from "../../cluster/host/faults/mod.ts";
import { faultWith } from "../engine/run/testing.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import type { ApiProbe } from "./api_probe.ts";
import { Narrator } from "./narrator.ts";
import { StoryStore } from "./story_store.ts";
import { accountOf } from "./testing.ts";

function start(count: number, spec: object = {}) {
  const members = Array.from({ length: count }, (_, number) => ({ name: `s${number}`, kind: "store", number }));
  const narrator = new Narrator();
  // The cast is safe, because the story reads only these fields.
  const cluster = {
    spec,
    instances: [...members, { name: "api", kind: "apiserver" }],
  } as unknown as Subject["cluster"];
  const store = new StoryStore(cluster, narrator);
  /** @param words `L2` is a leader in term 2, `F2` a follower, `C2` a candidate, `P` is paused and `-` is down */
  function see(words: string, { nowMs = 0, faults = noFaults, write = null as ApiProbe["last"] } = {}): void {
    const states = words.split(" ").map(([letter = "", term], i) => ({
      name: `s${i}`,
      pid: 1,
      role: { L: "leader", F: "follower" }[letter] ?? "",
      state: letter === "P" ? "paused" : "ready",
      detail: term === undefined ? "" : `term ${term}, commit 9`,
    }));
    store.update(nowMs, states, faults, write);
  }
  return { store, narrator, see };
}

Deno.test("the story tells of lost and regained leaders, and of an election once for its term", () => {
  const { narrator, see } = start(3);
  for (const words of ["C1 - -", "L1 F1 F1", "L1 L2 F2", "L1 F2 F2", "F2 L2 F2", "F2 C3 F2", "C3 C3 C3"]) see(words);
  equal(accountOf(narrator), ["storeLeader s1 2", "noLeader"]);
});

Deno.test("a machine that sees only its own members takes a follower as proof of a leader, and tells of no loss", () => {
  const { store, narrator, see } = start(2, { roster: {} });
  equal(["F1 C1", "C2 -"].map((words) => (see(words), store.hasLeader)), [true, false]);
  equal(narrator.lines, []);
});

Deno.test("a reduced store is said to work only with a majority, and after a write that was sent since", () => {
  const { narrator, see } = start(4);
  see("L1 F1 F1 F1");
  see("L1 F1 F1 -", { nowMs: 10 });
  for (const write of [{ sentAtMs: 10, isOk: true }, { sentAtMs: 11, isOk: false }]) see("L1 F1 F1 -", { write });
  equal(accountOf(narrator), ["members 3 4"]);
  const write = { sentAtMs: 11, isOk: true };
  for (const words of ["L1 F1 F1 -", "L1 F1 F1 -", "L1 F1 P -", "L1 F1 F1 F1"]) see(words, { write });
  equal(accountOf(narrator), ["members 3 4", "majority 3 4", "members 2 4", "members 4 4"]);
  equal(narrator.lines.map(({ tone }) => tone), ["warn", "good", "bad", "good"]);
});

Deno.test("a member that is down keeps its last numbers, and one is cut off only from all its peers", () => {
  const { store, see } = start(3);
  see("L1 F1 F1");
  const link = (from: string, to: string, cut = true) => ({
    from,
    to,
    cut,
    delayMs: 0,
    jitterMs: 0,
    lossRate: 0,
    owner: "",
  });
  const outages = [{ scope: "component", name: "s0", state: "off" }, {
    scope: "component",
    name: "s1",
    state: "paused",
  }] as const;
  const faults: FaultTable = {
    ...noFaults,
    faults: [faultWith({ outages })],
    links: [link("s0", "s1"), link("s0", "s2"), link("s1", "s0"), link("s1", "s2", false)],
  };
  see("L2 - C2", { faults });
  equal(store.members.map(({ state, term, isCutOff }) => [state, term, isCutOff]), [
    ["down", 1, true],
    ["paused", 1, false],
    ["no leader", 2, false],
  ]);
  const alone = start(1);
  alone.see("L1");
  equal(alone.store.members[0]?.isCutOff, false);
});

Deno.test("of two members that claim to lead, the one of the later term is reported at once", () => {
  for (const [words, line] of [["L1 L2 F2", "storeLeader s1 2"], ["L2 L1 F2", "storeLeader s0 2"]] as const) {
    const { narrator, see } = start(3);
    see("F1 F1 L1");
    see(words);
    equal(accountOf(narrator), [line]);
  }
});
