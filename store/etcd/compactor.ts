import { utf8 } from "../../base/bytes.ts";
import type { Log, Timer, Timers } from "../../platform/mod.ts";
import { type Store, StoreError, type TxnRequest } from "../types.ts";
import { etcdLimits } from "./limits.ts";

/** The key that coordinates kube-apiservers. Its version counts compaction rounds; its value is the last revision. */
export const compactRevKey = "compact_rev_key";

export interface CompactorDeps {
  readonly store: Pick<Store, "txn" | "compact">;
  readonly timers: Timers;
  readonly log: Log;
  /** Default: kube-apiserver's etcd-compaction-interval, 5 minutes. */
  readonly intervalMs?: number;
}

/**
 * Periodically compacts a possibly shared etcd, cooperating with kube-apiserver's compactor
 * (k8s.io/apiserver/pkg/storage/etcd3/compact.go). In each round, the apiserver that wins a compare-and-swap on
 * {@linkcode compactRevKey} compacts to the revision that it saw one round earlier.
 */
export function startCompactor({ store, timers, log, intervalMs = etcdLimits.compactionIntervalMs }: CompactorDeps): {
  stop(): void;
} {
  let round = 0;
  /** The revision that was current a round ago. While it is 0, a round only reads it. */
  let revision = 0;
  let stopped = false;
  let timer: Timer;

  const compact = async (): Promise<void> => {
    const response = await store.txn(compactionTxn(round, revision));
    const seen = response.revision;
    if (!response.succeeded) {
      const [there] = response.responses;
      const kv = there?.kind === "range" ? there.response.kvs[0] : undefined;
      round = kv?.version ?? 0;
    } else {
      round++;
      if (revision > 0) {
        await store.compact(revision);
        log.info("compacted the store", { revision });
      }
    }
    revision = seen;
  };
  const step = async (): Promise<void> => {
    try {
      await compact();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      // Compacted means that another program compacted first. Other errors are retried in the next round.
      if (error.code !== "Compacted" && !stopped) log.warn("cannot compact the store", { error: String(error) });
    }
    if (!stopped) schedule();
  };
  const schedule = (): void => {
    timer = timers.schedule(intervalMs, () => void step());
  };
  schedule();
  return {
    stop() {
      stopped = true;
      timer.cancel();
    },
  };
}

function compactionTxn(round: number, revision: number): TxnRequest {
  const key = utf8(compactRevKey);
  return {
    compare: [{ key, target: "version", op: "=", value: round }],
    success: [{ kind: "put", key, value: utf8(`${revision}`) }],
    failure: [{ kind: "range", request: { key } }],
  };
}
