import assert from "node:assert/strict";
import { applyTo } from "../damage.ts";
import { named } from "../input/application.ts";
import type { Loss } from "../losses.ts";
import {
  allDown,
  app,
  budget,
  disk,
  fixture,
  lossOf,
  type Objects,
  podNameLabel,
  quorum,
  service,
  withDisk,
} from "../testing.ts";
import { noReplicaLeft } from "./no_replica_left.ts";

Deno.test("noReplicaLeft claims the loss of the last ready pod of several", async () => {
  assert.match((await fixture([app({ unready: 1 })])).claim(noReplicaLeft, "down"), /^error: Only 1 of its 2 /);
  assert.equal((await fixture()).claim(noReplicaLeft, "down", allDown), "");
  assert.equal((await fixture([app({ on: ["n0"] })])).claim(noReplicaLeft, "down"), "");
  assert.match((await fixture([app({ unready: 2 })])).atRest(noReplicaLeft), /^warning: None of its 2 /);
  assert.match((await fixture([app({ kind: "DaemonSet", unready: 2 })])).atRest(noReplicaLeft), /None of its pods is/);
  assert.match((await fixture()).claim(noReplicaLeft, "no ready endpoints"), /^warning: None of the pods/);
  assert.match(
    (await fixture([app(), service()])).claim(noReplicaLeft, "endpoints lost"),
    /^warning service.*only some pods/,
  );
});

Deno.test("noReplicaLeft in a rollout is an error only if a budget would have prevented it", async () => {
  const during = async (kind: Loss["kind"], ...objects: Objects) =>
    (await fixture(objects)).claim(noReplicaLeft, "down", { loss: lossOf(kind, { isInRollout: true }) });
  assert.match(await during("drain", app()), /^error.*a drain at.*kind:PodDisruptionBudget/);
  assert.match(await during("drain", app(), budget()), /^warning/);
  assert.match(await during("node", app()), /^warning.*maxUnavailable:0/);
  assert.match(await during("node", app(quorum)), /Add a replica\.$/);
});

Deno.test("the loss of a Service's endpoint is only information if that Service names one pod", async () => {
  for (const [selector, expected] of [[{ [podNameLabel]: "web-0" }, true], [{ role: "primary" }, false]] as const) {
    const web = await fixture([app(quorum)]);
    const damage = web.damage("endpoints lost", {}, { service: named({ object: service({ selector }), file: "a" }) });
    assert.deepEqual(applyTo(noReplicaLeft.explains ?? {}, damage, web.scene)?.isInformational, expected);
  }
});

Deno.test("only a Deployment without a disk is advised to roll out with a surge", async () => {
  for (const objects of [[app({ kind: "StatefulSet" })], [app(withDisk), disk()]]) {
    assert.match(
      (await fixture(objects)).claim(noReplicaLeft, "down", { loss: lossOf("node", { isInRollout: true }) }),
      /Add a replica\.$/,
    );
  }
});
