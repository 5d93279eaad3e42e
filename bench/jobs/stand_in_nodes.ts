/** Nodes without kubelets, as `sauropod bench` has them. Their own work is done by the benchmark's process, and is not counted. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { nodes, pods } from "../../api/resources.ts";
import { createInformer, type RestClient } from "../../client/mod.ts";
import { SimulatedNodes } from "../../experiments/bench/live/simulated_nodes.ts";
import { Semaphore } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { inParallel } from "../workers.ts";

const capacity = { cpu: "32", memory: "256Gi", pods: "110" };

export interface StandInNodes extends Disposable {
  /** @throws the first error with which a status could not be written */
  check(): void;
}

/** Each bound pod gets the two statuses that a Job needs to see: running, and after `runMs` succeeded. */
export async function startStandInNodes(
  { count, runMs }: { readonly count: number; readonly runMs: number },
  client: RestClient,
  platform: Platform,
): Promise<StandInNodes> {
  const status = { capacity, allocatable: capacity, conditions: [{ type: "Ready", status: "True" }] };
  await inParallel(count, 8, (i) => client.create<Node>(nodes, { metadata: { name: `node-${i}` }, status }));
  const writers = new Semaphore(32);
  const simulated = new SimulatedNodes(client, platform.clock);
  async function play(pod: Readonly<Pod>): Promise<void> {
    await writers.run(() => simulated.sync(pod));
    await platform.timers.sleep(runMs);
    await writers.run(() => simulated.succeed(pod));
  }
  const errors: unknown[] = [];
  const bound = createInformer<Pod>(client, pods, { fieldSelector: "spec.nodeName!=" }, platform);
  bound.subscribe({ added: (pod) => void play(pod).catch((error) => errors.push(error)) });
  bound.start();
  await bound.synced;
  return {
    check() {
      if (errors.length > 0) throw errors[0];
    },
    [Symbol.dispose]: () => bound.stop(),
  };
}
