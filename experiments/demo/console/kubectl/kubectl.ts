/** Runs the part of kubectl that the console has, with kubectl's output and exit codes. */
import { alignColumns } from "../../../../base/text_table.ts";
import { closestSpelling, kebabCase } from "../../../../base/values/mod.ts";
import { Arguments } from "../arguments.ts";
import { CommandError, type ConsoleContext, needsInstalledVersion } from "../types.ts";
import { aliases, commands, missingCommands } from "./commands.ts";
import { failureText, kubectlError, requirePathSegment } from "./errors.ts";
import { isMissingFlag } from "./missing_flags.ts";
import { type KubectlCommand, KubectlSession } from "./session.ts";

const commonFlags = { namespace: { short: "-n", value: "<name>" }, help: { short: "-h" } } as const;

/** The names of all commands of the real kubectl, and of their groups. */
const knownNames = new Set(
  [...commands.keys(), ...missingCommands].flatMap((name) =>
    name.split(" ").map((_, at, words) => words.slice(0, at + 1).join(" "))
  ),
);

/** Lists the commands of a group. The list of all shows only the first one of `create` and of `config`. */
export function kubectlHelp(group = ""): string {
  const rows = [...commands].filter(([name]) =>
    group ? name.startsWith(`${group} `) : !/^(create|config) (?!deployment|view)/.test(name)
  )
    .map(([, { examples, summary }]) => [`  kubectl ${examples[0]}`, summary]);
  return rows.length === 0 ? "" : ["kubectl reads and changes the cluster:", ...alignColumns(rows)].join("\n");
}

/** @returns the exit code @throws CommandError */
export async function runKubectl(words: readonly string[], context: ConsoleContext): Promise<number> {
  const { name, rest } = splitName(words[0] === "help" ? [...words.slice(1), "--help"] : words);
  const fullName = `kubectl ${name}`.trim();
  if (context.process.env["KUBECONFIG"]) {
    throw new CommandError("Another kubeconfig is not available in this console. Type unset KUBECONFIG.");
  }
  if (missingCommands.includes(name)) throw needsInstalledVersion(`The command ${fullName}`);
  const command = commands.get(name);
  if (command === undefined && /^[^-]/.test(rest[0] ?? "")) throw unknownCommand(name, rest);
  const given = new Arguments(rest, { ...command?.flags, ...commonFlags }, {
    name: fullName,
    code: 1,
    // A flag before the name of a command may belong to any of them.
    mayHave: (flag) => command === undefined || isMissingFlag(name, flag),
  });
  if (command === undefined && given.operands.length > 0) throw unknownCommand(name, given.operands);
  if (command === undefined || given.isSet("help")) {
    context.print([command && commandHelp(command), kubectlHelp(name)].filter(Boolean).join("\n"));
    return name === "" || given.isSet("help") ? 0 : 1;
  }
  const session = new KubectlSession(fullName, given, context);
  let code = 1;
  try {
    checkArguments(session, command);
    await command.run(session);
    context.signal.throwIfAborted();
  } catch (error) {
    session.failures.push(failureText(error));
    if (error instanceof CommandError) code = error.code;
  }
  const { failures } = session;
  if (failures.length === 0) return 0;
  // kubectl omits the prefix in a list of errors, but those of rollout have their own.
  const isList = failures.length > 1 && !name.startsWith("rollout");
  throw new CommandError(
    failures.map((each) => isList ? each.replace(/^error: /, "") : each).join("\n"),
    code,
  );
}

function checkArguments(session: KubectlSession, { flags, required = [], hasOperands = true }: KubectlCommand): void {
  const { given } = session;
  for (const [name, { value, deprecation }] of Object.entries(flags)) {
    if (value === "<count>" || value === "<number>") session.integer(name);
    if (deprecation && given.text(name) !== undefined) {
      session.printError(`Flag --${kebabCase(name)} has been deprecated, ${deprecation}`);
    }
  }
  const missing = required.filter((name) => given.text(name) === undefined).map((name) => `"${kebabCase(name)}"`);
  if (missing.length > 0) throw kubectlError(`required flag(s) ${missing.join(", ")} not set`);
  if (!hasOperands && given.operands.length > 0) {
    throw needsInstalledVersion(`The command ${session.name} ${given.operands[0]}`);
  }
  requirePathSegment(session.namespace, "namespace");
}

/** Separates the command's name from its arguments. The namespace may stand before or inside the name. */
function splitName(words: readonly string[]): { name: string; rest: string[] } {
  const remaining = [...words];
  const before: string[] = [];
  let name = "";
  for (let word; (word = remaining[0]);) {
    const typed = `${name} ${word}`.trim();
    const longer = aliases.get(typed) ?? typed;
    if (word === "-n" || word === "--namespace") before.push(...remaining.splice(0, 2));
    else if (/^(-n|--[\w-]+=)/.test(word)) before.push(...remaining.splice(0, 1));
    else if (knownNames.has(longer) && remaining.shift()) name = longer;
    else break;
  }
  return { name, rest: [...before, ...remaining] };
}

function unknownCommand(group: string, words: readonly string[]): CommandError {
  if (group !== "") {
    return kubectlError(`unknown command "${words.join(" ")}"\nSee 'kubectl ${group} -h' for help and examples`);
  }
  const [word = ""] = words;
  const verbs = [...knownNames].filter((name) => !name.includes(" "));
  const meant = new Map([["list", "get"], ["ps", "get"], ["rm", "delete"]]).get(word) ?? closestSpelling(word, verbs) ??
    verbs.find((verb) => verb.startsWith(word));
  return kubectlError(`unknown command "${word}" for "kubectl"${meant ? `\n\nDid you mean this?\n\t${meant}` : ""}`);
}

function commandHelp({ summary, examples, flags }: KubectlCommand): string {
  const forms = Object.entries<KubectlCommand["flags"][string]>({ ...flags, namespace: commonFlags.namespace })
    .map(([name, { short, value = "", implied }]) =>
      `  ${short ? `${short}, ` : ""}--${kebabCase(name)}${implied ? "" : " "}${value}`.trimEnd()
    );
  return [summary, ...forms, "Examples:", ...examples.map((each) => `  kubectl ${each}`)].join("\n");
}
