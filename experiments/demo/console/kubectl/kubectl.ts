/** Runs the part of kubectl that the console has, with kubectl's output and exit codes. */
import { alignColumns } from "../../../../base/text_table.ts";
import { kebabCase } from "../../../../base/values/mod.ts";
import { Arguments } from "../arguments.ts";
import { CommandError, type ConsoleContext, needsInstalledVersion } from "../types.ts";
import { apply } from "./apply.ts";
import { deleteCommand } from "./delete.ts";
import { drain } from "./drain.ts";
import { failureText } from "./errors.ts";
import { get } from "./get.ts";
import { cordon, taint, uncordon } from "./nodes.ts";
import { rolloutHistoryCommand, rolloutRestart, rolloutStatus, rolloutUndo } from "./rollout.ts";
import { requirePathSegment } from "./selection.ts";
import { type KubectlCommand, Session } from "./session.ts";
import { scale, setImage } from "./workloads.ts";

const commands = new Map<string, KubectlCommand>([
  ["get", get],
  ["apply", apply],
  ["delete", deleteCommand],
  ["scale", scale],
  ["set image", setImage],
  ["rollout status", rolloutStatus],
  ["rollout restart", rolloutRestart],
  ["rollout undo", rolloutUndo],
  ["rollout history", rolloutHistoryCommand],
  ["drain", drain],
  ["cordon", cordon],
  ["uncordon", uncordon],
  ["taint", taint],
]);

/** The first words of the commands that have two. */
const groups = ["rollout", "set"];

const commonFlags = { namespace: { short: "-n", value: "<name>" }, help: { short: "-h" } } as const;

export function kubectlHelp(): string {
  const rows = [...commands.values()].map(({ examples, summary }) => [`  kubectl ${examples[0]}`, summary]);
  return ["kubectl reads and changes the cluster:", ...alignColumns(rows)].join("\n");
}

/** @returns the exit code @throws CommandError */
export async function runKubectl(words: readonly string[], context: ConsoleContext): Promise<number> {
  const { name, rest } = splitName(words);
  const command = commands.get(name);
  if (command === undefined) {
    if (!["", "help", ...groups].includes(name)) throw needsInstalledVersion(`The command kubectl ${name}`);
    // Only the common flags may stand before a command.
    new Arguments(rest, commonFlags, { name: "kubectl", code: 1 });
    context.print(kubectlHelp());
    return groups.includes(name) && rest.length === 0 ? 1 : 0;
  }
  const fullName = `kubectl ${name}`;
  const given = new Arguments(rest, { ...command.flags, ...commonFlags }, { name: fullName, code: 1 });
  if (given.isSet("help")) {
    context.print(commandHelp(command));
    return 0;
  }
  const session = new Session(fullName, given, context);
  try {
    requirePathSegment(session.namespace, "namespace");
    await command.run(session);
  } catch (error) {
    session.failures.push(failureText(error));
  }
  if (session.failures.length > 0) throw new CommandError(session.failures.join("\n"));
  return 0;
}

/** Separates the command's name from its arguments. The namespace may stand before or inside the name. */
function splitName(words: readonly string[]): { name: string; rest: string[] } {
  const remaining = [...words];
  const name: string[] = [];
  const before: string[] = [];
  while (name.length === 0 || groups.includes(name.join(" "))) {
    const [word] = remaining;
    if (word === undefined) break;
    if (word === "-n" || word === "--namespace") before.push(...remaining.splice(0, 2));
    else if (/^(-n|--namespace=)/.test(word)) before.push(...remaining.splice(0, 1));
    else if (word.startsWith("-")) break;
    else name.push(...remaining.splice(0, 1));
  }
  return { name: name.join(" "), rest: [...before, ...remaining] };
}

function commandHelp({ summary, examples, flags }: KubectlCommand): string {
  const forms = Object.entries({ ...flags, namespace: commonFlags.namespace })
    .map(([name, { short, value = "" }]) => `  ${short ? `${short}, ` : ""}--${kebabCase(name)} ${value}`.trimEnd());
  return [summary, ...forms, "Examples:", ...examples.map((each) => `  kubectl ${each}`)].join("\n");
}
