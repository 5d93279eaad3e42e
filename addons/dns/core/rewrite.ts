import { CorefileError, type Directive } from "./corefile.ts";
import type { Message, ResourceRecord } from "./message.ts";
import { type Name, nameKey, parseName } from "./names.ts";
import type { Rewrite } from "./settings.ts";

const matchTypes = ["exact", "prefix", "suffix", "substring", "regex"] as const;

/** Parses `rewrite [continue|stop] name [MATCH] FROM TO [answer ...]`, on one line or as a block of rules. */
export function parseRewriteDirective(directive: Directive): Rewrite[] {
  const { args, block, line } = directive;
  if (block.length > 0) {
    if (args.length > 1) throw new CorefileError(line, "rewrite takes a rule or a block of rules, not both");
    return block.flatMap((rule) => parseRewriteDirective({ ...rule, args: [...args, rule.name, ...rule.args] }));
  }
  const shouldContinue = args[0] === "continue";
  const [field, ...rest] = shouldContinue || args[0] === "stop" ? args.slice(1) : args;
  if (field !== "name") throw new CorefileError(line, `rewrite "${field ?? ""}" is not served here; what is: name`);
  const match = matchTypes.find((each) => each === rest[0]);
  const [from, to, answer] = match === undefined ? rest : rest.slice(1);
  if (from === undefined || to === undefined) {
    throw new CorefileError(line, "rewrite name needs two names: rewrite name exact FROM TO");
  }
  if (answer !== undefined && answer !== "answer") {
    throw new CorefileError(line, `rewrite name has no "${answer}" here`);
  }
  if (match === "regex") requireSafePattern(from, line);
  return [{ match: match ?? "exact", from, to, goesOn: shouldContinue }];
}

const maxRepeats = 3;

/** Rejects patterns that risk catastrophic backtracking, because clients control the names being matched. */
function requireSafePattern(pattern: string, line: number): void {
  const plain = pattern.replace(/\\./g, "_").replace(/\[[^\]]*\]/g, "_");
  if (/\)[*+{]/.test(plain)) throw new CorefileError(line, `"${pattern}" repeats a group, which can take for ever`);
  if ((plain.match(/[*+{]/g) ?? []).length > maxRepeats) {
    throw new CorefileError(line, `"${pattern}" repeats more than ${maxRepeats} things, which can take for ever`);
  }
  try {
    new RegExp(pattern);
  } catch {
    throw new CorefileError(line, `"${pattern}" is no regular expression`);
  }
}

export function rewriteName(name: Name, rules: readonly Rewrite[]): Name {
  let current = name;
  for (const rule of rules) {
    const text = nameKey(current);
    const changed = apply(text, rule);
    const next = changed === null || changed === text ? null : parseName(changed);
    if (next === null) continue;
    current = next;
    if (!rule.goesOn) break;
  }
  return current;
}

function apply(text: string, { match, from, to }: Rewrite): string | null {
  const lower = from.toLowerCase();
  const dotted = (name: string) => name.endsWith(".") ? name : `${name}.`;
  switch (match) {
    case "exact":
      return text === dotted(lower) ? dotted(to) : null;
    case "prefix":
      return text.startsWith(lower) ? to + text.slice(lower.length) : null;
    case "suffix":
      return text.endsWith(dotted(lower)) ? text.slice(0, -dotted(lower).length) + dotted(to) : null;
    case "substring":
      return text.includes(lower) ? text.split(lower).join(to) : null;
    case "regex": {
      // Users write patterns both with and without the trailing dot.
      const found = new RegExp(from, "i").exec(text) ?? new RegExp(from, "i").exec(text.slice(0, -1));
      return found === null ? null : dotted(to.replace(/\{(\d)\}/g, (_, group) => found[Number(group)] ?? ""));
    }
  }
}

export function restoreQueriedName<T extends Pick<Message, "answers" | "additionals">>(
  message: T,
  asked: Name,
  rewritten: Name,
): T {
  const key = nameKey(rewritten);
  const restore = (record: ResourceRecord) => nameKey(record.name) === key ? { ...record, name: asked } : record;
  return { ...message, answers: message.answers.map(restore), additionals: message.additionals.map(restore) };
}
