import { type FieldError, fieldErrorText, forbidden, invalid, joinFieldErrors, required } from "./field_errors.ts";
import type { LabelSelector, LabelSelectorRequirement } from "./gen/types.ts";
import { compareStrings } from "./go_text.ts";
import { labelValueProblems, qualifiedNameProblems } from "./names.ts";

export type SelectorOperator = "=" | "==" | "!=" | "in" | "notin" | "exists" | "!" | "gt" | "lt";

/** One condition on the label `key`. */
export interface Requirement {
  readonly key: string;
  readonly operator: SelectorOperator;
  /** Sorted, without repetition. */
  readonly values: readonly string[];
}

/** All requirements must hold; an empty list matches everything. */
export type Selector = readonly Requirement[];

export type Labels = Readonly<Record<string, string>>;

/** Thrown for an invalid selector, with upstream's message. The apiserver responds with 400. */
export class SelectorError extends Error {
  override readonly name = "SelectorError";
}

/** The maximum number of requirements or values in a selector, which is untrusted input. */
const requirementsMax = 4096;
const operatorList = "in, notin, =, ==, !=, gt, lt";

type Token =
  | { readonly kind: "identifier" | "symbol" | "keyword"; readonly text: string }
  | { readonly kind: "end" | "bad"; readonly text: string };

/** Tokenizes like upstream's lexer, taking the longest known symbol from each run of `= ! ( ) , > <`. */
function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  const symbols = new Set([")", ",", "!", "==", "=", ">", "<", "!=", "("]);
  let i = 0;
  while (i < text.length) {
    const char = text[i] as string;
    if (" \t\r\n".includes(char)) {
      i++;
    } else if ("=!(),><".includes(char)) {
      const two = text.slice(i, i + 2);
      const symbol = two.length === 2 && symbols.has(two) ? two : char;
      tokens.push({ kind: "symbol", text: symbol });
      i += symbol.length;
    } else {
      let end = i;
      while (end < text.length && !" \t\r\n=!(),><".includes(text[end] as string)) end++;
      const word = text.slice(i, end);
      tokens.push({ kind: word === "in" || word === "notin" ? "keyword" : "identifier", text: word });
      i = end;
    }
  }
  tokens.push({ kind: "end", text: "" });
  return tokens;
}

class Parser {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(text: string) {
    this.#tokens = tokenize(text);
  }

  #peek(): Token {
    return this.#tokens[Math.min(this.#at, this.#tokens.length - 1)] as Token;
  }

  #take(): Token {
    const token = this.#peek();
    this.#at++;
    return token;
  }

  /** `in` and `notin` count as identifiers wherever an operator is not expected. */
  #isWord(token: Token): boolean {
    return token.kind === "identifier" || token.kind === "keyword";
  }

  #is(token: Token, symbol: string): boolean {
    return token.kind === "symbol" && token.text === symbol;
  }

  parse(): Requirement[] {
    const requirements: Requirement[] = [];
    for (;;) {
      const token = this.#peek();
      if (token.kind === "end") return requirements;
      if (!this.#isWord(token) && !this.#is(token, "!")) {
        throw new SelectorError(`found '${token.text}', expected: !, identifier, or 'end of string'`);
      }
      requirements.push(this.#requirement());
      if (requirements.length > requirementsMax) throw new SelectorError("too many requirements");
      const next = this.#take();
      if (next.kind === "end") return requirements;
      if (!this.#is(next, ",")) {
        throw new SelectorError(`found '${next.text}', expected: ',' or 'end of string'`);
      }
      const after = this.#peek();
      if (!this.#isWord(after) && !this.#is(after, "!")) {
        throw new SelectorError(`found '${after.text}', expected: identifier after ','`);
      }
    }
  }

  #fail(message: string): never {
    throw new SelectorError(`unable to parse requirement: ${message}`);
  }

  #requirement(): Requirement {
    let token = this.#take();
    const negated = this.#is(token, "!");
    if (negated) token = this.#take();
    if (!this.#isWord(token)) this.#fail(`found '${token.text}', expected: identifier`);
    const key = token.text;
    const problems = qualifiedNameProblems(key);
    if (problems.length > 0) this.#fail(fieldErrorText(invalid("<nil>", key, problems.join("; "))));
    const next = this.#peek();
    if (negated || next.kind === "end" || this.#is(next, ",")) {
      return { key, operator: negated ? "!" : "exists", values: [] };
    }
    const operator = this.#operator();
    const values = operator === "in" || operator === "notin" ? this.#values() : [this.#exactValue()];
    return this.#validated({ key, operator, values: [...new Set(values)].sort(compareStrings) });
  }

  #validated(requirement: Requirement): Requirement {
    const errors = requirementErrors(requirement, "values");
    if (errors.length > 0) this.#fail(joinFieldErrors(errors));
    return requirement;
  }

  #operator(): SelectorOperator {
    const token = this.#take();
    if (token.kind === "keyword") return token.text as "in" | "notin";
    if (token.kind === "symbol") {
      switch (token.text) {
        case "=":
        case "==":
        case "!=":
          return token.text;
        case ">":
          return "gt";
        case "<":
          return "lt";
      }
    }
    return this.#fail(`found '${token.text}', expected: ${operatorList}`);
  }

  #exactValue(): string {
    const token = this.#peek();
    if (token.kind === "end" || this.#is(token, ",")) return "";
    this.#take();
    if (!this.#isWord(token)) this.#fail(`found '${token.text}', expected: identifier`);
    return token.text;
  }

  #values(): string[] {
    const open = this.#take();
    if (!this.#is(open, "(")) this.#fail(`found '${open.text}' expected: '('`);
    const values: string[] = [];
    let expectValue = true;
    for (;;) {
      const token = this.#take();
      if (this.#is(token, ")")) {
        if (expectValue) values.push("");
        return values;
      }
      if (this.#is(token, ",")) {
        // An empty entry, as in "(,a)" or "(a,,b)", is the empty string value.
        if (expectValue) values.push("");
        expectValue = true;
      } else if (this.#isWord(token) && expectValue) {
        values.push(token.text);
        expectValue = false;
      } else {
        this.#fail(`found '${token.text}', expected: ${expectValue ? "',', or identifier" : "',' or ')'"}`);
      }
      if (values.length > requirementsMax) this.#fail("too many values");
    }
  }
}

/** Checks that a requirement's values fit its operator. @param path the values' path, e.g. `values` */
function requirementErrors(requirement: Requirement, path: string): FieldError[] {
  const { key, operator, values } = requirement;
  const errors: FieldError[] = [];
  if (operator === "gt" || operator === "lt") {
    for (const [i, value] of values.entries()) {
      if (parseInt64(value) === undefined) {
        errors.push(invalid(`${path}[${i}]`, value, "for 'Gt', 'Lt' operators, the value must be an integer"));
      }
    }
  }
  for (const [i, value] of values.entries()) {
    const problems = labelValueProblems(value);
    if (problems.length > 0) errors.push(invalid(`${path}[${i}][${key}]`, value, problems.join("; ")));
  }
  return errors;
}

function parseInt64(text: string): bigint | undefined {
  if (!/^[+-]?[0-9]{1,19}$/.test(text)) return undefined;
  const value = BigInt(text.startsWith("+") ? text.slice(1) : text);
  return value >= -(2n ** 63n) && value < 2n ** 63n ? value : undefined;
}

/** Reads `a=b,c!=d,e in (f,g),!h,i>1`. @throws SelectorError */
export function parseSelector(text: string): Selector {
  return new Parser(text).parse().sort((a, b) => compareStrings(a.key, b.key));
}

/** Returns a label's value, ignoring properties inherited from Object.prototype. */
function valueOf(labels: Labels | undefined, key: string): string | undefined {
  return labels !== undefined && Object.hasOwn(labels, key) ? labels[key] : undefined;
}

function matchesRequirement(requirement: Requirement, labels: Labels | undefined): boolean {
  const value = valueOf(labels, requirement.key);
  switch (requirement.operator) {
    case "=":
    case "==":
    case "in":
      return value !== undefined && requirement.values.includes(value);
    case "!=":
    case "notin":
      return value === undefined || !requirement.values.includes(value);
    case "exists":
      return value !== undefined;
    case "!":
      return value === undefined;
    case "gt":
    case "lt": {
      const have = value === undefined ? undefined : parseInt64(value);
      const want = parseInt64(requirement.values[0] ?? "");
      if (have === undefined || want === undefined) return false;
      return requirement.operator === "gt" ? have > want : have < want;
    }
  }
}

export function matchesSelector(selector: Selector, labels: Labels | undefined): boolean {
  for (const requirement of selector) if (!matchesRequirement(requirement, labels)) return false;
  return true;
}

export function formatSelector(selector: Selector): string {
  return selector.map(formatRequirement).join(",");
}

function formatRequirement({ key, operator, values }: Requirement): string {
  switch (operator) {
    case "exists":
      return key;
    case "!":
      return `!${key}`;
    case "in":
    case "notin":
      return `${key} ${operator} (${values.join(",")})`;
    case "gt":
      return `${key}>${values[0]}`;
    case "lt":
      return `${key}<${values[0]}`;
    default:
      return `${key}${operator}${values[0] ?? ""}`;
  }
}

/** Equality requirements from a plain map, such as a Service's selector. An empty map matches everything. */
export function selectorFromLabels(labels: Labels | undefined): Selector {
  return Object.entries(labels ?? {})
    .map(([key, value]): Requirement => ({ key, operator: "=", values: [value] }))
    .sort((a, b) => compareStrings(a.key, b.key));
}

/** An absent selector gives undefined and matches nothing; an empty one matches everything. @throws SelectorError */
export function selectorFromObject(object: LabelSelector | undefined): Selector | undefined {
  if (object === undefined) return undefined;
  const requirements: Requirement[] = [...selectorFromLabels(object.matchLabels)];
  for (const expression of object.matchExpressions ?? []) {
    const operator = selectorOperators.get(expression.operator);
    if (operator === undefined || operator === "gt" || operator === "lt") {
      throw new SelectorError(`"${expression.operator}" is not a valid label selector operator`);
    }
    const values = [...new Set(expression.values ?? [])].sort(compareStrings);
    const requirement = { key: expression.key ?? "", operator, values };
    if (isInvalidMatchAll(requirement)) {
      throw new SelectorError(`${expression.operator} needs a valid key, and NotIn at least one value`);
    }
    requirements.push(requirement);
  }
  return requirements.sort((a, b) => compareStrings(a.key, b.key));
}

/** Returns whether a requirement is invalid in a way that would make it match every object. */
export function isInvalidMatchAll({ key, operator, values }: Requirement): boolean {
  if (operator !== "notin" && operator !== "!") return false;
  return (operator === "notin" && values.length === 0) || qualifiedNameProblems(key ?? "").length > 0;
}

const matchesNothing: Selector = [{ key: "", operator: "in", values: [] }];

/** Like {@linkcode selectorFromObject}, but an invalid selector, as earlier releases may have stored, matches nothing. */
export function trySelectorFromObject(object: LabelSelector | undefined): Selector | undefined {
  try {
    return selectorFromObject(object);
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
    return matchesNothing;
  }
}

/** The operators of `matchExpressions`. Only node selectors may use Gt and Lt. */
export const selectorOperators: ReadonlyMap<string, SelectorOperator> = new Map(
  Object.entries({ In: "in", NotIn: "notin", Exists: "exists", DoesNotExist: "!", Gt: "gt", Lt: "lt" } as const),
);

/** Returns whether a LabelSelector matches the labels. Absent and invalid selectors match nothing. */
export function matchesLabelSelector(object: LabelSelector | undefined, labels: Labels | undefined): boolean {
  const selector = trySelectorFromObject(object);
  return selector !== undefined && matchesSelector(selector, labels);
}

export function validateLabels(labels: Labels | undefined, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [key, value] of Object.entries(labels ?? {})) {
    for (const problem of qualifiedNameProblems(key)) errors.push(invalid(path, key, problem));
    for (const problem of labelValueProblems(value)) errors.push(invalid(path, value, problem));
  }
  return errors;
}

export function validateLabelSelector(selector: LabelSelector | undefined, path: string): FieldError[] {
  const { matchLabels, matchExpressions } = selector ?? {};
  return [
    ...validateLabels(matchLabels, `${path}.matchLabels`),
    ...(matchExpressions ?? []).flatMap((each, i) => validateExpression(each, `${path}.matchExpressions[${i}]`)),
  ];
}

/** Validates an item of `matchExpressions`. @param options.compares allows Gt and Lt, as in node selectors */
export function validateExpression(
  { key, operator, values }: LabelSelectorRequirement,
  path: string,
  { compares = false, checkValues = true } = {},
): FieldError[] {
  const errors: FieldError[] = [];
  const at = `${path}.values`;
  const count = values?.length ?? 0;
  if (operator === "In" || operator === "NotIn") {
    if (count === 0) errors.push(required(at, "must be specified when `operator` is 'In' or 'NotIn'"));
  } else if (operator === "Exists" || operator === "DoesNotExist") {
    if (count > 0) errors.push(forbidden(at, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'"));
  } else if (compares && (operator === "Gt" || operator === "Lt")) {
    if (count !== 1) errors.push(required(at, "must be specified single value when `operator` is 'Lt' or 'Gt'"));
  } else errors.push(invalid(`${path}.operator`, operator ?? "", "not a valid selector operator"));
  for (const problem of qualifiedNameProblems(key ?? "")) errors.push(invalid(`${path}.key`, key ?? "", problem));
  for (const [i, value] of (checkValues ? values ?? [] : []).entries()) {
    for (const problem of labelValueProblems(value)) errors.push(invalid(`${at}[${i}]`, value, problem));
  }
  return errors;
}
