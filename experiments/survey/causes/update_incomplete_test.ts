import assert from "node:assert/strict";
import { app, fixture, type Objects, service } from "../testing.ts";
import type { Update } from "../updates.ts";
import { updateIncomplete } from "./update_incomplete.ts";

async function severitiesOf(objects: Objects, facts: Partial<Update> = {}): Promise<string[] | undefined> {
  const [before = {}] = app();
  const update = {
    before,
    kept: [],
    unsure: [],
    unchangedTemplate: undefined,
    hadPods: true,
    pods: [],
    unreadyHosts: [],
    ...facts,
  };
  const { scene } = await fixture(objects, { updates: new Map([["deployment/web", update]]) });
  return updateIncomplete.doubts?.(scene).map(({ severity }) => severity);
}

Deno.test("a held update is a warning, and an error if its Service selects only the new pods", async () => {
  const labels = { version: "2" };
  const paused = app({ labels, spec: { paused: true } });
  assert.deepEqual(await severitiesOf([app({ labels }), service()]), []);
  assert.deepEqual(await severitiesOf([paused, service()]), ["warning"]);
  assert.deepEqual(await severitiesOf([paused, service({ selector: labels })]), ["error"]);
});

Deno.test("a field that others have set is a warning only if it can matter", async () => {
  assert.deepEqual(await severitiesOf([app()], { kept: ["spec.revisionHistoryLimit"] }), []);
  assert.deepEqual(await severitiesOf([app()], { unsure: ["spec.strategy.type"] }), ["warning"]);
});
