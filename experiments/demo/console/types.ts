import type { ClusterView } from "../../engine/driver/cluster_view.ts";
import type { ContainerTimes } from "../../engine/file/types.ts";
import type { Subject } from "../../engine/subjects/subject.ts";

export interface ConsoleContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  /** The texts of the manifests that `-f` can name. */
  readonly files: ReadonlyMap<string, string>;
  /** The times of the simulated containers that `apply` creates. The default is that of an experiment file. */
  readonly containers?: ContainerTimes;
  /** Ends the command, as Ctrl-C does. */
  readonly signal: AbortSignal;
  /** Gets one or more whole lines of standard output or standard error, without the last line break. */
  print(text: string): void;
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
