/** The doubts about a benchmark. */
import { type DoubtRows, harmless } from "./row.ts";

export const ofBenchmarks = {
  "column-not-read": { meaning: "A column of a table looks like a field, but was not read. `--columns` decides." },
  "trace-incomplete": { meaning: "The trace lacks earlier attempts of its jobs, or their suspended time." },
  "gang-changed": { meaning: "A gang did not run with the minimum or the requests that the trace gives it." },
  "plugin-not-called": { meaning: "A plug-in has `permit`, `preBind` or `bind`, which virtual time does not call." },
  "nodes-unusable": { meaning: "Some nodes take no job, or some jobs have no node.", harmless: harmless.chosen },
  "speed-too-high": { meaning: "`--speed` does not shorten a scheduler's own period.", harmless: harmless.chosen },
  "machine-busy": { meaning: "Other programs or the run itself kept the cores busy.", harmless: harmless.cautious },
  "gang-resubmitted": {
    meaning: "The last pods of a gang lost their place in the queue.",
    harmless: harmless.cautious,
  },
  "backlog-uncertain": { meaning: "The backlog of a run that kept up may have grown.", harmless: harmless.unjudged },
  "path-incomplete": { meaning: "A latency could not be split into all its parts.", harmless: harmless.unjudged },
} as const satisfies DoubtRows;
