import assert from "node:assert/strict";
import { app, blocked, disk, fixture, withDisk } from "../testing.ts";
import { neverReplaced } from "./never_replaced.ts";

Deno.test("neverReplaced names what holds a replacement back, and leaves room and disks to other causes", async () => {
  const web = await fixture();
  assert.match(
    web.claim(neverReplaced, "short", blocked("toleration")),
    /^warning: It stays at 1 of 2 .*Narrow that toleration/,
  );

  assert.match(web.claim(neverReplaced, "short", blocked("job")), /^warning.*podFailurePolicy/);
  assert.match(web.claim(neverReplaced, "short", blocked("ordinal")), /^warning.*Parallel/);
  assert.match(web.claim(neverReplaced, "short", blocked("admission")), /^error.*Change its template/);
  assert.equal(web.claim(neverReplaced, "short", blocked("room")), "");
  assert.equal((await fixture([app(withDisk), disk()])).claim(neverReplaced, "short", blocked("terminating")), "");
});
