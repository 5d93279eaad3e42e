import { deepStrictEqual as equal } from "node:assert/strict";
import { Incident, type IncidentEnding, noRequests } from "./incident.ts";

function summaryOf(incident: Incident, fields: Partial<IncidentEnding> = {}): string[] {
  const ending: IncidentEnding = {
    plotted: new Set(),
    failing: new Map(),
    uncounted: [],
    workloads: [],
    upstream: undefined,
    ...fields,
  };
  return incident.summary(ending).map(({ sentence, values }) => [sentence, ...values].join(" "));
}

Deno.test("failures are set against the requests of their own time, and count from the start of their outage", () => {
  const incident = new Incident();
  const outage = { fromMs: 5_000, untilMs: 6_000 };
  const succeededWithin = () => 10;
  incident.requests.set("web", { ok: 100, failed: 5, failedFromMs: 5_000, failedUntilMs: 9_001 });
  incident.outages.set("web", [outage]);
  equal(summaryOf(incident), ["someFailed web 5 105 5"]);
  incident.earlierFailures.set("web", 1_000);
  equal(summaryOf(incident, { succeededWithin }), ["moreFailed web 5 15 9"]);
  incident.outages.set("web", [outage, { fromMs: 7_000, untilMs: 9_001 }]);
  equal(summaryOf(incident, { succeededWithin }), ["failedSeveralTimes web 5 25 2 3"]);
  equal(summaryOf(incident, { failing: new Map([["web", 7_000]]) }), ["stillFailing web 5 105 3"]);
});

Deno.test("only plotted traffic with requests is said to have had no failure", () => {
  const incident = new Incident();
  for (const [name, ok] of Object.entries({ web: 1, idle: 0, hidden: 1 })) {
    incident.requests.set(name, { ...noRequests, ok });
  }
  equal(summaryOf(incident, { plotted: new Set(["web", "idle"]) }), ["noneFailed web 1"]);
});

Deno.test("a takeover is mentioned if it lies between a node's last heartbeat and the eviction", () => {
  for (const [atMs, isMentioned] of [[6_000, false], [6_001, true], [11_999, true], [12_000, false]] as const) {
    const incident = new Incident();
    incident.silentNode = { name: "n", atMs: 10_000, silenceMs: 4_000, evictionMs: 2_000 };
    incident.notReadyNodes.add("n");
    incident.takeovers.push(0, atMs);
    equal(summaryOf(incident), ["wasNotReady n 4", "wasEvicted 2", ...isMentioned ? ["wasTakenOver"] : []]);
  }
});

Deno.test("new pods are counted by whether they became ready", () => {
  const incident = new Incident();
  incident.newPods.set("a", true).set("b", false).set("c", false);
  equal(summaryOf(incident), ["becameReady 1", "neverReady 2"]);
});

Deno.test("a summary names the first workloads that lack pods, and counts the others", () => {
  const of = (...ready: number[]) =>
    summaryOf(new Incident(), {
      workloads: ready.map((ready, i) => ({
        kind: "Deployment",
        namespace: "default",
        name: `w${i}`,
        desired: 2,
        ready,
        load: undefined,
        limitedTo: undefined,
      })),
    });
  equal(of(2, 1, 0, 1), ["lacksPods w1 1 2", "lacksPods w2 0 2", "lacksPods w3 1 2"]);
  equal(of(0, 0, 0, 0, 0).slice(3), ["moreLackPods 2"]);
});
