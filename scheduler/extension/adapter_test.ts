import assert from "node:assert/strict";
import { podInfo } from "../core/node_info.ts";
import { Snapshot } from "../core/snapshot.ts";
import { node, pod } from "../testing.ts";
import { pluginOf } from "./adapter.ts";
import type { LoadedPlugin } from "./loaded_plugin.ts";
import type { SchedulerNode } from "./user_plugin.ts";

Deno.test("a user's filter is called again only for a node whose pods have changed", () => {
  const asked: string[] = [];
  function filter(_: unknown, { name, pods }: SchedulerNode): string | null {
    asked.push(name);
    return pods.length > 0 ? "occupied" : null;
  }
  const ask = (_point: string, _pod: unknown, call: (plugin: object) => unknown) => call({ filter });
  const plugin = pluginOf({ settings: { name: "Alone" }, ask } as unknown as LoadedPlugin);
  const snapshot = new Snapshot();
  for (const name of ["a", "b"]) snapshot.setNode(node(name));
  assert.ok(plugin.filter !== undefined && "prepare" in plugin.filter);
  const check = plugin.filter.prepare(podInfo(pod("p")), snapshot);
  assert.ok(typeof check === "function");
  snapshot.setPod(podInfo(pod("other")), "b");
  assert.deepEqual(snapshot.nodes.map((each) => check(each)), [[], ["occupied"]]);
  assert.deepEqual(asked, ["a", "b", "b"]);
});
