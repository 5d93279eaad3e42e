/**
 * `deno task soak:pairs [--seed N] [--list] [--limit N] [--jobs N] [WORD...]`: one life on each cluster of a set in which every two
 * values of options meet. Words select the rows whose line contains them all, such as `#3 ` or `all-in-one`. It needs root.
 */
import { errorMessage } from "../../base/errors.ts";
import { ownNetworkVariable, unshareArgs } from "../../containers/testing/own_network.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import { run } from "../e2e/harness.ts";
import { CommandLine } from "../kit/task.ts";
import { ownModule } from "../long/background.ts";
import { runLife } from "./life.ts";
import { type ClusterRow, clusterRows, flagsOf } from "./rows.ts";

const lifeTimeoutMs = 30 * 60_000;

const commandLine = new CommandLine("deno task soak:pairs [WORD...] [--seed N] [--limit N] [--jobs N] [--list]");
const { values, positionals } = commandLine.flagsAndWords({
  seed: { type: "string", default: "1" },
  limit: { type: "string" },
  jobs: { type: "string", default: "1" },
  list: { type: "boolean" },
  row: { type: "string" },
});

async function runHere({ row, number }: { row: ClusterRow; number: number }): Promise<number> {
  let current = "set-up";
  let startedAt = performance.now();
  const finished: string[] = [];
  function onStep(next: string): void {
    finished.push(`${current} ${Math.round((performance.now() - startedAt) / 1_000)} s`);
    current = next;
    startedAt = performance.now();
  }
  try {
    await runLife(row, number, onStep);
    onStep("");
    return 0;
  } catch (error) {
    console.log(`  at ${current}: ${errorMessage(error instanceof SuppressedError ? error.suppressed : error)}`);
    return 1;
  } finally {
    console.log(`  ${finished.join(", ")}`);
  }
}

/** Runs each row in a network namespace of its own, so that nothing leaves the machine or meets another cluster. */
async function runAll(): Promise<number> {
  const rows = (await clusterRows(commandLine.wholeNumber("--seed", values.seed)))
    .map((row, i) => ({
      row,
      number: i + 1,
      line: `#${i + 1} ${row.rootless ? "rootless" : "root"} ${flagsOf(row).join(" ")}`,
    }))
    .filter(({ line }) => positionals.every((word) => line.includes(word)))
    .slice(0, values.limit === undefined ? Infinity : commandLine.wholeNumber("--limit", values.limit));
  let failed = 0;
  await mapLimit(rows, commandLine.wholeNumber("--jobs", values.jobs, 1), async ({ line, ...life }) => {
    if (values.list) return console.log(line);
    const args = unshareArgs(...ownModule("tests/pairs/main.ts", "--row", JSON.stringify(life)));
    const env = { [ownNetworkVariable]: "own" };
    const { code, stdout, stderr } = await run("unshare", args, { env, timeoutMs: lifeTimeoutMs });
    console.log(`${line}\n${stdout}${stderr}  ${code === 0 ? "ok" : "FAILED"}`);
    if (code !== 0) failed++;
  });
  if (!values.list) console.log(`${rows.length - failed} passed, ${failed} failed`);
  return failed > 0 || rows.length === 0 ? 1 : 0;
}

Deno.exit(await (values.row === undefined ? runAll() : runHere(JSON.parse(values.row))));
