/** The entry point of a worker thread that runs simulations for `virtual_runs.ts`. */
import { CliError } from "../../../cluster/system/mod.ts";
import type { Variant } from "../experiment_file/types.ts";
import { runVirtually } from "./virtual_pool.ts";
import type { VirtualResponse } from "./virtual_runs.ts";

/** The types of the main thread lack those of a worker's global scope. */
declare const self: {
  onmessage: (event: MessageEvent<{ variant: Variant; seed: number; isFull?: boolean }>) => void;
  postMessage(response: VirtualResponse): void;
};

self.onmessage = async ({ data: { variant, ...options } }) => {
  try {
    self.postMessage({ recording: await runVirtually(variant, { ...options, signal: new AbortController().signal }) });
  } catch (error) {
    self.postMessage(
      error instanceof CliError
        ? { error: error.message, code: error.code }
        : { error: error instanceof Error ? error.stack ?? error.message : String(error), code: null },
    );
  }
};
