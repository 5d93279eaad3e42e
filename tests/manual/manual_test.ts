import assert from "node:assert/strict";
import { versionRangeText } from "../../cluster/options/mod.ts";
import { isAccepted, sauropodCalls } from "./calls.ts";
import {
  lists,
  runByTutorial,
  runOnTutorialCluster,
  runWithOtherArguments,
  tutorials,
  tutorialsWithOtherPrograms,
} from "./openings.ts";
import { consoleBlocks, pageNames, readPage } from "./pages.ts";
import { specialCommands, withoutComment } from "./special_commands.ts";

const introductionWordsMax = 70;

Deno.test("the index lists every page of the manual once, in the form that the site's navigation is made from", () => {
  const listed = [...readPage("README.md").matchAll(/^- \[.+?\]\((\S+)\): \S/gm)].map(([, name]) => name);
  assert.deepEqual(listed.toSorted(), [...pageNames(), ...pageNames("development/"), "adr/README.md"].toSorted());
});

Deno.test("the README and versions.md state the versions of Kubernetes that the code emulates", () => {
  for (const name of ["../README.md", "versions.md"]) {
    assert.ok(readPage(name).includes(`Kubernetes ${versionRangeText}`), name);
  }
});

Deno.test("every page of the manual is listed exactly once in the index that says which test runs its first command", () => {
  const named = [tutorials, runOnTutorialCluster, runByTutorial, Object.keys(runWithOtherArguments), lists].flat();
  assert.deepEqual(named.toSorted(), pageNames());
});

Deno.test("every page of the manual, except reference lists, shows a command after a short introduction", () => {
  const late = pageNames().filter((name) => !lists.includes(name)).filter((name) => {
    const introduction = /^([^]*?)^```(?:console|ts)$/m.exec(readPage(name))?.[1];
    return introduction === undefined || introduction.trim().split(/\s+/).length > introductionWordsMax;
  });
  assert.deepEqual(late, []);
});

Deno.test("the first command shown on each manual page is still run by the test that is listed for that page", () => {
  const inTutorials = tutorials.flatMap(consoleBlocks).flat().map(({ command }) => command);
  assert.deepEqual(
    runByTutorial.filter((name) => !inTutorials.includes(consoleBlocks(name)[0]?.[0]?.command ?? "")),
    [],
  );
  const stale = Object.entries(runWithOtherArguments)
    .filter(([, [test, text]]) => !readPage(`../${test}`).includes(text));
  assert.deepEqual(stale, []);
});

Deno.test("every tutorial is run as a whole, and each command that needs help there is still on its page", () => {
  assert.deepEqual(
    pageNames().filter((name) => name.includes("tutorial") && !tutorials.includes(name)),
    tutorialsWithOtherPrograms,
  );
  const pages = ["../README.md", "getting-started.md", ...tutorials];
  // Only console blocks are run.
  assert.deepEqual(pages.filter((name) => /^```(sh|bash|shell)$/m.test(readPage(name))), []);
  const commands = pages.flatMap(consoleBlocks).flat().map(({ command }) => withoutComment(command));
  assert.deepEqual(Object.keys(specialCommands).filter((command) => !commands.includes(command)), []);
});

Deno.test("the CLI's parser accepts every sauropod command in the console blocks of the manual", async () => {
  // The tutorials use shell variables, and are run as a whole.
  const pages = ["../README.md", "../examples/README.md", ...pageNames().filter((name) => !tutorials.includes(name))];
  const calls = pages.flatMap((page) =>
    consoleBlocks(page).flat().flatMap(({ command }) => sauropodCalls(command)).map((args) => ({ page, args }))
  );
  assert.ok(calls.length > pages.length, "the commands were not found");
  const refused: string[] = [];
  for (const { page, args } of calls) {
    if (!await isAccepted(args)) refused.push(`${page}: sauropod ${args.join(" ")}`);
  }
  assert.deepEqual(refused, []);
});
