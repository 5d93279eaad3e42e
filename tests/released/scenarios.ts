/** Turns the examples and the documented commands of a released commit into scenarios that can be run. */
import { run, succeeded } from "../e2e/harness.ts";
import { sauropodCalls } from "../manual/calls.ts";

/** The commits that count as released, oldest first. */
export const releases: readonly string[] = [
  "45ffbc4",
  "9da5d0b",
  "ac49c45b",
  "7c1ec835",
  "da20a67c",
  "6a6b0cdc",
  "acf87eb6",
];

/** Commands that run one after another, in an empty home and a directory with the release's examples. */
export interface Scenario {
  readonly release: string;
  /** Whether it starts no process that outlives a command, so that CI can afford it. */
  readonly isVirtual: boolean;
  readonly commands: readonly string[][];
}

/** These commands need nothing but the examples. Others of the same verbs name a file that the reader brings. */
const virtualCommand =
  /^(bench .*--(virtual|add|fewest-nodes|without-nodes)|chaos run .*--virtual|chaos survey -f|demo --export|config view -f|completion)/;
/** These make a cluster of their own. */
const standaloneCommand =
  /^(up (?!.*(--listen|--port|--cloud))|chaos run ([a-z-]+ |examples\/experiments)|federation up)/;
const readersFile =
  /(?<![\w/.-])(app|cluster|dump|kind|a|pods|prod|NASA[\w.-]*|short-first|sauropod-survey\/[\w-]+)\.(yaml|csv|gz|ts)/;

/** The commands that match these patterns run in this order on one default cluster. The others are only parsed. */
const session: readonly RegExp[] = [
  /^up$/,
  /^(status|addons list|member list|image ls|port list|events|replay|logs supervisor|trace$)/,
  /^addons enable (ingress|metrics|snapshots)/,
  /^kubectl -- apply --dry-run/,
  /^config (view$|scheduler)/,
  /^addons disable/,
  /^port add 8080/,
  /^(backup|snapshot) (save|schedule)/,
  // `backup list` is left out, because it prints its table only once the first scheduled backup has ended.
  /^snapshot status/,
  /^chaos (kill|delay apiserver|partition|shutdown)/,
  /^chaos heal/,
  /^(node|member) add/,
  /^node remove/,
  /^stop$/,
  /^start( --wait|$)/,
  /^upgrade$/,
  /^down$/,
];

export function unique(commands: readonly string[][]): string[][] {
  return [...new Map(commands.map((args) => [args.join(" "), args])).values()];
}

/** Returns the arguments of every call of the CLI that a release's README and manual show. */
export async function documentedCommands(release: string): Promise<string[][]> {
  const pages = ["README.md", "docs", "examples/README.md", ":!docs/reference.md", ":!docs/adr", ":!docs/development"];
  const lines = succeeded(
    await run("git", ["grep", "-h", "-E", "sauropod|task cluster|cluster=", release, "--", ...pages]),
  );
  let variable = "";
  const calls = lines.split("\n").flatMap((line) => {
    variable = /^\$ cluster="(.*)"/.exec(line)?.[1] ?? variable;
    const command =
      /^ *(?:[a-z] )?(?:\$ )?((?:sudo )?(?:sauropod|(?:npx -y )?deno(?:@[\d.]+)? task cluster) .*)/.exec(line)?.[1] ??
        "";
    return sauropodCalls(
      command.replace(/(npx -y )?deno(@[\d.]+)? task cluster/, "sauropod").replace("$cluster", variable),
    );
  });
  return unique(calls.filter(([verb]) => verb !== "NAME"));
}

/** Returns commands for the examples that a manual may only link: applications, experiments, and the survey's shop. */
async function exampleCommands(release: string): Promise<string[][]> {
  async function filesWith(pattern: string, glob: string): Promise<string[]> {
    const { stdout } = await run("git", ["grep", "-l", pattern, release, "--", `:(glob)examples/${glob}`]);
    return stdout.split("\n").flatMap((line) => line.split(":").slice(1));
  }
  const applications = await filesWith("^kind: \\(Deployment\\|StatefulSet\\|Ingress\\)$", "*.yaml");
  const experiments = await filesWith("^kind: Experiment", "experiments/*.yaml");
  return [
    ...applications.map((file) => ["kubectl", "--", "apply", "--dry-run=server", "-f", file]),
    ...experiments.map((file) => ["chaos", "run", file, "--virtual"]),
    ...experiments.length > 0 ? [["chaos", "survey", "-f", "examples/experiments/shop.yaml"]] : [],
  ];
}

/** Makes a command cheaper in ways that change none of its output's fields, and has it write its files. */
function runnable(given: readonly string[]): string[] {
  const smaller: Readonly<Record<string, string>> = { "--repeat": "2", "--pods": "300", "--for": "5s", "--out": "out" };
  const args = given.map((arg, i) => smaller[given[i - 1] ?? ""] ?? arg);
  const text = args.join(" ");
  const writesReport = /^(bench|chaos survey|chaos run examples)/.test(text) && !args.includes("--out");
  return [
    ...args,
    ...writesReport ? ["--out", "out"] : [],
    ...text.startsWith("chaos survey") ? ["--control-planes", "1", "--workers", "2", "--zones", "2"] : [],
  ];
}

export async function scenariosOf(release: string): Promise<Scenario[]> {
  const documented = [...await documentedCommands(release), ...await exampleCommands(release)]
    .filter((args) => !readersFile.test(args.join(" ")) && !args.includes("-w"));
  const matching = (pattern: RegExp) => documented.filter((args) => pattern.test(args.join(" "))).map(runnable);
  const alone = (isVirtual: boolean) => (args: string[]): Scenario => ({ release, isVirtual, commands: [args] });
  const withJson = (args: string[]) =>
    /^(status|\w+ (list|ls))$/.test(args.join(" ")) ? [args, [...args, "-o", "json"]] : [args];
  const [up = ["up"], ...others] = unique(session.flatMap(matching).flatMap(withJson));
  return [
    ...matching(virtualCommand).map(alone(true)),
    { release, isVirtual: false, commands: [up, ...others] },
    ...matching(standaloneCommand).filter((args) => !args.includes("--virtual")).map(alone(false)),
  ];
}
