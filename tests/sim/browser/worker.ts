/** Runs a job in a browser's worker. It posts each result, and goes on at the next message. */
import { type Job, runJob } from "./job.ts";

/** The types of the main thread lack those of a worker's global scope. */
declare const self: { onmessage: (event: MessageEvent<Job>) => void; postMessage(message: unknown): void };

self.onmessage = async ({ data }) => {
  try {
    await runJob(data, (message) =>
      new Promise((resolve) => {
        self.onmessage = () => resolve();
        self.postMessage({ message });
      }));
    self.postMessage({ isDone: true });
  } catch (error) {
    self.postMessage({ error: error instanceof Error ? `${error.message}\n${error.stack}` : String(error) });
  }
};
