import assert from "node:assert/strict";
import { createRestClient } from "../../../client/mod.ts";
import { defaultCluster } from "../../engine/experiment_file/read.ts";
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
