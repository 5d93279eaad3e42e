/** Writes docs/reference.md from the definitions of the CLI's verbs. */
import { kebabCase } from "../base/values/mod.ts";
import { argumentSyntax, choicesText, flagHelpText } from "../cli/man.ts";
import { manualText } from "../cli/man_words.ts";
import { withOwnCommand } from "../cli/own_name.ts";
import type { Verb } from "../cli/verb.ts";
import { verbs } from "../cli/verbs/mod.ts";

export const referenceFile = new URL("../docs/reference.md", import.meta.url);

export function referencePage(): string {
  const sections = [
    "# Command reference",
    "`deno task gen` makes this page from the definitions of the verbs.",
    ...verbs.flatMap((each) =>
      "verbs" in each ? each.verbs.flatMap((verb) => section(verb, `${each.name} `)) : section(each, "")
    ),
    "## Exit codes",
    table("code", manualText.exitCodes),
    "## Environment",
    table("variable", manualText.environment),
    "## Files",
    table("path", manualText.files),
  ];
  return withOwnCommand(`${sections.join("\n\n")}\n`, "sauropod");
}

function section({ name, summary, takes, flags, notes }: Verb, group: string): string[] {
  const positional = Object.entries(takes).map(([argument, definition]) => argumentSyntax(argument, definition));
  const rows = [
    ...Object.values(takes).map(({ help, choices }, i) => [positional[i] ?? "", help + choicesText(choices)] as const),
    ...Object.entries(flags).map(([flag, definition]) => {
      const spelling = [definition.short && `${definition.short},`, `--${kebabCase(flag)}`, definition.value];
      return [spelling.filter(Boolean).join(" "), flagHelpText(definition)] as const;
    }),
  ];
  return [
    `## ${group}${name}`,
    `\`${["sauropod", group + name, ...positional].join(" ")}\`: ${escaped(summary)}.`,
    ...rows.length === 0 ? [] : [table("argument", rows)],
    ...notes === undefined ? [] : [`\`\`\`text\n${notes.trim()}\n\`\`\``],
  ];
}

function table(heading: string, rows: readonly (readonly [term: string, meaning: string])[]): string {
  const lines = rows.map(([term, meaning]) => `| \`${term.replaceAll("|", "\\|")}\` | ${escaped(meaning)} |`);
  return [`| ${heading} | meaning |`, "|---|---|", ...lines].join("\n");
}

function escaped(text: string): string {
  return text.replace(/[|<*]/g, "\\$&").replaceAll("\n", " ");
}

if (import.meta.main) await Deno.writeTextFile(referenceFile, referencePage());
