import assert from "node:assert/strict";
import { decodeMsgpack } from "../../api/codec/mod.ts";
import { type AnyJson, start } from "../testing.ts";

const path = "/api/v1/namespaces/default/configmaps";
const headers = { accept: "application/json;drop=metadata.managedFields" };

Deno.test("drop=metadata.managedFields omits managedFields only for the client that requests it", async () => {
  await using server = await start();
  const lean = await server.watch(`${path}?watch=1`, { headers });
  const whole = await server.watch(`${path}?watch=1`);
  const alike = { managedFields: '"managedFields":[' };
  const made = await server.post(path, { metadata: { name: "a", annotations: alike }, data: alike }, { headers });
  const { body } = await server.get(`${path}/a`);
  const { managedFields, ...metadata } = body.metadata;
  const wanted = { ...body, metadata };
  const { kind: _kind, apiVersion: _apiVersion, ...item } = wanted;
  assert.equal(managedFields.length, 1);
  assert.deepEqual(made.body, wanted);
  assert.deepEqual((await server.get(path, { headers })).body.items, [item]);
  assert.deepEqual([(await lean.next())?.object, (await whole.next())?.object], [wanted, body]);
  const packed = await server.raw("GET", path, { headers: { accept: headers.accept.replace("json", "vnd.msgpack") } });
  assert.deepEqual((decodeMsgpack(await packed.bytes()) as AnyJson).items, [item]);

  const updated = await server.put(`${path}/a?fieldManager=other`, { ...wanted, immutable: true });
  assert.deepEqual(
    updated.body.metadata.managedFields.filter((each: AnyJson) => each.manager !== "other"),
    managedFields,
  );
});

Deno.test("the creator of an object does not own the server-set status in managedFields", async () => {
  await using server = await start();
  const { body } = await server.post("/api/v1/namespaces", { metadata: { name: "a" } });
  assert.equal(body.status.phase, "Active");
  assert.equal(body.metadata.managedFields[0].fieldsV1["f:status"], undefined);
});
