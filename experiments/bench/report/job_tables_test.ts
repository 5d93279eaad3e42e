import { deepStrictEqual as equal, match } from "node:assert/strict";
import { groupTables, jobNotes, jobTable } from "./job_tables.ts";
import type { JobGroup, JobSummary } from "./job_types.ts";
import { allOf, jobsWith, summaryWith } from "./testing.ts";

const summariesOf = (...all: Partial<JobSummary>[]) =>
  all.map((fields, i) => summaryWith({ scheduler: "ab".charAt(i), jobs: jobsWith(fields) }));
const recorded = (count: number) => ({ waitMs: allOf(40, count), completionMs: allOf(50), boundedSlowdown: allOf(1) });

Deno.test("the table of jobs has a row for a count, an interval or a resource only if some scheduler has it", () => {
  const plain = jobTable(summariesOf({}, { meanWaitIntervalMs: [5, 5] }))?.map(([name]) => name);
  const second = { late: 1, meanWaitIntervalMs: [-5, 20], gpuUtilisation: 0.5 } as const;
  equal(jobTable(summariesOf({}, second))?.filter(([name]) => !plain?.includes(name)), [
    ["started later than first held", "0", "1"],
    ["its 95 % interval", "-", "0 ms to 20 ms"],
    ["GPU utilisation", "-", "50.00 %"],
  ]);
  equal(jobTable([summaryWith()]), null);
  equal(jobTable(summariesOf({ recorded: recorded(2) }))?.slice(0, 3), [
    ["", "a", "as recorded"],
    ["jobs", "2", "2"],
    ["wait, mean", "0 ms", "40 ms"],
  ]);
});

Deno.test("a table of groups gives shares of the GPUs if any uses some, and cuts all but that of sizes short", () => {
  const group = (name: string, fields: Partial<JobGroup>): JobGroup => ({ ...jobsWith(), name, ...fields });
  const byUser = [
    group("ann", { gpuUtilisation: 0.3, waitMs: allOf(4_000), recorded: recorded(1) }),
    group("", { gpuUtilisation: 0.1, waitMs: allOf(20) }),
    group("cy", {}),
  ];
  const bySize = ["1", "2", "3"].map((name) => group(name, { cpuUtilisation: 0 }));
  const [users, sizes, ...others] = groupTables(summariesOf({ byUser, bySize }), ["waitMs"], 2);
  equal(users, {
    title: "Mean wait, by user (2 of 3; report.json has all)",
    table: [
      ["user", "jobs", "of GPU time", "a", "as recorded"],
      ["ann", "2", "75.00 %", "4.0 s", "0.040 s"],
      ["(none)", "2", "25.00 %", "0.020 s", "-"],
    ],
  });
  equal([sizes?.title, sizes?.table[3], others], ["Mean wait, by size", ["3", "2", "-", "0.0 ms"], []]);
  equal(groupTables(summariesOf({ byUser }), ["waitMs", "boundedSlowdown"], 2)[0]?.table[2]?.[3], "20 ms / 1.00");
});

Deno.test("each note on jobs stands only where it applies", () => {
  const notesOf = (second: Partial<JobSummary>, queue?: string) =>
    jobNotes(
      summariesOf({}, second),
      queue === undefined ? [] : [{ name: "other", queue: "drf" }, { name: "b", queue }],
    )
      .slice(queue === undefined ? 0 : 1).join("\n");
  const cases: [Partial<JobSummary>, string | undefined, RegExp][] = [
    [{ withoutEstimate: 1, pastEstimate: 1 }, undefined, /^$/],
    [{ neverStarted: 1 }, undefined, /^Some jobs never started.*$/],
    [{ unplaceable: 1 }, undefined, /^An unplaceable job.*$/],
    [{ withoutEstimate: 1 }, "fcfs", /^$/],
    [{ withoutEstimate: 1 }, "drf", /^All jobs have the same user.*$/],
    [{ withoutEstimate: 1 }, "sjf", /^For 1 job without an estimate.*$/],
    [{ held: 1 }, "sjf", /^$/],
    [{ held: 1, pastEstimate: 2 }, undefined, /^2 jobs ran for longer.*$/],
    [{ recorded: recorded(2) }, undefined, /^The recorded waits.*$/],
    [{ recorded: recorded(1) }, undefined, /\nOnly some jobs have a recorded wait/],
  ];
  for (const [fields, queue, notes] of cases) match(notesOf(fields, queue), notes);
  match(jobNotes(summariesOf({ tooLarge: 1 }), []).join(), /leave out 1 job for which/);
});
