import { deepStrictEqual as equal } from "node:assert/strict";
import { leases } from "../../../api/resources.ts";
import type { TimelineEvent } from "../recording/rows.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { startLeaseTraffic } from "./lease_samples.ts";
import type { TrafficSource } from "./traffic_source.ts";

/** Each character is a second. A letter renews a Lease of 3 s, `_` releases it, and `!` is a fault. */
async function play(script: string, key = "default/operator"): Promise<TrafficSource> {
  using cluster = await ScriptedCluster.start();
  const { view, time } = cluster;
  const events: TimelineEvent[] = [];
  await cluster.put(leases, key, { spec: { holderIdentity: "a", leaseDurationSeconds: 3 } });
  await time.advance(10_000);
  const source = startLeaseTraffic(
    { kind: "lease", name: "lease", namespace: "default", target: "operator", rate: 1, line: 1, timeoutMs: 1 },
    { view, clock: time, events },
  );
  for (const sign of script) {
    events.push({ atMs: time.monotonic(), event: sign === "!" ? "fault" : "step", object: "", cause: "" });
    const spec = { holderIdentity: sign.replace("_", ""), renewTime: `${time.now()}` };
    await cluster.put(leases, key, /\w/.test(sign) ? { spec } : { metadata: { labels: { at: spec.renewTime } } });
    await time.advance(1_000);
  }
  await source.stop();
  return source;
}

Deno.test("a holder leads until its Lease expires, it releases it, or a fault precedes its successor", async () => {
  const leaders = {
    "a.a.": "aaaa",
    "a....a": "aaa--a",
    "a._.b": "aa--b",
    "a.!.b": "aa--b",
    "a...!b": "aaa--b",
    "aa.b!": "a--bb",
  };
  for (const [script, expected] of Object.entries(leaders)) {
    const source = await play(script);
    const { requests, isHeldByPod } = await source.finish();
    equal(requests.map(({ pod, error }) => error ? "-" : pod).join(""), expected, script);
    equal([source.count, isHeldByPod], [script.length, true]);
  }
});

Deno.test("a Lease is in trouble after a gap, an expiry, or a fault that no renewal has followed", async () => {
  const cases = [
    ["aa.", 0, false],
    ["aa..", 0, true],
    ["a!", 0, true],
    ["a!a", 0, false],
    [".a", 0, true],
    ["a..a", 0, false],
    ["a...aa", 4, true],
    ["a...aa", 5, false],
  ] as const;
  for (const [script, second, isTrouble] of cases) {
    equal((await play(script)).troubleSince(10_000 + second * 1_000), isTrouble ? "no leader" : null, script);
  }
  equal((await play(".")).troubleSince(0), "nobody renews it");
  for (const key of ["other/operator", "default/other"]) {
    equal((await play("a", key)).troubleSince(0), "there is no such Lease");
  }
});
