import assert from "node:assert/strict";
import { DependencyGraph } from "./dependency_graph.ts";

Deno.test("a replica listens on the port at which its own primary is used, and not on that of a router", () => {
  const graph = new DependencyGraph();
  for (const [uid, port] of Object.entries({ router: 1, shard: 2, replica: 2, chained: 2, backup: 1 })) {
    graph.addServer(uid, "db", new Set([port]));
  }
  graph.addCall("client", "router", 1);
  for (const uid of ["router", "replica", "backup"]) graph.addCall(uid, "shard", 2);
  graph.addCall("chained", "replica", 2);
  assert.deepEqual([...graph.closureOf(["client"])], ["client", "router", "shard", "replica", "chained"]);
});
