/** `deno task differential`: docs/development/differential.md. Exit code 1 when a difference is unexplained. */
import { resolve } from "node:path";
import { Argument, Command, Option } from "commander";
import { defaultUpstreamVersion, upstreamPrograms, type UpstreamVersion, upstreamVersions } from "../long/upstream.ts";
import { corpusSuite } from "./corpus.ts";
import { record } from "./excuses.ts";
import { recorded, writeRecorded } from "./recorded.ts";
import { listing, table, unexplained } from "./report.ts";
import { runSuites, suites } from "./run.ts";
import { laterGates } from "./target.ts";
import { requires } from "../../platform/deno/test_tools.ts";

const command = new Command("differential")
  .description("Sends the same requests to Kubernetes and to Sauropod, and compares the responses.")
  .addArgument(new Argument("[suites...]", `${Object.keys(suites).join(", ")} (default: all); or: corpus DIR`))
  .addOption(
    new Option("--kubernetes-version <version>", "the version of both sides").choices(upstreamVersions)
      .default(defaultUpstreamVersion),
  )
  .option("--later-gates", "switch on, on both sides, the gates of 1.34 that are on by default in 1.36", false)
  .option("--only <pattern>", "the cases whose `group: name` matches this regular expression", "")
  .option("--slice", "the share of the cases that test:long runs", false)
  .option("--cache", "reuse kube-apiserver's responses from earlier runs with --cache", false)
  .option("--record", "add the texts of the differences that deviations.ts names to recorded.json", false)
  .parse(Deno.args, { from: "user" });
const { only, slice, cache, kubernetesVersion, ...flags } = command.opts<
  {
    only: string;
    slice: boolean;
    cache: boolean;
    kubernetesVersion: UpstreamVersion;
    laterGates: boolean;
    record: boolean;
  }
>();
if (flags.laterGates && kubernetesVersion !== "1.34") command.error("--later-gates needs --kubernetes-version 1.34.");
const target = { kubernetesVersion, featureGates: flags.laterGates ? laterGates : [] };

const missing = requires(...upstreamPrograms(kubernetesVersion));
if (missing !== null) command.error(`Cannot compare: ${missing}. Run .ci/install DIR, and put DIR/bin on the PATH.`);

const [first, directory, ...surplus] = command.args;
const isCorpus = first === "corpus";
if (isCorpus && (directory === undefined || surplus.length > 0)) command.error("Give one directory: corpus DIR");
const available = isCorpus ? { corpus: async () => corpusSuite(await directoryAt(directory ?? "")) } : suites;
const names = isCorpus || first === undefined ? Object.keys(available) : command.args;
for (const name of names) if (!Object.hasOwn(available, name)) command.error(`There is no suite "${name}".`);
let cases = 0;
let failed = 0;
for await (const [name, results] of runSuites(names, { only: new RegExp(only), slice, cache, target }, available)) {
  if (flags.record) {
    record(results, recorded, kubernetesVersion);
    writeRecorded(recorded);
  }
  const failures = unexplained(results, target);
  console.log([`## ${name}`, ...listing(failures), "", table(results), ""].join("\n"));
  cases += results.length;
  failed += failures.length;
}
console.log(`${cases - failed} passed, ${failed} failed`);
Deno.exit(failed === 0 && cases > 0 ? 0 : 1);

/** `deno task` runs in the project's root, so a relative path is resolved against the caller's directory. */
async function directoryAt(path: string): Promise<string> {
  const absolute = resolve(Deno.env.get("INIT_CWD") ?? ".", path);
  const info = await Deno.stat(absolute).catch(() => null);
  return info?.isDirectory ? absolute : command.error(`${path} is not a directory.`);
}
