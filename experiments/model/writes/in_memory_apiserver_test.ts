import assert from "node:assert/strict";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { InMemoryApiServer } from "./in_memory_apiserver.ts";

const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "default" } };
const pod = objectOf("v1", "Pod", "a", { spec: { containers: [{ name: "c", image: "a" }] } });

Deno.test("an update meets the given object, and leaves the server as it was", async () => {
  await using server = await InMemoryApiServer.start(defaultFeatures);
  const classOf = (value: number) =>
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "c", { value, globalDefault: true });
  await server.hold([namespace, classOf(1), objectOf("v1", "ServiceAccount", "default")]);
  assert.equal((await server.update(classOf(2), classOf(2))).refusal, undefined);
  assert.match((await server.update(classOf(1), classOf(2))).refusal?.message ?? "", /value: Forbidden/);
  assert.partialDeepStrictEqual((await server.create(pod)).stored?.(), { spec: { priority: 1 } });
  assert.deepEqual(server.failures, []);
});

Deno.test("a request that gets no verdict is a failure, and neither accepted nor refused", async () => {
  await using server = await InMemoryApiServer.start(defaultFeatures);
  await server.hold([namespace]);
  // The ServiceAccount plug-in would wait for the account `default`.
  assert.deepEqual(await server.create(pod), {});
  assert.deepEqual(server.failures, [{ object: "pod/a", reason: "the request would have to wait" }]);
});
