/**
 * The part of Go's text/template that scheduler_perf's templates use: fields, literals, variables, calls, pipelines,
 * `if`, comments and trim markers. The functions are scheduler_perf's arithmetic, and Go's comparisons and logic.
 * @see https://pkg.go.dev/text/template
 */
import { ValueError } from "../../base/values/mod.ts";

export type TemplateValue = string | number | boolean;
export type TemplateData = ReadonlyMap<string, TemplateValue>;

/** The fields as `.Name`, and the variables as `$name`. */
type Scope = Map<string, TemplateValue>;
type Expression = (scope: Scope) => TemplateValue;
type TemplateFunction = (...values: TemplateValue[]) => TemplateValue;

const maxDepth = 32;
const maxTokens = 1_000;

function numberOf(value: TemplateValue | undefined): number {
  const number = typeof value === "boolean" || value === "" ? NaN : Number(value);
  if (!Number.isFinite(number)) throw new ValueError(`${JSON.stringify(value)} is not a number`);
  return number;
}

function binary(apply: (a: number, b: number) => TemplateValue): TemplateFunction {
  return (...values) => {
    if (values.length !== 2) throw new ValueError(`a function got ${values.length} arguments instead of 2`);
    return apply(numberOf(values[0]), numberOf(values[1]));
  };
}

function divisor(value: number): number {
  if (value === 0) throw new ValueError("division by zero");
  return value;
}

function truncated(apply: TemplateFunction): TemplateFunction {
  return (...values) => Math.trunc(numberOf(apply(...values)));
}

const add: TemplateFunction = (...values) => values.map(numberOf).reduce((a, b) => a + b, 0);
const multiply: TemplateFunction = (...values) => values.map(numberOf).reduce((a, b) => a * b, 1);
const subtract = binary((a, b) => a - b);
const divide = binary((a, b) => a / divisor(b));
const remainder = binary((a, b) => Math.trunc(a) % divisor(Math.trunc(b)));

const functions = new Map(Object.entries<TemplateFunction>({
  AddFloat: add,
  SubtractFloat: subtract,
  MultiplyFloat: multiply,
  DivideFloat: divide,
  Mod: remainder,
  AddInt: truncated(add),
  SubtractInt: truncated(subtract),
  MultiplyInt: truncated(multiply),
  DivideInt: truncated(divide),
  // Earlier releases of Kubernetes have only these two.
  div: truncated(divide),
  mod: remainder,
  lt: binary((a, b) => a < b),
  le: binary((a, b) => a <= b),
  gt: binary((a, b) => a > b),
  ge: binary((a, b) => a >= b),
  eq: (first = "", ...others) => others.includes(first),
  ne: (a, b) => a !== b,
  not: (value) => !value,
  and: (...values) => values.find((each) => !each) ?? values.at(-1) ?? false,
  or: (...values) => values.find(Boolean) ?? values.at(-1) ?? false,
}));

/** Parses a template once, and returns the function that fills it in. Both throw ValueError, with the line. */
export function compileTemplate(source: string): (data: TemplateData) => string {
  const pieces = piecesOf(source).reverse();
  const body = parseBlock(pieces, 0);
  const stray = pieces.pop();
  if (typeof stray === "object") throw new ValueError(`line ${stray.line}: ${stray.tokens[0]} has no if`);
  return (data) => String(body(new Map([...data].map(([name, value]) => [`.${name}`, value]))));
}

interface Action {
  readonly line: number;
  readonly tokens: readonly string[];
}

/** Splits a template into texts and actions, without comments and trimmed spaces. */
export function piecesOf(source: string): (string | Action)[] {
  const pieces: (string | Action)[] = [];
  const token =
    /\s*(?:((?<=\s)-)?(\}\})|\/\*[^]*?\*\/|("(?:[^"\\\n]|\\["\\nt])*"|`[^`]*`|:=|\)(?:\.\w+)*|[(|,]|[.$\w+-]+))/y;
  let at = 0;
  let line = 1;
  let trimsStart = false;
  const moveTo = (end: number) => {
    for (; at < end; at++) if (source[at] === "\n") line++;
  };
  while (true) {
    const open = source.indexOf("{{", at);
    const trimsEnd = open >= 0 && /^-\s/.test(source.slice(open + 2, open + 4));
    const text = source.slice(at, open < 0 ? undefined : open);
    const rest = trimsStart ? text.trimStart() : text;
    pieces.push(trimsEnd ? rest.trimEnd() : rest);
    if (open < 0) return pieces;
    moveTo(open + (trimsEnd ? 3 : 2));
    const tokens: string[] = [];
    let match: RegExpExecArray | null;
    token.lastIndex = at;
    while ((match = token.exec(source)) !== null && match[2] === undefined) if (match[3]) tokens.push(match[3]);
    if (match === null || tokens.length > maxTokens) throw new ValueError(`line ${line}: the action is malformed`);
    if (tokens.length > 0) pieces.push({ line, tokens });
    trimsStart = match[1] !== undefined;
    moveTo(token.lastIndex);
  }
}

function atLine<T>(line: number, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof ValueError ? new ValueError(`line ${line}: ${error.message}`) : error;
  }
}

/** Takes pieces from the end of the reversed list, up to an `else` or `end`. */
function parseBlock(pieces: (string | Action)[], depth: number): Expression {
  const parts: Expression[] = [];
  for (let piece; (piece = pieces.pop()) !== undefined;) {
    const current = piece;
    if (typeof current === "string") {
      parts.push(() => current);
      continue;
    }
    const [first = "", second] = current.tokens;
    if (first === "else" || first === "end") {
      pieces.push(current);
      break;
    }
    if (first === "if") parts.push(parseIf(current, pieces, depth + 1));
    else if (first.startsWith("$") && second === ":=") {
      const value = expressionOf(current, 2);
      parts.push((scope) => (scope.set(first, value(scope)), ""));
    } else parts.push(expressionOf(current, 0));
  }
  return (scope) => parts.map((part) => part(scope)).join("");
}

function parseIf(action: Action, pieces: (string | Action)[], depth: number): Expression {
  if (depth > maxDepth) throw new ValueError(`line ${action.line}: the actions are nested too deeply`);
  const condition = expressionOf(action, 1);
  const then = parseBlock(pieces, depth);
  const closing = (...allowed: string[]) => {
    const next = pieces.pop();
    if (typeof next === "object" && allowed.includes(next.tokens.slice(0, 2).join(" "))) return next;
    throw new ValueError(`line ${action.line}: if has no end`);
  };
  const { line, tokens } = closing("end", "else", "else if");
  let otherwise: Expression = () => "";
  if (tokens[1] === "if") otherwise = parseIf({ line, tokens: tokens.slice(1) }, pieces, depth + 1);
  else if (tokens[0] === "else") {
    otherwise = parseBlock(pieces, depth);
    closing("end");
  }
  // A variable that a branch declares ends with the branch.
  return (scope) => (condition(scope) ? then : otherwise)(new Map(scope));
}

function expressionOf({ line, tokens }: Action, from: number): Expression {
  const rest = tokens.slice(from).reverse();
  const expression = atLine(line, () => parsePipeline(rest));
  if (rest.length > 0) throw new ValueError(`line ${line}: unexpected ${rest.at(-1)}`);
  return (scope) => atLine(line, () => expression(scope));
}

/** Takes tokens from the end of the reversed list. The value before a `|` is the last argument of the call after it. */
function parsePipeline(tokens: string[]): Expression {
  let result: Expression | undefined;
  do {
    const call = functions.get(tokens.at(-1) ?? "");
    if (call === undefined && result !== undefined) throw new ValueError(`${tokens.at(-1)} is not a known function`);
    if (call === undefined) result = parseOperand(tokens);
    else {
      tokens.pop();
      const operands: Expression[] = [];
      while (![undefined, "|", ")"].includes(tokens.at(-1))) operands.push(parseOperand(tokens));
      if (result !== undefined) operands.push(result);
      result = (scope) => call(...operands.map((each) => each(scope)));
    }
  } while (tokens.at(-1) === "|" && tokens.pop());
  return result;
}

function parseOperand(tokens: string[]): Expression {
  const token = tokens.pop();
  if (token === undefined) throw new ValueError("a value is missing");
  if (token === "(") {
    const inner = parsePipeline(tokens);
    if (tokens.pop() !== ")") throw new ValueError("a parenthesis is not closed");
    return inner;
  }
  if (/^[-+]?\.?\d/.test(token)) return constant(numberOf(token));
  if (token === "true" || token === "false") return constant(token === "true");
  if (token.startsWith("`")) return constant(token.slice(1, -1));
  if (token.startsWith('"')) {
    return constant(token.slice(1, -1).replace(/\\(.)/g, (_, c: string) => c === "n" ? "\n" : c === "t" ? "\t" : c));
  }
  if (!/^[.$]/.test(token)) throw new ValueError(`${token} is not supported`);
  const name = token.replace(/^\$\./, ".");
  return (scope) => {
    const value = scope.get(name);
    if (value === undefined) throw new ValueError(`${token} has no value`);
    return value;
  };
}

function constant(value: TemplateValue): Expression {
  return () => value;
}
