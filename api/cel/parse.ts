import { utf8 } from "../../base/bytes.ts";
import { messageFunctionName, rewriteMessageLiterals, token } from "./messages.ts";
import { syntaxErrorOf } from "./syntax_error.ts";
import { CelError } from "./values.ts";

/**
 * A syntax tree node. Macros are represented as calls, which the evaluator recognizes by name.
 * @property at the offset that cel-go reports: of the operator, dot or opening bracket, or else the node's start
 */
export type Node = Shape & { readonly at: number };

type Shape =
  | { readonly op: "value"; readonly value: unknown }
  | { readonly op: "id"; readonly name: string }
  | { readonly op: "select"; readonly of: Node; readonly field: string; readonly optional: boolean }
  | { readonly op: "index"; readonly of: Node; readonly key: Node; readonly optional: boolean }
  | { readonly op: "call"; readonly name: string; readonly receiver: Node | null; readonly args: readonly Node[] }
  | { readonly op: "list"; readonly items: readonly Node[] }
  | { readonly op: "message"; readonly type: string; readonly fields: readonly (readonly [string, Node])[] }
  | { readonly op: "map"; readonly entries: readonly (readonly [Node, Node])[] }
  /** The operator `?` wraps an optional list item or map value, which is omitted if empty. */
  | { readonly op: "unary"; readonly name: string; readonly args: readonly Node[] }
  | { readonly op: "binary"; readonly name: string; readonly args: readonly Node[] }
  | { readonly op: "and" | "or"; readonly left: Node; readonly right: Node }
  | { readonly op: "if"; readonly args: readonly [Node, Node, Node] };

export type Call = Node & { readonly op: "call" };

export type Parser = (text: string) => Node;

/** Rewrites literals that the third-party parser rejects or misparses into forms that it supports. */

/** A placeholder item or key that marks the next one as optional: `[?a]` becomes `[__optional__,a]`. */
const optionalMark = "__optional__";

const parserLimits = {
  maxAstNodes: 10_000,
  maxDepth: 100,
  maxListElements: 1000,
  maxMapEntries: 1000,
  maxCallArguments: 32,
};

// deno-lint-ignore sauropod/no-module-state -- a browser takes real time for each import(), while virtual time runs on
let library: Promise<typeof import("@marcbachmann/cel-js")> | undefined;

/** Loads the parser. The import is lazy, so servers that evaluate no CEL never load it. */
export async function loadParser(): Promise<Parser> {
  const { Environment } = await (library ??= import("@marcbachmann/cel-js"));
  const environment = new Environment({ enableOptionalTypes: true, limits: parserLimits });
  return (text) => {
    const rewritten = rewriteMessageLiterals(rewriteLiterals(text));
    let tree: unknown;
    try {
      tree = environment.parse(rewritten).ast;
    } catch (error) {
      throw syntaxErrorOf(error, rewritten);
    }
    return convert(tree);
  };
}

/** A node from the third-party parser. `input` is the whole expression; `start` and `end` are offsets into it. */
interface RawNode {
  readonly op: string;
  readonly args: unknown;
  readonly input: string;
  readonly start: number;
  readonly end: number;
}

function rawOf(value: unknown): RawNode {
  if (typeof value !== "object" || value === null || !("op" in value) || !("args" in value)) {
    throw new CelError("ERROR: <input>:1:1: Syntax error: unexpected tree");
  }
  return value as RawNode;
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [value];
}

function convert(value: unknown): Node {
  const raw = rawOf(value);
  return Object.assign(shapeOf(raw), { at: offsetOf(raw) });
}

const beforeOperator = /(?:[\s)]|\/\/.*)*/y;

function offsetOf({ op, args, input, start }: RawNode): number {
  if (["value", "id", "list", "map", "!_", "-_"].includes(op)) return start;
  if (op === "call") return input.indexOf("(", start);
  beforeOperator.lastIndex = rawOf(listOf(args)[op === "rcall" ? 1 : 0]).end;
  beforeOperator.test(input);
  return op === "rcall" ? input.indexOf("(", beforeOperator.lastIndex) : beforeOperator.lastIndex;
}

function shapeOf({ op, args }: RawNode): Shape {
  const list = listOf(args);
  switch (op) {
    case "value":
      return { op: "value", value: args };
    case "id":
      return { op: "id", name: String(args) };
    case ".":
    case ".?":
      return { op: "select", of: convert(list[0]), field: String(list[1]), optional: op === ".?" };
    case "[]":
    case "[?]":
      return { op: "index", of: convert(list[0]), key: convert(list[1]), optional: op === "[?]" };
    case "call":
      if (list[0] === messageFunctionName) return messageOf(listOf(list[1] ?? []));
      return { op: "call", name: String(list[0]), receiver: null, args: listOf(list[1] ?? []).map(convert) };
    case "rcall":
      return {
        op: "call",
        name: String(list[0]),
        receiver: convert(list[1]),
        args: listOf(list[2] ?? []).map(convert),
      };
    case "list":
      return { op: "list", items: withOptionals(list.map((item) => [item, item])).map(([, item]) => item) };
    case "map":
      return {
        op: "map",
        entries: withOptionals(list.map(listOf)).map(([key, value]) => [convert(key), value] as const),
      };
    case "!_":
    case "-_": {
      const operand = convert(list[0]);
      const number = op === "-_" && operand.op === "value" ? operand.value : undefined;
      if (typeof number === "bigint" || typeof number === "number") return { op: "value", value: -number };
      return { op: "unary", name: op.slice(0, 1), args: [operand] };
    }
    case "&&":
      return { op: "and", left: convert(list[0]), right: convert(list[1]) };
    case "||":
      return { op: "or", left: convert(list[0]), right: convert(list[1]) };
    case "?:":
      return { op: "if", args: [convert(list[0]), convert(list[1]), convert(list[2])] };
    default:
      return { op: "binary", name: op, args: list.map(convert) };
  }
}

/** Converts the values of key/value pairs, turning each {@linkcode rewriteLiterals} marker into a `?` on the next. */
function withOptionals(pairs: readonly (readonly unknown[])[]): [key: unknown, value: Node][] {
  const isMark = ([key]: readonly unknown[] = []) => key !== undefined && rawOf(key).args === optionalMark;
  return pairs.flatMap((pair, i): [unknown, Node][] => {
    if (isMark(pair)) return [];
    const value = convert(pair[1]);
    return [[pair[0], isMark(pairs[i - 1]) ? { op: "unary", name: "?", args: [value], at: value.at } : value]];
  });
}

function messageOf([type, fields]: readonly unknown[]): Shape {
  const entries = withOptionals(listOf(rawOf(fields).args).map(listOf)).map(([key, value]) =>
    [String(rawOf(key).args), value] as const
  );
  return { op: "message", type: String(rawOf(type).args), fields: entries };
}

/** Returns the dotted name that a node spells, up to `a.b.c`. No type or variable has a longer name. */
export function qualifiedName(node: Node, partsMax = 3): string | undefined {
  if (node.op === "id") return node.name;
  if (node.op !== "select" || node.optional || partsMax === 1) return undefined;
  const prefix = qualifiedName(node.of, partsMax - 1);
  return prefix && `${prefix}.${node.field}`;
}

/** Every name that is used as a variable, iteration variables included. */
export function* variableNamesIn(node: Node): Generator<string> {
  if (node.op === "id") yield node.name;
  for (const inner of childrenOf(node)) yield* variableNamesIn(inner);
}

export function childrenOf(node: Node): readonly Node[] {
  switch (node.op) {
    case "value":
    case "id":
      return [];
    case "select":
      return [node.of];
    case "index":
      return [node.of, node.key];
    case "call":
      return node.receiver === null ? node.args : [node.receiver, ...node.args];
    case "list":
      return node.items;
    case "map":
      return node.entries.flat();
    case "message":
      return node.fields.map(([, value]) => value);
    case "and":
    case "or":
      return [node.left, node.right];
    default:
      return node.args;
  }
}

function rewriteLiterals(text: string): string {
  /** For each open bracket, the text that replaces a `?` at the beginning of an item. */
  const marks: string[] = [];
  let before = "";
  return text.replace(token, (piece) => {
    if (/^\s|^\/\//.test(piece)) return piece;
    const previous = before;
    before = piece;
    const followsValue = previous !== "in" && /[\w)\]}'"`]/.test(previous.slice(-1));
    if (piece === "[") marks.push(followsValue ? "?" : `${optionalMark},`);
    else if (piece === "{") marks.push(`${optionalMark}:0,`);
    else if (piece === "(") marks.push("?");
    else if (")]}".includes(piece)) marks.pop();
    else if (piece === "?" && /^[[{,]$/.test(previous)) return marks.at(-1) ?? piece;
    return /^br?['"]/i.test(piece) ? escapedBytes(piece) : piece;
  });
}

/** Hex-escapes a bytes literal, since the parser truncates non-ASCII characters and has no raw bytes literals. */
function escapedBytes(literal: string): string {
  const escape = (text: string) => utf8(text).toHex().replace(/../g, "\\x$&");
  return /^br/i.test(literal)
    ? `b${literal.slice(2).replace(/[\\\P{ASCII}]+/gu, escape)}`
    : literal.replace(/\P{ASCII}+/gu, escape);
}
