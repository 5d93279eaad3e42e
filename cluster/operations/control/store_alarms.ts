/** Reads the alarms of a cluster's store, for `start`, `status` and `doctor`. */
import { raceTimeout } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Alarm, Store, StoreStatus } from "../../../store/mod.ts";
import { externalStorePki } from "../../host/store/mod.ts";
import { withSocketPath } from "../../host/supervisor/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { type ClusterSpec, type ExternalStore, instancesOfKind } from "../../model/mod.ts";
import { tryRead } from "../../system/mod.ts";

export interface StoreProblem {
  readonly kind: Alarm["kind"];
  readonly cause: string;
  readonly cure: string;
}

const responseMs = 2_000;

/** Explains the alarms of a running store. It returns none if no member answers, which other checks report. */
export async function storeAlarmProblems(spec: ClusterSpec, platform: Platform): Promise<StoreProblem[]> {
  async function ask(store: Store): Promise<StoreProblem[] | null> {
    const problems = store.alarm({ action: "list" })
      .then(async (alarms) => alarms.length === 0 ? [] : describeAlarms(spec, alarms, await store.status()))
      .catch(() => null);
    return await raceTimeout(platform.timers, responseMs, problems, () => null).finally(() => store.close());
  }
  if (spec.store !== undefined) return await ask(await connectExternal(spec.name, spec.store, platform)) ?? [];
  const sockets = instancesOfKind(spec, "store").map(({ address }) => address.replace(/^unix:/, ""));
  if (sockets.length === 0) return [];
  // Imported lazily, because most commands do not need the store's client.
  const { connectStore } = await import("../../../store/mod.ts");
  for (const socket of sockets) {
    const found = await withSocketPath(
      spec.name,
      socket,
      (path) => ask(connectStore({ endpoints: [`unix:${path}`], only: true }, platform)),
    );
    if (found !== null) return found;
  }
  return [];
}

async function connectExternal(name: string, { endpoints, tls }: ExternalStore, platform: Platform): Promise<Store> {
  const [{ connectEtcd }, { http2 }] = await Promise.all([
    import("../../../store/etcd/mod.ts"),
    import("../../../platform/deno/mod.ts"),
  ]);
  const identity = Object.entries(externalStorePki).flatMap(([field, file]) => {
    const pem = tryRead(`${dataDirectory(name)}/${clusterPaths.pki}/${file}`);
    return pem === null ? [] : [[field, pem]];
  });
  return connectEtcd({ endpoints, ...tls && { tls: Object.fromEntries(identity) } }, {
    ...platform,
    dialHttp2: http2.dial,
  });
}

/** @param size is absent for a stopped store */
export function describeAlarms(
  { name, store }: ClusterSpec,
  alarms: readonly Alarm[],
  size?: Pick<StoreStatus, "databaseBytes" | "quotaBytes">,
): StoreProblem[] {
  const membersWith = (kind: Alarm["kind"]) =>
    alarms.filter((each) => each.kind === kind).map(({ memberId }) => memberId || "an unknown member").join(", ");
  const problems: StoreProblem[] = [];
  if (membersWith("Corrupt") !== "") {
    problems.push({
      kind: "Corrupt",
      cause: `The store has the Corrupt alarm and serves no requests: the data of ${membersWith("Corrupt")} differs`,
      cure: store !== undefined
        ? "repair that etcd member, and run etcdctl alarm disarm"
        : `deno task cluster stop --name ${name}, then recover --name ${name} --from MEMBER, with an intact member`,
    });
  }
  if (membersWith("NoSpace") !== "") {
    const mebibytes = (bytes: number) => `${(bytes / 1024 ** 2).toFixed(1)} MiB`;
    const usage = size?.quotaBytes == null
      ? ""
      : `: it holds ${mebibytes(size.databaseBytes)}, and its quota is ${mebibytes(size.quotaBytes)}`;
    problems.push({
      kind: "NoSpace",
      cause: `The store has the NoSpace alarm (${membersWith("NoSpace")}) and takes only deletions${usage}`,
      cure: store !== undefined
        ? "delete objects, and run etcdctl compact, defrag and alarm disarm"
        : "if it is over its quota, delete large objects; otherwise free that member's disk. The alarm then ends by itself",
    });
  }
  return problems;
}
