/**
 * Runs kubectl, and our client on Deno and on Node, against the same mock servers and proxies.
 * Arguments: `--seeds N` generated cases after one for each feature, or `--seed S`, or `--only TEXT` for some features.
 */
import { isDeepStrictEqual } from "node:util";
import { Semaphore } from "../../platform/async/mod.ts";
import { seedRange } from "../kit/seeds.ts";
import { CommandLine } from "../kit/task.ts";
import { type Case, generatedCase, problemOf, runCase, type Setting, singleCases } from "./cases.ts";
import { createCertificates } from "./certificates.ts";

/** Both kinds of client give up on a stalled response after about this long, which the slow ones stay below. */
const stallTimeoutMs = 14_000;
const casesAtOnce = 8;

const text = { type: "string" } as const;
const commandLine = new CommandLine("deno task soak:kubeconfig [--seeds N | --seed N | --only TEXT]");
const { seeds = "100", seed, only } = commandLine.flags({ seeds: text, seed: text, only: text });

async function execute(words: readonly string[], { env, hasTerminal }: Setting): Promise<string> {
  const line = words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
  const [program = "", ...args] = hasTerminal ? ["script", "-qec", line, "/dev/null"] : words;
  const inherited = {
    PATH: Deno.env.get("PATH") ?? "",
    DENO_DIR: denoDirectory,
    NO_COLOR: "1",
    DENO_NO_UPDATE_CHECK: "1",
  };
  const options = { args, clearEnv: true, env: { ...inherited, ...env }, signal: AbortSignal.timeout(120_000) };
  const { stdout, stderr } = await new Deno.Command(program, { ...options, stdin: "null" }).output();
  return new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr);
}

function kubectl(setting: Setting): Promise<string> {
  const context = setting.context === undefined ? [] : [`--context=${setting.context}`];
  return execute(
    ["kubectl", ...context, `--request-timeout=${stallTimeoutMs}ms`, "get", "pods", "-A", "-o", "json"],
    setting,
  );
}

async function problemsOf(features: Case): Promise<string[]> {
  const all = [...features.values()];
  const theirs = await runCase(features, certificates, kubectl);
  const shouldFail = all.some(({ cause }) => cause !== undefined);
  const problems: string[] = [];
  if (theirs.failure === null ? shouldFail : !shouldFail && !all.some(({ beatsKubectl }) => beatsKubectl)) {
    problems.push(`kubectl does not do what the features say: ${theirs.failure ?? "it succeeded"}`);
  }
  for (const [runtime, words] of Object.entries(runtimes)) {
    const ours = await runCase(
      features,
      certificates,
      (setting) => execute([...words, `${stallTimeoutMs}`, ...setting.context ? [setting.context] : []], setting),
    );
    const differs = theirs.failure === null && !isDeepStrictEqual(ours.seen, theirs.seen);
    const problem = problemOf(features, ours) ??
      (differs ? `the servers saw ${JSON.stringify(ours.seen)}, but of kubectl ${JSON.stringify(theirs.seen)}` : null);
    if (problem !== null) problems.push(`on ${runtime}, ${problem.trim()}`);
  }
  return problems;
}

async function runDeno(...args: string[]): Promise<string> {
  const { success, stdout } = await new Deno.Command(Deno.execPath(), { args, stderr: "inherit" }).output();
  if (!success) throw new Error(`deno ${args.join(" ")} failed`);
  return new TextDecoder().decode(stdout);
}

const certificates = await createCertificates();
const denoDirectory: string = JSON.parse(await runDeno("info", "--json")).denoDir;
const program = `${import.meta.dirname}/program.ts`;
const bundle = await Deno.makeTempFile({ prefix: "sauropod-kubeconfig-", suffix: ".mjs" });
const runtimes = {
  Deno: [Deno.execPath(), "run", "--allow-all", "--quiet", "--no-check", program],
  Node: ["node", bundle],
};
const generated = (each: number) => [`--seed ${each}: `, generatedCase(each)] as const;
const singles = singleCases().filter((each) => [...each.keys()].join().includes(only ?? ""));
const cases = seed !== undefined ? [generated(commandLine.wholeNumber("--seed", seed))] : [
  ...singles.map((each) => ["", each] as const),
  ...only === undefined ? seedRange(1, commandLine.wholeNumber("--seeds", seeds)).map(generated) : [],
];
let failed = 0;
try {
  await runDeno("bundle", "--quiet", "--platform", "deno", "-o", bundle, program);
  const slots = new Semaphore(casesAtOnce);
  await Promise.all(cases.map(([label, features]) =>
    slots.run(async () => {
      const problems = await problemsOf(features);
      if (problems.length === 0) return;
      failed++;
      console.log([`FAILED ${label}${[...features.keys()].join("; ")}`, ...problems].join("\n  "));
    })
  ));
} finally {
  await Deno.remove(bundle);
}
console.log(`${cases.length - failed} passed, ${failed} failed`);
Deno.exit(failed === 0 && cases.length > 0 ? 0 : 1);
