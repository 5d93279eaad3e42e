/** The expected texts are responses of kube-apiserver 1.34. */
import assert from "node:assert/strict";
import { start, type TestServer } from "../testing.ts";

const pods = "/api/v1/namespaces/default/pods";
const containers = [{ name: "c", image: "web:1" }];

async function startWithAccount(): Promise<TestServer> {
  const server = await start();
  await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  return server;
}

Deno.test("responses include or omit empty fields as Go's JSON encoder does, such as resources: {} and rules: null", async () => {
  await using server = await startWithAccount();
  const pod = await server.post(pods, { metadata: { name: "p" }, spec: { containers, hostNetwork: false } });
  assert.deepEqual([pod.body.spec.containers[0].resources, pod.body.spec.hostNetwork], [{}, undefined]);
  const role = await server.post("/apis/rbac.authorization.k8s.io/v1/clusterroles", { metadata: { name: "r" } });
  assert.equal(role.body.rules, null);
});

Deno.test("a validation message prints a struct as upstream's internal Go type", async () => {
  await using server = await startWithAccount();
  const spec = { containers, resourceClaims: [{ name: "gpu" }] };
  const { body } = await server.post(pods, { metadata: { name: "p" }, spec });
  assert.match(body.message, /value: \{"Name":"gpu","ResourceClaimName":null,"ResourceClaimTemplateName":null\}: /);
});

Deno.test("the error for a forbidden pod update ends with a diff, unless the pod is very large", async () => {
  await using server = await startWithAccount();
  const ending = async (name: string, args: readonly string[]) => {
    await server.post(pods, { metadata: { name }, spec: { containers: [{ ...containers[0], args }] } });
    const { body } = await server.patch(`${pods}/${name}`, { spec: { os: { name: "linux" } } });
    return body.message.replace(/^.*previously negative\)\n(@@.*\n)?/, "").split("\n").slice(3, 7);
  };
  assert.deepEqual(await ending("small", []), ['- "OS": null,', '+ "OS": {', '+  "Name": "linux"', "+ },"]);
  assert.deepEqual(await ending("large", ["a".repeat(200_000)]), []);
});

Deno.test("a Node that is created by server-side apply keeps the status in its manifest", async () => {
  await using server = await startWithAccount();
  const node = { apiVersion: "v1", kind: "Node", metadata: { name: "n" }, status: { capacity: { cpu: "4" } } };
  const headers = { "content-type": "application/apply-patch+yaml" };
  const { body } = await server.patch("/api/v1/nodes/n?fieldManager=me", node, { headers });
  assert.deepEqual(body.status.capacity, { cpu: "4" });
});

Deno.test("a pod with 150,000 validation errors is rejected with 422 instead of an internal error", async () => {
  await using server = await startWithAccount();
  const spec = { containers, volumes: Array(150_000).fill({}) };
  assert.equal((await server.post(pods, { metadata: { name: "p" }, spec })).code, 422);
});
