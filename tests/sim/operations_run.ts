/** Restarts, scaling, a join and a rolling upgrade of a simulated cluster, in a seeded order, while a client writes. */
import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import { configMaps, nodes, pods } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { errorMessage } from "../../base/errors.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { type SimCluster, type SimOptions, startSimCluster } from "../../cluster/sim/mod.ts";
import { pick } from "../kit/random.ts";
import { checkCaches } from "./cluster_checks.ts";
import { ClusterFailure } from "./cluster_run.ts";
import { deployment, podsOf } from "./cluster_story.ts";
import { checkRestart } from "./restart_check.ts";

const writePeriodMs = 100;

function namesOf(cluster: SimCluster, kind: string): string[] {
  return cluster.machines.filter((machine) => machine.kind === kind).map(({ name }) => name);
}

async function crash(cluster: SimCluster, random: Prng): Promise<void> {
  const { machines } = cluster;
  const victim = pick(random, machines);
  const { starts } = victim;
  await cluster.chaos.crash(victim.name);
  equal(victim.running, false);
  await cluster.until(() => victim.ready, { within: "10s" });
  equal(victim.starts, starts + 1, `the supervisor restarts ${victim.name} once`);
}

async function scaleWorkers(cluster: SimCluster): Promise<void> {
  const own = () => namesOf(cluster, "worker").filter((name) => name.startsWith("worker-"));
  const workers = own().length === 1 ? 2 : 1;
  await cluster.scale({ workers });
  equal(own().length, workers);
  const listed = (await cluster.client.list<Node>(nodes)).items.map(({ metadata }) => metadata?.name);
  deepEqual(listed.toSorted(), namesOf(cluster, "worker").toSorted());
  for (const { spec } of await podsOf(cluster)) {
    ok(listed.includes(spec?.nodeName ?? listed[0]), "no pod is left behind");
  }
}

async function scaleControlPlanes(cluster: SimCluster): Promise<void> {
  const controlPlanes = namesOf(cluster, "apiserver").length === 1 ? 3 : 1;
  await cluster.scale({ controlPlanes });
  for (const kind of ["store", "apiserver", "scheduler"]) equal(namesOf(cluster, kind).length, controlPlanes, kind);
  let voters: string[] = [];
  await cluster.until(async () => {
    const members = await must(cluster.members()[0], "a member runs").store.membership.list();
    voters = members.filter(({ isLearner }) => !isLearner).map(({ id }) => id);
    return true;
  });
  deepEqual(voters.toSorted(), namesOf(cluster, "store").toSorted());
}

async function join(cluster: SimCluster): Promise<void> {
  await cluster.join("far");
  const spec = { nodeSelector: { "kubernetes.io/hostname": "far" }, containers: [{ name: "main", image: "pause" }] };
  await cluster.client.create<Pod>(pods, { metadata: { name: "far", namespace: "default" }, spec });
  await cluster.ready("pod/far");
  const { status } = await cluster.client.get<Pod>(pods, "far", "default");
  ok(status?.podIP?.startsWith("10.244.237."), `${status?.podIP} is in the first range for machines that join`);
}

async function upgrade(cluster: SimCluster): Promise<void> {
  const uids = async () => (await podsOf(cluster)).map(({ metadata }) => metadata?.uid);
  const before = await uids();
  const starts = cluster.machines.map(({ starts }) => starts + 1);
  let isDone = false;
  let mostDown = 0;
  await Promise.all([
    cluster.upgrade().finally(() => isDone = true),
    cluster.until(() => {
      mostDown = Math.max(mostDown, cluster.machines.filter(({ ready }) => !ready).length);
      return isDone;
    }, { within: "10m" }),
  ]);
  deepEqual(cluster.machines.map(({ starts }) => starts), starts, "every process is replaced once");
  ok(mostDown <= 1, `${mostDown} processes were down at once`);
  deepEqual(await uids(), before, "the pods go on");
}

/** Creates ConfigMaps until `signal` aborts. @returns the names of those that were acknowledged */
async function keepWriting(cluster: SimCluster, signal: AbortSignal): Promise<string[]> {
  const acknowledged: string[] = [];
  for (let i = 0; !signal.aborted; i++) {
    const metadata = { name: `write-${i}`, namespace: "default" };
    await cluster.client.create(configMaps, { metadata }).then(() => acknowledged.push(metadata.name), () => {});
    await cluster.clock.advance(writePeriodMs);
  }
  return acknowledged;
}

export interface OperationsReport {
  readonly seed: number;
  readonly order: readonly string[];
  readonly writes: number;
  readonly traceHash: string;
}

/** @throws ClusterFailure */
export async function runOperationsSeed(
  seed: number,
  options: Pick<SimOptions, "onLog"> = {},
): Promise<OperationsReport> {
  const random = prng(seed).fork();
  const left = [crash, scaleWorkers, scaleWorkers, scaleControlPlanes, scaleControlPlanes, join, upgrade];
  const order: string[] = [];
  await using cluster = await startSimCluster({ seed, controlPlanes: 1 + 2 * random.int(2), workers: 2, ...options });
  await cluster.apply(deployment("web", 3));
  await cluster.ready("deploy/web");
  const done = new AbortController();
  const writing = keepWriting(cluster, done.signal);
  try {
    while (left.length > 0) {
      const operation = must(left.splice(random.int(left.length), 1)[0], "one is left");
      order.push(operation.name);
      options.onLog?.(`-- ${cluster.clock.nowMs.toFixed(0)} ms: ${operation.name}\n`);
      await operation(cluster, random);
      await cluster.until(async () => (await podsOf(cluster)).every(({ status }) => status?.phase === "Running"));
      await cluster.ready("deploy/web");
    }
    done.abort();
    const acknowledged = await writing;
    const stored = (await cluster.client.list(configMaps, { namespace: "default" })).items.map((it) =>
      it.metadata?.name
    );
    ok(acknowledged.length > 0, "no write was acknowledged");
    deepEqual(acknowledged.filter((name) => !stored.includes(name)), [], "acknowledged writes are kept");
    deepEqual(await checkRestart(cluster), []);
    deepEqual(await checkCaches(cluster), []);
    return { seed, order, writes: acknowledged.length, traceHash: cluster.traceHash() };
  } catch (cause) {
    done.abort();
    await writing;
    throw new ClusterFailure(seed, `after ${order.join(", ")}: ${errorMessage(cause)}`, {
      cause,
      flags: " --operations",
    });
  }
}
