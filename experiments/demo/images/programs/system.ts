/** The interface between a modelled program and the place where it runs. */
import type { Process, ShellProgram } from "../../shell/types.ts";
import type { ContainerFiles } from "../files.ts";
import type { ModelledNetwork } from "../network.ts";
import { NotModelled } from "../not_modelled.ts";
import type { Client, Server } from "../sockets.ts";

/** The terminal and all containers have this much. */
export interface NetworkAccess {
  readonly network: ModelledNetwork;
  readonly client: Client;
}

export interface ProgramSystem extends NetworkAccess {
  /** The version of the image's main program. */
  readonly version: string;
  readonly hostname: string;
  readonly files: ContainerFiles;
  /** The primary group comes first. */
  readonly groups: readonly number[];
  /** The names of root's further groups by their IDs, or null if they are not modelled. */
  readonly rootGroups: Readonly<Record<number, string>> | null;
  /** The running programs that take signals from their own command line, by name. */
  readonly daemons: Map<string, (signal: string) => void>;
  /** Listens until disposal or the container's end. @returns null if the pod already uses the port */
  listen(port: number, server: Server): Disposable | null;
  /** Resolves at SIGTERM, which only the first process gets. It rejects when the process is killed. */
  untilTerminated(process: Pick<Process, "isInit" | "signal">): Promise<void>;
}

/** A program may throw {@linkcode NotModelled}. */
export type ModelProgram<S = ProgramSystem> = (process: Process, system: S) => Promise<number>;

export function bindPrograms<S>(
  programs: Readonly<Record<string, ModelProgram<S>>>,
  system: () => S,
): Map<string, ShellProgram> {
  const bound = (program: ModelProgram<S>): ShellProgram => (process) =>
    program(process, system()).catch((error) => {
      if (!(error instanceof NotModelled)) throw error;
      process.notModelled(error.message);
      return 1;
    });
  return new Map(Object.entries(programs).map(([name, program]) => [name, bound(program)]));
}

/** Runs until the process is killed, as a first process does that has no handler for SIGTERM. */
export async function untilKilled({ signal }: Process, system: ProgramSystem): Promise<number> {
  await system.untilTerminated({ signal, isInit: false });
  return 137;
}

/** Prints a line on standard error, and returns the exit code. */
export function fail(process: Process, line: string, exitCode = 1): number {
  process.stderr(`${line}\n`);
  return exitCode;
}

export function unknownUse({ name, args }: Process): NotModelled {
  return new NotModelled(`the command ${[name, ...args].join(" ")}`);
}
