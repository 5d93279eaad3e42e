/** Requests that wait for the store while their watch cache is closed, by a shutdown or by a change of their CRD. */
import assert from "node:assert/strict";
import { type AnyJson, settle, start, type TestServer, until } from "../testing.ts";

const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const core = "/api/v1/namespaces/default";
const things = "/apis/example.com/v1/namespaces/default/things";

/** Delays the response to the next consistent read, as a slow store would. @returns lets the response through */
function holdNextRead({ store }: TestServer): () => void {
  const range = store.range.bind(store);
  const held = Promise.withResolvers<void>();
  store.range = async (request) => {
    store.range = range;
    const response = await range(request);
    await held.promise;
    return response;
  };
  return held.resolve;
}

async function defineThings(server: TestServer): Promise<void> {
  const schema = { openAPIV3Schema: { type: "object" } };
  await server.post(definitions, {
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "things", kind: "Thing" },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  });
  await until(() => server.get(things), ({ code }) => code === 200);
  await server.post(things, { apiVersion: "example.com/v1", kind: "Thing", metadata: { name: "a" } });
}

const namesOf = ({ body }: AnyJson): string[] => body.items.map(({ metadata }: AnyJson) => metadata.name);

Deno.test("a list in flight during apiserver shutdown returns all objects", async () => {
  await using server = await start();
  await server.post(`${core}/configmaps`, { metadata: { name: "a" } });
  const release = holdNextRead(server);
  const list = server.get(`${core}/configmaps`);
  await settle();
  const stopping = server.server.stop();
  await settle();
  release();
  assert.deepEqual(namesOf(await list), ["a"]);
  await stopping;
});

Deno.test("a write in flight during apiserver shutdown still goes through admission", async () => {
  await using server = await start();
  const hard = { configmaps: "0" };
  await server.post(`${core}/resourcequotas`, { metadata: { name: "q" }, spec: { hard } });
  await server.patch(`${core}/resourcequotas/q/status`, { status: { hard, used: hard } });
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const create = server.rawBody("POST", `${core}/configmaps`, readable);
  await settle();
  const stopping = server.server.stop();
  await settle();
  await new Blob([JSON.stringify({ metadata: { name: "a" } })]).stream().pipeTo(writable);
  assert.match(await (await create).text(), /exceeded quota/);
  await stopping;
});

Deno.test("a list in flight during a change of its CRD returns all objects", async () => {
  await using server = await start();
  await defineThings(server);
  const release = holdNextRead(server);
  const list = server.get(things);
  await settle();
  await server.patch(`${definitions}/things.example.com`, { spec: { names: { shortNames: ["th"] } } });
  await until(() => server.get("/apis/example.com/v1"), ({ body }) => body.resources[0].shortNames !== undefined);
  release();
  assert.deepEqual(namesOf(await list), ["a"]);
});

Deno.test("no watch outlives its CRD, not even one that was still starting", async () => {
  await using server = await start();
  await defineThings(server);
  const open = await server.watch(`${things}?watch=1`);
  const release = holdNextRead(server);
  const starting = server.watch(`${things}?watch=1`);
  await settle();
  await server.delete(`${definitions}/things.example.com`);
  await until(() => server.get("/apis"), ({ body }) => !JSON.stringify(body).includes("example.com"));
  release();
  assert.deepEqual(await open.names(3), ["ADDED a", "DELETED a", "end"]);
  const { response } = await starting;
  assert.deepEqual([response.status, response.headers.get("retry-after")], [429, "1"]);
});
