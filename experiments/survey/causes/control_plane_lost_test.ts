import assert from "node:assert/strict";
import { fixture } from "../testing.ts";
import { controlPlaneLost } from "./control_plane_lost.ts";

Deno.test("controlPlaneLost is a warning only if the loss of the quorum is uncertain", async () => {
  const web = await fixture();
  const lost = (verdict: "unknown" | "does not fit") =>
    web.claim(controlPlaneLost, "control plane lost", {}, {
      remark: { verdict, text: "The removed nodes hold etcd." },
    });
  assert.match(lost("does not fit"), /^error: The lost nodes hold etcd\. Keep three/);
  assert.match(lost("unknown"), /^warning/);
  assert.equal(web.claim(controlPlaneLost, "down"), "");
});
