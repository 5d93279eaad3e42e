import { deepStrictEqual as equal } from "node:assert/strict";
import { ScriptedCluster } from "../run/testing.ts";
import { Replica } from "./replica.ts";

/** @param exitsOn the signals that end the process, which otherwise crashes after `lifeMs` */
function replicaOf(time: ScriptedCluster["time"], exitsOn: readonly string[], lifeMs: number): Replica {
  const link = { cut() {}, heal() {}, disconnect() {} };
  function spawn() {
    const { promise: ended, resolve } = Promise.withResolvers<number>();
    time.schedule(lifeMs, () => resolve(1));
    return { ended, signal: (signal: string) => void (exitsOn.includes(signal) && resolve(137)) };
  }
  return new Replica({ name: "controller-0", link, time: { clock: time, timers: time }, spawn });
}

Deno.test("a replica that exits is restarted at once, and then after a kubelet's back-off", async () => {
  using cluster = await ScriptedCluster.start();
  const { time } = cluster;
  await using replica = replicaOf(time, ["SIGKILL"], 1_000);
  const zeroMs = time.monotonic();
  replica.start();
  for (let second = 0; second < 40; second++) await time.advance(1_000);
  equal(replica.changes.flatMap(({ atMs, exit }) => exit ? [] : (atMs - zeroMs) / 1_000), [0, 1, 12, 33]);
});

Deno.test("a replica that ignores SIGTERM is killed after its grace period, and stays down", async () => {
  using cluster = await ScriptedCluster.start();
  const { time } = cluster;
  await using replica = replicaOf(time, ["SIGKILL"], 1_000_000);
  const zeroMs = time.monotonic();
  replica.start();
  const stopping = replica.stop(5_000);
  for (let second = 0; second < 20; second++) await time.advance(1_000);
  await stopping;
  equal(replica.changes.slice(1), [{ atMs: zeroMs + 5_000, exit: { code: 137, isByFault: true } }]);
});
