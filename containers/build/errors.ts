/** A build failure that the Dockerfile's author can fix. */
export class BuildError extends Error {
  override readonly name = "BuildError";
  /** The 1-based line of the failing instruction, or 0 if the error has no line. */
  readonly line: number;
  constructor(line: number, message: string, options?: ErrorOptions) {
    super(line === 0 ? message : `line ${line}: ${message}`, options);
    this.line = line;
  }
}

/** A failure of a copy, to which the caller adds the instruction and its line. */
export class CopyError extends Error {
  override readonly name = "CopyError";
}
