/**
 * Runs the part of Go's text/template that reads objects: fields, pipelines, `range`, `if` and `with`. It shares its
 * tokens with the templates of scheduler_perf, whose data is flat and whose missing fields are errors.
 */
import { isRecord } from "../../../../../api/json_value.ts";
import { ValueError } from "../../../../../base/values/mod.ts";
import { piecesOf } from "../../../../input/go_template.ts";
import { fieldOf, goFunctions, isTrue, refuse } from "./go_functions.ts";
import { goText, sortedEntries } from "./json.ts";
import { maxTemplateDepth, TemplateOutput, unquote } from "./template_output.ts";

/** The variables by their names. The dot's name is empty. */
type Scope = Map<string, unknown>;
type Step = (scope: Scope, output: TemplateOutput) => unknown;
type Pieces = IterableIterator<ReturnType<typeof piecesOf>[number]>;

/** Both this function and its result throw CommandError. */
export function compileGoTemplate(source: string): (value: unknown) => string {
  try {
    const { body, closing } = parseBlock(piecesOf(source).values(), 0);
    if (closing.length > 0) refuse(`unexpected {{${closing[0]}}}`);
    return (value) => {
      const output = new TemplateOutput();
      body(new Map([["", value], ["$", value]]), output);
      return output.text;
    };
  } catch (error) {
    if (error instanceof ValueError) refuse(error.message);
    throw error;
  }
}

/** Parses up to an `else` or `end`, whose tokens it returns too. */
function parseBlock(pieces: Pieces, depth: number): { body: Step; closing: readonly string[] } {
  if (depth > maxTemplateDepth) refuse("actions that are nested so deeply");
  const steps: Step[] = [];
  const body: Step = (scope, output) => steps.forEach((step) => step(scope, output));
  for (const piece of pieces) {
    if (typeof piece === "string") {
      steps.push((_, output) => output.write(piece));
      continue;
    }
    const [first = "", second, ...rest] = piece.tokens;
    if (first === "else" || first === "end") return { body, closing: piece.tokens };
    if (["if", "with", "range"].includes(first)) steps.push(parseControl(piece.tokens, pieces, depth + 1));
    else if (/^\$\w+$/.test(first) && second === ":=") {
      const value = parsePipeline(rest);
      steps.push((scope, output) => scope.set(first, value(scope, output)));
    } else {
      const value = parsePipeline([...piece.tokens]);
      steps.push((scope, output) => output.write(goText(value(scope, output) ?? "<no value>")));
    }
  }
  return { body, closing: [] };
}

function parseControl([keyword, ...tokens]: readonly string[], pieces: Pieces, depth: number): Step {
  const [declaration, keyName, itemName] = keyword === "range" && /^(?:(\$\w+) , )?(\$\w+) :=/.exec(tokens.join(" ")) ||
    [];
  const subject = parsePipeline(tokens.slice(declaration?.split(" ").length));
  const { body, closing } = parseBlock(pieces, depth);
  const otherwise = keyword === "if" && closing.join(" ").startsWith("else if ")
    ? { body: parseControl(closing.slice(1), pieces, depth + 1), closing: ["end"] }
    : closing.join(" ") === "else"
    ? parseBlock(pieces, depth)
    : { body: () => {}, closing };
  if (otherwise.closing.join(" ") !== "end") refuse(`${keyword} without {{end}}`);
  return (outer, output): void => {
    const value = subject(outer, output);
    output.spend(outer.size);
    const scope = new Map(outer);
    if (!isTrue(value)) return void otherwise.body(scope, output);
    if (keyword !== "range") return void body(keyword === "with" ? scope.set("", value) : scope, output);
    const entries = Array.isArray(value)
      ? value.entries()
      : isRecord(value)
      ? sortedEntries(value)
      : refuse("range over a single value");
    for (const [key, item] of entries) {
      if (keyName !== undefined) scope.set(keyName, key);
      output.spend(scope.size);
      body(new Map(scope).set("", item).set(itemName ?? "", item), output);
    }
  };
}

/** Consumes tokens. The value before a `|` is the last argument of the call after it. */
function parsePipeline(tokens: string[], isNested = false): Step {
  let result = goFunctions.has(tokens[0] ?? "") ? parseCall(tokens, []) : parseOperand(tokens);
  while (tokens[0] === "|" && tokens.shift()) result = parseCall(tokens, [result]);
  if (isNested ? !tokens[0]?.startsWith(")") : tokens.length > 0) {
    refuse(`unexpected ${tokens[0] ?? "end of an action"}`);
  }
  return result;
}

function parseCall(tokens: string[], piped: readonly Step[]): Step {
  const name = tokens.shift() ?? "";
  const call = goFunctions.get(name) ?? refuse(`the function ${name}`);
  const operands: Step[] = [];
  while (/^[^|)]/.test(tokens[0] ?? "")) operands.push(parseOperand(tokens));
  operands.push(...piped);
  if (call.length === 0 ? operands.length === 0 : operands.length !== call.length) {
    refuse(`${name} with ${operands.length} arguments`);
  }
  return (scope, output) => {
    const values = operands.map((each) => each(scope, output));
    for (const value of values) output.spend(name.startsWith("print") ? goText(value).length : 1);
    return call(...values);
  };
}

function parseOperand(tokens: string[]): Step {
  const token = tokens.shift() ?? refuse("a missing value");
  if (/^(-?[1-9]\d{0,14}|0|true|false|["`].*)$/s.test(token)) {
    const value: unknown = token[0] === "`"
      ? token.slice(1, -1)
      : token[0] === '"'
      ? unquote(token)
      : JSON.parse(token);
    return () => value;
  }
  const inner = token === "(" ? parsePipeline(tokens, true) : undefined;
  if (inner === undefined && !/^(\.|(\$\w*)?(\.[a-z_]\w*)*)$/i.test(token)) refuse(token);
  const [name = "", ...fields] = token === "." ? [] : (inner && tokens.shift() || token).split(".");
  const start: Step = inner ??
    ((scope) => scope.has(name) ? scope.get(name) : refuse(`the undefined variable ${name}`));
  return (scope, output) => fields.reduce(fieldOf, start(scope, output));
}
