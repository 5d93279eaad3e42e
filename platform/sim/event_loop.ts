/** Runs the simulator's tasks on the real event loop, each with all of its microtasks before the next. */
import { builtinModule, findRunMicrotasks } from "../runtime.ts";

/**
 * Calls `step` in a later turn of the event loop until it returns false, but at most a fixed number of times. The
 * microtask queue is empty before every call. Rejects with what `step` throws.
 */
export type RunTurn = (step: () => boolean) => Promise<void>;

/** Unhandled rejections are only detected between turns, and a worker's messages only arrive then. */
const stepsPerTurn = 256;

export function createRunTurn(): RunTurn {
  const setImmediate = builtinModule("node:timers")?.setImmediate;
  if (setImmediate === undefined) return turnsOfListeners();
  const runMicrotasks = findRunMicrotasks();
  const steps = runMicrotasks === undefined ? 1 : stepsPerTurn;
  return async (step) => {
    await new Promise<void>((resolve) => void setImmediate(resolve));
    await new Promise<void>((resolve, reject) => {
      // The steps run from a macrotask, because microtask checkpoints cannot nest.
      setImmediate(() => {
        try {
          for (let left = steps; left > 0 && step(); left--) runMicrotasks?.();
          resolve();
        } catch (error) {
          reject(error);
        }
      });
    });
  };
}

/**
 * A browser has no synchronous microtask checkpoint, but it performs one after each listener of an event that it
 * dispatches itself (HTML, "clean up after running script"). So one message to many listeners runs many steps.
 */
function turnsOfListeners(): RunTurn {
  const { port1: receiver, port2: sender } = new MessageChannel();
  let turn: { readonly step: () => boolean; resolve(): void; reject(error: unknown): void } | undefined;
  for (let left = stepsPerTurn; left > 0; left--) {
    const isLast = left === 1;
    receiver.addEventListener("message", (event) => {
      try {
        if (turn?.step() && !isLast) return;
        turn?.resolve();
      } catch (error) {
        turn?.reject(error);
      }
      turn = undefined;
      event.stopImmediatePropagation();
    });
  }
  receiver.start();
  return (step) =>
    new Promise((resolve, reject) => {
      turn = { step, resolve, reject };
      sender.postMessage(null);
    });
}
