import { deepStrictEqual as equal } from "node:assert/strict";
import { pods } from "../../../api/resources.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { awaitBarePods } from "./installation.ts";

Deno.test("a run waits for a bare pod until it is ready, has ended, or stays without a node in a simulation", async () => {
  const scheduled = (status: string) => ({
    status: { conditions: [{ type: "PodScheduled", status, message: "why" }] },
  });
  const cases = [
    [readiness(true), null, "0 ms: ok", 0],
    [{ status: { phase: "Failed" } }, null, "0 ms: ok", 0],
    [scheduled("False"), null, "10000 ms: ok", 0],
    [scheduled("True"), null, "not ended", 3],
    [scheduled("False"), () => {}, "not ended", 3],
  ] as const;
  for (const [fields, dial, outcome, reports] of cases) {
    using cluster = await ScriptedCluster.start();
    await cluster.put(pods, "a", fields);
    const names = ["absent", "a"].map((name) => ({ resource: "pods", namespace: "default", name } as const));
    const waiting: string[] = [];
    const subject = Object.assign(cluster.subject, { dial });
    const work = awaitBarePods(names, {
      subject,
      signal: new AbortController().signal,
      onWaiting: (what) => waiting.push(what),
    });
    equal([await cluster.outcomeOf(work, 12_500), waiting], [outcome, Array(reports).fill("pod/a: why")]);
  }
});
