import { deepStrictEqual as equal } from "node:assert/strict";
import { leases, nodes } from "../../api/resources.ts";
import { timersOf } from "../../cluster/model/mod.ts";
import { Timeline } from "../engine/observers/timeline.ts";
import { readiness, ScriptedCluster } from "../engine/run/testing.ts";
import { StoryCountdowns } from "./story_countdowns.ts";

Deno.test("the countdown to NotReady runs from the last heartbeat or a later election, while the controllers act", async () => {
  using cluster = await ScriptedCluster.start();
  const { view, time } = cluster;
  const timers = timersOf("upstream");
  await time.advance(60_000);
  for (const name of ["lost", "gone"]) {
    await cluster.put(nodes, name, readiness(name === "lost"));
    await cluster.put(leases, `kube-node-lease/${name}`, {
      spec: { renewTime: new Date(time.now() - 8_000).toISOString() },
    });
  }
  await cluster.put(nodes, "without-lease", readiness(true));
  for (const name of ["kube-controller-manager", "kube-scheduler"]) {
    await cluster.put(leases, `kube-system/${name}`, {});
  }
  const countdowns = new StoryCountdowns(
    view,
    new Timeline(view, timers, time, { systemObjects: "none" }),
    timers,
    time,
  );
  countdowns.start();
  const left = () => countdowns.running(["lost", "gone", "without-lease"]).map(({ leftMs }) => leftMs);
  const follow = (...names: string[]) =>
    countdowns.followControllers(names.map((name) => ({ name, role: "leader", pid: 1, state: "" })));
  equal([follow("controller-manager-1"), follow("controller-manager-1", "scheduler-2"), left()], [[], [], [42_000]]);
  await time.advance(timers.leaderElection.renewDeadlineMs);
  equal(left(), [32_000]);
  await time.advance(1);
  await cluster.put(leases, "kube-system/kube-scheduler", { spec: { holderIdentity: "a" } });
  equal(left(), []);
  equal(follow("controller-manager-2"), ["controller-manager-2"]);
  await time.advance(3_000);
  await cluster.put(leases, "kube-system/kube-controller-manager", { spec: { holderIdentity: "b" } });
  equal(left(), [47_000]);
});
