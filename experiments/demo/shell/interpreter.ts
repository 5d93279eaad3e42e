/** Runs one script in just-bash, and passes the commands that just-bash does not run itself to the host. */
import { Bash, type CommandName, type ExecResult, type ResolvedCommandContext as CommandContext } from "just-bash";
import { must } from "../../../base/assert.ts";
import { errorMessage } from "../../../base/errors.ts";
import { serveAmbientFrom } from "../../../platform/sim/portable.ts";
import { decodeBytes, redirectionMark, shellFiles, withSystemErrorTexts } from "./files.ts";
import { bytesPerCommand, maxBackgroundJobs, maxBytes, maxCommandsPerSecond, maxOutputDelayMs } from "./limits.ts";
import { notModelledCode, type Run } from "./programs.ts";
import { type BackgroundJob, internalCommands, quoteTargets, Rewriter, type Spawn } from "./rewrite.ts";
import { builtIns, copiesInputToFile, enablesTrace, unsupportedSyntax } from "./support.ts";
import { commandOf, type FunctionDefinition, literalOf, nodesOf, type Script, statementOf, wordOf } from "./syntax.ts";
import { type Dialect, type FileSystem, interruptedCode, type Process } from "./types.ts";
import { runUtility, silent } from "./utilities.ts";

/** An interactive shell keeps this from one line to the next. */
export interface ShellState {
  /** These include the exported variables, and the aliases. */
  readonly variables: Readonly<Record<string, string>>;
  readonly exported: Readonly<Record<string, string>>;
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
  readonly cwd: string;
}

/** The use of resources by one command and all its descendants. */
export interface Usage {
  second: number;
  commandsInSecond: number;
  backgroundJobs: number;
}

export interface InterpreterOptions {
  /** The shell's own process. The state replaces its environment and its directory. */
  readonly process: Process;
  readonly dialect: Dialect;
  readonly state: ShellState;
  /** The utilities that just-bash runs, and the names of those that `run` takes over or adds. */
  readonly utilities: readonly CommandName[];
  readonly programNames: readonly string[];
  readonly run: Run;
  readonly usage: Usage;
  /** The arguments of a `set` that runs first. */
  readonly settings?: readonly string[];
  readonly execsLast?: boolean;
  /** The running background jobs, which the lines of an interactive shell share. */
  readonly jobs?: Set<Promise<unknown>>;
}

const saveCommand = "__save";
const statusCommand = "__status";
/** A script that passes a limit of just-bash ends with this code. */
const limitExceededCode = 126;
const failedOpen = /^bash: (.*): cannot open redirect target$/gm;
const defaultShellOptions = "braceexpand:hashall:interactive-comments";
/** This is `$BASHPID` outside subshells. */
const mainShellId = "1";
const jobOutlivesPipe = "a background job that outlives its command in a pipe, a substitution or a function";
const aliasPrefix = "BASH_ALIAS_";

/** A script may run for days, so its rate is limited instead of its totals. A finite time would set a real timer. */
const executionLimits = {
  maxCommandCount: Infinity,
  maxLoopIterations: 1_000_000,
  maxWorkUnits: Infinity,
  maxInputBytes: Infinity,
  maxExecutionTimeMs: Infinity,
  maxExtensionCleanupTimeMs: Infinity,
  maxStringLength: maxBytes,
};

export class Interpreter {
  /** The state after the last statement. It is absent if the script ended earlier. */
  finalState: ShellState | undefined;
  /** Whether the script ended by `exit` or `exec`. */
  hasExited = false;
  /** Whether an option of `set` was on at the end. That is presumed of a script that ran `set` and ended early. */
  mayLeaveOptions = false;
  readonly #options: InterpreterOptions;
  readonly #process: Process;
  readonly #stop = new AbortController();
  readonly #files: FileSystem;
  readonly #functions: Map<string, FunctionDefinition>;
  readonly #rewriter = new Rewriter((name) => this.#isInterpreted(name));
  readonly #commands: ReadonlyMap<string, (args: string[], context: CommandContext) => Promise<ExecResult>>;
  /** The running jobs, by the ID of the shell or subshell that has started them. */
  readonly #jobs = new Map<string, Set<Promise<unknown>>>();
  #mayExit = false;
  /** Whether the latest command was `exit`, or a program whose exit code happens to be that of a limit. */
  #hasOwnCode = false;
  /** The reason for which the last redirection has failed. */
  #openError = "";
  /** For how long the commands in a pipe or a function have slept since a command outside them ran. */
  #sleptMs = 0;

  constructor(options: InterpreterOptions) {
    const { process, state, utilities, programNames } = options;
    const { spawns, jobs } = this.#rewriter;
    this.#options = options;
    this.#jobs.set(mainShellId, options.jobs ?? new Set());
    this.#process = { ...process, signal: AbortSignal.any([process.signal, this.#stop.signal]) };
    this.#functions = new Map(state.functions);
    const commands = this.#commands = new Map<
      string,
      (args: string[], context: CommandContext) => Promise<ExecResult>
    >();
    for (const name of utilities) {
      commands.set(name, async (args, context) => {
        const result = await runUtility({ ...process, name, args }, options.dialect, context);
        this.#countCommands(result.stdout.length / bytesPerCommand);
        return result;
      });
    }
    // The text of `eval` and `source` is not rewritten, so it calls programs by their names.
    for (const name of programNames) commands.set(name, (args, context) => this.#spawn([name, ...args], context));
    commands.set(
      internalCommands.spawn,
      ([index, ...argv], context) => this.#spawn(argv, context, spawns[Number(index)]),
    );
    commands.set(internalCommands.background, async ([index, shellId = ""], context) => {
      this.#startJob(
        must(jobs[Number(index)], "the rewriter has recorded the job"),
        this.#jobs.getOrInsert(shellId, new Set()),
        context,
      );
      return silent(0);
    });
    commands.set(internalCommands.wait, (args) => this.#wait(args));
    commands.set(statusCommand, async ([code]) => silent(Number(code)));
    commands.set(saveCommand, async (_args, context) => {
      this.finalState = this.#stateOf(context);
      this.mayLeaveOptions = context.env.get("SHELLOPTS") !== defaultShellOptions;
      return silent(Number(context.env.get("?") ?? 0));
    });
    this.#files = shellFiles(process.host.files, {
      stdout: (text) => process.stdout(text.replaceAll(redirectionMark, "")),
      stderr: (text) => this.#printError(text),
      discard: (text) => this.#noteError(text),
      isCommand: (name) => commands.has(name) || /^(un)?alias$/.test(name),
      onFailedOpen: (reason) => this.#openError = reason,
    });
  }

  /** Runs a script to its end, and resolves to its exit code. Call it once. */
  async run(source: string | BackgroundJob): Promise<number> {
    const { process, state, utilities } = this.#options;
    serveAmbientFrom(process.host.platform);
    const bash = new Bash({
      fs: this.#files,
      cwd: state.cwd,
      env: state.exported,
      commands: [...utilities, "alias", "unalias"],
      customCommands: [...this.#commands].map(([name, execute]) => ({
        name,
        // The variables that `read` sets hold bytes.
        execute: (args, context) => execute(args.map((each) => each.replace(/[\x80-\xff]+/g, decodeBytes)), context),
      })),
      coverage: { hit: (feature) => this.#noteFeature(feature) },
      executionLimits,
      // This option would replace the globals of the whole simulator while a script runs.
      defenseInDepth: false,
    });
    let isFirst = true;
    bash.registerTransformPlugin({
      name: "sauropod",
      transform: ({ ast }) => {
        // Later scripts are the commands of utilities such as `find -exec`, which collect the output.
        if (!isFirst) return { ast };
        isFirst = false;
        return { ast: typeof source === "string" ? this.#prepare({ script: ast }) : this.#prepare(source) };
      },
    });
    const options = { env: state.variables, stdin: process.stdin, rawScript: true, signal: this.#process.signal };
    const result = await bash.exec(typeof source === "string" ? source : ":", options)
      .catch((error) => {
        this.#giveUp(`the rest of a script after the error "${withSystemErrorTexts(errorMessage(error))}"`);
        return silent(notModelledCode);
      });
    if (process.signal.aborted) return interruptedCode;
    if (process.isOutputHeld && this.#jobs.values().some(({ size }) => size > 0)) this.#giveUp(jobOutlivesPipe);
    if (this.#stop.signal.aborted) return notModelledCode;
    if (result.stdout !== "") process.stdout(result.stdout);
    if (result.exitCode === limitExceededCode && !this.#hasOwnCode && this.finalState === undefined) {
      process.notModelled("a script of this size");
    }
    if (result.stderr !== "") this.#printError(result.stderr);
    this.hasExited = this.#mayExit && this.finalState === undefined;
    return result.exitCode;
  }

  #noteFeature(feature: string): void {
    if (feature.startsWith("bash:cmd:")) {
      this.#hasOwnCode = false;
      this.#countCommands(1);
    } else if (feature === "bash:builtin:exit") this.#hasOwnCode = true;
    else if (feature === "bash:builtin:set") this.mayLeaveOptions = true;
    // The library's own wait returns at once.
    else if (feature === "bash:builtin:wait") this.#giveUp("wait inside eval or source");
  }

  #printError(text: string): void {
    const { name } = this.#process;
    const isBash = this.#options.dialect === "bash";
    const reason = isBash ? this.#openError : this.#openError.replace(/^No such.*/, "nonexistent directory");
    const explained = text.replaceAll(redirectionMark, "")
      .replace(failedOpen, (_, path) => `bash: ${isBash ? "" : "can't create "}${path}: ${reason}`);
    this.#process.stderr(explained.replace(/^bash:/gm, () => `${name}:`));
    this.#noteError(text);
  }

  /** For a failed `cd` or a missing variable, bash's exit code is 1, and that of the other shells is mostly 2. */
  #noteError(given: string): void {
    const text = this.#options.dialect === "ash" ? given.replace(failedOpen, "") : given;
    const [, unknown] = /^bash: (.*): command not (?:found|available)/m.exec(text) ?? [];
    if (unknown !== undefined && !this.#process.host.lacks(unknown)) {
      this.#process.notModelled(`the command ${unknown}`);
    } else if (/^bash: .*division by/m.test(text)) this.#giveUp("the rest of a script after a division by zero");
    else if (this.#options.dialect !== "bash" && /^bash: (?!syntax error|.*unexpected EOF)/m.test(text)) {
      this.#process.notModelled("the exact exit code of sh for an error of its own", { keepsOutcome: true });
    }
  }

  #prepare({ script: own, ...routing }: Partial<BackgroundJob> & { readonly script: Script }): Script {
    const { dialect, settings, execsLast = false } = this.#options;
    const inherited = [...this.#functions.values()].map(statementOf);
    const script: Script = structuredClone({ ...own, statements: [...inherited, ...own.statements] });
    for (const node of nodesOf(script)) {
      if (node.type === "FunctionDef") this.#functions.set(node.name, structuredClone(node));
      if (node.type !== "SimpleCommand") continue;
      const name = literalOf(node.name) ?? "";
      this.#mayExit ||= name === "exit" || name === "exec";
      // An alias of plain words is expanded here, so that its program can print while it runs.
      const alias = this.#options.state.variables[aliasPrefix + name] ?? "";
      const [first, ...rest] = /^[\w =./-]+$/.test(alias) ? alias.trim().split(/ +/).map(wordOf) : [];
      if (first !== undefined) Object.assign(node, { name: first, args: [...rest, ...node.args] });
      else if (alias !== "") this.#giveUp("an alias that is more than a list of words");
    }
    const unsupported = unsupportedSyntax(script, dialect);
    if (unsupported !== undefined) this.#giveUp(unsupported);
    if (enablesTrace(script)) this.#process.notModelled("the exact trace of set -x", { keepsOutcome: true });
    if (!execsLast && this.#process.stdin === "" && copiesInputToFile(script)) {
      this.#giveUp("the keyboard as the input of cat (use cat > FILE <<EOF, or vi FILE outside a pod)");
    }
    if (dialect !== "bash") quoteTargets(script);
    this.#rewriter.rewrite(script, { ...routing, execsLast });
    if (settings !== undefined) script.statements.unshift(statementOf(commandOf("set", ...settings.map(wordOf))));
    const lastCode = this.#options.state.variables["?"] ?? "0";
    if (lastCode !== "0") {
      script.statements.splice(inherited.length, 0, statementOf(commandOf(statusCommand, wordOf(lastCode))));
    }
    script.statements.push(statementOf(commandOf(saveCommand)));
    return script;
  }

  #isInterpreted(name: string): boolean {
    if (builtIns.has(name) || this.#functions.has(name)) return true;
    return this.#commands.has(name) && !this.#options.programNames.includes(name);
  }

  #giveUp(what: string): void {
    if (!this.#stop.signal.aborted) this.#process.notModelled(what);
    this.#stop.abort();
  }

  #countCommands(count: number): void {
    const { usage } = this.#options;
    const second = Math.floor(this.#process.host.platform.clock.monotonic() / 1_000);
    usage.commandsInSecond = count + (second === usage.second ? usage.commandsInSecond : 0);
    usage.second = second;
    if (usage.commandsInSecond > maxCommandsPerSecond) {
      this.#giveUp(
        `a script that runs more than ${maxCommandsPerSecond} commands in a second, as a loop without sleep does`,
      );
    }
  }

  #stateOf({ env, exportedEnv, cwd }: CommandContext): ShellState {
    const exported = { ...exportedEnv };
    // Only just-bash exports this before the first `cd`.
    if (exported["OLDPWD"] === exported["PWD"]) delete exported["OLDPWD"];
    // The next script starts with the default options.
    const { SHELLOPTS: _options, ...variables } = Object.fromEntries(env);
    return { variables, exported, cwd, functions: new Map(this.#functions) };
  }

  #startJob(job: BackgroundJob, siblings: Set<Promise<unknown>>, context: CommandContext): void {
    const { dialect, utilities, programNames, run, usage } = this.#options;
    if (usage.backgroundJobs >= maxBackgroundJobs) {
      return this.#giveUp(`a script with more than ${maxBackgroundJobs} background jobs`);
    }
    if (job.outputs[1] === undefined) {
      return this.#giveUp("a background job inside a pipe or a function");
    }
    usage.backgroundJobs++;
    const process = { ...this.#process, stdin: "", isInit: false };
    const state = this.#stateOf(context);
    const running = new Interpreter({ process, state, dialect, utilities, programNames, run, usage }).run(job)
      .finally(() => {
        usage.backgroundJobs--;
        siblings.delete(running);
      });
    siblings.add(running);
  }

  async #wait([shellId = "", ...args]: readonly string[]): Promise<ExecResult> {
    const { signal } = this.#process;
    if (args.length > 0) this.#giveUp("wait with an option or an operand");
    if (signal.aborted) return silent(interruptedCode);
    // The jobs of earlier lines do not end with this line's signal.
    const { promise: aborted, resolve } = Promise.withResolvers<Event>();
    signal.addEventListener("abort", resolve);
    const ended = Promise.all(this.#jobs.get(shellId) ?? []);
    await Promise.race([ended, aborted]).finally(() => signal.removeEventListener("abort", resolve));
    return silent(0);
  }

  async #spawn([name, ...args]: readonly string[], context: CommandContext, spawn?: Spawn): Promise<ExecResult> {
    if (name === undefined) return silent(0);
    const process = this.#process;
    const { timers, clock } = process.host.platform;
    const reportDelay = () =>
      process.notModelled("output that passes through a pipe, a function or a file before its command has ended", {
        keepsOutcome: true,
      });
    const held = { 1: "", 2: "" };
    let delay: { cancel(): void } | undefined;
    let written = Promise.resolve();
    let hasEnded = false;
    const write = (fd: 1 | 2, text: string): void => {
      const path = spawn?.outputs[fd];
      if (path !== undefined) {
        written = written.then(() => this.#files.appendFile(process.host.files.resolvePath(context.cwd, path), text))
          .catch(() => this.#giveUp("a full disk"));
      } else if (hasEnded) this.#giveUp(jobOutlivesPipe);
      else if (held[fd].length > maxBytes) this.#giveUp(`more than ${maxBytes} bytes in a pipe`);
      else {
        held[fd] += text;
        delay ??= timers.schedule(maxOutputDelayMs, reportDelay);
      }
    };
    const startedAtMs = clock.monotonic();
    const isHeldSleep = name === "sleep" && spawn?.outputs[1] === undefined;
    if (isHeldSleep && this.#sleptMs <= maxOutputDelayMs) {
      delay = timers.schedule(maxOutputDelayMs - this.#sleptMs, reportDelay);
    }
    try {
      const exitCode = await this.#options.run({
        ...process,
        name,
        args,
        env: this.#stateOf(context).exported,
        cwd: context.cwd,
        stdin: decodeBytes(String(context.stdin)),
        isInit: process.isInit && spawn?.replacesShell === true,
        isOutputHeld: process.isOutputHeld || spawn?.outputs[1] === undefined || spawn.outputs[2] === undefined,
        stdout: (text) => write(1, text),
        stderr: (text) => write(2, text),
      });
      await written;
      this.#hasOwnCode = exitCode === limitExceededCode;
      // Few programs read their input, and a loop over `read` must keep the rest of it.
      return { stdout: held[1], stderr: held[2], exitCode, stdoutKind: "text", internalStdinConsumed: 0 };
    } finally {
      hasEnded = true;
      delay?.cancel();
      if (isHeldSleep) this.#sleptMs += clock.monotonic() - startedAtMs;
      else if (spawn?.outputs[1] !== undefined) this.#sleptMs = 0;
    }
  }
}
