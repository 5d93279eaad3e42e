import { CorefileError, type Directive } from "./corefile.ts";
import type { Reading } from "./keywords.ts";
import type { AnswerRule, Rewrite } from "./settings.ts";

export const matchTypes = ["exact", "prefix", "suffix", "substring", "regex"] as const;

/** Parses `rewrite [continue|stop] name [MATCH] FROM TO [answer ...]`, on one line or as a block. */
export function parseRewriteDirective({ args, block, line }: Directive, reading: Reading): Rewrite[] {
  if (block.length === 0) return readRule(args, line, reading);
  if (args.length > 1) throw new CorefileError(line, "rewrite takes a rule or a block of rules, not both");
  const rules: { words: string[]; line: number }[] = [];
  for (const each of block) {
    if (each.name !== "answer" || rules.length === 0) rules.push({ words: [...args], line: each.line });
    rules.at(-1)?.words.push(each.name, ...each.args);
  }
  return rules.flatMap((rule) => readRule(rule.words, rule.line, reading));
}

function readRule(words: readonly string[], line: number, reading: Reading): Rewrite[] {
  const mode = words[0]?.toLowerCase();
  const [field = "", ...rest] = mode === "continue" || mode === "stop" ? words.slice(1) : words;
  if (field.toLowerCase() !== "name") {
    reading.unsupported(new CorefileError(line, `rewrite "${field}" is not served here; what is: name`));
    return [];
  }
  const named = matchTypes.find((each) => each === rest[0]?.toLowerCase());
  const match = named ?? "exact";
  const [from, to, ...answer] = named === undefined ? rest : rest.slice(1);
  if (from === undefined || to === undefined) {
    throw new CorefileError(line, "rewrite name needs two names: rewrite name exact FROM TO");
  }
  if (answer.length > 0 && answer[0] !== "answer") {
    throw new CorefileError(line, `rewrite name has no "${answer[0]}" here`);
  }
  const { isAuto, answerRules } = readAnswerRules(answer, line, reading);
  const rule = { match, goesOn: mode === "continue", isUndone: isAuto || match === "exact", answerRules };
  if (match === "regex") {
    const pattern = readPattern(from, line, reading);
    const problem = problemOf(pattern);
    if (problem !== null) throw new CorefileError(line, `"${from}" ${problem}`);
    return [{ ...rule, from: pattern, to }];
  }
  // CoreDNS ends both texts with a dot. After a hyphen that could match no host name, so it is left out there.
  const isOpen = (match === "prefix" || match === "substring") && /[-_]$/.test(from);
  const normalized = (text: string) => (isOpen || text.endsWith(".") ? text : `${text}.`).toLowerCase();
  return [{ ...rule, from: normalized(from), to: normalized(to) }];
}

/** Reads `answer auto` and `answer name|value FROM TO`. It refuses nothing, because earlier releases did not. */
function readAnswerRules(words: readonly string[], line: number, reading: Reading) {
  const answerRules: AnswerRule[] = [];
  let isAuto = false;
  for (let at = 0; at < words.length;) {
    const part = words[at++];
    if (part === "auto") isAuto = true;
    if (part === "auto" || part === "answer") continue;
    const [written = "", to] = words.slice(at, at += 2);
    if ((part !== "name" && part !== "value") || to === undefined) {
      reading.ignore(line, words.slice(at - 3).join(" "), "write answer auto, or answer name or value FROM TO");
      break;
    }
    const from = readPattern(written, line, reading);
    const problem = problemOf(from);
    if (problem === null) answerRules.push({ part, from, to });
    else reading.ignore(line, written, `it ${problem}`);
  }
  return { isAuto, answerRules };
}

/** Converts the spellings of Go's regular expressions that JavaScript lacks. Matching always ignores case. */
function readPattern(pattern: string, line: number, reading: Reading): string {
  const [foreign] = /\[:\w+:\]|\\[pPQ]/.exec(pattern) ?? [];
  if (foreign !== undefined) reading.ignore(line, foreign, "patterns have JavaScript's syntax");
  return pattern.replace(/^\(\?i\)/, "").replaceAll("(?P<", "(?<").replace(/^\\A/, "^").replace(/\\z$/, "$");
}

const maxRepeats = 3;

/** Finds patterns that risk catastrophic backtracking, because clients control the names being matched. */
function problemOf(pattern: string): string | null {
  const plain = pattern.replace(/\\./g, "_").replace(/\[[^\]]*\]/g, "_");
  if (/\)[*+{]/.test(plain)) return "repeats a group, which can take for ever";
  if ((plain.match(/[*+{]/g) ?? []).length > maxRepeats) {
    return `repeats more than ${maxRepeats} things, which can take for ever`;
  }
  try {
    new RegExp(pattern);
    return null;
  } catch {
    return "is no regular expression";
  }
}
