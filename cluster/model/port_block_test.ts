import assert from "node:assert/strict";
import { parseSpec } from "../directory/spec_file.ts";
import { specText } from "../testing.ts";
import { maxStoreNumber } from "./addresses.ts";
import { maxControlPlanes, maxWorkers } from "./limits.ts";
import { portBlockSize } from "./port_block.ts";
import { instancesOf } from "./topology.ts";

const firstPort = 10_000;

Deno.test("the largest cluster confined to 127.0.0.1 gives each listener a unique port within the cluster's port range", () => {
  const numbers = Array.from({ length: maxStoreNumber + 1 }, (_, i) => i);
  const largest = { controlPlanes: maxControlPlanes, workers: maxWorkers, hollowNodes: 1, cloud: { name: "local" } };
  const text = specText("x", { ...largest, storeMembers: { numbers, next: numbers.length }, version: 3, firstPort });
  const urls = instancesOf(parseSpec(text, "x")).flatMap(({ kind, address, metricsUrl }) => {
    const own = [kind === "balancer" ? "" : address, metricsUrl ?? ""].filter((url) => url.startsWith("http"));
    return [...new Set(own.map((url) => new URL(url).origin))].map((origin) => new URL(origin));
  });
  assert.ok(urls.length > 900);
  assert.equal(new Set(urls.map(({ port }) => port)).size, urls.length);
  const isInBlock = (port: number) => port > firstPort && port < firstPort + portBlockSize;
  assert.deepEqual(urls.filter(({ hostname, port }) => hostname !== "127.0.0.1" || !isInBlock(Number(port))), []);
});

Deno.test("parseSpec() accepts a port range only in cluster.json format version 3, which earlier releases reject", () => {
  for (const fields of [{ firstPort }, { version: 3 }, { version: 3, firstPort: 65_000 }] as const) {
    assert.throws(() => parseSpec(specText("x", fields), "x"), /not a cluster of this version|firstPort must be/);
  }
});
