/** Finds the program that a name stands for, and runs it: one of the host's, a shell, a utility or a script. */
import type { CommandName } from "just-bash";
import { outputDevices } from "./files.ts";
import { Interpreter, type InterpreterOptions, type ShellState, type Usage } from "./interpreter.ts";
import { maxProcessDepth } from "./limits.ts";
import { withoutSystemDirectory } from "./paths.ts";
import { ownUtility, ownUtilityNames, refuse } from "./programs.ts";
import { builtIns, otherBuiltIns, utilities, workstationUtilities } from "./support.ts";
import { commandOf, statementOf, wordOf } from "./syntax.ts";
import { type Dialect, type Host, interruptedCode, type Process, type ShellStreams } from "./types.ts";

interface Ancestry {
  readonly usage: Usage;
  readonly depth: number;
  /** The name with which the nearest shell begins its errors. */
  readonly shellName: string;
}

const exitCodes = { usage: 2, notExecutable: 126, notFound: 127 } as const;

function newAncestry(): Ancestry {
  return { usage: { second: 0, commandsInSecond: 0, backgroundJobs: 0 }, depth: 0, shellName: "sh" };
}

function utilitiesOf({ sh }: Host): readonly CommandName[] {
  return sh === "bash" ? [...utilities, ...workstationUtilities] : utilities;
}

function programNamesOf(host: Host): string[] {
  return [...host.programs.keys(), ...ownUtilityNames, "sh", host.sh === "ash" ? "ash" : "bash"];
}

function isUtility(host: Host, name: string): boolean {
  return name === "test" || name === "[" || utilitiesOf(host).some((each) => each === name);
}

/** Tells whether a name or a path stands for a modelled program or for a file. */
export async function hasProgram(host: Host, path: string, cwd: string): Promise<boolean> {
  const name = withoutSystemDirectory(path);
  if (programNamesOf(host).includes(name) || isUtility(host, name)) return true;
  return path.includes("/") && await host.files.exists(host.files.resolvePath(cwd, path));
}

/** Runs a process, and resolves to its exit code, which is `interruptedCode` if its signal has ended it. */
export function runProcess(process: Process): Promise<number> {
  return run(process, newAncestry());
}

async function run(process: Process, ancestry: Ancestry): Promise<number> {
  if (ancestry.depth > maxProcessDepth) return refuse(process, `a chain of more than ${maxProcessDepth} processes`);
  try {
    process.signal.throwIfAborted();
    return await start(process, { ...ancestry, depth: ancestry.depth + 1 });
  } catch (error) {
    if (process.signal.aborted) return interruptedCode;
    throw error;
  }
}

async function start(process: Process, ancestry: Ancestry): Promise<number> {
  const { host } = process;
  const name = withoutSystemDirectory(process.name);
  const program = host.programs.get(name) ??
    ownUtility(name, (child) => run(child, ancestry), (child) => runUtility(child, ancestry));
  if (program !== undefined) return await program(process);
  if (programNamesOf(host).includes(name)) return await runShell(process, name === "bash" ? name : host.sh, ancestry);
  if (isUtility(host, name)) return await runUtility(process, ancestry);
  if (await hasProgram(host, process.name, process.cwd)) return await runFile(process, ancestry);
  if (builtIns.has(name) || otherBuiltIns.has(name) || !host.lacks(name)) {
    const hint = /[\u00a0\u3000]/.test(name) ? ", which has a no-break or full-width space in its name," : "";
    process.notModelled(`the command ${process.name}${hint}`);
  } else {
    const problem = ancestry.shellName.endsWith("bash") ? "command not found" : "not found";
    process.stderr(`${ancestry.shellName}: ${process.name}: ${problem}\n`);
  }
  return exitCodes.notFound;
}

function interpreterOf(process: Process, ancestry: Ancestry, options: Partial<InterpreterOptions>): Interpreter {
  const { host, env, cwd, name } = process;
  return new Interpreter({
    process,
    dialect: "bash",
    state: stateOf(env, cwd),
    utilities: utilitiesOf(host),
    programNames: programNamesOf(host),
    usage: ancestry.usage,
    run: (child) => run(child, { ...ancestry, shellName: name }),
    ...options,
  });
}

function stateOf(env: Process["env"], cwd: string): ShellState {
  return { variables: {}, exported: { ...env, PWD: cwd }, functions: new Map(), cwd };
}

function runUtility(process: Process, ancestry: Ancestry): Promise<number> {
  const name = withoutSystemDirectory(process.name);
  const statements = [statementOf(commandOf(name, ...process.args.map(wordOf)))];
  const programNames = programNamesOf(process.host).filter((each) => each !== name);
  return interpreterOf(process, ancestry, { programNames })
    .run({ script: { type: "Script", statements }, outputs: outputDevices });
}

async function runShell(process: Process, dialect: Dialect, ancestry: Ancestry): Promise<number> {
  const { host: { files }, env, cwd, name } = process;
  const operands = [...process.args];
  let flags = "";
  while (/^-[ceu]+$/.test(operands[0] ?? "")) flags += operands.shift()?.slice(1);
  if (operands[0] === "--") operands.shift();
  else if (/^[-+]/.test(operands[0] ?? "")) return refuse(process, `the option ${operands[0]} of ${name}`);
  const isCommand = flags.includes("c");
  const [first] = operands;
  const readsStdin = !isCommand && first === undefined;
  const script = isCommand
    ? operands.shift()
    : first === undefined
    ? process.stdin
    : await files.readFile(files.resolvePath(cwd, first)).catch(() => undefined);
  if (script === undefined) {
    const problem = isCommand ? "-c requires an argument" : `can't open '${first}': No such file or directory`;
    process.stderr(`${name}: ${problem}\n`);
    return dialect === "bash" && !isCommand ? exitCodes.notFound : exitCodes.usage;
  }
  const [scriptName = name, ...parameters] = operands;
  const state = { ...stateOf(env, cwd), variables: { 0: scriptName } };
  const settings = [...[...flags.replaceAll("c", "")].map((flag) => `-${flag}`), "--", ...parameters];
  // Debian builds dash without this shortcut.
  const execsLast = isCommand && dialect !== "dash";
  const stdin = readsStdin ? "" : process.stdin;
  return await interpreterOf({ ...process, stdin }, ancestry, { dialect, state, settings, execsLast }).run(script);
}

async function runFile(process: Process, ancestry: Ancestry): Promise<number> {
  const { host: { files }, cwd, name, args } = process;
  const path = files.resolvePath(cwd, name);
  const { isFile, mode } = await files.stat(path);
  if (!isFile || (mode & 0o111) === 0) {
    process.stderr(`${ancestry.shellName}: ${name}: Permission denied\n`);
    return exitCodes.notExecutable;
  }
  const [, interpreter, option] = /^#! *([^ \n]+) *([^\n]*)/.exec(await files.readFile(path)) ?? [];
  // A shell runs such a file itself, but the kernel does not.
  if (interpreter === undefined && ancestry.depth === 1) return refuse(process, "a script that does not begin with #!");
  return await run(
    { ...process, name: interpreter ?? "sh", args: [...option ? [option] : [], name, ...args] },
    ancestry,
  );
}

/** An interactive shell. Several of its lines may run at once. */
export class Shell {
  hasExited = false;
  readonly #host: Host;
  readonly #dialect: Dialect;
  readonly #jobs = new Set<Promise<unknown>>();
  #state: ShellState;

  constructor(host: Host, { dialect, env, cwd }: Pick<Process, "env" | "cwd"> & { readonly dialect: Dialect }) {
    this.#host = host;
    this.#dialect = dialect;
    this.#state = stateOf(env, cwd);
  }

  get cwd(): string {
    return this.#state.cwd;
  }

  async run(line: string, streams: ShellStreams): Promise<number> {
    const dialect = this.#dialect;
    const state = this.#state;
    const name = dialect === "bash" ? dialect : "sh";
    const process = {
      ...streams,
      host: this.#host,
      name,
      args: [],
      env: state.exported,
      cwd: state.cwd,
      isInit: false,
    };
    const interpreter = interpreterOf(process, { ...newAncestry(), depth: 1 }, { dialect, state, jobs: this.#jobs });
    const code = await interpreter.run(line);
    if (interpreter.mayLeaveOptions && !interpreter.hasExited) {
      streams.notModelled("the effect of set's options on commands that are entered later", { keepsOutcome: true });
    }
    const after = interpreter.finalState ?? state;
    const current = this.#state;
    this.hasExited = interpreter.hasExited;
    this.#state = {
      variables: { ...withChanges(current.variables, state.variables, after.variables), "?": String(code) },
      exported: withChanges(current.exported, state.exported, after.exported),
      functions: new Map([...current.functions, ...after.functions]),
      cwd: after.cwd === state.cwd ? current.cwd : after.cwd,
    };
    return code;
  }
}

type Variables = ShellState["variables"];

/** Applies only what one line has changed, because other lines may have ended while it ran. */
function withChanges(current: Variables, before: Variables, after: Variables): Variables {
  const kept = Object.entries(current).filter(([name]) => Object.hasOwn(after, name) || !Object.hasOwn(before, name));
  return Object.fromEntries([...kept, ...Object.entries(after).filter(([name, value]) => before[name] !== value)]);
}
