import assert from "node:assert/strict";
import { selectAll } from "./selection.ts";
import { triggerOf } from "./watch.ts";

Deno.test("a watcher is indexed by its node, else by its name, else by its namespace", () => {
  const trigger = (namespace: string, node: string) =>
    triggerOf(namespace, { ...selectAll, name: "p", requires: () => node });
  assert.deepEqual([trigger("n", "a"), trigger("n", ""), trigger("", ""), triggerOf("n", selectAll)], [
    "spec.nodeName=a",
    "name=n/p",
    null,
    "namespace=n",
  ]);
});
