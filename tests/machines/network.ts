/** This module has the helpers for tests of several machines, beside those of `experiments/engine/subjects/machines.ts`. */
import assert from "node:assert/strict";
import type { ConfigMap, Node } from "../../api/gen/types.ts";
import { configMaps, nodes } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { isReady } from "../../cluster/model/ready.ts";
import { MachineNetwork } from "../../experiments/engine/subjects/machines.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { until } from "../../platform/deno/test_wait.ts";

export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

export function eventually<T>(description: string, check: () => Promise<T | false | undefined>) {
  return until(() => check().catch(() => false as const), { description, timeoutMs: 90_000, intervalMs: 100 });
}

/** A number from the environment, by which a soak test is shortened. */
export function setting(name: string, otherwise: number): number {
  return Number(Deno.env.get(name) ?? otherwise);
}

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1000;
}

export function figure(what: string, seconds: readonly number[]): void {
  const at = (percent: number) => percentile(seconds, percent)?.toFixed(2);
  const load = Deno.loadavg().map((each) => each.toFixed(1)).join(" ");
  console.log(
    `${what}: median ${at(50)} s, worst ${at(100)} s, of ${seconds.length}; load ${load}`,
  );
}

export async function makeNetwork(): Promise<MachineNetwork> {
  return await MachineNetwork.make(await Deno.makeTempDir({ prefix: "sauropod-machines-" }));
}

/** Creates ConfigMaps, one after the other, until it is stopped. */
export class Writer {
  readonly acknowledged: string[] = [];
  readonly failures: string[] = [];
  /** The longest time between two acknowledged writes. */
  longestGapMs = 0;
  #isStopped = false;
  readonly #running: Promise<void>;

  constructor(client: RestClient) {
    this.#running = this.#run(client);
  }

  async #run(client: RestClient): Promise<void> {
    for (let lastAt = performance.now(); !this.#isStopped; await new Promise((resolve) => setTimeout(resolve, 25))) {
      const name = `write-${crypto.randomUUID()}`;
      try {
        await client.create<ConfigMap>(configMaps, { metadata: { name, namespace: "default" } });
        this.acknowledged.push(name);
        this.longestGapMs = Math.max(this.longestGapMs, performance.now() - lastAt);
        lastAt = performance.now();
      } catch (error) {
        this.failures.push(String(error));
      }
    }
  }

  async untilMore(count = 10): Promise<void> {
    const wanted = this.acknowledged.length + count;
    await until(() => this.acknowledged.length >= wanted, { description: () => `writes: ${this.failures.at(-1)}` });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async assertNoneLost(client: RestClient): Promise<void> {
    await this.stop();
    const { items } = await client.list<ConfigMap>(configMaps, { namespace: "default" });
    const present = new Set(items.map(({ metadata }) => metadata?.name));
    assert.deepEqual(this.acknowledged.filter((name) => !present.has(name)), [], "acknowledged writes are lost");
  }
}

/** The cluster's Nodes by name, with the time since which each is Ready; null if it is not. */
export async function readySince(client: RestClient): Promise<Record<string, string | null>> {
  const since = (node: Node) => node.status?.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime;
  const { items } = await client.list<Node>(nodes);
  return Object.fromEntries(items.map((node) => [node.metadata?.name, isReady(node) ? String(since(node)) : null]));
}
