import { quote } from "../../go_text.ts";
import {
  dns1035LabelProblems,
  dns1123LabelProblems,
  dns1123SubdomainProblems,
  labelValueProblems,
  qualifiedNameProblems,
} from "../../names.ts";
import { matchesFormat } from "../../string_formats.ts";
import { FormatValue, Optional } from "../values.ts";
import { instanceArgument, stringArgument } from "./arguments.ts";
import type { Functions } from "./types.ts";

type Check = FormatValue["problems"];

/** Adapts a name check to name prefixes, which may end in a dash. */
function prefixOf(check: Check): Check {
  return (text) => check(text.replace(/.-$/, "a"));
}

function openApi(format: string, problem: string): Check {
  return (text) => matchesFormat(format, text) ? [] : [problem];
}

const checks: Readonly<Record<string, Check>> = {
  dns1123Label: dns1123LabelProblems,
  dns1123Subdomain: dns1123SubdomainProblems,
  dns1035Label: dns1035LabelProblems,
  qualifiedName: qualifiedNameProblems,
  labelValue: labelValueProblems,
  dns1123LabelPrefix: prefixOf(dns1123LabelProblems),
  dns1123SubdomainPrefix: prefixOf(dns1123SubdomainProblems),
  dns1035LabelPrefix: prefixOf(dns1035LabelProblems),
  uri: (text) => matchesFormat("uri", text) ? [] : [`parse ${quote(text)}: invalid URI for request`],
  uuid: openApi("uuid", "does not match the UUID format"),
  byte: openApi("byte", "invalid base64"),
  date: openApi("date", "invalid date"),
  datetime: openApi("datetime", "invalid datetime"),
};
const formatsByName = new Map(Object.entries(checks).map(([name, check]) => [name, new FormatValue(check)]));
export const formatNames: readonly string[] = [...formatsByName.keys()];

/** The `format` library. `validate(text)` returns an optional list of errors. @see apiserver pkg/cel/library Format */
export const formatFunctions: Functions = {
  ...Object.fromEntries([...formatsByName].map(([name, format]) => [`format.${name}`, () => format])),
  "format.named": (args) => new Optional(formatsByName.get(stringArgument(args, 0))),
  "_.validate": (args) => {
    const problems = instanceArgument(args, 0, FormatValue).problems(stringArgument(args, 1));
    return new Optional(problems.length === 0 ? undefined : problems);
  },
};
