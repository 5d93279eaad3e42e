import { kebabCase } from "../../base/values/mod.ts";
import type { Flag } from "../../cluster/model/mod.ts";
import type { Argument, Verb, VerbGroup } from "../verb.ts";

/** A subcommand and the words that may follow it, in the form that completion scripts need. */
export interface CommandNode {
  /** The subcommand path, such as "/member/add", or "" for the top level. */
  readonly at: string;
  readonly verbs: readonly CompletionWord[];
  readonly flags: readonly FlagWord[];
  /** The values that positional arguments may have. */
  readonly argument: CompletionValues;
}

export interface CompletionWord {
  readonly word: string;
  readonly help: string;
}

export interface FlagWord extends CompletionWord {
  readonly short: string | undefined;
  /** The possible values, or null if the flag takes no value. */
  readonly value: CompletionValues | null;
}

/** Completion candidates. The shell lists `files` and `clusters` at completion time. */
export type CompletionValues = readonly string[] | "files" | "clusters" | "anything";

export function completionTable(verbs: readonly (Verb | VerbGroup)[]): readonly CommandNode[] {
  const top: CommandNode = { at: "", verbs: verbs.map(wordOf), flags: [], argument: "anything" };
  return [top, ...verbs.flatMap((each) => "verbs" in each ? commandsOf(each) : [commandOf("", each)])];
}

function wordOf({ name, summary }: Verb | VerbGroup): CompletionWord {
  return { word: name, help: summary };
}

function commandsOf({ name, verbs }: VerbGroup): CommandNode[] {
  const at = `/${name}`;
  return [
    { at, verbs: verbs.map(wordOf), flags: [], argument: "anything" },
    ...verbs.map((verb) => commandOf(at, verb)),
  ];
}

function commandOf(at: string, { name, flags, takes }: Verb): CommandNode {
  const [argument] = Object.entries(takes);
  return {
    at: `${at}/${name}`,
    verbs: [],
    flags: Object.entries(flags).map(([flag, definition]) => ({
      word: `--${kebabCase(flag)}`,
      help: definition.help,
      short: definition.short,
      value: definition.value === undefined ? null : valuesOf(flag, definition),
    })),
    argument: argument === undefined ? [] : valuesOf(...argument),
  };
}

function valuesOf(name: string, definition: Flag | Argument): CompletionValues {
  if (definition.choices !== undefined) return definition.choices;
  if ("suggests" in definition && definition.suggests !== undefined) return definition.suggests;
  if (name === "name") return "clusters";
  const isFile = name === "file" || ("value" in definition && definition.value?.startsWith("<file") === true);
  return isFile ? "files" : "anything";
}
