import assert from "node:assert/strict";
import { obstacleOfMessage } from "../obstacles.ts";
import { app, blocked, fixture, service, webhook } from "../testing.ts";
import { webhookBlocksItsOwnPods } from "./webhook_blocks_its_own_pods.ts";

Deno.test("webhookBlocksItsOwnPods blames the workload's own webhook, and exempts its namespace", async () => {
  const web = await fixture([app(), service(), webhook()]);
  const refusedBy = (name: string) =>
    web.claim(webhookBlocksItsOwnPods, "stuck", { obstacle: obstacleOfMessage(`failed calling webhook "${name}"`) });
  assert.match(refusedBy("pods.example.com"), /^error validatingwebhook.*must admit them.*NotIn,values:\[default\]/);
  assert.equal(refusedBy("other.example.com"), "");
  assert.equal(web.claim(webhookBlocksItsOwnPods, "stuck", blocked("room")), "");
});
