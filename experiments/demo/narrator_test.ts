import { deepStrictEqual as equal } from "node:assert/strict";
import { faultWith } from "../engine/run/testing.ts";
import { noRequests } from "./incident.ts";
import { Narrator } from "./narrator.ts";
import { accountOf } from "./testing.ts";

Deno.test("the account keeps its last hundred lines, with seconds from its origin", () => {
  const narrator = new Narrator();
  narrator.originMs = 1_000;
  for (let i = 0; i < 101; i++) narrator.say(2_999, { sentence: "noLeader", values: [], tone: "bad" });
  equal([narrator.lines.length, narrator.lines[0]?.id, narrator.lines[0]?.atSeconds], [100, 2, 1]);
});

Deno.test("equal events of pods share a line for 1.5 s, unless anything but a placement came between", () => {
  const of = (...events: Parameters<Narrator["pod"]>[]) => {
    const narrator = new Narrator();
    for (const event of events) narrator.pod(...event);
    return accountOf(narrator);
  };
  equal(of([100, "podReady", "a"], [1_599, "podReady", "b"], [1_600, "podReady", "c"]), [
    "podReadyMany a, b 2",
    "podReady c 1",
  ]);
  equal(of([0, "created", "a"], [0, "scheduled", "a"], [0, "created", "b"], [0, "created", "c"]), [
    "createdMany a, b +1 3",
    "scheduled a 1",
  ]);
  equal(of([0, "created", "a"], [0, "scheduled", "a"], [0, "podReady", "a"], [0, "created", "a"]).length, 4);
  equal(of([0, "podReady", "a"], [0, "created", "b"], [0, "podReady", "a"]).length, 3);
});

Deno.test("an event of a pod extends an incident, but starts none", () => {
  const narrator = new Narrator();
  narrator.pod(0, "created", "a");
  narrator.faults(0, [], () => []);
  equal(narrator.incident, null);
  narrator.disturb(0);
  narrator.pod(1_000, "created", "a");
  equal([narrator.isQuiet(4_000), narrator.isQuiet(4_001)], [false, true]);
});

Deno.test("each fault is told once when it begins, and each target once when it is healed", () => {
  const narrator = new Narrator();
  const outages = (["killed", "off"] as const).map((state) => ({ scope: "node", name: "a", state } as const));
  const faults = [
    faultWith({ targets: ["node/a"], outages }),
    faultWith({ verb: "partition", targets: ["zone=z", "z <-> all others"] }),
    faultWith({ verb: "delay", targets: ["zone=z", "z <-> all others"], lines: ["z is slow"] }),
  ];
  for (const now of [faults, faults, []]) narrator.faults(0, now, ({ verb }) => verb === "kill" ? [] : ["b"]);
  equal(accountOf(narrator), ["off a", "cutOff z", "fault z is slow", "healed a", "partlyHealed z b"]);
});

Deno.test("a node's silence is one line, which moves to the end whenever its count changes", () => {
  const narrator = new Narrator();
  const tell = (ms: number, upstreamMs?: number) => narrator.silences(0, new Map([["a", ms]]), 4_000, upstreamMs);
  tell(1_000);
  narrator.stuck(0, new Map([["web", "why"]]));
  narrator.stuck(0, new Map([["web", "why"]]));
  tell(1_400);
  equal(accountOf(narrator), ["silent a 1 4", "stuck web why"]);
  tell(10_000, 50_000);
  equal(accountOf(narrator), ["stuck web why", "silentShortened a 10 4 50"]);
  narrator.silences(0, new Map(), 4_000);
  tell(10_001);
  equal(accountOf(narrator).slice(1), ["silentShortened a 10 4 50", "overdue a 10 4"]);
  narrator.endSilence("a");
  equal(narrator.lines.length, 2);
});

Deno.test("traffic has recovered with a success three seconds after its last failure was seen", () => {
  const narrator = new Narrator();
  narrator.originMs = 10_000;
  const failedAt = (atMs: number) => ({ ok: 0, failed: 1, failedFromMs: atMs, failedUntilMs: atMs });
  narrator.requests(13_000, "web", failedAt(2_000));
  narrator.requests(14_000, "web", failedAt(1_000));
  narrator.requests(16_999, "web", { ...noRequests, ok: 1 });
  narrator.requests(17_000, "web", noRequests);
  equal(accountOf(narrator), ["failing web"]);
  narrator.requests(17_000, "web", { ...noRequests, ok: 1 });
  equal(accountOf(narrator), ["failing web", "recovered web 5"]);
});

Deno.test("a stuck workload is reported once, and again only if it has recovered in between", () => {
  const narrator = new Narrator();
  for (const reason of ["first", "second", "", "third"]) narrator.stuck(0, new Map(reason ? [["web", reason]] : []));
  equal(accountOf(narrator), ["stuck web first", "stuck web third"]);
});
