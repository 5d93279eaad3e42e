import assert from "node:assert/strict";
import { type PodMarks, podTimingPath } from "../api/pod_timing.ts";
import { limits } from "./limits.ts";
import { start, type TestServer } from "./testing.ts";

const pods = "/api/v1/namespaces/default/pods";

async function create(server: TestServer, name: string, query = ""): Promise<void> {
  await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  const pod = { metadata: { name }, spec: { containers: [{ name: "main", image: "pause" }] } };
  assert.equal((await server.post(pods + query, pod)).code, 201);
  await server.time.advance(0);
}

async function kindsOfMarks(server: TestServer): Promise<string[]> {
  const { marks }: PodMarks = (await server.post(podTimingPath, undefined)).body;
  return [...new Set(marks.map(([kind]) => kind))];
}

Deno.test("pods are timed only from a benchmark's first request until a minute after its last", async () => {
  await using server = await start();
  await create(server, "before");
  assert.deepEqual(await kindsOfMarks(server), []);
  await create(server, "dry", "?dryRun=All");
  assert.deepEqual(await kindsOfMarks(server), []);
  await create(server, "during");
  await server.get(pods);
  await server.post("/api/v1/namespaces/default/bindings", { metadata: { name: "during" }, target: { name: "n" } });
  assert.deepEqual((await kindsOfMarks(server)).sort(), ["binding", "bound", "created", "sent"]);
  await server.time.advance(limits.podTimingMs);
  await create(server, "after");
  assert.deepEqual(await kindsOfMarks(server), []);
});

Deno.test("a user without rights cannot time pods", async () => {
  await using server = await start();
  const as = { commonName: "ann", organizations: [] };
  assert.equal((await server.post(podTimingPath, undefined, { as })).code, 403);
});
