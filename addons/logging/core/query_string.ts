import { depthMax } from "../limits.ts";
import { ElasticsearchError } from "./errors.ts";
import { removeBackslashEscapes } from "./words.ts";

/** Lucene's query syntax: `ns:web AND (level:error OR "timed out") -pod:canary-* status:>=500`. */

export type Expression =
  | { readonly kind: "group"; readonly clauses: readonly Clause[] }
  | { readonly kind: "words" | "phrase" | "pattern"; readonly field: string | null; readonly text: string }
  | { readonly kind: "range"; readonly field: string | null; readonly bounds: Readonly<Record<string, string>> };

export interface Clause {
  occur: "must" | "should" | "must_not";
  readonly expression: Expression;
}

const bareTerm = String.raw`(?:\\.|[^\s\\()\[\]{}":^~!/])+`;
const bound = String.raw`("[^"]*"|[^\s\]})"]+)`;
const patterns = {
  end: /$|(?=\))/y,
  conjunction: /(?:AND|OR)(?=[\s("]|$)|&&|\|\|/y,
  modifier: /NOT(?=[\s("]|$)|[-+!]/y,
  field: new RegExp(`(${bareTerm}):`, "ys"),
  phrase: /"((?:\\.|[^"\\])*)"/ys,
  range: new RegExp(String.raw`([\[{])\s*${bound}\s+TO\s+${bound}\s*([\]}])`, "y"),
  comparison: new RegExp(`([<>])(=?)${bound}`, "y"),
  word: new RegExp(bareTerm, "ys"),
  boost: /\^[\d.]+/y,
  open: /\(/y,
  close: /\)/y,
};

/** Parses a query string. As in Lucene, AND and OR have no precedence and only mark clauses required or optional. */
export function parseQueryString(text: string, operator: "and" | "or"): Expression {
  let at = 0;

  function take(what: keyof typeof patterns): RegExpExecArray | null {
    while (/\s/.test(text[at] ?? "")) at++;
    const pattern = new RegExp(patterns[what]);
    pattern.lastIndex = at;
    const found = pattern.exec(text);
    at += found?.[0].length ?? 0;
    return found;
  }

  function fail(problem: string): never {
    const reason = `Failed to parse query [${text.slice(0, 200)}]: ${problem} at character ${at + 1}`;
    throw new ElasticsearchError(400, "query_shard_exception", reason);
  }

  function group(field: string | null, depth: number): Expression {
    if (depth > depthMax) fail("too many parentheses");
    const clauses: Clause[] = [];
    while (!take("end")) {
      const last = clauses.at(-1);
      const conjunctionToken = last && take("conjunction")?.[0];
      const joinOperator = conjunctionToken === undefined
        ? operator
        : conjunctionToken === "AND" || conjunctionToken === "&&"
        ? "and"
        : "or";
      if (conjunctionToken && last && last.occur !== "must_not") {
        if (joinOperator === "and") last.occur = "must";
        else if (operator === "and") last.occur = "should";
      }
      const modifier = take("modifier")?.[0];
      const isRequired = joinOperator === "and" || (modifier === "+" && operator === "or");
      const name = take("field")?.[1];
      clauses.push({
        occur: modifier && modifier !== "+" ? "must_not" : isRequired ? "must" : "should",
        expression: value(name === undefined ? field : removeBackslashEscapes(name), depth),
      });
      take("boost");
    }
    return { kind: "group", clauses };
  }

  function value(field: string | null, depth: number): Expression {
    if (take("open")) {
      const inner = group(field, depth + 1);
      return take("close") ? inner : fail("a ) is missing");
    }
    const quoted = take("phrase");
    if (quoted) return { kind: "phrase", field, text: removeBackslashEscapes(quoted[1] ?? "") };
    const [, opens, from, to, closes] = take("range") ?? [];
    if (opens) return rangeOf(field, [opens === "[" ? "gte" : "gt", from], [closes === "]" ? "lte" : "lt", to]);
    const [, sign, equal, limit] = take("comparison") ?? [];
    if (sign) return rangeOf(field, [(sign === ">" ? "gt" : "lt") + (equal ? "e" : ""), limit]);
    if (take("conjunction") || take("end")) fail("a word is missing");
    const word = take("word")?.[0] ?? fail(text[at] === '"' ? "a quote is not closed" : `${text[at]} needs quotes`);
    if (/[*?]/.test(word.replace(/\\./gs, ""))) return { kind: "pattern", field, text: word };
    return { kind: "words", field, text: removeBackslashEscapes(word) };
  }

  const whole = group(null, 0);
  return at < text.length ? fail("a ) closes nothing") : whole;
}

function rangeOf(field: string | null, ...ends: (readonly [string, string | undefined])[]): Expression {
  const given = ends.flatMap(([key, text = "*"]) =>
    text === "*" ? [] : [[key, removeBackslashEscapes(text.replaceAll('"', ""))]]
  );
  return { kind: "range", field, bounds: Object.fromEntries(given) };
}
