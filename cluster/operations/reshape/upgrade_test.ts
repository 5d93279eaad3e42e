import assert from "node:assert/strict";
import type { Outage } from "../../host/faults/mod.ts";
import { blocksUpgrade, inUpgradeOrder } from "./upgrade.ts";

Deno.test("inUpgradeOrder() puts broken components first, then store members, servers before clients, and leaders last", () => {
  const listed = ["store-0 leader", "store-1", "apiserver-0", "apiserver-1 broken", "scheduler-0", "store-3"];
  const components = listed.map((line) => {
    const [name = "", role = ""] = line.split(" ");
    return { name, kind: name.slice(0, -2), role, ready: role !== "broken" };
  });
  assert.equal(
    inUpgradeOrder(components).map(({ name }) => name).join(" "),
    "apiserver-1 store-1 store-3 store-0 apiserver-0 scheduler-0",
  );
});

Deno.test("a cluster upgrade is blocked while any injected fault is active, except a paused component", () => {
  const blocks = (verb: string, ...outages: Outage[]) =>
    blocksUpgrade({ faults: [{ owner: "user", verb, targets: [], lines: [], outages }] });
  assert.ok(blocks("kill", { scope: "node", name: "worker-1", state: "off" }));
  assert.ok(blocks("pause", { scope: "pod", name: "uid", state: "paused" }));
  assert.ok(blocks("starve", { scope: "component", name: "store-0", state: "starved" }));
  assert.ok(blocks("partition"));
  assert.ok(!blocks("pause", { scope: "component", name: "store-0", state: "paused" }));
  assert.ok(!blocksUpgrade({ faults: [] }));
});
