/** What tests of several machines share, beside the machines of `experiments/machines.ts`. */
import assert from "node:assert/strict";
import type { ConfigMap, Node } from "../../api/gen/types.ts";
import { configMaps, nodes } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { isReady } from "../../cluster/model/ready.ts";
import { Network } from "../../experiments/machines.ts";
import { until } from "../../platform/deno/test_wait.ts";

export async function makeNetwork(): Promise<Network> {
  return await Network.make(await Deno.makeTempDir({ prefix: "sauropod-machines-" }));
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
