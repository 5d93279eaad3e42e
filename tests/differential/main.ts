/** `deno task differential`: docs/development/differential.md. Exit code 1 when a difference is unexplained. */
import { Argument, Command } from "commander";
import { upstreamMissing } from "../long/upstream.ts";
import { listing, table, unexplained } from "./report.ts";
import { runSuites, suites } from "./run.ts";

const command = new Command("differential")
  .description("Sends the same requests to Kubernetes and to Sauropod, and compares the responses.")
  .addArgument(new Argument("[suites...]", "default: all").choices(Object.keys(suites)))
  .option("--only <pattern>", "the cases whose `group: name` matches this regular expression", "")
  .option("--slice", "the share of the cases that test:long runs", false)
  .option("--cache", "reuse kube-apiserver's responses from earlier runs with --cache", false)
  .parse(Deno.args, { from: "user" });
const { only, slice, cache } = command.opts<{ only: string; slice: boolean; cache: boolean }>();

const missing = upstreamMissing();
if (missing !== null) command.error(`Cannot compare: ${missing}. Run .ci/install DIR, and put DIR/bin on the PATH.`);

const names = command.args.length > 0 ? command.args : Object.keys(suites);
let [cases, failed] = [0, 0];
for await (const [name, results] of runSuites(names, { only: new RegExp(only), slice, cache })) {
  const failures = unexplained(results);
  console.log([`## ${name}`, ...listing(failures), "", table(results), ""].join("\n"));
  cases += results.length;
  failed += failures.length;
}
console.log(`${cases - failed} passed, ${failed} failed`);
Deno.exit(failed === 0 && cases > 0 ? 0 : 1);
