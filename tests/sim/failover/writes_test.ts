import assert from "node:assert/strict";
import { createWorld } from "../../../platform/sim/mod.ts";
import { ControlPlane } from "./control_plane.ts";
import { type CounterClient, counterOfValue, etcdCounterPrefix } from "./counter_clients.ts";
import { judgeWrites } from "./writes.ts";

Deno.test("the judge of writes fails a cluster that answers reads, and never a write", async () => {
  const plane = new ControlPlane(createWorld({ seed: 1, dialTimeoutMs: 1_000 }), () => {}, { tickMs: 200 });
  await plane.start(0);
  const client: CounterClient = async (_, { kind }) => ({ kind: kind === "read" ? "missing" : "unknown" });
  const callers = [{ client, timers: plane.world.host("operator").platform.timers }];
  await assert.rejects(judgeWrites(plane, callers, etcdCounterPrefix, counterOfValue), /a client has not finished/);
});
