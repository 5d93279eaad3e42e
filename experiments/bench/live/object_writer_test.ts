import assert from "node:assert/strict";
import { ApiError, createRestClient, TransportError } from "../../../client/mod.ts";
import { defaultCluster } from "../../engine/experiment_file/read.ts";
import { ScriptedCluster } from "../../engine/run/testing.ts";
import { virtualSubject } from "../../engine/subjects/virtual.ts";
import { ObjectWriter } from "./object_writer.ts";

Deno.test("a strict ObjectWriter refuses a misspelt field, which the API would drop", async () => {
  await using subject = await virtualSubject((await defaultCluster()).request, [], 1, { isAbridged: true });
  const client = createRestClient(subject.transport, { encoding: "json", userAgent: "test" });
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, date: {} };
  const write = (isStrict: boolean) =>
    subject.drive(() =>
      new ObjectWriter({ client, platform: subject.platform }, 1_000, { isStrict }).write(object, "default")
    );
  await assert.rejects(write(true), /unknown field "date"/);
  await write(false);
});

Deno.test("ObjectWriter tries an unreachable API until its timeout, a refusal for ten seconds, and a bug not at all", async () => {
  const answered = (code: number, reason = "Unknown") =>
    new ApiError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code, reason, message: "why" });
  const cases = [
    [new TransportError("notSent", "why"), "20250 ms: cannot use A: why"],
    [answered(500), "20250 ms: cannot use A: why"],
    [answered(403), "10250 ms: cannot use A: why"],
    [
      answered(404, "NotFound"),
      "10250 ms: cannot use A: a.io/v1 has no such kind; is its CRD under install?",
    ],
    [new TypeError("why"), "0 ms: why"],
  ] as const;
  for (const [error, outcome] of cases) {
    using cluster = await ScriptedCluster.start();
    const { client, platform } = cluster.subject;
    const writer = new ObjectWriter({ client: { ...client, raw: () => Promise.reject(error) }, platform }, 20_000);
    assert.equal(await cluster.outcomeOf(writer.resourceOf({ apiVersion: "a.io/v1", kind: "A" }), 21_000), outcome);
  }
});
