/** Notices the faults that another command adds or ends during a run. */
import {
  applyFaultChange,
  type Fault,
  type FaultChange,
  type FaultTable,
  type PublishResult,
  wordsKeyOf,
} from "../../../cluster/host/faults/mod.ts";
import type { Clock } from "../../../platform/mod.ts";
import type { Doubt } from "../../report/doubts.ts";
import type { TimelineEvent } from "../recording/rows.ts";
import type { FaultControl } from "../subjects/subject.ts";

/** The table is read this often. */
export const outsideFaultsPeriodMs = 250;
/** A fault that is gone this shortly before its end has ended by itself. */
const endSlackMs = 500;

export class OutsideFaults {
  readonly #source: FaultControl["changeFaults"];
  readonly #clock: Clock;
  readonly #owners = new Set<string>();
  /** The keys of the faults that the cluster had before the run. */
  #standing: ReadonlySet<string> | undefined;
  /** It is null if the next table cannot be told from the last. */
  #last: FaultTable | null = null;
  /** The changes and commands of the run that are under way, and all that have begun. */
  #pending = 0;
  #begun = 0;
  readonly #doubts = new Map<string, Doubt>();
  readonly #endings: TimelineEvent[] = [];

  constructor(source: FaultControl["changeFaults"], clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  /** The run must make all its changes through this function. */
  readonly changeFaults = async (change: FaultChange | null): Promise<PublishResult> => {
    if (change === null) return await this.#read();
    for (const { owner } of change.kind === "add" ? change.faults ?? [] : []) this.#owners.add(owner);
    const expected = this.#last && applyFaultChange(this.#last, change, this.#clock.now());
    const turn = this.#begun + 1;
    const result = await this.#during(() => this.#source(change));
    if (this.#pending > 0 || this.#begun > turn) return result;
    if (expected !== null) this.#compare(expected, result.table);
    this.#last = result.table;
    return result;
  };

  /** A command among the steps is the user's, and so is whatever it does to the faults. */
  async during<T>(command: () => Promise<T>): Promise<T> {
    await this.#read().catch(() => {});
    return await this.#during(command).finally(() => this.#read().catch(() => {}));
  }

  async #during<T>(work: () => Promise<T>): Promise<T> {
    this.#last = null;
    this.#begun++;
    this.#pending++;
    return await work().finally(() => this.#pending--);
  }

  async #read(): Promise<PublishResult> {
    const turn = this.#pending === 0 ? this.#begun : -1;
    const result = await this.#source(null);
    const { table } = result;
    if (turn !== this.#begun || table.version <= (this.#last?.version ?? -1)) return result;
    if (this.#standing === undefined) {
      this.#standing = new Set(table.faults.map(wordsKeyOf));
      // The user's own standing faults are part of the cluster that they chose.
      for (const fault of table.faults.filter(({ owner }) => owner.startsWith("experiment-"))) {
        this.#note("fault-from-outside", `Another experiment's fault was in effect: ${textOf(fault)}.`);
      }
    } else if (this.#last !== null) {
      this.#compare(this.#last, table);
      // A kill without a duration enters the table and leaves it at once.
      if (
        table.version >= this.#last.version + 2 && JSON.stringify(table.faults) === JSON.stringify(this.#last.faults)
      ) {
        this.#note("fault-from-outside", "Another command injected a brief fault, such as a kill, during the run.");
      }
    }
    this.#last = table;
    return result;
  }

  #compare(before: FaultTable, after: FaultTable): void {
    const present = new Map(after.faults.map((fault) => [wordsKeyOf(fault), fault]));
    const known = new Set(before.faults.map(wordsKeyOf));
    for (const fault of after.faults) {
      if (known.has(wordsKeyOf(fault)) || this.#owners.has(fault.owner)) continue;
      this.#note("fault-from-outside", `Another command injected a fault during the run: ${textOf(fault)}.`);
    }
    for (const fault of before.faults) {
      const key = wordsKeyOf(fault);
      const healed = present.get(key)?.intent?.healed?.filter((name) => !fault.intent?.healed?.includes(name));
      if (present.has(key) && !fault.targets.some((name) => healed?.includes(name))) continue;
      if (this.#standing?.has(key)) {
        this.#note("fault-ended-outside", `A fault that the cluster had before the run has ended: ${textOf(fault)}.`);
      } else if (this.#owners.has(fault.owner) && this.#clock.now() + endSlackMs < (fault.endsAtMs ?? Infinity)) {
        this.#note("fault-ended-outside", `${textOf(fault)}: Another command ended it early.`);
        const object = fault.targets[0] ?? "";
        this.#endings.push({ atMs: this.#clock.monotonic(), event: "healed", object, cause: "by another command" });
      }
    }
  }

  #note(code: Doubt["code"], text: string): void {
    this.#doubts.set(text, { code, text });
  }

  caveats(): Doubt[] {
    return [...this.#doubts.values()];
  }

  /** Puts each early end in the place of the healing that the run had planned. @param events on the monotonic clock */
  withEndings(events: readonly TimelineEvent[]): TimelineEvent[] {
    const planned = this.#endings.map(({ atMs, object }) =>
      events.find((each) => each.object === object && each.atMs >= atMs && /^(fault|healed)$/.test(each.event))
    );
    return [...events.filter((each) => each.event !== "healed" || !planned.includes(each)), ...this.#endings];
  }
}

function textOf({ verb, intent, targets }: Fault): string {
  return `${verb} ${(intent?.targets ?? targets).join(" ")}`;
}
