import { quote } from "../../go_text.ts";
import { dns1035Label, dns1123Label, dns1123Subdomain, labelValue, qualifiedName } from "../../names.ts";
import { hasFormat } from "../../string_formats.ts";
import { FormatValue, Optional } from "../values.ts";
import { instanceAt, textAt } from "./arguments.ts";
import type { Functions } from "./types.ts";

type Check = FormatValue["problems"];

/** Adapts a name check to name prefixes, which may end in a dash. */
function prefixOf(check: Check): Check {
  return (text) => check(text.replace(/.-$/, "a"));
}

function openApi(format: string, problem: string): Check {
  return (text) => hasFormat(format, text) ? [] : [problem];
}

const checks: Readonly<Record<string, Check>> = {
  dns1123Label,
  dns1123Subdomain,
  dns1035Label,
  qualifiedName,
  labelValue,
  dns1123LabelPrefix: prefixOf(dns1123Label),
  dns1123SubdomainPrefix: prefixOf(dns1123Subdomain),
  dns1035LabelPrefix: prefixOf(dns1035Label),
  uri: (text) => hasFormat("uri", text) ? [] : [`parse ${quote(text)}: invalid URI for request`],
  uuid: openApi("uuid", "does not match the UUID format"),
  byte: openApi("byte", "invalid base64"),
  date: openApi("date", "invalid date"),
  datetime: openApi("datetime", "invalid datetime"),
};
const formatsByName = new Map(Object.entries(checks).map(([name, check]) => [name, new FormatValue(check)]));
export const formatNames: readonly string[] = [...formatsByName.keys()];

/** The `format` library. `validate(text)` returns an optional list of errors. @see apiserver pkg/cel/library Format */
export const formats: Functions = {
  ...Object.fromEntries([...formatsByName].map(([name, format]) => [`format.${name}`, () => format])),
  "format.named": (args) => new Optional(formatsByName.get(textAt(args, 0))),
  "_.validate": (args) => {
    const problems = instanceAt(args, 0, FormatValue).problems(textAt(args, 1));
    return new Optional(problems.length === 0 ? undefined : problems);
  },
};
