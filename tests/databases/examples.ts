/** The examples of docs/databases.md, with what their reports must show, and how each database lists its own writes. */
import type { RunResult } from "../../experiments/engine/analysis/run_result.ts";
import { cloudNativePg, type Preparation } from "./cloudnative_pg.ts";

export interface Example {
  readonly file: string;
  /** An `exec` step that prints `CLIENT ID` for every write, with the database's own tool. */
  readonly listing?: { readonly exec: string; readonly command: string };
  /** The object that must be ready before the listing, if `wait` cannot take that of its `exec`. */
  readonly listed?: string;
  /** @param runs those of one seed, in the order of the variants @returns each claim, with whether it holds */
  claims(runs: readonly RunResult[], latencyOf: (run: RunResult) => LatencyShift): Readonly<Record<string, boolean>>;
  readonly preparation?: Preparation;
  /** Whether the unsafe variant has lost data or read a stale value. That depends on chance, so it need only hold for most seeds. */
  showsLoss?(runs: readonly RunResult[]): boolean;
}

/** The median latency of the writes before the first fault, and during it. */
export interface LatencyShift {
  readonly beforeMs: number;
  readonly duringMs: number;
}

/** Returns NaN if it is unknown, with which no comparison holds. */
export function lostIn(run: RunResult | undefined): number {
  return run?.traffic.reduce((sum, { lost }) => sum + (lost ?? NaN), 0) ?? NaN;
}

function faultsIn(run: RunResult | undefined): number {
  return run?.steps.filter(({ kind }) => kind === "fault").length ?? 0;
}

const psql = "psql -h localhost -U postgres -At -F ' ' -c";
const postgresListing = { exec: "service/pg", command: `${psql} "select 'writer', n from writes"` };
const etcdListing = { exec: "pod/etcd-2", command: "etcdctl get --prefix --keys-only w/ | sed -n 's|^w/|writer |p'" };
const roundTripMs = 150;

/** Describes a file whose first variant is safe against a loss of power, and whose second is not. */
function powerLossPair(file: string, listing: NonNullable<Example["listing"]>): Example {
  return {
    file,
    listing,
    claims: ([safe]) => ({
      "the power is lost at least three times": faultsIn(safe) >= 3,
      "the safe variant passes": lostIn(safe) === 0 && safe?.problems.length === 0,
    }),
    showsLoss: ([, unsafe]) => lostIn(unsafe) > 0,
  };
}

export const examples: Readonly<Record<string, Example>> = {
  sentinel: {
    file: "sentinel/partition.yaml",
    listing: {
      exec: "found/primary",
      command: 'for key in $(redis-cli keys "*"); do redis-cli smembers $key | sed "s/^/$key /"; done',
    },
    listed: "statefulset/redis",
    claims: ([plain, guarded]) => ({
      "writes are lost": lostIn(plain) > 0,
      "two primaries write": (plain?.twoWriters?.length ?? 0) > 0,
      "fewer are lost with min-replicas-to-write": lostIn(guarded) < lostIn(plain),
    }),
  },
  patroni: {
    file: "patroni/partition.yaml",
    listing: { exec: "service/pg", command: `${psql} 'select client, n from writes'` },
    claims: ([asynchronous, strict]) => ({
      "writes are lost": lostIn(asynchronous) > 0,
      "none is lost with synchronous_mode_strict": lostIn(strict) === 0,
    }),
  },
  postgres: {
    file: "postgres/power-loss.yaml",
    listing: postgresListing,
    claims: ([synced, unsynced]) => ({
      "none is lost with fsync": lostIn(synced) === 0,
      "without fsync, writes are lost or the database does not recover": lostIn(unsynced) > 0 ||
        /wait statefulset\/pg/.test(unsynced?.stoppedBy ?? ""),
    }),
  },
  "postgres-commit": powerLossPair("postgres/asynchronous-commit.yaml", postgresListing),
  sqlite: {
    ...powerLossPair("sqlite/power-loss.yaml", {
      exec: "service/sqlite",
      command: `sqlite3 -cmd '.timeout 10000' /data/db "select 'writer ' || n from writes"`,
    }),
    showsLoss: ([, unsafe]) =>
      lostIn(unsafe) > 0 ||
      (unsafe?.logs ?? []).some(({ lines }) => lines.some(({ text }) => /Error: .*is malformed/.test(text))),
  },
  mongodb: powerLossPair("mongodb/power-loss.yaml", {
    exec: "service/mongo",
    command:
      `python3 -c 'import pymongo\nfor row in pymongo.MongoClient().test.writes.find(): print("writer", row["_id"])'`,
  }),
  galera: powerLossPair("galera/power-loss.yaml", {
    exec: "service/galera",
    command:
      `mariadb -h 127.0.0.1 -u writer app -Nse "set wsrep_sync_wait = 1; select concat('writer ', n) from writes"`,
  }),
  etcd: {
    file: "etcd/zones.yaml",
    listing: etcdListing,
    claims([zone, delayed], latencyOf) {
      const { beforeMs, duringMs } = delayed === undefined ? { beforeMs: NaN, duringMs: NaN } : latencyOf(delayed);
      // A write takes one round trip from the leader's zone, and more through a follower or to another zone's member.
      const roundTrips = (duringMs - beforeMs) / roundTripMs;
      return {
        "none is lost": [zone, delayed].every((run) => lostIn(run) === 0),
        "the delay costs one to three round trips": roundTrips > 0.9 && roundTrips < 3.3,
      };
    },
  },
  "etcd-reads": {
    file: "etcd/reads.yaml",
    claims: ([safe]) => ({
      "the nemesis strikes at least three times": faultsIn(safe) >= 3,
      "linearizable reads pass": safe?.linearizable === true,
    }),
    showsLoss: ([, unsafe]) => unsafe?.linearizable === false,
  },
  "cloudnative-pg": {
    file: "cloudnative-pg/partition.yaml",
    preparation: cloudNativePg,
    listing: { exec: "service/pg-rw", command: "psql -d app -At -F ' ' -c 'select client, n from writes'" },
    claims: ([, synchronous]) => ({ "none is lost with synchronous replication": lostIn(synchronous) === 0 }),
    showsLoss: ([asynchronous]) => lostIn(asynchronous) > 0,
  },
  "etcd-disk": {
    file: "etcd/stalled-disk.yaml",
    listing: etcdListing,
    claims: ([run]) => ({
      "none is lost": lostIn(run) === 0,
      "the writes carry on": (run?.traffic[0]?.gapMs ?? NaN) < 15_000,
    }),
  },
  wrk: {
    file: "wrk/rollout.yaml",
    claims([run]) {
      const output = run?.logs.find(({ source }) => source === "wrk")?.lines.map(({ text }) => text).join("\n") ?? "";
      const hasErrors = /Socket errors|Non-2xx/.test(output);
      return {
        "the report has wrk's summary": /\d+ requests in/.test(output),
        "the run fails exactly if wrk counted errors": run?.problems.length === (hasErrors ? 1 : 0),
      };
    },
  },
};
