import assert from "node:assert/strict";
import { start } from "../testing.ts";

Deno.test("a pod can be deleted by force while the store's NoSpace alarm refuses every other write", async () => {
  await using api = await start();
  const namespace = "/api/v1/namespaces/default";
  await api.post(`${namespace}/serviceaccounts`, { metadata: { name: "default" } });
  const pod = (name: string) => ({ metadata: { name }, spec: { containers: [{ name: "c", image: "i" }] } });
  assert.equal((await api.post(`${namespace}/pods`, pod("old"))).code, 201);
  await api.store.alarm({ action: "activate", memberId: "local", kind: "NoSpace" });
  assert.equal((await api.post(`${namespace}/pods`, pod("new"))).code, 503);
  assert.equal((await api.delete(`${namespace}/pods/old?gracePeriodSeconds=0`)).code, 200);
  assert.equal((await api.get(`${namespace}/pods/old`)).code, 404);
});
