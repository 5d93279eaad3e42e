import assert from "node:assert/strict";
import { inUpgradeOrder } from "./upgrade.ts";

Deno.test("inUpgradeOrder() takes what is broken, then members, also one added late, servers before clients, leaders last", () => {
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
