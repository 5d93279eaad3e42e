import { deepStrictEqual as equal } from "node:assert/strict";
import { leases } from "../../../api/resources.ts";
import type { Span } from "../recording/rows.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { startLeaseTraffic } from "./lease_samples.ts";
import type { TrafficSource } from "./traffic_source.ts";

/**
 * Each character is a second. A letter renews a Lease of 3 s, `_` releases it, `!` is a fault, and `~` makes a clock wrong.
 * `?` is a renewal by `a` that the watch delivers only with the next letter.
 */
async function play(script: string, key = "default/operator", leaseDurationSeconds = 3): Promise<TrafficSource> {
  using cluster = await ScriptedCluster.start();
  const { view, time } = cluster;
  const faults = { hindrancesAtMs: new Array<number>(), wrongClocks: new Array<Span>() };
  await cluster.put(leases, key, { spec: { holderIdentity: "a", leaseDurationSeconds } });
  await time.advance(10_000);
  const source = startLeaseTraffic(
    { kind: "lease", name: "lease", namespace: "default", target: "operator", rate: 1, line: 1, timeoutMs: 1 },
    { view, clock: time, faults },
  );
  const undelivered: { holderIdentity: string; renewTime: string }[] = [];
  for (const sign of script) {
    if (sign === "!") faults.hindrancesAtMs.push(time.monotonic());
    if (sign === "~") faults.wrongClocks.push({ fromMs: time.monotonic(), toMs: Infinity });
    const renewTime = new Date(time.now()).toISOString();
    if (/[\w?]/.test(sign)) undelivered.push({ holderIdentity: sign.replace("_", "").replace("?", "a"), renewTime });
    if (/\w/.test(sign)) { for (const spec of undelivered.splice(0)) await cluster.put(leases, key, { spec }); }
    else await cluster.put(leases, key, { metadata: { labels: { at: `${time.now()}` } } });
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

async function leadersOf(script: string): Promise<string> {
  const { requests } = await (await play(script, "default/operator", 15)).finish();
  return requests.map(({ pod, error }) => error ? "-" : pod).join("");
}

Deno.test("a holder that misses its renewals cannot act, although its Lease is valid", async () => {
  equal(await leadersOf("aaa!....aa"), "aaa-----aa");
  equal(await leadersOf("aaa.....aa"), "aaa-----aa");
  equal(await leadersOf("aaa!....a.b"), "aaa-------b");
  equal(await leadersOf("aaa!..."), "aaa----");
  equal(await leadersOf("aaa!aa"), "aaaaaa");
});

Deno.test("a holder acts while only a wrong clock or the run's own watch delays its renewals", async () => {
  equal(await leadersOf("aaa~....bb"), "aaaaaaaabb");
  equal(await leadersOf("aaa~....aa"), "aaaaaaaaaa");
  equal(await leadersOf("aaa~..!.bb"), "aaaaaa--bb");
  equal(await leadersOf("aaa!????aa"), "aaaaaaaaaa");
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
