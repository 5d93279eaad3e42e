import { interruptedCode, type Process, Shell, type ShellProgram, type ShellStreams } from "../shell/mod.ts";
import { type ConsoleCommand, consoleCommands } from "./commands.ts";
import { Editor } from "./editor.ts";
import { homeDirectory, HomeFiles } from "./home_files.ts";
import { maxLineLength } from "./limits.ts";
import { boundedWriter } from "./output.ts";
import { CommandError, type ConsoleContext, type ConsoleTarget, type RemoteShell } from "./types.ts";

export interface TerminalOutput {
  /** Ends the command and its background jobs, as Ctrl-C does. */
  readonly signal: AbortSignal;
  /** A background job may call this after its command has ended. */
  write(text: string, stream: "stdout" | "stderr"): void;
}

/** A pasted text continues in another shell after a line that opens or leaves the shell of a container. */
const opensShell =
  /^k(?:ubectl)? (?=.* (?:-it|-ti|-i|--stdin) )(?:.*[ /](?:(?:ba|a)?sh|redis-cli)|run (?!.* -- +[^\s#])[\w =:./,-]*[\w-]) *(?:#.*)?\n/m;
const leavesShell = /^(?:exit|logout)\b.*\n/m;

/** A student's terminal: a shell with its variables and files, and the shell of a container that it has opened. */
export class Terminal {
  readonly editor: Editor;
  readonly #target: ConsoleTarget;
  readonly #home: HomeFiles;
  readonly #shell: Shell;
  readonly #kubeconfig: ConsoleContext["kubeconfig"] = {};
  #remote: RemoteShell | undefined;
  /** Each typed text has a function of its own for reports, which its processes inherit and which so identifies it. */
  readonly #texts = new WeakMap<ShellStreams["notModelled"], AbortController>();
  /** This ends the text that waits for the editor. */
  #editingText: AbortController | undefined;

  /** @param files the editor's texts, which are the files of the home directory. Commands change this map. */
  constructor(target: ConsoleTarget, files: Map<string, string>) {
    const { platform } = target.subject;
    this.#target = target;
    this.#home = new HomeFiles(platform, files);
    this.editor = new Editor(this.#home);
    const programs = new Map<string, ShellProgram>(Object.entries(target.model?.programs ?? {}));
    for (const [name, command] of Object.entries(consoleCommands)) {
      programs.set(name, (process) => this.#runCommand(command, process));
    }
    this.#shell = new Shell({ platform, files: this.#home.files, programs, sh: "bash", lacks: () => false }, {
      dialect: "bash",
      env: { HOME: homeDirectory, USER: "student" },
      cwd: homeDirectory,
    });
  }

  get prompt(): string {
    return this.#remote?.prompt ?? "$";
  }

  get hasLeftHome(): boolean {
    return this.#shell.cwd !== homeDirectory;
  }

  /**
   * Runs what was typed or pasted, and resolves to its exit code. Bad input and a failing cluster are printed, not
   * thrown. On a simulated cluster the command makes progress only while the caller advances virtual time.
   */
  async run(text: string, output: TerminalOutput): Promise<number> {
    if (this.editor.file !== undefined) this.#editingText?.abort();
    const stop = new AbortController();
    const streams = streamsOf({ ...output, signal: AbortSignal.any([output.signal, stop.signal]) });
    this.#texts.set(streams.notModelled, stop);
    if (text.length > maxLineLength) {
      streams.stderr(`A command may have ${maxLineLength} characters.\n`);
      return 2;
    }
    let code = 0;
    for (let rest = text.replaceAll("\r\n", "\n"); rest.trim() !== "" && !(code !== 0 && streams.signal.aborted);) {
      const remote = this.#remote;
      const boundary = (remote === undefined ? opensShell : leavesShell).exec(rest);
      const part = boundary === null ? rest : rest.slice(0, boundary.index + boundary[0].length);
      rest = rest.slice(part.length);
      code = await (remote === undefined ? this.#runHere(part, streams) : this.#runRemotely(remote, part, streams));
    }
    return code;
  }

  async #runHere(script: string, streams: ShellStreams): Promise<number> {
    await this.#home.sync();
    const code = await this.#shell.run(withQuotedSides(script), streams);
    await this.#home.sync();
    return code;
  }

  async #runRemotely(remote: RemoteShell, script: string, streams: ShellStreams): Promise<number> {
    try {
      return await printingErrors(streams, () => remote.run(script, streams));
    } finally {
      if (this.#remote === remote && (remote.hasExited || leavesShell.test(`${script.trim()}\n`))) {
        this.#remote = undefined;
        await printingErrors(streams, async () => {
          await remote.close(streams);
          return 0;
        });
      }
    }
  }

  async #runCommand(command: ConsoleCommand, process: Process): Promise<number> {
    const context: ConsoleContext = {
      ...this.#target,
      process,
      files: this.#home.edited,
      kubeconfig: this.#kubeconfig,
      stdin: process.stdin,
      signal: process.signal,
      print: (text) => process.stdout(`${text}\n`),
      printError: (text) => process.stderr(`${text}\n`),
      write: (text) => process.stdout(text),
      edit: (path) => {
        if (this.editor.file === undefined) this.#editingText = this.#texts.get(process.notModelled);
        return this.editor.open(path, process);
      },
      enter: (shell) => void (this.#remote = shell),
    };
    return await printingErrors(process, () => command(process.args, context));
  }
}

async function printingErrors(streams: ShellStreams, work: () => Promise<number>): Promise<number> {
  try {
    return await work();
  } catch (error) {
    if (streams.signal.aborted) return interruptedCode;
    if (!(error instanceof CommandError)) throw error;
    if (error.message !== "") streams.stderr(`${error.message}\n`);
    return error.code;
  }
}

function streamsOf(output: TerminalOutput): ShellStreams {
  // Each stream has a bound of its own, so that an error also follows output that was cut.
  const report = boundedWriter((text) => output.write(text, "stderr"));
  return {
    stdin: "",
    signal: output.signal,
    stdout: boundedWriter((text) => output.write(text, "stdout")),
    stderr: boundedWriter((text) => output.write(text, "stderr")),
    notModelled(what): void {
      const subject = what.replace(/^(the|an?|output|more) /, (word) => word.charAt(0).toUpperCase() + word.slice(1));
      report(`${subject} is not modelled in this console. Type help to see what works here.\n`);
    },
  };
}

/** Escapes the `|` in `chaos partition a|b`, where it separates the sides. */
function withQuotedSides(script: string): string {
  if (!/^\s*(sauropod\s+)?chaos\s+(?!status|help)[^\n]*\s*$/.test(script)) return script;
  return script.replace(/'[^']*'|"[^"]*"|\\.|(?<=[^\s|])\|(?=[^\s|])/g, (match) => match === "|" ? "\\|" : match);
}
