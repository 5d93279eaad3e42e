import assert from "node:assert/strict";
import { deployment, manifestText } from "../../experiments/engine/input/testing.ts";
import { survey } from "../../experiments/survey/survey.ts";

function publishing(name: string): object {
  const spec = { selector: { app: name }, ports: [{ port: 8080 }], publishNotReadyAddresses: true };
  return { apiVersion: "v1", kind: "Service", metadata: { name }, spec };
}

Deno.test("a survey measures a Service that publishes unready pods as it is, and still finds its single replica", async () => {
  const file = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    const database = { ...deployment("db", {}, { replicas: 2 }), kind: "StatefulSet" };
    await Deno.writeTextFile(file, manifestText([database, publishing("db"), deployment("one"), publishing("one")]));
    const { findings, outages } = await survey({
      paths: [file],
      controlPlanes: 1,
      workers: 2,
      zones: 1,
      timers: "upstream",
      seed: 1,
      out: "/",
      only: ["loss of worker-1", "loss of worker-2"],
      signal: new AbortController().signal,
      onProgress: () => {},
    });
    assert.deepEqual(findings.map(({ object, cause }) => `${object}: ${cause}`).sort(), [
      "deployment/one: single replica",
      "service/db: unready pods published",
      "service/one: unready pods published",
    ]);
    const ofDatabase = outages.filter(({ traffic }) => traffic === "service/db");
    assert.deepEqual(ofDatabase.map(({ hasRecovered }) => hasRecovered), [false, false]);
  } finally {
    await Deno.remove(file);
  }
});
