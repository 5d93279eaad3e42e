/** Reads and builds the nodes of just-bash's syntax tree, whose types its browser entry does not export. */
import type { Bash } from "just-bash";
import { isRecord } from "../../../base/json.ts";

export type Script = ReturnType<Bash["transform"]>["ast"];
export type Statement = Script["statements"][number];
export type Pipeline = Statement["pipelines"][number];
export type Command = Pipeline["commands"][number];
export type SimpleCommand = Extract<Command, { type: "SimpleCommand" }>;
export type FunctionDefinition = Extract<Command, { type: "FunctionDef" }>;
export type Redirection = SimpleCommand["redirections"][number];
export type Word = SimpleCommand["args"][number];
export type SyntaxNode = Script | Statement | Pipeline | Command | Redirection | Word | Word["parts"][number];

/** Returns the nodes of a tree, each before its children. */
export function nodesOf(tree: unknown, found: SyntaxNode[] = []): SyntaxNode[] {
  // The cast is safe for callers that test `type`, as they must in order to read any other field.
  if (isRecord(tree) && "type" in tree) found.push(tree as unknown as SyntaxNode);
  if (typeof tree === "object" && tree !== null) { for (const child of Object.values(tree)) nodesOf(child, found); }
  return found;
}

/** Returns the text of a word that needs no expansion. */
export function literalOf(word: Redirection["target"] | null | undefined): string | undefined {
  if (word?.type !== "Word") return undefined;
  const texts = word.parts.flatMap((part) => part.type === "DoubleQuoted" ? part.parts : [part])
    .map((part) => "value" in part ? part.value : part.type === "Glob" && part.pattern === "[" ? "[" : undefined);
  return texts.includes(undefined) ? undefined : texts.join("");
}

export function wordOf(value: string): Word {
  return { type: "Word", parts: [{ type: "SingleQuoted", value }] };
}

export function variableOf(parameter: string): Word {
  return {
    type: "Word",
    parts: [{ type: "DoubleQuoted", parts: [{ type: "ParameterExpansion", parameter, operation: null }] }],
  };
}

export function commandOf(name: string, ...args: Word[]): SimpleCommand {
  return { type: "SimpleCommand", assignments: [], name: wordOf(name), args, redirections: [] };
}

export function statementOf(command: Command): Statement {
  const pipeline: Pipeline = { type: "Pipeline", commands: [command], negated: false };
  return { type: "Statement", pipelines: [pipeline], operators: [], background: false };
}

/** Returns the statements directly inside a compound command. */
export function statementsIn(command: Command): Statement[] {
  switch (command.type) {
    case "If":
      return [...command.clauses.flatMap(({ condition, body }) => [...condition, ...body]), ...command.elseBody ?? []];
    case "While":
    case "Until":
      return [...command.condition, ...command.body];
    case "Case":
      return command.items.flatMap(({ body }) => body);
    case "For":
    case "CStyleFor":
    case "Subshell":
    case "Group":
      return command.body;
    default:
      return [];
  }
}

/** Returns the statements of the outermost `$(...)` in a command's assignments and arguments. */
export function substitutedStatements({ assignments, args }: SimpleCommand): Statement[] {
  return [...assignments.flatMap(({ value }) => value ?? []), ...args].flatMap(({ parts }) => parts)
    .flatMap((part) => part.type === "DoubleQuoted" ? part.parts : [part])
    .flatMap((part) => part.type === "CommandSubstitution" ? part.body.statements : []);
}
