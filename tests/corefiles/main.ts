/**
 * `deno task soak:corefiles [FROM [TO]] [--answers FILE]`: generated Corefiles under CoreDNS and under our DNS server.
 * The file keeps CoreDNS's answers, and only the seeds that it lacks run there.
 */
import { existsSync } from "node:fs";
import { requires } from "../../platform/deno/test_tools.ts";
import { CommandLine, refuse } from "../kit/task.ts";
import { startOracle } from "./coredns.ts";
import { generateScenario, render } from "./generate.ts";
import { type Answers, count, differencesOf, readAnswers, type Tally } from "./outcome.ts";
import { runSauropod } from "./sauropod.ts";

const commandLine = new CommandLine("deno task soak:corefiles [FROM [TO]] [--answers FILE]");
const { positionals, values } = commandLine.flagsAndWords({ answers: { type: "string" } });
const seeds = commandLine.seeds(positionals, { lastByDefault: 200 });
const theirs: Answers = values.answers !== undefined && existsSync(values.answers)
  ? await readAnswers(values.answers)
  : {};
const unanswered = seeds.filter((seed) => theirs[seed] === undefined);

if (unanswered.length > 0) {
  const obstacle = requires("coredns", "unshare", "ip");
  if (obstacle !== null) refuse(obstacle);
  // CoreDNS gets a network with only a loopback, and the judge's own /etc/resolv.conf and /etc/hosts.
  const outerNamespace = Deno.env.get("COREFILES_OUTER_NAMESPACE");
  const namespace = await Deno.readLink("/proc/self/ns/mnt");
  if (outerNamespace === undefined || outerNamespace === namespace) {
    const self = [
      Deno.execPath(),
      "run",
      "--allow-all",
      "--quiet",
      "--no-check",
      import.meta.filename ?? "",
      ...Deno.args,
    ];
    const args = ["--map-root-user", "--net", "--mount", ...self];
    Deno.exit(
      (await new Deno.Command("unshare", { args, env: { COREFILES_OUTER_NAMESPACE: namespace } }).spawn().status).code,
    );
  }
  const oracle = await startOracle();
  for (const seed of unanswered) {
    const outcome = await oracle.run(generateScenario(seed));
    if (outcome !== null) theirs[seed] = outcome;
  }
  await oracle.close();
  const lines = Object.entries(theirs).map(([seed, outcome]) => `"${seed}":${JSON.stringify(outcome)}`);
  if (values.answers !== undefined) await Deno.writeTextFile(values.answers, `{\n${lines.join(",\n")}\n}\n`);
}

const tally: Tally = new Map();
let failed = 0;
for (const seed of seeds) {
  const scenario = generateScenario(seed);
  const outcome = theirs[seed];
  if (outcome === undefined) count(tally, "Corefiles that CoreDNS answered too slowly to compare TTLs");
  const differences = outcome === undefined
    ? ["not run"]
    : differencesOf(scenario, outcome, await runSauropod(scenario), tally);
  if (differences.length === 0) continue;
  failed++;
  if (seeds.length === 1) console.log(render(scenario.corefile, { port: 53, api: null }));
  console.log(`seed ${seed} differs:\n  ${differences.join("\n  ")}`);
}
for (const [what, times] of [...tally].sort()) console.log(`${String(times).padStart(6)}  ${what}`);
console.log(
  "Not drawn, because CoreDNS 1.8.4 lacks them: several forwards in a block, multicluster, and cache's disable and servfail.",
);
console.log(
  "Not compared: expiry, the choice among equal upstream resolvers, the log and the OPT record. The target of an ExternalName without an address is compared with our own response for it.",
);
console.log(`${failed} of ${seeds.length} Corefiles differ`);
Deno.exit(failed > 0 ? 1 : 0);
