import assert from "node:assert/strict";
import { app, blocked, disk, fixture, withDisk } from "../testing.ts";
import { volumeBlocks } from "./volume_blocks.ts";

Deno.test("volumeBlocks is an error in a rollout, and a warning after a loss", async () => {
  const web = await fixture([app(withDisk), disk()]);
  assert.match(
    web.claim(volumeBlocks, "stuck", blocked("attachment", "rollout")),
    /^error.*type:Recreate,rollingUpdate:null/,
  );
  assert.match(web.claim(volumeBlocks, "short", blocked("terminating")), /^warning.*claim data/);
  assert.match(web.claim(volumeBlocks, "short", blocked("volume")), /^warning.*Use a volume/);
  assert.match(web.claim(volumeBlocks, "short", blocked("attachment")), /^warning/);
  assert.equal(web.claim(volumeBlocks, "stuck", blocked("attachment", "scale")), "");
  assert.equal(web.claim(volumeBlocks, "short", blocked("room")), "");
  assert.equal((await fixture()).claim(volumeBlocks, "short", blocked("terminating")), "");
});

Deno.test("volumeBlocks claims a pod whose disk another node has attached", async () => {
  const web = await fixture([app(withDisk), disk()]);
  const pods = web.model.contents.pods.map(({ pod }) => pod);
  const [pod = {}] = pods;
  assert.match(
    web.claim(volumeBlocks, "not started", {}, { pod, pods }),
    /^error: Its pod on n0 never starts.*ReadWriteMany/,
  );
  assert.equal(web.claim(volumeBlocks, "not started", {}, { pod, pods: [pod] }), "");
});
