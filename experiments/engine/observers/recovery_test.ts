import { deepStrictEqual as equal } from "node:assert/strict";
import { errorMessage } from "../../../base/errors.ts";
import { VirtualTime } from "../../../client/testing.ts";
import type { FaultableCluster } from "../../../cluster/host/faults/mod.ts";
import { recoveryMaxMs } from "../clients/limits.ts";
import { awaitRecovery } from "./recovery.ts";

Deno.test("a cluster has recovered when all components are ready, and its store, if it has one, has a leader", async () => {
  const component = (kind: string, role = "", state = "ready") => ({ name: kind, kind, role, state });
  const notBack = `Not back within ${recoveryMaxMs / 1_000} s`;
  const cases = [
    [[component("scheduler", "leader"), component("store", "leader")], "store"],
    [[component("scheduler")], undefined],
    [[component("scheduler", "leader"), component("store")], `${notBack}: no leader`],
    [[component("scheduler", "", "starting"), component("store", "leader")], `${notBack}: scheduler`],
  ] as const;
  for (const [instances, expected] of cases) {
    const time = new VirtualTime();
    const cluster = { instances, states: async () => instances } as unknown as FaultableCluster;
    const outcome = awaitRecovery(cluster, { clock: time, timers: time }).then((leader) => leader?.name, errorMessage);
    await time.advance(recoveryMaxMs + 100);
    equal(await outcome, expected);
  }
});
