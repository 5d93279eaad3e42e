import { kebabCase } from "../base/values/mod.ts";
import type { Flag } from "../cluster/model/mod.ts";
import { withOwnCommand } from "../cluster/system/mod.ts";
import type { Argument, Verb, VerbGroup } from "./verb.ts";

/** The parts of the man page that do not come from the verbs. */
export interface ManualText {
  readonly name: string;
  readonly summary: string;
  readonly version: string;
  readonly description: readonly string[];
  readonly files: readonly (readonly [path: string, what: string])[];
  readonly environment: readonly (readonly [variable: string, what: string])[];
  readonly exitCodes: readonly (readonly [code: string, what: string])[];
}

/** Renders the CLI's man(7) page from the same definitions that drive parsing and help. */
export function manualPage(verbs: readonly (Verb | VerbGroup)[], words: ManualText): string {
  const { name, summary, version, description, files, environment, exitCodes } = words;
  const listSection = (items: ManualText["files"]) =>
    items.flatMap(([term, what]) => [".TP", `.B ${escaped(term)}`, line(what)]);
  return [
    `.TH ${name.toUpperCase()} 1 "" "${name} ${version}" "User Commands"`,
    ".SH NAME",
    `${name} \\- ${escaped(summary)}`,
    ".SH SYNOPSIS",
    `.B ${name}`,
    ".I verb",
    "[flags]",
    ".SH DESCRIPTION",
    description.map(line).join("\n.PP\n"),
    ".SH VERBS",
    ...verbs.flatMap((each) =>
      "verbs" in each ? each.verbs.flatMap((verb) => verbSection(verb, `${each.name} `)) : verbSection(each)
    ),
    ".SH EXIT STATUS",
    ...listSection(exitCodes),
    ".SH ENVIRONMENT",
    ...listSection(environment),
    ".SH FILES",
    ...listSection(files),
    "",
  ].join("\n");
}

function verbSection({ name, summary, takes, flags, examples, notes }: Verb, group = ""): string[] {
  const positional = Object.entries(takes).map(([argument, definition]) => ` ${argumentSyntax(argument, definition)}`);
  return [
    `.SS ${escaped(group + name)}${positional.map(escaped).join("")}`,
    line(`${summary[0]?.toUpperCase()}${summary.slice(1)}.`),
    ...Object.entries(takes).flatMap(([argument, { help, choices }]) => [
      ".TP",
      `.I ${escaped(kebabCase(argument))}`,
      line(help + choicesText(choices)),
    ]),
    ...Object.entries(flags).flatMap((
      [flag, definition],
    ) => [".TP", flagSyntax(flag, definition), line(flagHelpText(definition))]),
    ...notes === undefined ? [] : [".PP", line(notes.trim())],
    ...examples.length === 0 ? [] : [".PP", ".nf", ".RS 4", ...examples.map(line), ".RE", ".fi"],
  ];
}

export function argumentSyntax(name: string, { optional, many }: Argument): string {
  const word = `${kebabCase(name)}${many === true ? "..." : ""}`;
  return optional === true ? `[${word}]` : `<${word}>`;
}

function flagSyntax(name: string, { short, value }: Flag): string {
  const names = [...short === undefined ? [] : [short], `--${kebabCase(name)}`].map((each) =>
    `\\fB${escaped(each)}\\fR`
  );
  return `${names.join(", ")}${value === undefined ? "" : ` ${escaped(value)}`}`;
}

export function flagHelpText({ help, choices, variable, default: usual, defaultText, required }: Flag): string {
  const words = defaultText ?? usual;
  return `${help}${choicesText(choices)}${variable === undefined ? "" : ` (or $${variable})`}${
    words === undefined ? "" : ` (default: ${words})`
  }${required === true ? " (required)" : ""}`;
}

export function choicesText(choices: readonly string[] | undefined): string {
  return choices === undefined ? "" : ` (${choices.join(", ")})`;
}

/** Names the installed command, and escapes backslashes and dashes, which roff may render as typographic hyphens. */
function escaped(text: string): string {
  return withOwnCommand(text, "sauropod").replaceAll("\\", "\\e").replaceAll("-", "\\-");
}

/** Escapes running text. A line that starts with a dot or quote would otherwise be a roff request. */
function line(text: string): string {
  return escaped(text).split("\n").map((each) => /^[.']/.test(each) ? `\\&${each}` : each).join("\n");
}
