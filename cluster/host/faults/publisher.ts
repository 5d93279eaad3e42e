import { Mutex } from "../../../platform/async/mod.ts";
import type { FrameConnection, Timers } from "../../../platform/mod.ts";
import { parseObjectOrEmpty } from "../../system/mod.ts";
import { applyFaultChange, asFaultTable, type FaultChange, type FaultTable, isEmpty, noFaults } from "./table.ts";

/** How long to wait for the components to acknowledge a new table. A paused component exceeds this. */
const ackTimeoutMs = 1_000;

export interface PublishResult {
  readonly table: FaultTable;
  /** The running components that have not acknowledged the table. */
  readonly silent: readonly string[];
}

export interface FaultPublisher {
  readonly table: FaultTable;
  /** Sends the table to a component now and after every change. Takes ownership of the connection. */
  subscribe(name: string, connection: FrameConnection): void;
  /** Resolves once the file is written and every subscriber has acknowledged or timed out. */
  change(change: FaultChange): Promise<PublishResult>;
}

/**
 * Publishes the fault table to the components. Those that start later read it from a file before they dial anyone.
 * Faults last only as long as the supervisor runs.
 */
export function createFaultPublisher(
  config: { readonly save: (table: FaultTable) => Promise<void> },
  deps: { readonly timers: Timers; readonly encode: (message: { op: "table"; table: FaultTable }) => Uint8Array },
): FaultPublisher {
  const listeners = new Map<string, { readonly connection: FrameConnection; version: number }>();
  const ackWaiters = new Set<() => void>();
  let table = noFaults;
  const changeMutex = new Mutex();

  function subscribe(name: string, connection: FrameConnection): void {
    const listener = { connection, version: -1 };
    const previousOnClose = connection.onClose;
    listeners.set(name, listener);
    connection.onFrame = (frame) => {
      const { op, version } = parseObjectOrEmpty(frame);
      if (op === "applied" && typeof version === "number") listener.version = version;
      for (const wake of [...ackWaiters]) wake();
    };
    connection.onClose = (error) => {
      if (listeners.get(name) === listener) listeners.delete(name);
      for (const wake of [...ackWaiters]) wake();
      previousOnClose(error);
    };
    connection.send(deps.encode({ op: "table", table }));
  }

  function unacknowledged(): string[] {
    return [...listeners].flatMap(([name, each]) => each.version < table.version ? [name] : []);
  }

  async function broadcast(): Promise<PublishResult> {
    for (const { connection } of listeners.values()) connection.send(deps.encode({ op: "table", table }));
    await new Promise<void>((resolve) => {
      const done = () => {
        timer.cancel();
        ackWaiters.delete(check);
        resolve();
      };
      const check = () => {
        if (unacknowledged().length === 0) done();
      };
      const timer = deps.timers.schedule(ackTimeoutMs, done);
      ackWaiters.add(check);
      check();
    });
    return { table, silent: unacknowledged() };
  }

  return {
    get table() {
      return table;
    },
    subscribe,
    change: (change) =>
      changeMutex.run(async () => {
        table = applyFaultChange(table, change);
        await config.save(table);
        return await broadcast();
      }),
  };
}

/** Encodes the fault table's file, which is empty if there are no faults. */
export function encodeTable(table: FaultTable): string {
  return isEmpty(table) ? "" : JSON.stringify(table) + "\n";
}

/** Decodes the fault table's file. A missing, empty or unreadable file means that there are no faults. */
export function decodeTable(text: string | null): FaultTable {
  return asFaultTable(parseObjectOrEmpty(text)) ?? noFaults;
}
