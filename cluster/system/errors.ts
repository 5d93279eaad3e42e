/** Exit codes of every `cluster` verb; scripts rely on them. */
export const exitCode = {
  ok: 0,
  failed: 1,
  usage: 2,
  /** Not found, or not ready in time. */
  notReady: 3,
  /** An invariant or the linearizability check was violated. */
  violated: 4,
  interrupted: 130,
} as const;

export type ExitCode = typeof exitCode[keyof typeof exitCode];

interface CliErrorOptions {
  readonly hint?: string | undefined;
  readonly cause?: unknown;
  /** Marks the refusal to remove something that does not exist, which shows that an earlier removal has finished. */
  readonly isTargetAbsent?: boolean;
}

/** An expected failure: printed as one sentence (and a hint), never with a stack. */
export class CliError extends Error {
  /** manual.ts replaces this wherever the program has files of its own, which in a browser it has not. */
  static adaptHint = (hint: string): string => hint;

  override readonly name = "CliError";
  readonly code: ExitCode;
  readonly hint: string | undefined;
  readonly isTargetAbsent: boolean;
  constructor(code: ExitCode, message: string, options: CliErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.isTargetAbsent = options.isTargetAbsent ?? false;
    this.hint = options.hint === undefined ? undefined : CliError.adaptHint(options.hint);
  }
}

/** A fault cannot hit a component, because that has no process. */
export class NotRunningError extends CliError {
  constructor(component: string) {
    super(exitCode.notReady, `${component} is not running`);
  }
}

/** The command was used wrongly, or its input is invalid. */
export const usageError = errorWith(exitCode.usage);
export const failedError = errorWith(exitCode.failed);
export const notReadyError = errorWith(exitCode.notReady);

function errorWith(code: ExitCode): (message: string, options?: CliErrorOptions) => CliError {
  return (message, options) => new CliError(code, message, options);
}
