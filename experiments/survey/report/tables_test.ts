import assert from "node:assert/strict";
import { fewOf, impactTable, nodeTable, outageTable, type TitledTable } from "./tables.ts";
import { coverage, impact, loss, node, outage, report, web } from "./testing.ts";

function linesOf(titled: TitledTable | undefined): string[] {
  assert.ok(titled);
  return [titled.summary, ...titled.table.slice(1).map((row) => row.join("|")), ...titled.footnotes];
}

Deno.test("the table of nodes ranks and counts every state of a node", () => {
  const nodes = [
    node("sound"),
    node("untried", { canDrain: null, isLossTried: false }),
    node("unready", { isReady: false, zone: "" }),
    node("blocked", { canDrain: false, blockedBy: ["a", "b", "c"] }),
    node("drain", { drainTakesDown: [web] }),
    node("both", { drainTakesDown: [web], takesDown: [web], canDrain: false }),
    node("etcd", { losesControlPlane: true, isLossTried: false }),
  ];
  const summary = "7 in all, 1 not ready. Drains: 2 blocked, 1 allowed with something down, 3 allowed, 1 not tried. " +
    "Node failures: 2 with something down, 4 with nothing down, 1 not tried.";
  const rows = [
    "etcd|z|yes|-|-|the control plane",
    "both|z|no|-|deployment/web|deployment/web",
    "drain|z|yes|-|deployment/web|-",
    "blocked|z|no|a, b and 1 more|-|-",
    "unready (not ready)|-|pods stay Terminating|-|-|-",
    "sound|z|yes|-|-|-",
    "untried|z|not tried|-|not tried|not tried",
  ];
  assert.deepEqual(linesOf(nodeTable(report({ nodes }), { rowsMax: 7, listsAll: true })), [summary, ...rows]);
  assert.deepEqual(linesOf(nodeTable(report({ nodes }), { rowsMax: 1 })), [
    summary,
    rows[0],
    "and 4 more, which -o json and report.json list",
    "On 2 other nodes, nothing that was tried is blocked or takes a workload down.",
  ]);
  assert.deepEqual(linesOf(nodeTable(report({ nodes: [node("a")] }), { rowsMax: 1 })), [
    "1 in all. Drains: 1 allowed. Node failures: 1 with nothing down.",
  ]);
  assert.equal(fewOf(["a", "b"], 2), "a, b");
});

Deno.test("the table of outages marks and merges estimates, and needs a Service", () => {
  const estimate = outage({ isEstimate: true, hasRecovered: false, gapMs: 999, causes: ["no room"] });
  const outages = [outage(), outage(), estimate, estimate];
  assert.deepEqual(linesOf(outageTable(report({ outages, coverage: { ...coverage, services: ["service/web"] } }), 3)), [
    "The requests that failed, if lost machines hang.",
    ...Array(2).fill("loss of a|service/web|1.0 s|20.0 s|3|-"),
    "loss of a and 1 more|service/web|-|over ~20.0 s|~3|no room",
  ]);
  assert.equal(outageTable(report(), 3), undefined);
});

Deno.test("the table of ready pods merges equal partial losses, and has the worst placements of manifests", () => {
  const partial = impact({ before: 2, lowest: 1, ifTerminated: { after: 2, downMs: 5 } });
  const untimed = impact({ downMs: 0 });
  const fields = {
    impacts: [partial, partial, untimed, untimed],
    triedLosses: [loss("loss of a", { isWorstPlacement: true })],
  };
  assert.deepEqual(linesOf(impactTable(report(fields), 3)).slice(1), [
    "loss of a and 1 more|default|deployment/web|2|1|1|-|2 at the end",
    ...Array(2).fill("loss of a|default|deployment/web|1|0|1|not timed|-"),
  ]);
});
