import assert from "node:assert/strict";
import { app, asManifests, blocked, fixture } from "../testing.ts";
import { noRoom } from "./no_room.ts";

Deno.test("noRoom is an error on real nodes, and names the nodes that an autoscaler must add", async () => {
  const web = await fixture();
  assert.match(
    web.claim(noRoom, "short", blocked("room")),
    /^error: It stays at 1 of 2 ready pods: room\. Add nodes, lower/,
  );
  assert.match(web.claim(noRoom, "short", blocked("room", "upgrade")), /^warning/);
  assert.match(web.claim(noRoom, "short", blocked("no node")), /^warning.*Add a spare node/);
  assert.match((await fixture([app()], asManifests)).claim(noRoom, "short", blocked("room")), /^warning/);
  assert.match(
    web.claim(noRoom, "short", { obstacle: { kind: "room", text: "", newNodes: new Map([["main", 2]]) } }),
    /add 2 nodes to the pool main.*placeholder/,
  );
  assert.equal(web.claim(noRoom, "short", blocked("quota")), "");
});
