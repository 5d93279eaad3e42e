/** Finds the calls of the CLI in a page's commands, and checks them with the CLI's parser. */
import { runVerb } from "../../cli/frame.ts";
import type { Verb } from "../../cli/verb.ts";
import { verbs } from "../../cli/verbs/mod.ts";

const word = String.raw`'[^']*'|"[^"]*"|(?!\d?>)[^\s#|&)'"]+`;
const call = new RegExp(String.raw`(?:^|sudo |&& |\| |\$\()sauropod((?: (?:${word}))+)`, "g");

/** Returns the arguments of each call of sauropod in a shell command, except for calls that are shortened by `...`. */
export function sauropodCalls(command: string): string[][] {
  return [...command.matchAll(call)]
    .map(([, args = ""]) => [...args.matchAll(new RegExp(word, "g"))].map(([arg]) => arg.replace(/^['"]|['"]$/g, "")))
    .filter((args) => !args.includes("..."));
}

function withoutAction(verb: Verb): Verb {
  return { ...verb, run: async () => {} };
}

const parsers = verbs.map((each) =>
  "verbs" in each
    ? { name: each.name, summary: each.summary, verbs: each.verbs.map(withoutAction) }
    : withoutAction(each)
);

/** Whether the CLI accepts these arguments. The verb is not run. */
export async function isAccepted(args: readonly string[]): Promise<boolean> {
  return await runVerb(parsers, args) === 0;
}
