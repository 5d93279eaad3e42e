/** Splits the load into windows of time with keys of their own, so that each can be checked and then forgotten. */
import type { Clock } from "../../../platform/mod.ts";
import type { RegisterOperation } from "../checkers/linearizability/check.ts";
import { noWindows, type WindowChecks, withWindow } from "../checkers/window_checks.ts";
import { isCheckable, type Load, type LoadRecord } from "../clients/load.ts";

const keysPerWindow = 16;

export class HistoryWindows {
  /** The operations of each window that has not been checked, by its number. */
  readonly #open = new Map<number, RegisterOperation[]>([[0, []]]);
  #current = 0;
  verdict: WindowChecks["linearizable"] = noWindows;

  get openCount(): number {
    return this.#open.size;
  }

  /** @param draw returns a random integer below `bound` */
  nextKey(draw: (bound: number) => number): string {
    return keyOf(draw(keysPerWindow), this.#current);
  }

  add(record: LoadRecord): void {
    const { key } = record.operation;
    if (isCheckable(record)) this.#open.get(Number(key.slice(key.lastIndexOf("/") + 1)))?.push(record.operation);
  }

  rotate(): void {
    this.#open.set(++this.#current, []);
  }

  /** Checks every past window that has no operation in flight. @returns their keys, which are not used again */
  checkFinished(load: Load, clock: Clock): string[] {
    const keys: string[] = [];
    for (const [number, operations] of this.#open) {
      const isOwn = (key: string) => key.endsWith(`/${number}`);
      if (number === this.#current || load.underWay(isOwn) > 0) continue;
      // If the check throws, the window stays open, and the end of the run meets the same error.
      this.verdict = withWindow(this.verdict, operations, clock);
      this.#open.delete(number);
      load.forget(isOwn);
      keys.push(...Array.from({ length: keysPerWindow }, (_, register) => keyOf(register, number)));
    }
    return keys;
  }
}

function keyOf(register: number, window: number): string {
  return `register-${register}/${window}`;
}
