import assert from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import { must } from "../../../base/assert.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { app, budget, inputOf, manifestInputOf, service, updateInputOf } from "../testing.ts";
import { patchedContents, patchedSubject } from "./patched_subject.ts";

const deletion = { ...budget(), $patch: "delete" };

Deno.test("patched manifests merge containers by name, and keep only the chosen workloads", async () => {
  const input = await manifestInputOf([app(), app({ name: "other" })]);
  const template = { spec: { containers: [{ name: "c", image: "new" }] } };
  const patch = objectOf("apps/v1", "Deployment", "web", { spec: { template } });
  const { workloads } = patchedSubject(input, [patch], ({ name }) => name === "deployment/web").application;
  assert.deepEqual(workloads.map(({ name }) => name), ["deployment/web"]);
  assert.partialDeepStrictEqual(workloads[0]?.template.spec?.containers, [{
    image: "new",
    ports: [{ containerPort: 80 }],
  }]);
});

Deno.test("a patch without a target adds an object only if it is a whole budget", async () => {
  const input = await manifestInputOf([app()]);
  for (const [patch, added] of [[budget(), 1], [deletion, 0], [service(), 0]] as const) {
    assert.equal(patchedSubject(input, [patch], () => true).own.length, 1 + added);
  }
});

Deno.test("a budget that only the cluster has is patched there", async () => {
  const input = await updateInputOf([app(), budget()], [app()]);
  const { restored, objects } = patchedSubject(input, [budget({ maxUnavailable: 2 })], () => true).cluster;
  const limits = [restored, objects].map((list) =>
    list.flatMap(({ object }) => getPath(object, "spec", "maxUnavailable") ?? [])
  );
  assert.deepEqual(limits, [[2], []]);
});

Deno.test("a running cluster loses a deleted budget, and the status of a patched one", async () => {
  const input = await inputOf([app(), budget({ maxUnavailable: 0 }, "web", { currentHealthy: 2 })]);
  const contents = must(input.contents, "the dump has pods");
  for (const [patch, expected] of [[budget(), [0]], [deletion, []]] as const) {
    const budgets = patchedContents(contents, [patch]).contents.objects.filter(({ kind }) => kind === patch.kind);
    assert.deepEqual(budgets.map((each) => getPath(each, "status", "currentHealthy") ?? 0), expected);
  }
});
