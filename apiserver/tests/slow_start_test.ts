import assert from "node:assert/strict";
import { createLocalStore, StoreError } from "../../store/mod.ts";
import { limits } from "../limits.ts";
import { start, testRandom, VirtualTime } from "../testing.ts";

Deno.test("an apiserver becomes ready even if the store is slow to confirm writes at start-up", async () => {
  const time = new VirtualTime();
  const store = createLocalStore({ clock: time, timers: time, random: testRandom(1) });
  const txn = store.txn.bind(store);
  const firstWrite = Promise.withResolvers<void>();
  store.txn = () => {
    firstWrite.resolve();
    return Promise.reject(new StoreError("Unavailable", "no response"));
  };
  const starting = start({ store, time });
  await firstWrite.promise;
  await time.advance(3 * limits.storeRetryForMs);
  store.txn = txn;
  await time.advance(limits.storeRetryForMs);
  await using server = await starting;
  assert.equal((await server.get("/apis/rbac.authorization.k8s.io/v1/clusterroles/admin")).code, 200);
  assert.equal((await server.get("/api/v1/namespaces/kube-system")).code, 200);
});
