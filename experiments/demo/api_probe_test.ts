import { deepStrictEqual as equal } from "node:assert/strict";
import { ScriptedCluster } from "../engine/run/testing.ts";
import { ApiProbe } from "./api_probe.ts";

Deno.test("the probe creates its object, and an old request that times out does not outdate a newer success", async () => {
  using cluster = await ScriptedCluster.start();
  const { time, api: { client } } = cluster;
  using probe = new ApiProbe(cluster.subject);
  const startMs = time.monotonic();
  probe.start();
  await time.advance(500);
  const { update } = client;
  client.update = () => new Promise(() => {});
  await time.advance(1_000);
  client.update = update;
  await time.advance(1_000);
  probe[Symbol.dispose]();
  await time.advance(1_000);
  equal(probe.log.rows.map(({ dueMs, latencyMs, error }) => [dueMs - startMs, latencyMs, error]), [
    [0, 0, ""],
    [2_000, 0, ""],
    [1_000, 2_000, "timeout"],
  ]);
  equal(probe.last, { sentAtMs: startMs + 2_000, isOk: true });
});
