import assert from "node:assert/strict";
import { node } from "../../../tests/kit/objects.ts";
import { sightingsOf } from "../findings.ts";
import { app, examined, fixture } from "../testing.ts";
import { controlPlaneLost } from "./control_plane_lost.ts";

Deno.test("controlPlaneLost is a warning only if the loss of the quorum is uncertain", async () => {
  const web = await fixture();
  const lost = (verdict: "unknown" | "does not fit") =>
    web.claim(controlPlaneLost, "control plane lost", {}, {
      remark: {
        code: "etcd-loses-quorum",
        verdict,
        about: [],
        facts: { how: "lost", alongWith: null, down: 2, all: 3 },
      },
    });
  assert.match(lost("does not fit"), /^error: The lost nodes run 2 of 3 members of etcd, .* Keep three/);
  assert.match(lost("unknown"), /^warning/);
  assert.equal(web.claim(controlPlaneLost, "down"), "");
});

Deno.test("a lost control plane is a finding of every selection that has a pod in that loss", async () => {
  const first = node("n0");
  const labels = { ...first.metadata?.labels, "node-role.kubernetes.io/control-plane": "" };
  const objects = [{ ...first, metadata: { name: "n0", labels } }, node("n1"), app()];
  const { examination, options } = await examined(objects, ["deployment/web"]);
  assert.ok(
    sightingsOf(examination, options.selection).some(({ weakness }) => weakness.cause === controlPlaneLost.name),
  );
});
