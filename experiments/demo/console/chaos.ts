/** Runs `sauropod chaos`: the verbs that inject a fault, and those that list and end faults. */
import { alignColumns } from "../../../base/text_table.ts";
import { kebabCase, ValueError } from "../../../base/values/mod.ts";
import {
  addition,
  describeFaults,
  type FaultChange,
  faultKinds,
  type FaultVerb,
  faultVerbs,
  isHealedBy,
  namespaceOption,
  namesToHeal,
  planFaults,
  type PublishResult,
} from "../../../cluster/host/faults/mod.ts";
import type { Flags } from "../../../cluster/model/mod.ts";
import { parseFlagValue } from "../../../cluster/options/value_types.ts";
import { CliError, exitCode, notReadyError, usageError } from "../../../cluster/system/errors.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import { Arguments } from "./arguments.ts";
import { withDeadline } from "./deadline.ts";
import { requestTimeoutMs } from "./limits.ts";
import { CommandError, type ConsoleContext, needsInstalledVersion } from "./types.ts";

/** The CLI records the same owner on its faults. */
const owner = "user";

interface ChaosVerb {
  readonly summary: string;
  readonly flags: Flags;
  readonly examples: readonly string[];
  run(operands: readonly string[], options: Record<string, unknown>, context: ConsoleContext): Promise<void>;
}

/** The examples of the verbs whose kind of fault has none. */
const moreExamples: Partial<Record<FaultVerb, string>> = {
  "pause": "pause worker-1 --for 30s",
  "delay": "delay worker-1 worker-2 --by 200ms",
  "drop": "drop worker-1 --share 50%",
  "disk-full": "disk-full store-0 --for 30s",
};

function faultVerb(verb: FaultVerb): [string, ChaosVerb] {
  const { summary, options, examples } = faultKinds[verb];
  return [verb, {
    summary,
    flags: options,
    examples: [...examples, moreExamples[verb] ?? []].flat(),
    run: (targets, values, context) => inject(verb, targets, values, context),
  }];
}

const verbs = new Map<string, ChaosVerb>([
  ...faultVerbs.map(faultVerb),
  ["resume", {
    summary: "resume one target, or every one that is paused",
    flags: { namespace: namespaceOption },
    examples: ["resume worker-1"],
    run: resume,
  }],
  ["heal", {
    summary: "remove all injected faults, or those of one target",
    flags: { namespace: namespaceOption },
    examples: ["heal", "heal worker-2"],
    run: heal,
  }],
  ["status", { summary: "list the faults that are in effect", flags: {}, examples: ["status"], run: status }],
]);

export function chaosHelp(subject: Subject): string {
  const rows = [...verbs].filter(([name]) => !lacksDisksFor(name, subject))
    .map(([, { examples, summary }]) => [`  chaos ${examples[0]}`, summary]);
  return ["chaos, or sauropod chaos, breaks the cluster:", ...alignColumns(rows)].join("\n");
}

function lacksDisksFor(name: string, { simulation }: Subject): boolean {
  return simulation?.hasFlawlessDisks === true &&
    faultVerbs.some((verb) => verb === name && faultKinds[verb].needsFaultyDisks);
}

/** @returns the exit code @throws CommandError */
export async function runChaos([name, ...words]: readonly string[], context: ConsoleContext): Promise<number> {
  if (name === undefined || ["help", "--help", "-h"].includes(name)) {
    context.print(chaosHelp(context.subject));
    return exitCode.ok;
  }
  const command = { name: `sauropod chaos ${name}`, code: exitCode.usage };
  const verb = verbs.get(name);
  if (verb === undefined || lacksDisksFor(name, context.subject)) {
    throw needsInstalledVersion(`The command ${command.name}`, command.code);
  }
  const given = new Arguments(words, { ...verb.flags, help: { short: "-h" } }, command);
  try {
    if (given.isSet("help")) context.print(verbHelp(verb));
    else await verb.run(given.operands, optionsOf(given, verb.flags), context);
    return exitCode.ok;
  } catch (error) {
    // The class is not imported, because a live cluster's console must not load the simulator.
    if (error instanceof Error && error.name === "NeedsFullSimulation") {
      throw needsInstalledVersion(`This fault (${error.message})`);
    }
    if (!(error instanceof CliError)) throw error;
    const hint = error.hint?.replaceAll("deno task cluster", "sauropod");
    throw new CommandError([`error: ${error.message}`, hint ?? []].flat().join("\n"), error.code);
  }
}

function verbHelp({ summary, flags, examples }: ChaosVerb): string {
  const rows = Object.entries(flags).map(([name, { value = "", help }]) => [`  --${kebabCase(name)} ${value}`, help]);
  return [summary, ...alignColumns(rows), "Examples:", ...examples.map((each) => `  chaos ${each}`)].join("\n");
}

/** Parses the flags with the parsers and defaults that the CLI uses. */
function optionsOf(given: Arguments, flags: Flags): Record<string, unknown> {
  const options: Record<string, unknown> = {};
  for (const [name, flag] of Object.entries(flags)) {
    const text = given.text(name);
    const shown = `--${kebabCase(name)} ${flag.value}`;
    if (flag.value === undefined) options[name] = given.isSet(name);
    else if (text === undefined && flag.required) throw usageError(`required option '${shown}' not specified`);
    else if (text === undefined) options[name] = flag.default;
    else {
      try {
        options[name] = parseFlagValue(flag, text);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        throw usageError(`option '${shown}' argument '${text}' is invalid. ${error.message}`);
      }
    }
  }
  return options;
}

async function inject(
  verb: FaultVerb,
  targets: readonly string[],
  options: Record<string, unknown>,
  context: ConsoleContext,
): Promise<void> {
  const { subject, print } = context;
  if (targets.length === 0) {
    throw usageError(`missing required argument '${faultKinds[verb].takes === "sides" ? "side" : "target"}'`);
  }
  const faults = await lookUp(() => planFaults({ verb, targets, options }, owner, subject.cluster), context);
  const result = await changeFaults(addition(faults), context);
  for (const line of faults.flatMap(({ lines }) => lines)) print(line);
  noteSilence(result, context);
  const forMs = Math.max(...faults.map(({ forMs = Infinity }) => forMs));
  if (forMs === 0) return;
  const lasts = faults.some(({ shutdown }) => shutdown) ? "it then stays off for" : "it lasts";
  print(`${forMs === Infinity ? "" : `${lasts} ${forMs / 1_000} s, unless `}sauropod chaos heal ends it`);
}

async function heal(operands: readonly string[], options: Record<string, unknown>, context: ConsoleContext) {
  const { ended, remaining } = await endFaults({}, operands, options, context);
  for (const line of describeFaults({ faults: ended })) context.print(`healed: ${line}`);
  if (ended.length === 0) {
    context.print(remaining.length === 0 ? "nothing was broken" : `no fault was aimed at ${operands[0]}`);
  }
  for (const line of describeFaults({ faults: remaining })) context.print(`still broken: ${line}`);
}

async function resume(operands: readonly string[], options: Record<string, unknown>, context: ConsoleContext) {
  const { ended } = await endFaults({ verb: "pause" }, operands, options, context);
  for (const { targets } of ended) context.print(`resumed ${targets.join(", ")}`);
  if (ended.length > 0) return;
  context.print(operands.length === 0 ? "nothing was paused" : `${operands[0]} was not paused by itself`);
}

async function status(operands: readonly string[], _: unknown, context: ConsoleContext): Promise<void> {
  if (operands.length > 0) throw usageError("too many arguments: status takes none");
  const { table } = await changeFaults(null, context);
  context.print(describeFaults(table, context.subject.platform.clock.now()).join("\n") || "nothing is broken");
}

/** Ends the faults of every owner, as the CLI does. */
async function endFaults(
  only: { readonly verb?: FaultVerb },
  [target, ...surplus]: readonly string[],
  options: Record<string, unknown>,
  context: ConsoleContext,
) {
  if (surplus.length > 0) throw usageError("too many arguments: separate targets by commas");
  let result = await changeFaults(null, context);
  const before = result.table.faults;
  const namespace = String(options.namespace ?? "default");
  const ofAll = { kind: "heal", owner: null, ...only } as const;
  const changes = target === undefined
    ? [ofAll]
    : (await lookUp(() => namesToHeal({ target, namespace }, before, context.subject.cluster), context))
      .map((name) => ({ ...ofAll, target: name }));
  for (const change of changes) result = await changeFaults(change, context);
  noteSilence(result, context);
  const ended = before.filter((fault) => changes.some((change) => isHealedBy(change, fault)));
  return { ended, remaining: result.table.faults };
}

/** Bounds the search for targets, which may ask an API that does not respond. */
function lookUp<T>(search: () => Promise<T>, context: ConsoleContext): Promise<T> {
  const timeoutError = () =>
    notReadyError(`Pods and labels are looked up in the API, which did not respond in ${requestTimeoutMs / 1_000} s`);
  return withDeadline(context, timeoutError, search);
}

async function changeFaults(change: FaultChange | null, { subject, view }: ConsoleContext): Promise<PublishResult> {
  const result = await subject.changeFaults(change);
  view.faults = result.table;
  return result;
}

function noteSilence({ silent }: PublishResult, { print }: ConsoleContext): void {
  if (silent.length > 0) print(`not yet known to ${silent.join(", ")} (paused, or very busy)`);
}
