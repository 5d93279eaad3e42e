/** Runs a scenario in a browser's worker. It posts each checkpoint, and goes on at the next message. */
import { runScenario, type Scenario } from "./scenario.ts";

/** The types of the main thread lack those of a worker's global scope. */
declare const self: { onmessage: (event: MessageEvent<Scenario>) => void; postMessage(message: unknown): void };

self.onmessage = async ({ data }) => {
  try {
    await runScenario(data, (checkpoint) =>
      new Promise((resolve) => {
        self.onmessage = () => resolve();
        self.postMessage({ message: checkpoint });
      }));
    self.postMessage({ isDone: true });
  } catch (error) {
    self.postMessage({ error: error instanceof Error ? `${error.message}\n${error.stack}` : String(error) });
  }
};
