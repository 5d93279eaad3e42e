import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { app, asManifests, fixture, metricsOnly, type Objects, service } from "../testing.ts";
import { selectorMatchesNothing } from "./selector_matches_nothing.ts";

async function selecting(selector: Record<string, string>, ...more: Objects): Promise<string> {
  return (await fixture([app({ labels: { version: "1" } }), service({ selector }, "front"), ...more], asManifests))
    .atRest(selectorMatchesNothing);
}

Deno.test("selectorMatchesNothing offers only the labels that the next version keeps", async () => {
  assert.match(
    await selecting({ name: "web" }),
    /^error: No pod has the labels name=web.*selector:{name:null,app:web}/,
  );
  assert.equal(await selecting({ app: "web" }), "");
  assert.match(
    (await fixture([app(), service({ selector: { app: "old" } })])).atRest(selectorMatchesNothing),
    /^warning.*delete it\.$/,
  );
});

Deno.test("selectorMatchesNothing is lowered only by evidence about this selector", async () => {
  const database = objectOf("example.com/v1", "Database", "pg");
  assert.match(await selecting({ app: "pg" }, database), /^warning.*may create or label/);
  assert.match(await selecting({ app: "wbe" }, database), /^error/);
  const apiGroup = "rbac.authorization.k8s.io";
  const right = (verb: string, account = "default") => [
    objectOf(`${apiGroup}/v1`, "Role", "r", { rules: [{ apiGroups: [""], resources: ["pods"], verbs: [verb] }] }),
    objectOf(`${apiGroup}/v1`, "RoleBinding", "r", {
      roleRef: { apiGroup, kind: "Role", name: "r" },
      subjects: [{ kind: "ServiceAccount", name: account }],
    }),
  ];
  assert.match(await selecting({ app: "web", role: "primary" }, right("patch"), app({ name: "b" })), /^warning/);
  assert.match(await selecting({ app: "web", role: "primary" }, right("patch", "other")), /^error/);
  assert.match(await selecting({ app: "worker" }, right("patch")), /^error/);
  assert.match(await selecting({ app: "worker" }, right("create")), /^warning/);
});

Deno.test("a workload that has only a headless Service, or one for metrics, may be the one that was meant", async () => {
  for (const spec of [{ clusterIP: "None" }, metricsOnly]) {
    const web = await fixture([app(), service(spec, "other"), service({ selector: { app: "wbe" } })], asManifests);
    assert.match(web.atRest(selectorMatchesNothing), /Select the pods of deployment\/web/);
  }
});
