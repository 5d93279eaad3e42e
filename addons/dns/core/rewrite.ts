/** Applies the rules of `rewrite name` to a query's name, and to its response. */
import type { Message, ResourceRecord } from "./message.ts";
import { type Name, nameKey, parseName } from "./names.ts";
import type { AnswerRule, Rewrite } from "./settings.ts";

/** A change to the names of a response. It returns null for a name that it leaves alone. */
interface ResponseEdit {
  readonly part: AnswerRule["part"];
  readonly apply: (name: string) => string | null;
}

export interface Rewriting {
  readonly name: Name;
  /** The edits for the response, in the order in which they apply. */
  readonly edits: readonly ResponseEdit[];
}

/** Returns null if a rule makes an invalid name. */
export function rewriteName(asked: Name, rules: readonly Rewrite[]): Rewriting | null {
  let name = asked;
  const edits: ResponseEdit[] = [];
  for (const rule of rules) {
    const before = nameKey(name);
    const after = apply(before, rule);
    if (after === null) continue;
    const next = parseName(after);
    if (next === null) return null;
    name = next;
    edits.unshift(...editsOf(rule, { before, after: nameKey(next) }).reverse());
    if (!rule.goesOn) break;
  }
  return { name, edits };
}

function editsOf(rule: Rewrite, { before, after }: { before: string; after: string }): ResponseEdit[] {
  const undo = (text: string) =>
    rule.match === "suffix"
      ? apply(text, { match: "suffix", from: rule.to, to: rule.from })
      : apply(`.${text}`, { match: "suffix", from: `.${after}`, to: `.${before}` })?.slice(1) ?? null;
  return [
    ...rule.isUndone ? (["name", "value"] as const).map((part) => ({ part, apply: undo })) : [],
    ...rule.answerRules.map((each) => ({
      part: each.part,
      apply: (text: string) => apply(text, { ...each, match: "regex" }),
    })),
  ];
}

function apply(text: string, { match, from, to }: Pick<Rewrite, "match" | "from" | "to">): string | null {
  switch (match) {
    case "exact":
      return text === from ? to : null;
    case "prefix":
      return text.startsWith(from) ? to + text.slice(from.length) : null;
    case "suffix":
      return text.endsWith(from) ? text.slice(0, -from.length) + to : null;
    case "substring":
      return text.includes(from) ? text.split(from).join(to) : null;
    case "regex": {
      // Users write patterns both with and without the trailing dot.
      const found = new RegExp(from, "i").exec(text) ?? new RegExp(from, "i").exec(text.slice(0, -1));
      return found === null ? null : to.replace(/\{(\d+)\}/g, (_, group) => found[Number(group)] ?? "");
    }
  }
}

/** Edits a response. Records of the rewritten name always get the asked one, because clients discard any others. */
export function rewriteResponse<T extends Pick<Message, "answers" | "authorities" | "additionals">>(
  response: T,
  asked: Name,
  { name: rewritten, edits }: Rewriting,
): T {
  if (rewritten === asked) return response;
  function edited(name: Name, part: ResponseEdit["part"]): Name {
    return edits.reduce((current, edit) => {
      const text = edit.part === part ? edit.apply(nameKey(current)) : null;
      return text === null ? current : parseName(text) ?? current;
    }, name);
  }
  function edit(record: ResourceRecord, restoresOwner: boolean): ResourceRecord {
    const isAsked = restoresOwner && nameKey(record.name) === nameKey(rewritten);
    const target = record.data.findIndex((part) => !(part instanceof Uint8Array));
    const data = record.data.map((part, i) =>
      i !== target || part instanceof Uint8Array ? part : edited(part, "value")
    );
    return { ...record, name: isAsked ? asked : edited(record.name, "name"), data };
  }
  return {
    ...response,
    answers: response.answers.map((record) => edit(record, true)),
    authorities: response.authorities.map((record) => edit(record, false)),
    additionals: response.additionals.map((record) => edit(record, false)),
  };
}
