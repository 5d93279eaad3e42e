import { StoreError } from "../../../store/mod.ts";

/** For requests that may fail while there are faults. Any other exception is a bug. */
export function ignoreStoreError(error: unknown): undefined {
  if (!(error instanceof StoreError)) throw error;
}
