/** A violated invariant. It always indicates a bug, never bad input. The component crashes and is restarted. */
export class BugError extends Error {
  override readonly name = "BugError";
}

/** Throws {@linkcode BugError} unless `condition` holds. The check also runs in production. */
export function invariant(condition: unknown, message: string): asserts condition {
  if (!condition) throw new BugError(message);
}

/** Marks a branch that the types rule out; a new union member then fails to compile here. */
export function unreachable(value: never): never {
  throw new BugError(`Unreachable value: ${JSON.stringify(value)}`);
}

/** Returns `value`, or throws {@linkcode BugError} if it is null or undefined. */
export function must<T>(value: T | undefined | null, message: string): T {
  if (value === undefined || value === null) throw new BugError(message);
  return value;
}
