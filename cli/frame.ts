import { Argument as Positional, Command, CommanderError, Help, InvalidArgumentError, Option } from "commander";
import { errorMessage, errorsOf } from "../base/errors.ts";
import { omitUndefined } from "../base/objects.ts";
import { kebabCase, splitAtNoBreakSpaces, ValueError, withPlainDashes } from "../base/values/mod.ts";
import type { Flag, Flags, FlagSources } from "../cluster/model/mod.ts";
import { DiskError } from "../platform/mod.ts";
import {
  CliError,
  exitCode,
  forInstalledUser,
  isSystemError,
  programName,
  setCommandWait,
  systemFailure,
  usageError,
} from "../cluster/system/mod.ts";
import { defaultValues, parseFlagValue } from "../cluster/options/mod.ts";
import { print, printCliError, printFailure, printNote, printProgress } from "./output.ts";
import type { Argument, ExitStatus, Verb, VerbGroup } from "./verb.ts";
import { examplesHint, lacksExample } from "./examples_hint.ts";
import { overviewOf, verbsByTopic } from "./overview.ts";

const cluster = {
  name: programName,
  summary: "A highly available Kubernetes-compatible cluster on this machine.",
};

/** Parses the command line, runs the selected verb and prints any error. @return the exit code */
export async function runVerb(
  verbs: readonly (Verb | VerbGroup)[],
  args: readonly string[],
  program: { readonly name: string; readonly summary: string } = cluster,
): Promise<number> {
  let status: ExitStatus = undefined;
  const root = new Command(program.name)
    .description(program.summary)
    .showHelpAfterError(`(${program.name} VERB --help shows the flags)`)
    .configureOutput({
      writeOut: (text) => print(forInstalledUser(text.trimEnd())),
      writeErr: (text) => printProgress(text.trimEnd()),
    })
    .configureHelp(helpLayout(program === cluster))
    .enablePositionalOptions()
    .exitOverride();
  const add = (parent: Command, each: Verb | VerbGroup, elsewhere: VerbGroup["elsewhere"]) => {
    const command = parent.command(each.name).description(each.summary);
    if ("verbs" in each) { for (const verb of each.verbs) add(command, verb, each.elsewhere); }
    else declare(command, each, async (...given) => status = await elsewhere?.(args) ?? await each.run(...given));
  };
  for (const each of verbs) add(root, each, undefined);
  function withExamplesHint(code: number, message?: string): number {
    if (code !== exitCode.ok && lacksExample(args, message)) printNote(examplesHint);
    return code;
  }
  try {
    const words = repairPastedArgs(args, verbs);
    if (words[0] === "--version" && verbs.some(({ name }) => name === "version")) words[0] = "version";
    if (program === cluster && words.join(" ") === "help all") {
      print(forInstalledUser(verbsByTopic(verbs)));
      return exitCode.ok;
    }
    const { reports } = chosenVerb(verbs, words) ?? {};
    if (reports !== undefined) await (await import("./earlier_reports.ts")).emptyEarlierReports(reports, words);
    await root.parseAsync(words, { from: "user" });
    return withExamplesHint(status ?? exitCode.ok);
  } catch (error) {
    return withExamplesHint(reportError(error), errorMessage(error));
  }
}

function chosenVerb(verbs: readonly (Verb | VerbGroup)[], [word, ...rest]: readonly string[]): Verb | undefined {
  const found = verbs.find(({ name }) => name === word);
  return found !== undefined && "verbs" in found ? chosenVerb(found.verbs, rest) : found;
}

/** A longer flag gets a line of its own, so that it does not squeeze the descriptions of all others. */
const flagColumnWidth = 30;

/** @param hasOverview whether the program's own help is the short overview, instead of the list of its verbs */
function helpLayout(hasOverview: boolean): Partial<Help> {
  const usual = Help.prototype;
  return {
    formatHelp(command, helper) {
      const isProgram = hasOverview && command.parent === null;
      return isProgram ? overviewOf(command.name()) : usual.formatHelp.call(helper, command, helper);
    },
    padWidth: (command, helper) => Math.min(flagColumnWidth, usual.padWidth.call(helper, command, helper)),
    formatItem(term, width, description, helper) {
      if (term.length <= width) return usual.formatItem.call(helper, term, width, description, helper);
      return `  ${term}\n${usual.formatItem.call(helper, "", width, description, helper)}`;
    },
    optionDescription(option) {
      return usual.optionDescription.call(this, option).replace(/ \(default: false\)$/, "");
    },
  };
}

function declare(command: Command, verb: Verb, run: Verb["run"]): void {
  const headings = new Map(
    Object.entries(verb.flagGroups).flatMap(([heading, names]) => names.map((name) => [name, `${heading}:`] as const)),
  );
  // commander lists the headings in the order of their first flags.
  for (const name of new Set([...headings.keys(), ...Object.keys(verb.flags)])) {
    const flag = verb.flags[name];
    if (flag === undefined) continue;
    command.addOption(optionOf(name, flag).helpGroup(headings.get(name) ?? "Options:"));
  }
  for (const [name, argument] of Object.entries(verb.takes)) command.addArgument(positionalOf(name, argument));
  if (verb.passesThrough) command.passThroughOptions();
  command.addHelpText("after", helpFooter(verb));
  command.action(async () => {
    const given: Record<string, unknown> = command.opts();
    for (const [i, name] of Object.keys(verb.takes).entries()) given[name] = command.processedArgs[i];
    const explicitFlags = Object.keys(verb.flags).filter((name) => command.getOptionValueSource(name) === "cli");
    const sources = new Map([
      ...explicitFlags.map((name) => [name, "flag"] as const),
      ...readVariables(verb.flags, explicitFlags, given),
    ]);
    if (typeof given.wait === "number") setCommandWait(given.wait);
    await run(given, sources);
  });
}

/** Returns an action's values when no flag is given. @throws CliError for an invalid environment variable */
export function defaultsOf(flags: Flags): { readonly given: Record<string, unknown>; readonly sources: FlagSources } {
  const given = defaultValues(flags);
  return { given, sources: readVariables(flags, [], given) };
}

/** Fills in unset flags from their environment variables. @throws CliError naming the invalid variable */
function readVariables(
  flags: Flags,
  flagged: readonly string[],
  given: Record<string, unknown>,
): FlagSources {
  const read = new Map<string, "environment">();
  for (const [name, flag] of Object.entries(flags)) {
    const text = flag.variable === undefined ? "" : Deno.env.get(flag.variable) ?? "";
    if (text === "" || flagged.includes(name)) continue;
    try {
      given[name] = parseFlagValue(flag, text);
    } catch (cause) {
      if (!(cause instanceof ValueError)) throw cause;
      throw usageError(`Invalid ${flag.variable} "${text}": ${cause.message}`, { cause });
    }
    read.set(name, "environment");
  }
  return read;
}

/** Repairs spaces and dashes that chat apps mangle in pasted commands. Pass-through arguments are left unchanged. */
function repairPastedArgs(args: readonly string[], verbs: readonly (Verb | VerbGroup)[]): string[] {
  if (verbs.some((each) => each.name === args[0] && "passesThrough" in each && each.passesThrough)) return [...args];
  const end = args.indexOf("--");
  const ownArgs = end < 0 ? args : args.slice(0, end);
  return [...ownArgs.flatMap(splitAtNoBreakSpaces).map(withPlainDashes), ...args.slice(ownArgs.length)];
}

/** Converts a ValueError to commander's error type, so that the message names the flag. */
function withArgumentErrors(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw new InvalidArgumentError(error.message);
  }
}

function optionOf(name: string, flag: Flag): Option {
  const long = `--${kebabCase(name)}${flag.value === undefined ? "" : ` ${flag.value}`}`;
  const help = flag.max === undefined ? flag.help : `${flag.help}; at most ${flag.max}`;
  const option = new Option(flag.short === undefined ? long : `${flag.short}, ${long}`, help);
  // commander would take `--no-cache` for the negation of a flag `cache`, and never set `noCache`.
  option.negate = false;
  if (flag.value === undefined) return option.default(false);
  if (flag.choices !== undefined) option.choices(flag.choices);
  option.argParser((text: string, before: unknown) => withArgumentErrors(() => parseFlagValue(flag, text, before)));
  if (flag.default !== undefined || flag.defaultText !== undefined) option.default(flag.default, flag.defaultText);
  return option.makeOptionMandatory(flag.required === true);
}

function positionalOf(name: string, { help, choices, parse, optional, many }: Argument): Positional {
  const words = `${kebabCase(name)}${many === true ? "..." : ""}`;
  const positional = new Positional(optional === true ? `[${words}]` : `<${words}>`, help);
  if (choices !== undefined) positional.choices(choices);
  if (choices === undefined && parse === undefined) return positional;
  const read = (text: string) => parseFlagValue({ value: name, ...omitUndefined({ choices, parse }) }, text);
  // A repeated argument is parsed one value at a time, and appended to the earlier ones.
  return positional.argParser((text: string, before: unknown) =>
    withArgumentErrors(() => many === true ? [...Array.isArray(before) ? before : [], read(text)] : read(text))
  );
}

function helpFooter({ examples, notes }: Verb): string {
  const title = examples.length === 0 ? [] : ["", examples.length === 1 ? "Example:" : "Examples:"];
  const source = examples.some((line) => line.includes(" examples/")) ? [`  (${examplesHint})`] : [];
  return [...title, ...examples.map((line) => `  ${line}`), ...source, ...(notes === undefined ? [] : [notes])].join(
    "\n",
  );
}

function reportError(error: unknown): number {
  if (error instanceof SuppressedError) return errorsOf(error).map(reportError)[0] ?? exitCode.failed;
  // commander has already printed its message. Its exit code is 0 after `--help`.
  if (error instanceof CommanderError) return error.exitCode === 0 ? exitCode.ok : exitCode.usage;
  if (error instanceof CliError) {
    printCliError(error);
    return error.code;
  }
  // The name is compared, because importing the client would slow the start of every command.
  if (error instanceof Error && error.name === "TransportError") {
    printFailure(error.message);
    printNote("deno task cluster status shows which apiservers are ready; then run the command again");
    return exitCode.failed;
  }
  if (error instanceof DiskError && !isSystemError(error)) {
    printFailure(error.message);
    return exitCode.failed;
  }
  if (isSystemError(error)) {
    const { reason, path, way } = systemFailure(error);
    printFailure(path === "" ? reason : `${reason}: ${path}`);
    printNote(way);
    return exitCode.failed;
  }
  printFailure(error instanceof Error ? error.stack ?? error.message : String(error));
  return exitCode.failed;
}
