/**
 * `main.ts [WORD]` runs the live scenarios of the released commits with today's code, or those whose title has the word.
 * `main.ts --record` runs the scenarios that the corpus lacks with their own release, and adds them.
 */
import { CommandLine } from "../kit/task.ts";
import { readCorpus, replay, titleOf, writeCorpus } from "./corpus.ts";
import { outcomesOf } from "./outcomes.ts";
import { documentedCommands, releases, type Scenario, scenariosOf, unique } from "./scenarios.ts";

/** A live command that several releases show is recorded for the oldest. A virtual one reads each release's examples. */
function keyOf({ release, isVirtual, commands }: Scenario): string {
  const readsExamples = isVirtual && commands.flat().some((arg) => arg.startsWith("examples/"));
  return JSON.stringify([readsExamples || commands.length > 1 ? release : "", commands]);
}

async function record(word: string): Promise<void> {
  const corpus = readCorpus();
  const scenarios = [...corpus.scenarios];
  const fieldLists = corpus.fieldLists.map((list) => JSON.stringify(list));
  const documented = unique((await Promise.all(releases.map(documentedCommands))).flat());
  for (const scenario of (await Promise.all(releases.map(scenariosOf))).flat()) {
    if (!titleOf(scenario).includes(word) || scenarios.some((each) => keyOf(each) === keyOf(scenario))) continue;
    const results = await outcomesOf(scenario, "released");
    for (const [i, { exitCode, stderr }] of results.entries()) {
      if (exitCode !== 0) {
        console.log(`${scenario.commands[i]?.join(" ")} exits with ${exitCode}: ${stderr.slice(-200)}`);
      }
    }
    const outcomes = results.map(({ exitCode, fields }) => {
      const list = JSON.stringify(fields);
      return [exitCode, fieldLists.includes(list) ? fieldLists.indexOf(list) : fieldLists.push(list) - 1] as const;
    });
    scenarios.push({ ...scenario, outcomes });
    writeCorpus({ documented, scenarios, fieldLists: fieldLists.map((list) => JSON.parse(list)) });
    console.log(`recorded ${titleOf(scenario)}`);
  }
}

async function replayLive(word: string): Promise<number> {
  const corpus = readCorpus();
  const scenarios = corpus.scenarios.filter((each) => !each.isVirtual && titleOf(each).includes(word));
  if (scenarios.length === 0) {
    console.error(`No live scenario has "${word}" in its title`);
    return 2;
  }
  let failed = 0;
  for (const scenario of scenarios) {
    const differences = await replay(corpus, scenario);
    console.log([`${differences.length === 0 ? "ok    " : "FAILED"} ${titleOf(scenario)}`, ...differences].join("\n"));
    if (differences.length > 0) failed++;
  }
  console.log(`${scenarios.length - failed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

const commandLine = new CommandLine("deno task soak:released [WORD] [--record]");
const { values, positionals: [word = ""] } = commandLine.flagsAndWords({ record: { type: "boolean" } });
if (values.record) await record(word);
else Deno.exit(await replayLive(word));
