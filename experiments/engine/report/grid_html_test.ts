import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { RunResult } from "../analysis/run_result.ts";
import { gridOf } from "./grid.ts";
import { gridHtml, probeOutageTable } from "./grid_html.ts";
import { availabilityWith, eventAt, outageOf, reportWith, runDownFor, runOf } from "./testing.ts";

function cellsOf(...runs: RunResult[]): string[][] {
  const report = reportWith({ runs });
  return gridHtml(gridOf(report), report).split("<tr>").slice(2).map((row) => row.match(/<td.*?<\/td>/g) ?? []);
}

Deno.test("a cell links to the run that has its figure, and is the deeper in colour the longer the outage", () => {
  const other = runOf({ run: 4, availability: availabilityWith({ write: [outageOf(50)], read: [outageOf(20)] }) });
  const [median = [], longest = []] = cellsOf(runDownFor(400, { run: 2 }), runDownFor(100, { run: 3 }), other);
  match(median[1] ?? "", /--bad\) 34%.*href="#run-3" title="from 50 ms to 400 ms; a cause">100 ms</);
  match(median[3] ?? "", / 0%.*href="#run-3">0</);
  match(longest[1] ?? "", / 55%.*href="#run-2" title="a cause">400 ms</);
  match(longest[2] ?? "", /transparent\)">20 ms</);
  equal([median[6], longest[6]], ['<td class="good">ok</td>', '<td class="good"></td>']);
});

Deno.test("a row of the page names the harm to bystanders", () => {
  const bystanders = { nodesNotReady: 0, podsUnready: 2, podsEvicted: 1 };
  equal(cellsOf(runDownFor(0, { bystanders }))[0]?.[6], '<td class="unsure">2 pods unready, 1 pod evicted</td>');
});

Deno.test("probeOutageTable() counts from the first fault, and only the last outage can be unended", () => {
  const unexplained = [outageOf(30, { reason: null }), outageOf(40, { reason: null })];
  const availability = availabilityWith({ read: unexplained, watch: unexplained.slice(1) }, "read");
  equal(probeOutageTable(runOf({ availability, timeline: [eventAt(900, "fault")] })).slice(1), [
    ["read", "100 ms", "30 ms", "100 %", "no event of the run explains its end"],
    ["read", "100 ms", "40 ms", "100 %", "it had not ended when the run did"],
    ["watch", "100 ms", "40 ms", "100 %", "no event of the run explains its end"],
  ]);
});
