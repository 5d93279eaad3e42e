import assert from "node:assert/strict";
import { objectOf, requesting } from "../../../tests/kit/objects.ts";
import type { RefusedEviction } from "../evidence.ts";
import type { Loss } from "../losses.ts";
import { app, type AppShape, budget, fixture, lossOf } from "../testing.ts";
import { budgetBlocks } from "./budget_blocks.ts";

Deno.test("budgetBlocks says why a budget refuses, and leaves overlapping budgets alone", async () => {
  const web = await fixture([app(), budget()]);
  const refused = (reason: RefusedEviction["reason"], kind: Loss["kind"] = "drain", isReady = true) =>
    web.claim(budgetBlocks, "not evicted", { loss: lossOf(kind) }, web.refusal(reason, isReady));
  assert.match(refused("uncountable"), /^error poddisruptionbudget.*cannot count its pods: why/);
  assert.match(refused("awaits replacement"), /^error.*Remove that obstacle/);
  assert.match(refused("awaits replacement", "upgrade"), /^warning/);
  assert.match(refused("exhausted", "drain", false), /^error.*AlwaysAllow/);
  assert.equal(refused("several budgets"), "");
});

Deno.test("budgetBlocks gives an exhausted budget advice that can help", async () => {
  const exhausted = async (shape: AppShape, limit: object, more = {}) => {
    const web = await fixture([app(shape), { ...budget(limit), ...more }]);
    return web.claim(budgetBlocks, "not evicted", {}, web.refusal("exhausted"));
  };
  assert.match(await exhausted({}, { minAvailable: 2 }), /^error.*Its minAvailable 2 .*2 of 2 .*maxUnavailable:1/);
  assert.match(await exhausted({}, {}), /lack of both/);
  const selector = { matchLabels: { "statefulset.kubernetes.io/pod-name": "web-0" } };
  const partial = await fixture([app({ kind: "StatefulSet" }), budget({ minAvailable: 1, selector })]);
  const refusal = { ...partial.refusal("exhausted").refusal, budgets: partial.input.application.budgets };
  assert.match(partial.claim(budgetBlocks, "not evicted", {}, { refusal }), /selects only some/);
  assert.match(await exhausted({}, { minAvailable: 1 }), /Its status .*kubectl describe\.$/);
  assert.match(await exhausted({ unready: 1 }, { minAvailable: 1 }), /1 of 2 .*not ready\.$/);
  assert.match(await exhausted({ on: ["n0"] }, { minAvailable: 1 }), /Add a replica\. /);
  assert.match(await exhausted({ on: ["n0"] }, { maxUnavailable: 0 }), /Add a replica, and give/);
  const owner = { apiVersion: "postgresql.cnpg.io/v1", kind: "Cluster", name: "pg", uid: "1", controller: true };
  const owned = { metadata: { name: "pg", ownerReferences: [owner] } };
  assert.match(await exhausted({}, { minAvailable: 2 }, owned), /^warning.*operator/);
  assert.match(await exhausted({ on: ["n0"] }, { minAvailable: 1 }, owned), /^error/);
});

Deno.test("budgetBlocks foresees that a CronJob's pods make a budget uncountable", async () => {
  const template = { metadata: { labels: { app: "web" } }, spec: requesting(1, { restartPolicy: "Never" }) };
  const cron = (suspend: boolean) =>
    objectOf("batch/v1", "CronJob", "backup", {
      spec: { schedule: "@daily", suspend, jobTemplate: { spec: { template } } },
    });
  assert.match(
    (await fixture([app(), budget(), cron(false)])).atRest(budgetBlocks),
    /^error.*cronjob\/backup will make/,
  );
  assert.equal((await fixture([app(), budget(), cron(true)])).atRest(budgetBlocks), "");
  assert.equal((await fixture([app(), budget({ minAvailable: 1 }), cron(false)])).atRest(budgetBlocks), "");
});

Deno.test("budgetBlocks blames an unready pod in any of a budget's workloads, and not the budget's status", async () => {
  const web = await fixture([app(), app({ name: "worker", unready: 1 }), budget({ maxUnavailable: 1, selector: {} })]);
  assert.match(
    web.claim(budgetBlocks, "not evicted", {}, web.refusal("exhausted")),
    /why its other pods are not ready/,
  );
});
