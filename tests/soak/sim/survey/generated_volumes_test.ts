/** The volumes of a dump say what a survey must find, whatever the placement of the pods is. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { app, disk, disksInZones, withDisk, withOwnDisks } from "../../../../experiments/survey/testing.ts";
import { zonedNodes } from "../../../kit/objects.ts";
import { numberVariable } from "../../../kit/seeds.ts";
import { surveyOf } from "../../../sim/survey/manifests.ts";

const sets = fc.record({
  hosts: fc.array(fc.integer({ min: 0, max: 5 }), { minLength: 2, maxLength: 4 }),
  update: fc.constantFrom("none", "same template", "new template"),
});

Deno.test("no placement moves a replica out of the zone of its volume", async () => {
  const property = fc.asyncProperty(sets, async ({ hosts, update }) => {
    const zones = hosts.map((host) => "abc".charAt(host % 3));
    const setWith = (cpu: number) => withOwnDisks(app({ kind: "StatefulSet", on: hosts.map((i) => `n${i}`), cpu }));
    const manifests = update === "none" ? [] : setWith(update === "new template" ? 2 : 1).slice(0, 1);
    const dump = [...zonedNodes(6), ...setWith(1), ...disksInZones(zones)];
    const { impacts } = await surveyOf(manifests, { dump, only: ["zone", "no-room"] });
    const most = Math.max(...zones.map((zone) => zones.filter((each) => each === zone).length));
    // A rollout takes a further pod.
    const single = impacts.filter(({ loss }) => !loss.endsWith("in a rollout"));
    assert.equal(Math.min(...single.map(({ lowest }) => lowest)), hosts.length - most);
  });
  await fc.assert(property, { seed: 1, numRuns: numberVariable("SURVEY_CASES", 12), endOnFailure: true });
});

Deno.test("a pod that waits for a disk does not show that nodes can share it", async () => {
  const host = fc.integer({ min: 0, max: 3 });
  const dumps = fc.record({
    running: host,
    waiting: fc.array(host, { minLength: 1, maxLength: 2 }),
    isFirst: fc.boolean(),
  });
  const property = fc.asyncProperty(dumps, fc.constantFrom(1, 2), async ({ running, waiting, isFirst }, cpu) => {
    const others = waiting.filter((each) => each !== running);
    fc.pre(others.length > 0);
    const hosts = isFirst ? [running, ...others] : [...others, running];
    const [deployment = {}, ...pods] = app({ ...withDisk, on: hosts.map((i) => `n${i}`) });
    const pending = { phase: "Pending", conditions: [{ type: "Ready", status: "False" }] };
    const stuck = pods.map((pod, i) => hosts[i] === running ? pod : { ...pod, status: pending });
    const manifests = app({ ...withDisk, on: ["n0"], cpu }).slice(0, 1);
    const dump = [...zonedNodes(4), deployment, ...stuck, ...disk()];
    const { findings } = await surveyOf(manifests, { dump, only: ["installation", "rollout", "volume-blocks"] });
    assert.deepEqual(findings.map(({ severity, cause }) => `${severity}: ${cause}`), ["error: volume blocks"]);
  });
  await fc.assert(property, { seed: 1, numRuns: numberVariable("SURVEY_CASES", 12), endOnFailure: true });
});
