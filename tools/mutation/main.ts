/** The entry point of `deno task mutate`. */
import { parseArgs } from "node:util";
import { errorMessage } from "../../base/errors.ts";
import { alignColumns } from "../../base/text_table.ts";
import { findTool } from "../../platform/deno/test_tools.ts";
import { repositoryRoot } from "../files.ts";
import { selectFiles } from "../test_runner/select.ts";
import { measure, type Report } from "./measure.ts";

const usage = `deno task mutate TARGET... [--seed 1] [--count 25] [--tests PATH]... [--jobs N] [--json]

  TARGET    a folder or file to draw changes from, or FILE:LINE:COLUMN to repeat one change
  --count   the most changes for each target; each declaration or class member gets at most one
  --tests   only the tests in this folder or file (default: those of deno task test, except tools/)
  --jobs    the number of test processes at a time (default: one for each core)
  --json    print JSON, which also lists every operator that no test reaches

The exit code is 0 if every change was caught, 1 if some were not, and 2 if nothing was measured.`;

function positiveInteger(flag: string, text: string): number {
  if (!/^[1-9]\d{0,14}$/.test(text)) throw new Error(`${flag} must be a positive integer, not "${text}"`);
  return Number(text);
}

function textOf({ targets, tests }: Report): string {
  const tables = targets.flatMap(({ target, outcomes, operatorCount, unreached }) => [
    `${target}: ${outcomes.filter(({ result }) => result === "caught").length} of ${outcomes.length} caught. ` +
    `The tests reach ${operatorCount - unreached.length} of its ${operatorCount} operators. ` +
    `Operators that were not changed: ${operatorCount - outcomes.length}.`,
    ...alignColumns(outcomes.map(({ result, position, change }, i) => [`${i + 1}`, result, position, change])),
    "",
  ]);
  return [
    ...tables,
    ...tests.failing.map((name) => `fails without a change: ${name}`),
    `${tests.used} tests were used. In the sandbox, ${tests.skipped} are skipped and ${tests.failing.length} fail.`,
  ].join("\n");
}

async function main(scratch: string, signal: AbortSignal): Promise<number> {
  const { values, positionals: targets } = parseArgs({
    args: Deno.args,
    allowPositionals: true,
    options: {
      seed: { type: "string", default: "1" },
      count: { type: "string", default: "25" },
      tests: { type: "string", multiple: true, default: [] },
      jobs: { type: "string", default: String(navigator.hardwareConcurrency) },
      json: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help || targets.length === 0) throw new Error(usage);
  if (findTool("bwrap") === null) throw new Error("This task needs Linux and bubblewrap: apt install bubblewrap");
  // The tests of tools/ read the sources as text, so the probes would disturb them.
  const exceptions = ["tests/long", "tests/soak", "tools"].map((folder) => `--except=${folder}`);
  const { files: testFiles, unknownPath } = selectFiles([...exceptions, ...values.tests]);
  if (unknownPath !== undefined) throw new Error(`There are no tests in ${unknownPath}`);
  const report = await measure({
    root: repositoryRoot(),
    targets,
    testFiles,
    seed: positiveInteger("--seed", values.seed),
    count: positiveInteger("--count", values.count),
    processes: positiveInteger("--jobs", values.jobs),
    signal,
    log: (line) => console.error(`${Math.round(performance.now() / 1000)} s: ${line}`),
  }, scratch);
  console.log(values.json ? JSON.stringify(report, null, 2) : textOf(report));
  if (report.targets.some(({ outcomes }) => outcomes.length === 0)) return 2;
  return report.targets.every(({ outcomes }) => outcomes.every(({ result }) => result === "caught")) ? 0 : 1;
}

const interrupt = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  Deno.addSignalListener(name, () => interrupt.abort(new Error("Interrupted")));
}
const scratch = await Deno.makeTempDir({ prefix: "mutation-" });
const exitCode = await main(scratch, interrupt.signal).catch((error) => {
  console.error(errorMessage(error));
  return 2;
});
await Deno.remove(scratch, { recursive: true });
Deno.exit(exitCode);
