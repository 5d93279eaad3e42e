import assert from "node:assert/strict";
import { claimSubnet as claimAndReserve, releaseSlice } from "./slices.ts";

/** As after `up`: registered in the home, and no longer reserved. */
async function claimSlice(...args: Parameters<typeof claimAndReserve>): Promise<number> {
  using claim = await claimAndReserve(...args);
  return claim.slice;
}

/** The home is an environment variable: each test sets its own and puts the old one back. */
async function withHome(body: () => Promise<void>): Promise<void> {
  const before = Deno.env.get("SAUROPOD_HOME");
  const home = await Deno.makeTempDir({ prefix: "sauropod-slices-" });
  Deno.env.set("SAUROPOD_HOME", home);
  try {
    await body();
  } finally {
    if (before === undefined) Deno.env.delete("SAUROPOD_HOME");
    else Deno.env.set("SAUROPOD_HOME", before);
    await Deno.remove(home, { recursive: true });
  }
}

Deno.test("claimSubnet() gives every cluster its own subnet, also under concurrent claims", () =>
  withHome(async () => {
    const names = ["a", "b", "c", "d", "e"];
    const claimed = await Promise.all(names.map((name) => claimSlice(name)));
    assert.equal(new Set(claimed).size, names.length);
    assert.ok(claimed.every((slice) => slice >= 64 && slice <= 250));
  }));

Deno.test("releasing a cluster's subnet frees it for the next cluster, and ignores one that was never claimed", () =>
  withHome(async () => {
    const first = await claimSlice("a");
    await releaseSlice("a");
    await releaseSlice("never");
    assert.equal(await claimSlice("b"), first);
  }));

Deno.test("claimSubnet() skips subnets that the host already uses, and names the conflict when none is left", () =>
  withHome(async () => {
    const first = await claimSlice("a");
    await releaseSlice("a");
    const slice = await claimSlice("a", (slice) => slice <= first ? "10.0.0.0/9" : null);
    assert.ok(slice > first);
    await assert.rejects(claimSlice("b", () => "10.0.0.0/8"), /No range .* this machine uses 10\.0\.0\.0\/8/);
  }));

Deno.test("claimSubnet() reads the clusters' own files when the subnet registry is corrupt", () =>
  withHome(async () => {
    const home = Deno.env.get("SAUROPOD_HOME") ?? "";
    const counts = { controlPlanes: 1, workers: 1, hollowNodes: 0, slice: 64, port: 1 };
    const spec = { version: 1, name: "a", clusterId: "c", runtime: "hollow", timers: "fast", ...counts };
    await Deno.mkdir(`${home}/a`);
    await Deno.writeTextFile(`${home}/a/cluster.json`, JSON.stringify(spec));
    await Deno.writeTextFile(`${home}/slices.json`, '{"a": 6');
    assert.ok(await claimSlice("b") > 64);
    assert.equal(JSON.parse(await Deno.readTextFile(`${home}/slices.json`)).a, 64);
  }));

Deno.test("subnet allocation skips a subnet that a cluster in another SAUROPOD_HOME has reserved", () =>
  withHome(async () => {
    using first = await claimAndReserve("default");
    await withHome(async () => assert.notEqual(await claimSlice("default"), first.slice));
  }));
