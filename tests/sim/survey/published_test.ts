import assert from "node:assert/strict";
import type { SurveyReport } from "../../../experiments/survey/survey.ts";
import { deployment } from "../../kit/objects.ts";
import { surveyOf } from "./manifests.ts";

function publishing(name: string): object {
  const spec = { selector: { app: name }, ports: [{ port: 8080 }], publishNotReadyAddresses: true };
  return { apiVersion: "v1", kind: "Service", metadata: { name }, spec };
}

const small = { controlPlanes: 1, workers: 2, zones: 1 };

function findingsIn({ findings }: SurveyReport): string[] {
  return findings.map(({ object, cause }) => `${object}: ${cause}`).sort();
}

const database = { ...deployment("db", {}, { replicas: 2 }), kind: "StatefulSet" };

Deno.test("a survey measures a Service that publishes unready pods as it is, and still finds its single replica", async () => {
  const objects = [database, publishing("db"), deployment("one"), publishing("one")];
  const report = await surveyOf(objects, { ...small, only: ["loss of worker-1", "loss of worker-2"] });
  assert.deepEqual(findingsIn(report), [
    "deployment/one: single replica",
    "service/db: unready pods published",
    "service/one: unready pods published",
  ]);
  const ofDatabase = report.outages.filter(({ traffic }) => traffic === "service/db");
  assert.deepEqual(ofDatabase.map(({ hasRecovered }) => hasRecovered), [false, false]);
});

Deno.test("a survey blames a missing probe or hook, and not the Service that publishes unready pods", async () => {
  assert.deepEqual(findingsIn(await surveyOf([database, publishing("db")], { ...small, only: ["rollout"] })), [
    "statefulset/db: no preStop",
    "statefulset/db: no readiness probe",
  ]);
});
