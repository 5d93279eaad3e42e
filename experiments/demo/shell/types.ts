/** The interface between the shell and the programs that it runs. Importing it does not load the shell. */
import type { IFileSystem } from "just-bash";
import type { Platform } from "../../../platform/mod.ts";

/** Paths are absolute. An error's message begins with its code, such as `EROFS:`. */
export type FileSystem = IFileSystem;

/** The machine or the container on which processes run. */
export interface Host {
  readonly platform: Pick<Platform, "clock" | "timers" | "random">;
  readonly files: FileSystem;
  /** The host has these besides the shell's own utilities, which they replace if the names are the same. */
  readonly programs: ReadonlyMap<string, ShellProgram>;
  /** The shell that `sh` is. A host with BusyBox's `ash` has no `bash`. */
  readonly sh: Dialect;
  /** Whether the real host is known to lack a program. Any other unknown program is reported as not modelled. */
  lacks(name: string): boolean;
}

export type Dialect = "bash" | "ash" | "dash";

/** The streams of a process, which its children inherit. */
export interface ShellStreams {
  /** The whole standard input. */
  readonly stdin: string;
  /** The process must end soon after this aborts, by returning or by throwing. */
  readonly signal: AbortSignal;
  stdout(text: string): void;
  stderr(text: string): void;
  /**
   * Reports that the process may differ from a real one from now on. No redirection can hide the report.
   * @param what a noun phrase, such as `the command vi`
   * @param options.keepsOutcome says that the process still succeeds or fails as the real one does
   */
  notModelled(what: string, options?: { readonly keepsOutcome: boolean }): void;
}

export interface Process extends ShellStreams {
  readonly host: Host;
  /** The name by which the program was started. */
  readonly name: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** Whether this is the first process of a container, or has replaced it through `exec`. */
  readonly isInit: boolean;
  /** Whether a shell collects the output only until the process or an ancestor ends, as it does for a pipe. */
  readonly isOutputHeld?: boolean;
}

/** The exit code of a process that its signal has ended. */
export const interruptedCode = 130;

/** Runs a process, and resolves to its exit code. */
export type ShellProgram = (process: Process) => Promise<number>;
