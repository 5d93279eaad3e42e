import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { Platform } from "../../../platform/mod.ts";
import { connectStore, type Store, StoreError, type TxnRequest } from "../../../store/mod.ts";
import * as limits from "./limits.ts";
import type { LiveRegisterAction, OperationResult, Registers } from "./registers.ts";
import type { RegisterUsers } from "./users.ts";
import { replayWatch, type WatcherConfig } from "./watchers.ts";

/** Returns a prefix for the keys of one traffic. */
export function newPrefix({ random }: Platform): string {
  return `/chaos/${random.uuid().slice(0, 8)}/`;
}

export interface StoreConnections {
  /** Clients that each start on a different member and fail over to the others. */
  readonly free: readonly Store[];
  /** Clients that each use one member only, to observe it while it is partitioned from the others. */
  readonly pinned: readonly Store[];
  close(): void;
}

export function connectAddresses(addresses: readonly string[], platform: Platform): StoreConnections {
  const failoverClients = addresses.map((_, i) =>
    connectStore(
      { endpoints: [...addresses.slice(i), ...addresses.slice(0, i)], requestTimeoutMs: limits.requestTimeoutMs },
      platform,
    )
  );
  const pinnedClients = addresses.map((address) =>
    connectStore({ endpoints: [address], only: true, requestTimeoutMs: limits.pinnedReadTimeoutMs }, platform)
  );
  return {
    free: failoverClients,
    pinned: pinnedClients,
    close() {
      for (const store of [...failoverClients, ...pinnedClients]) store.close();
    },
  };
}

/** Returns clients and watchers that use keys under a new prefix. `close` removes the keys and closes the connections. */
export function storeUsers(connections: StoreConnections, platform: Platform): RegisterUsers {
  const prefix = newPrefix(platform);
  return {
    members: connections.pinned.map((store) => storeRegisters(store, [], prefix, 0)),
    clients: connections.free.map((free, i) => storeRegisters(free, connections.pinned, prefix, i)),
    async watchers() {
      const from = `${(await firstOf(connections.free).status()).revision}`;
      return connections.free.map((store) => ({ from, ...watchPrefix(store, prefix) }));
    },
    replay: (from, until) =>
      replayWatch(watchPrefix(firstOf(connections.free), prefix).open, from, until, platform.timers),
    close: () => removeKeysAndClose(connections, prefix),
  };
}

export async function removeKeysAndClose(connections: StoreConnections, prefix: string): Promise<void> {
  const [key, rangeEnd] = prefixRange(prefix);
  await firstOf(connections.free).txn({ compare: [], success: [{ kind: "delete", key, rangeEnd }], failure: [] })
    .catch(() => {});
  connections.close();
}

export function firstOf(stores: readonly Store[]): Store {
  const [first] = stores;
  if (first === undefined) throw new Error("unreachable: a store has members");
  return first;
}

export function prefixRange(prefix: string): [Uint8Array, Uint8Array] {
  const end = utf8(prefix);
  end[end.length - 1] = (end.at(-1) ?? 0) + 1; // ASCII, so it cannot overflow
  return [utf8(prefix), end];
}

/** Implements registers as store keys. Every fourth read is pinned to one member; `first` offsets that rotation. */
export function storeRegisters(free: Store, pinned: readonly Store[], prefix: string, first: number): Registers {
  let reads = first;
  return {
    async perform(name, action) {
      const key = utf8(`${prefix}${name}`);
      try {
        if (action.kind === "get") {
          const one = reads++ % 4 === 0 ? pinned[(reads >> 2) % pinned.length] : undefined;
          const { kvs: [kv] } = await (one ?? free).range({ key });
          const known = kv === undefined ? null : { value: fromUtf8(kv.value), version: `${kv.modRevision}` };
          return { kind: "done", known, version: null };
        }
        const { succeeded, revision, responses: [response] } = await free.txn(conditional(key, action));
        if (!succeeded) {
          return { kind: "refused", missing: response?.kind === "range" && response.response.kvs.length === 0 };
        }
        const version = `${revision}`;
        return { kind: "done", known: action.kind === "delete" ? null : { value: action.value, version }, version };
      } catch (error) {
        return resultOfError(error);
      }
    },
  };
}

function conditional(key: Uint8Array, action: Exclude<LiveRegisterAction, { kind: "get" }>): TxnRequest {
  const failure: TxnRequest["failure"] = [{ kind: "range", request: { key } }];
  const exists = { key, target: "version", op: ">", value: 0 } as const;
  switch (action.kind) {
    case "create":
      return {
        compare: [{ key, target: "version", op: "=", value: 0 }],
        success: [{ kind: "put", key, value: utf8(action.value) }],
        failure,
      };
    case "put":
      return { compare: [exists], success: [{ kind: "put", key, value: utf8(action.value) }], failure };
    case "swap":
      return {
        compare: [{ key, target: "value", op: "=", value: utf8(action.expected) }],
        success: [{ kind: "put", key, value: utf8(action.value) }],
        failure,
      };
    case "delete":
      return {
        compare: [action.expected === null ? exists : { key, target: "value", op: "=", value: utf8(action.expected) }],
        success: [{ kind: "delete", key }],
        failure,
      };
  }
}

/** Classifies an error by its code, which shows whether a write may have taken effect. */
function resultOfError(error: unknown): OperationResult {
  if (!(error instanceof StoreError)) return { kind: "unknown", error: String(error) };
  const wasNotAttempted = error.code === "NoLeader" || error.code === "NotLeader" || error.code === "Overloaded" ||
    error.code === "NoSpace";
  return { kind: wasNotAttempted ? "untried" : "unknown", error: error.code };
}

export function watchPrefix(store: Store, prefix: string): Pick<WatcherConfig, "open" | "relist"> {
  const [key, rangeEnd] = prefixRange(prefix);
  return {
    open: (from, onEvent, onProgress, signal) =>
      new Promise((resolve) => {
        const watch = store.watch({ key, rangeEnd, startRevision: Number(from) + 1, progressNotify: true }, {
          onEvents(events) {
            for (const { type, kv } of events) {
              const created = kv.version === 1 ? "ADDED" : "MODIFIED";
              onEvent({
                type: type === "delete" ? "DELETED" : created,
                key: fromUtf8(kv.key).slice(prefix.length),
                value: fromUtf8(kv.value),
                resourceVersion: `${kv.modRevision}`,
              });
            }
          },
          onProgress: (revision) => onProgress(`${revision}`),
          onClose: (error) => resolve(error?.code === "Compacted" ? "compacted" : "ended"),
        });
        signal.addEventListener("abort", () => {
          watch.cancel();
          resolve("ended");
        }, { once: true });
      }),
    relist: async () => `${(await store.status()).revision}`,
  };
}
