import assert from "node:assert/strict";
import { ClockFaults } from "../../platform/faults/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import { FaultFeed } from "../host/faults/feed.ts";
import { encodeControlMessage } from "../host/supervisor/control.ts";
import { heartbeatMs } from "../host/supervisor/watchdog.ts";
import { parseObjectOrEmpty } from "../system/json.ts";
import { listenForFaults } from "./_faults.ts";

Deno.test("a component with an injected slow-clock fault still sends heartbeats to the supervisor on time", async () => {
  const world = createWorld({ seed: 1 });
  const real = world.host("machine").platform;
  let heartbeats = 0;
  await world.complete(real.network.frames.listen(`unix:${clusterPaths.control}`, {}, (connection) => {
    connection.onFrame = (frame) => void (heartbeats += Number(parseObjectOrEmpty(frame).op === "heartbeat"));
  }));
  const clock = new ClockFaults(real);
  clock.set({ offsetMs: 0, drift: -0.95 });
  const platform = { ...real, clock: clock.clock, timers: clock.timers };
  listenForFaults("store-0", new FaultFeed(), { platform, clock });
  await world.run(10 * heartbeatMs);
  assert.ok(heartbeats >= 10, `${heartbeats} heartbeats`);
});

Deno.test("a component that the supervisor has pinged sends heartbeats only on request, and reports on that connection", async () => {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("machine");
  const received: unknown[] = [];
  let connections = 0;
  let ping = () => {};
  await world.complete(platform.network.frames.listen(`unix:${clusterPaths.control}`, {}, (connection) => {
    connections++;
    connection.onFrame = (frame) => void received.push(parseObjectOrEmpty(frame).op);
    ping = () => connection.send(encodeControlMessage({ op: "ping" }));
  }));
  const report = listenForFaults("store-0", new FaultFeed(), { platform, clock: new ClockFaults(platform) });
  await world.run(100);
  ping();
  await world.run(10 * heartbeatMs);
  report({ op: "report", name: "store-0", pid: 1, ready: true, role: "leader", detail: "" });
  ping();
  await world.run(20 * heartbeatMs);
  assert.deepEqual([connections, received], [1, ["listen", "heartbeat", "heartbeat", "report", "heartbeat"]]);
});
