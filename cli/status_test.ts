import assert from "node:assert/strict";
import { detailOf } from "./status.ts";

Deno.test("detailOf() says that etcd-N is the gateway of store-N, and keeps what the component reports", () => {
  assert.equal(detailOf({ name: "etcd-2", detail: "" }), "etcd API gateway to store-2");
  assert.equal(detailOf({ name: "etcd-2", detail: "no leader" }), "etcd API gateway to store-2: no leader");
  assert.equal(detailOf({ name: "store-2", detail: "term 3" }), "term 3");
});
