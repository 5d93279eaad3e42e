import assert from "node:assert/strict";
import { parseMetrics } from "../../platform/deno/test_metrics.ts";
import type { DiskSpace } from "../../platform/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { VolumeMetrics } from "./volume_metrics.ts";

Deno.test("VolumeMetrics skips a hung file system without calling it again, reports the others, and drops a removed pod", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("node");
  const asked: string[] = [];
  function space(path: string): Promise<DiskSpace> {
    asked.push(path);
    const found = { totalBytes: 100, freeBytes: 30, totalFiles: 10, freeFiles: 9 };
    return path === "/hung" ? new Promise(() => {}) : Promise.resolve(found);
  }
  const volumes = new VolumeMetrics({ ...platform, disk: { ...platform.disk, space } });
  for (const name of ["hung", "good"]) {
    const ready = { kind: "path", path: `/${name}`, readOnly: false } as const;
    const volume = { name, persistentVolumeClaim: { claimName: name } };
    volumes.setUp({ metadata: { uid: name, namespace: "n" } }, volume, { ready, bound: undefined, seconds: 0 });
  }
  async function scrape(): Promise<unknown> {
    await world.complete(volumes.refresh());
    return [...parseMetrics(platform.metrics.text()).get("kubelet_volume_stats_used_bytes") ?? []];
  }
  assert.deepEqual(await scrape(), [['namespace="n",persistentvolumeclaim="good"', 70]]);
  volumes.forget("good");
  assert.deepEqual(await scrape(), []);
  assert.deepEqual(asked, ["/hung", "/good"]);
});
