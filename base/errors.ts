/** Returns the message of an `Error`, or the text of any other thrown value. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns a thrown value as an `Error`, wrapping it if it is not one. */
export function toError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
