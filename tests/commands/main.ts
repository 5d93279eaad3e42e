/**
 * `deno task soak:commands [values | kills] [TEXT...]`: every bad value, and an interruption of every changing verb at each
 * of its steps, against a live cluster. With TEXT, only the commands whose line or title begins with it.
 *
 * `kills` takes `--seed N`, `--draws N` for so many interruptions of each verb, `--kind TEXT` to draw only from
 * some kinds, `--jobs N` for verbs at once, and `--at KIND:STEP[:DELAY_MS][:start]`, which repeats one that it has printed.
 */
import { ownNetworkVariable, skipReason, unshareArgs } from "../../containers/testing/own_network.ts";
import { TestHome } from "../e2e/harness.ts";
import { CommandLine } from "../kit/task.ts";
import { badCommands, tryBadCommands } from "./bad_values.ts";
import { populate } from "./fixture.ts";
import { Site } from "./interruptions.ts";
import { allScenarios, parseInterruption, playScenario } from "./kills.ts";

const commandLine = new CommandLine(
  "deno task soak:commands [values|kills] [TITLE...] [--draws N] [--seed N] [--kind TEXT] [--jobs N]",
);
const { values, positionals } = commandLine.flagsAndWords({
  seed: { type: "string", default: "1" },
  draws: { type: "string" },
  kind: { type: "string", multiple: true },
  jobs: { type: "string", default: "1" },
  at: { type: "string", multiple: true },
  // The process of one scenario gets its title by this option.
  scenario: { type: "string" },
});
const seed = commandLine.wholeNumber("--seed", values.seed);
const jobs = commandLine.wholeNumber("--jobs", values.jobs, 1);
const draws = values.draws === undefined ? undefined : commandLine.wholeNumber("--draws", values.draws);
const only = positionals.filter((word) => word !== "values" && word !== "kills");
const isChosen = (title: string) => only.length === 0 || only.some((text) => title.startsWith(text));
const interruptions = values.at?.map(parseInterruption);
const program = [Deno.execPath(), "run", "--allow-all", "--quiet", "--no-check", new URL(import.meta.url).pathname];
const isPrivileged = Deno.uid() === 0 && skipReason() === null;
let passed = 0;
let failed = 0;

/** Runs this program with its own network and mounts if it can, so that it may reset them as a restart does. */
function again(args: readonly string[], stdout: "piped" | "inherit"): Deno.ChildProcess {
  const command = [...program, ...args];
  const [first = "", ...rest] = isPrivileged ? ["unshare", "--mount", ...unshareArgs(...command)] : command;
  // D-Bus crosses network namespaces, so firewall-cmd would change the host's firewall.
  const env = isPrivileged ? { [ownNetworkVariable]: "own", DBUS_SYSTEM_BUS_ADDRESS: "unix:path=/nonexistent" } : {};
  return new Deno.Command(first, { args: rest, env, stdout }).spawn();
}

async function tryValues(): Promise<void> {
  await using test = await TestHome.make();
  await populate(test);
  const commands = badCommands(test).filter((command) => isChosen(command.join(" ")));
  const failures = await tryBadCommands(test, commands);
  console.log([...failures, `bad values: ${commands.length} commands`].join("\n\n"));
  passed += commands.length - failures.length;
  failed += failures.length;
}

async function chosenTitles(): Promise<string[]> {
  await using site = await Site.make();
  return allScenarios(site).map(({ title }) => title).filter(isChosen);
}

async function tryKills(): Promise<void> {
  if (!isPrivileged) {
    console.log("Not tried without root: real containers, full disks, losses of power, other machines");
  }
  const titles = (await chosenTitles()).values();
  await Promise.all(Array.from({ length: jobs }, async () => {
    for (const title of titles) {
      const child = again([...Deno.args, "--scenario", title], "piped");
      let output = "";
      for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
        console.log(text.trimEnd());
        output += text;
      }
      const { success } = await child.status;
      if (!success) console.log(`FAILED "${title}", outside an interruption`);
      passed += output.match(/^ok "/gm)?.length ?? 0;
      failed += (output.match(/^FAILED "/gm)?.length ?? 0) + Number(!success);
    }
  }));
}

if (values.scenario !== undefined) {
  await playScenario(values.scenario, { seed, draws, kinds: values.kind, interruptions });
} else if (isPrivileged && Deno.env.get(ownNetworkVariable) !== "own") {
  Deno.exit((await again(Deno.args, "inherit").status).code);
} else {
  if (!positionals.includes("kills")) await tryValues();
  if (!positionals.includes("values")) await tryKills();
  console.log(`${passed} passed, ${failed} failed`);
  Deno.exit(failed === 0 && passed > 0 ? 0 : 1);
}
