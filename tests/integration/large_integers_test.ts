/** Integers that a double cannot hold pass through every encoding and every kind of write unchanged. */
import { deepStrictEqual as deepEqual, match, strictEqual as equal } from "node:assert/strict";
import { stringifyWithBigints } from "../../api/codec/json.ts";
import { getPath } from "../../api/json_value.ts";
import { pods } from "../../api/resources.ts";
import { utf8 } from "../../base/bytes.ts";
import { encodeJsonBody } from "../../client/wire.ts";
import { parseStaticPod } from "../../kubelet/static_pods/manifest.ts";
import { decodeProtobuf } from "../../apiserver/protobuf/decode.ts";
import { start, type TestServer, until } from "../../apiserver/testing.ts";

const int64Max = 2n ** 63n - 1n;
const path = "/api/v1/namespaces/default/pods";
const json = { "content-type": "application/json" };

async function send(server: TestServer, method: string, at: string, body?: string, headers = json): Promise<string> {
  const response = await server.raw(method, at, { headers, ...body === undefined ? {} : { body } });
  const text = await response.text();
  equal(response.ok, true, text);
  return text;
}

Deno.test("a pod field set to the maximum int64 stays exact through patch, update, protobuf and delete", async () => {
  await using server = await start({ config: { admissionPlugins: { disable: ["ServiceAccount"] } } });
  const spec = { nodeName: "n", terminationGracePeriodSeconds: int64Max, containers: [{ name: "c", image: "i" }] };
  const exact = new RegExp(`"terminationGracePeriodSeconds":${int64Max}\\b`);
  match(await send(server, "POST", path, stringifyWithBigints({ metadata: { name: "a" }, spec })), exact);
  const merge = { "content-type": "application/merge-patch+json" };
  const patched = await send(server, "PATCH", `${path}/a`, '{"metadata":{"labels":{"a":"b"}}}', merge);
  match(patched, exact);
  match(await send(server, "PUT", `${path}/a`, encodeJsonBody(JSON.parse(patched))), exact);
  const response = await server.raw("GET", `${path}/a`, { headers: { accept: "application/vnd.kubernetes.protobuf" } });
  equal(getPath(decodeProtobuf(await response.bytes(), pods.type), "spec", "terminationGracePeriodSeconds"), int64Max);
  match(await send(server, "DELETE", `${path}/a`), new RegExp(`"deletionGracePeriodSeconds":${int64Max}\\b`));
});

Deno.test("a CRD schema keeps 64-bit bounds and defaults exact, and reapplying it does not change its generation", async () => {
  await using server = await start();
  const item = { type: "integer", maximum: 9223372036854775000n, default: 2n ** 53n + 1n, enum: [2n ** 53n + 1n] };
  const properties = {
    list: { type: "array", maxItems: int64Max, items: { type: "object", properties: { item } } },
    bounded: { type: "integer", maximum: 9223372036854775000n },
  };
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object", properties } },
  };
  const definition = stringifyWithBigints({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "routes.example.com" },
    spec: { group: "example.com", scope: "Cluster", names: { plural: "routes", kind: "Route" }, versions: [version] },
  });
  const at = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/routes.example.com?fieldManager=m";
  const apply = () => send(server, "PATCH", at, definition, { "content-type": "application/apply-patch+yaml" });
  await apply();
  await until(() => server.get("/apis/example.com/v1/routes"), ({ code }) => code === 200);
  deepEqual(JSON.parse(await apply()).metadata.generation, 1);
  const route = stringifyWithBigints({
    apiVersion: "example.com/v1",
    kind: "Route",
    metadata: { name: "a" },
    list: [{}],
  });
  match(await send(server, "POST", "/apis/example.com/v1/routes", route), /"item":9007199254740993\b/);
  for (const document of ["/openapi/v2", "/openapi/v3/apis/example.com/v1"]) {
    match(await send(server, "GET", document), /"maxItems":9223372036854775807\b/);
  }
});

Deno.test("an object with a finalizer and int64's largest generation can be deleted", async () => {
  await using server = await start();
  const at = "/api/v1/namespaces/default/configmaps";
  const metadata = { name: "a", generation: int64Max, finalizers: ["example.com/a"] };
  await send(server, "POST", at, encodeJsonBody({ metadata }));
  match(await send(server, "DELETE", `${at}/a`), new RegExp(`"generation":${int64Max}\\b`));
});

Deno.test("a 64-bit integer in a static pod manifest is rounded to a double, as it is in pods from the apiserver", () => {
  const spec = { terminationGracePeriodSeconds: int64Max, containers: [{ name: "c", image: "i" }] };
  const manifest = utf8(stringifyWithBigints({ apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, spec }));
  const pod = parseStaticPod(manifest, { nodeName: "n", path: "/a.json", now: 0 });
  equal(pod.spec?.terminationGracePeriodSeconds, 2 ** 63);
});
