import type { Alarm, AlarmKind } from "../types.ts";

/** The active alarms, by member and kind. They are replicated, so every member rejects the same commands. */
export class Alarms {
  readonly #active = new Map<string, Alarm>();

  has(kind: AlarmKind): boolean {
    for (const alarm of this.#active.values()) if (alarm.kind === kind) return true;
    return false;
  }

  list(): Alarm[] {
    return [...this.#active.keys()].sort().flatMap((name) => this.#active.get(name) ?? []);
  }

  /** Raises or clears an alarm. Returns it if that changed anything, and otherwise an empty list. */
  set(alarm: Alarm, on: boolean): Alarm[] {
    const name = `${alarm.memberId}\0${alarm.kind}`;
    if (this.#active.has(name) === on) return [];
    if (on) this.#active.set(name, alarm);
    else this.#active.delete(name);
    return [alarm];
  }

  clear(): void {
    this.#active.clear();
  }
}
