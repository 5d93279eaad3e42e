/**
 * Rewrites a parsed script for what just-bash lacks: output while a script runs, background jobs, an `exec` that does
 * not return, and programs that the host looks up.
 */
import { outputDevices, redirectionMark } from "./files.ts";
import {
  type Command,
  commandOf,
  literalOf,
  nodesOf,
  type Redirection,
  type Script,
  type SimpleCommand,
  type Statement,
  statementOf,
  statementsIn,
  substitutedStatements,
  variableOf,
  type Word,
  wordOf,
} from "./syntax.ts";

/**
 * The commands that a rewritten script calls. The first argument of `spawn` and `background` is an index. `background`
 * and `wait` get the ID of their shell or subshell, because each waits only for its own jobs.
 */
export const internalCommands = { spawn: "__spawn", background: "__background", wait: "__wait" } as const;

/** The files to which standard output and standard error go. One is absent if that is a pipe, or not known yet. */
export type Outputs = Readonly<Record<1 | 2, string | undefined>>;

export interface Spawn {
  readonly outputs: Outputs;
  readonly replacesShell: boolean;
}

export interface BackgroundJob {
  readonly script: Script;
  readonly outputs: Outputs;
}

const unknownOutputs: Outputs = { 1: undefined, 2: undefined };

export class Rewriter {
  readonly spawns: Spawn[] = [];
  readonly jobs: BackgroundJob[] = [];
  readonly #isInterpreted: (name: string) => boolean;
  readonly #outputs = new Map<Statement | Command, Outputs>();

  /** @param isInterpreted tells whether just-bash runs a command itself, as it does a function or `cd` */
  constructor(isInterpreted: (name: string) => boolean) {
    this.#isInterpreted = isInterpreted;
  }

  /** @param execsLast makes the last command replace the shell, as `sh -c` does */
  rewrite(script: Script, { outputs = outputDevices, execsLast }: { outputs?: Outputs; execsLast: boolean }): void {
    for (const statement of script.statements) this.#route(statement, outputs);
    // A job's own jobs leave the tree with it, and are detached when it runs.
    const inJobs = new Set<unknown>();
    for (const node of nodesOf(script)) {
      if (node.type !== "Statement" || !node.background || inJobs.has(node)) continue;
      for (const inner of nodesOf(node)) inJobs.add(inner);
      this.#detach(node);
    }
    const last = execsLast ? script.statements.at(-1)?.pipelines.at(-1) : undefined;
    for (const node of nodesOf(script)) {
      if (node.type === "Redirection") markTarget(node);
      if (node.type !== "Pipeline") continue;
      const isLast = node === last && node.commands.length === 1 && !node.negated;
      node.commands = node.commands.map((each) => each.type === "SimpleCommand" ? this.#spawning(each, isLast) : each);
    }
  }

  /** Gives each simple command the redirections that it inherits, since just-bash applies those when a command ends. */
  #route(statement: Statement, inherited: Outputs): void {
    this.#outputs.set(statement, inherited);
    if (statement.background) return;
    for (const { commands, pipeStderr } of statement.pipelines) {
      for (const [index, command] of commands.entries()) {
        if (command.type === "FunctionDef") continue;
        const piped = pipeStderr?.[index] ? unknownOutputs : { ...inherited, 1: undefined };
        const given = index === commands.length - 1 ? inherited : piped;
        const outputs = command.redirections.reduce(redirected, given);
        this.#outputs.set(command, outputs);
        for (const inner of statementsIn(command)) this.#route(inner, outputs);
        // The errors of a substitution would otherwise be held until the script ends.
        const substituted = command.type === "SimpleCommand" ? substitutedStatements(command) : [];
        for (const inner of substituted) this.#route(inner, { 1: undefined, 2: given[2] });
        // A redirection would change the exit code of a bare assignment.
        if (command.type !== "SimpleCommand" || command.name !== null) {
          command.redirections.unshift(...appending(given));
        }
      }
    }
  }

  #detach(statement: Statement): void {
    const script: Script = { type: "Script", statements: [{ ...statement, background: false }] };
    const index = this.jobs.push({ script, outputs: this.#outputs.get(statement) ?? unknownOutputs }) - 1;
    Object.assign(
      statement,
      statementOf(commandOf(internalCommands.background, wordOf(String(index)), variableOf("BASHPID"))),
    );
  }

  #spawning(command: SimpleCommand, isLast: boolean): Command {
    if (command.name === null) return command;
    const name = literalOf(command.name);
    if (name === "wait") {
      return { ...command, name: wordOf(internalCommands.wait), args: [variableOf("BASHPID"), ...command.args] };
    }
    const isExec = name === "exec";
    if (name !== undefined && !isExec && this.#isInterpreted(name)) return command;
    const outputs = this.#outputs.get(command) ?? unknownOutputs;
    const index = this.spawns.push({ outputs, replacesShell: isExec || isLast }) - 1;
    const args = [wordOf(String(index)), ...isExec ? [] : [command.name], ...command.args];
    const spawning = { ...command, name: wordOf(internalCommands.spawn), args };
    if (!isExec) return spawning;
    return { type: "Group", body: [spawning, commandOf("exit")].map(statementOf), redirections: [] };
  }
}

/** Quotes the targets of a script's redirections, which sh neither matches against files nor splits into words. */
export function quoteTargets(script: Script): void {
  for (const node of nodesOf(script)) {
    if (node.type !== "Redirection" || node.target.type !== "Word") continue;
    node.target.parts = node.target.parts.flatMap((part): Word["parts"] => {
      if (part.type === "Glob") return wordOf(part.pattern).parts;
      // Quotes would keep the tilde of `${name:-~/file}` from being expanded.
      const needsQuotes = part.type === "CommandSubstitution" ||
        part.type === "ParameterExpansion" && !nodesOf(part).some(({ type }) => type === "TildeExpansion");
      return [needsQuotes ? { type: "DoubleQuoted", parts: [part] } : part];
    });
  }
}

/** The mark also keeps just-bash from dropping the errors for /dev/null before the interpreter has seen them. */
function markTarget({ operator, target }: Redirection): void {
  const isStream = /^\/dev\/\.?std(out|err)$/.test(literalOf(target) ?? "");
  if (!/^&?>>?$/.test(operator) || target.type !== "Word" || isStream) return;
  if (target.parts.some(({ type }) => type === "Glob")) return;
  target.parts.push(...wordOf(redirectionMark).parts);
}

function appending(outputs: Outputs): Redirection[] {
  return ([1, 2] as const).flatMap((fd) => {
    const path = outputs[fd];
    return path === undefined ? [] : [{ type: "Redirection", fd, operator: ">>", target: wordOf(path) } as const];
  });
}

function redirected(outputs: Outputs, { fd, operator, target }: Redirection): Outputs {
  if (operator.startsWith("<")) return outputs;
  const text = literalOf(target);
  const source = operator === ">&" ? text : text === "/dev/stdout" ? "1" : text === "/dev/stderr" ? "2" : undefined;
  if (source === "1" || source === "2") return { ...outputs, [fd ?? 1]: outputs[source] };
  if (operator === ">&") return unknownOutputs;
  return operator.startsWith("&") ? { 1: text, 2: text } : { ...outputs, [fd ?? 1]: text };
}
