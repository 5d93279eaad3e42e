/** Writes docs/reference.md from the definitions of the CLI's verbs. */
import { kebabCase } from "../base/values/mod.ts";
import { argumentSyntax, choicesText, flagHelpText } from "../cli/man.ts";
import { manualText } from "../cli/man_words.ts";
import { withOwnCommand } from "../cluster/system/mod.ts";
import type { Verb, VerbGroup } from "../cli/verb.ts";
import { verbs } from "../cli/verbs/mod.ts";

export const referenceFile = new URL("../docs/reference.md", import.meta.url);

type Row = readonly [term: string, meaning: string];

/** Arguments that the page describes once. A verb that takes one with the same meaning only names it after `label`. */
interface SharedArguments {
  readonly label: string;
  readonly meanings: ReadonlyMap<string, string>;
}

/** An argument is described once if at least this many verbs take it with the same meaning. */
const sharingVerbsMin = 3;

export function referencePage(): string {
  const ungrouped = verbs.flatMap((each) => "verbs" in each ? [] : [each]);
  const everywhere = repeatedRows(ungrouped);
  const common = { label: "[Common flags](#common-flags)", meanings: new Map(everywhere) };
  const up = ungrouped.find(({ name }) => name === "up");
  const ofUp = {
    label: "It takes these flags of [up](#up), but not their environment variables",
    meanings: new Map(up && rowsOf(up)),
  };
  const sections = [
    "# Command reference",
    "This page lists every command with its arguments. `sauropod COMMAND --help` shows the same with examples.",
    "`deno task gen` generates the page from the definitions of the commands.",
    "## Common flags",
    table("flag", everywhere),
    ...verbs.flatMap((each) => "verbs" in each ? groupSections(each, common, ofUp) : section(each, "", [common])),
    "## Exit codes",
    table("code", manualText.exitCodes),
    "## Environment",
    table("variable", manualText.environment),
    "## Files",
    table("path", manualText.files),
  ];
  return withOwnCommand(`${sections.join("\n\n")}\n`, "sauropod");
}

function groupSections({ name, verbs }: VerbGroup, common: SharedArguments, ofUp: SharedArguments): string[] {
  const repeated = repeatedRows(verbs).filter(([term, meaning]) => common.meanings.get(term) !== meaning);
  // A section for a single argument would be longer than its repeats.
  const rows = repeated.length > 1 ? repeated : [];
  const ofGroup = { label: `[Shared arguments of ${name}](#${name})`, meanings: new Map(rows) };
  return [
    ...rows.length === 0
      ? []
      : [`## ${name}`, "Several of this command's subcommands share these arguments.", table("argument", rows)],
    ...verbs.flatMap((verb) => section(verb, `${name} `, [common, ofGroup, ofUp])),
  ];
}

function section(verb: Verb, group: string, shared: readonly SharedArguments[]): string[] {
  const { name, summary, takes, notes } = verb;
  const positional = Object.entries(takes).map(([argument, definition]) => argumentSyntax(argument, definition));
  const bySource = Map.groupBy(
    rowsOf(verb),
    ([term, meaning]) => shared.find(({ meanings }) => meanings.get(term) === meaning),
  );
  const references = shared.flatMap((source) => {
    const names = bySource.get(source)?.map(([term]) => `\`${/--\S+/.exec(term)?.[0] ?? term}\``);
    return names === undefined ? [] : [` ${source.label}: ${names.join(", ")}.`];
  });
  const own = bySource.get(undefined);
  return [
    `## ${group}${name}`,
    `\`${["sauropod", group + name, ...positional].join(" ")}\`: ${escaped(summary)}.${references.join("")}`,
    ...variablesNote(verb),
    ...own === undefined ? [] : [table("argument", own)],
    ...notes === undefined ? [] : [`\`\`\`text\n${notes.trim()}\n\`\`\``],
  ];
}

function rowsOf(verb: Verb): Row[] {
  const implied = flagsWithImpliedVariables(verb);
  return [
    ...Object.entries(verb.takes).map(([name, argument]): Row => [
      argumentSyntax(name, argument),
      argument.help + choicesText(argument.choices),
    ]),
    ...Object.entries(verb.flags).map(([name, flag]): Row => {
      const spelling = [flag.short && `${flag.short},`, `--${kebabCase(name)}`, flag.value];
      const { variable: _, ...withoutVariable } = flag;
      return [spelling.filter(Boolean).join(" "), flagHelpText(implied.includes(name) ? withoutVariable : flag)];
    }),
  ];
}

/** Returns the flags of `up` whose variable follows from their name, which one sentence then explains. */
function flagsWithImpliedVariables(verb: Verb): string[] {
  const { name, flags } = verb;
  if (name !== "up" || !verbs.includes(verb)) return [];
  const variableOf = (flag: string) => `SAUROPOD_${kebabCase(flag).replaceAll("-", "_").toUpperCase()}`;
  return Object.keys(flags).filter((flag) => flags[flag]?.variable === variableOf(flag));
}

function variablesNote(verb: Verb): string[] {
  const implied = flagsWithImpliedVariables(verb);
  if (implied.length === 0) return [];
  const others = Object.keys(verb.flags).filter((flag) => !implied.includes(flag));
  const exceptions = others.map((flag) => `\`--${kebabCase(flag)}\``).join(", ");
  return [
    `Every flag but ${exceptions} can also be set by an environment variable, such as \`SAUROPOD_ALL_IN_ONE\` for \`--all-in-one\`.`,
  ];
}

/** Returns each argument that several of the verbs take, with its most frequent meaning. */
function repeatedRows(among: readonly Verb[]): Row[] {
  return [...Map.groupBy(among.flatMap(rowsOf), ([term]) => term).values()].flatMap((rows) => {
    const [commonest = []] = [...Map.groupBy(rows, ([, meaning]) => meaning).values()]
      .sort((a, b) => b.length - a.length);
    return commonest.length < sharingVerbsMin ? [] : commonest.slice(0, 1);
  });
}

function table(heading: string, rows: readonly Row[]): string {
  const lines = rows.map(([term, meaning]) => `| \`${term.replaceAll("|", "\\|")}\` | ${escaped(meaning)} |`);
  return [`| ${heading} | meaning |`, "|---|---|", ...lines].join("\n");
}

function escaped(text: string): string {
  return text.replace(/[|<*]/g, "\\$&").replaceAll("\n", " ");
}

if (import.meta.main) await Deno.writeTextFile(referenceFile, referencePage());
