export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function toError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** Returns the error, or if a disposal has failed after it too, each of them in the order in which they occurred. */
export function errorsOf(error: unknown): unknown[] {
  return error instanceof SuppressedError ? [error.suppressed, error.error].flatMap(errorsOf) : [error];
}
