import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import type { ComponentStatus } from "../host/supervisor/mod.ts";
import { instancesOfKind } from "../model/mod.ts";
import { componentOf, FakeCluster, operationTest } from "../operations/testing.ts";
import { FakeProcesses } from "../testing.ts";
import type { EntryContext } from "./_entry.ts";
import { mirrorPodSource } from "./_system_pods.ts";

function sourceOf({ spec, platform }: FakeCluster): ReturnType<typeof mirrorPodSource> {
  const instance = must(instancesOfKind(spec, "kubelet")[0], "there is a worker");
  // No other part of the context is read.
  return mirrorPodSource({ currentSpec: () => spec, instance, platform, dataDirectory: "/a" } as EntryContext);
}

operationTest(
  "a mirror pod shows its process's age, problem and last exit code",
  { kindName: "k" },
  async (cluster) => {
    using _processes = new FakeProcesses();
    const source = sourceOf(cluster);
    assert.equal(source.list(), source.list());
    await assert.rejects(source.states(), /does not answer/);
    await cluster.startSupervisor();
    const cases: [Partial<ComponentStatus>, object][] = [
      [{ pid: null }, { process: null, problem: "the process is not running" }],
      [{ state: "paused" }, { problem: "the process is paused" }],
      [{ state: "starting", detail: "replaying" }, { problem: "the process is starting: replaying" }],
      [{ role: "no leader" }, { problem: "the member knows no leader" }],
      [{ lastExit: { atMs: 1, signal: "SIGKILL" } }, { problem: null, lastExit: { code: 137 } }],
      [{ lastExit: { atMs: 1, signal: null, code: 3 } }, { lastExit: { code: 3 } }],
    ];
    for (const [fields, expected] of cases) {
      cluster.setComponents(componentOf("store-0", { pid: 7, ...fields }), componentOf("elsewhere"));
      const states = await source.states();
      assert.deepEqual([...states.keys()], ["store-0"]);
      assert.partialDeepStrictEqual(states.get("store-0"), expected);
    }
    assert.deepEqual((await source.states()).get("store-0")?.process, {
      id: "7-1",
      startedAtMs: cluster.platform.clock.now() - 60_000,
    });
  },
);

operationTest(
  "a mirror pod of an all-in-one cluster shows its own lines of the common log",
  { kindName: "k", allInOne: true },
  async (cluster) => {
    const logs = sourceOf(cluster).list().map(({ log }) => log);
    assert.partialDeepStrictEqual(logs, [{ path: "/a/logs/all-in-one.log", components: ["store-0", "all-in-one"] }]);
  },
);
