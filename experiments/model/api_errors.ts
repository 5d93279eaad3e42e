/** The model calls some checks of the apiserver directly, and they refuse by throwing. */
import { ApiError } from "../../api/status.ts";

/** Returns the message with which one of the apiserver's checks fails, or undefined if it passes. */
export function messageOf(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof ApiError) return error.message;
    throw error;
  }
}
