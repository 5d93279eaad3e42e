import assert from "node:assert/strict";
import { until } from "../../apiserver/testing.ts";
import { World } from "./controllers_world.ts";

Deno.test("a Secret that asks for an account's token gets one that works, and goes with the account", async () => {
  await using world = await World.begin();
  const { server } = world;
  const base = "/api/v1/namespaces/default";
  await server.post(`${base}/serviceaccounts`, { metadata: { name: "robot" } });
  await server.post(`${base}/secrets`, {
    metadata: { name: "key", annotations: { "kubernetes.io/service-account.name": "robot" } },
    type: "kubernetes.io/service-account-token",
  });
  const look = () => world.pass(100).then(() => server.get(`${base}/secrets/key`));
  const { data } = (await until(look, ({ body }) => body.data !== undefined)).body;
  assert.deepEqual([atob(data["ca.crt"]), atob(data.namespace)], ["CA", "default"]);
  const { body } = await server.post("/apis/authentication.k8s.io/v1/tokenreviews", {
    spec: { token: atob(data.token) },
  });
  assert.equal(body.status.user.username, "system:serviceaccount:default:robot");
  await server.delete(`${base}/serviceaccounts/robot`);
  await until(look, ({ code }) => code === 404);
});
