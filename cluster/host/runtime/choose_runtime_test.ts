import assert from "node:assert/strict";
import { chooseRuntime, detectIsolationSupport, type HostInspector } from "./choose_runtime.ts";

function machine(files: Readonly<Record<string, string>> = {}, over: Partial<HostInspector> = {}): HostInspector {
  const all: Record<string, string> = {
    "/proc/self/status": "Name:\tdeno\nCapEff:\t000001ffffffffff\n",
    "/proc/filesystems": "nodev\tproc\n\text4\n",
    ...files,
  };
  return {
    os: "linux",
    read: (path) => Promise.resolve(all[path] ?? null),
    tryHost: () => Promise.resolve({ obstacle: null, hasNftables: true }),
    ...over,
  };
}

Deno.test("detectIsolationSupport() decides container support by a trial run, even if the overlay module is not loaded", async () => {
  const free = { obstacles: [], isRootless: false, hasNftables: true };
  assert.deepEqual(await detectIsolationSupport(machine()), free);
  const ordinary = { "/proc/self/status": "CapEff:\t0000000000000000\n" };
  assert.deepEqual(await detectIsolationSupport(machine(ordinary)), { ...free, isRootless: true });
  const tryHost = (isRootless: boolean) => Promise.resolve({ obstacle: `rootless: ${isRootless}`, hasNftables: false });
  assert.deepEqual((await detectIsolationSupport(machine(ordinary, { tryHost }))).obstacles, ["rootless: true"]);
  assert.match((await detectIsolationSupport(machine({}, { os: "darwin" }))).obstacles.join(), /darwin/);
});

Deno.test("an explicit pod runtime is used as given; `auto` picks $SAUROPOD_RUNTIME, else the best one that works on the host", async () => {
  const before = Deno.env.get("SAUROPOD_RUNTIME");
  try {
    Deno.env.set("SAUROPOD_RUNTIME", "process");
    assert.equal((await chooseRuntime("hollow", machine())).runtime, "hollow");
    assert.equal((await chooseRuntime("container", machine())).runtime, "container");
    assert.equal((await chooseRuntime("auto", machine())).runtime, "process");
    Deno.env.set("SAUROPOD_RUNTIME", "docker");
    await assert.rejects(chooseRuntime("auto"), /Invalid SAUROPOD_RUNTIME "docker": use/);
    Deno.env.set("SAUROPOD_RUNTIME", "auto");
    const { runtime, obstacles } = await chooseRuntime("auto");
    assert.equal(runtime, obstacles.length === 0 ? "container" : "process");
    const blocked = machine({}, { tryHost: () => Promise.resolve({ obstacle: "no overlayfs", hasNftables: false }) });
    const fallback = await chooseRuntime("auto", blocked);
    const requested = await chooseRuntime("process", blocked);
    assert.deepEqual([fallback.runtime, fallback.isFallback], ["process", true]);
    assert.deepEqual([requested.runtime, requested.isFallback], ["process", false]);
  } finally {
    if (before === undefined) Deno.env.delete("SAUROPOD_RUNTIME");
    else Deno.env.set("SAUROPOD_RUNTIME", before);
  }
});
