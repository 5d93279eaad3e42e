/** Finds missed wake-ups: a fresh process looks at every object, so at rest it must find nothing to do. */
import { getPath } from "../../api/json_value.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { SimCluster } from "../../cluster/sim/mod.ts";
import { historyOf } from "./cluster_checks.ts";

const restartedKinds: readonly string[] = ["controller-manager", "scheduler"];
/** So long without a change is rest. */
const quietMs = 3_000;
const maxWaits = 20;

/** Returns the key of each change so far, except for Events, Leases and the heartbeats in a Node's status. */
async function changesOf(cluster: SimCluster): Promise<string[]> {
  const nodes = new Map<string, string>();
  return (await historyOf(cluster)).flatMap(({ type, kv }) => {
    const key = fromUtf8(kv.key);
    if (!key.startsWith("/registry/") || /^\/registry\/(events|leases|masterleases)\//.test(key)) return [];
    if (type !== "put" || !key.startsWith("/registry/minions/")) return key;
    const node = JSON.parse(fromUtf8(kv.value), (name, value) => name === "lastHeartbeatTime" ? undefined : value);
    const essence = JSON.stringify([getPath(node, "metadata", "labels"), node.spec, node.status]);
    if (nodes.get(key) === essence) return [];
    nodes.set(key, essence);
    return key;
  });
}

/** Waits for rest, restarts all controller managers and schedulers, and says what the new leaders have changed. */
export async function checkRestart(cluster: SimCluster): Promise<string[]> {
  let before = await changesOf(cluster);
  for (let waits = 0;; waits++) {
    await cluster.clock.advance(quietMs);
    const now = await changesOf(cluster);
    if (now.length === before.length) break;
    if (waits === maxWaits) return [`${now.at(-1)} never comes to rest`];
    before = now;
  }
  const restarted = cluster.machines.filter(({ kind, running }) => restartedKinds.includes(kind) && running);
  for (const { name } of restarted) await cluster.chaos.kill(name);
  for (const { name } of restarted) await cluster.chaos.restart(name);
  const isLed = (kind: string) => cluster.machines.some((each) => each.kind === kind && each.leads);
  await cluster.until(() => restartedKinds.every(isLed), { within: "60s" });
  await cluster.clock.advance(quietMs);
  return [...new Set((await changesOf(cluster)).slice(before.length))]
    .map((key) => `a wake-up was missed, since a restart at rest changes ${key}`);
}
