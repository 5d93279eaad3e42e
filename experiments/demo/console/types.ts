import type { ContainerTimes } from "../../engine/experiment_file/types.ts";
import type { ClusterView } from "../../engine/observers/cluster_view.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import type { Model } from "../images/types.ts";
import type { Process, ShellStreams } from "../shell/types.ts";

/** The cluster to which a terminal is connected. */
export interface ConsoleTarget {
  readonly subject: Subject;
  readonly view: ClusterView;
  /** The times of the simulated containers that `apply` creates. The default is that of an experiment file. */
  readonly containers?: ContainerTimes;
  /** The containers and their network. Only the page's cluster has them. */
  readonly model?: Model | undefined;
}

/** Everything that one run of kubectl or chaos can use. */
export interface ConsoleContext extends ConsoleTarget {
  /** The command's process, with its raw streams, its directory and the terminal's file system. */
  readonly process: Process;
  /** The files of the home directory when the typed line began, by their names. */
  readonly files: ReadonlyMap<string, string>;
  /** The settings that `kubectl config` changes, which last as long as the terminal. */
  readonly kubeconfig: { namespace?: string };
  readonly stdin: string;
  /** Ends the command, as Ctrl-C does. */
  readonly signal: AbortSignal;
  /** Prints one or more whole lines on standard output. The text lacks the last line break. */
  print(text: string): void;
  /** Does the same on standard error. */
  printError(text: string): void;
  /** Prints the text on standard output as it is. */
  write(text: string): void;
  /** Opens a file in the page's editor, and resolves when the reader has closed that. */
  edit(path: string): Promise<void>;
  /** Sends the lines that are typed from now on to a shell in a container, until that has ended. */
  enter(shell: RemoteShell): void;
}

export interface RemoteShell {
  /** The terminal reads this again after each line. */
  readonly prompt: string;
  /** Whether the shell or its container has ended. A line that is only `exit` ends it in any case. */
  readonly hasExited?: boolean;
  run(line: string, streams: ShellStreams): Promise<number>;
  /** The terminal calls this once, when the shell has ended. */
  close(streams: ShellStreams): void | Promise<void>;
}

/** Ends a command. The message is printed as it is. */
export class CommandError extends Error {
  override readonly name = "CommandError";
  readonly code: number;

  constructor(message: string, code = 1) {
    super(message);
    this.code = code;
  }
}

/** Returns the error for something that a shell or a real program may have, but this console does not. */
export function needsInstalledVersion(what: string, code = 1): CommandError {
  return new CommandError(
    `${what} is not available in this console: it needs the installed version of Sauropod. Type help to see what works here.`,
    code,
  );
}
