import assert from "node:assert/strict";
import type { V1beta1StorageVersionMigration as Migration } from "../../api/gen/types.ts";
import { storageVersionMigrations as info } from "../../api/resources.ts";
import { parseEncryptionConfiguration } from "../../apiserver/encryption/configuration.ts";
import { start } from "../../apiserver/testing.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { isInPhase } from "../../controllers/core/storage_migration.ts";
import { ciphers } from "../../platform/deno/ciphers.ts";
import { World } from "./controllers_world.ts";

Deno.test("a StorageVersionMigration encrypts a Secret that was stored plain; that of an unknown resource fails", async () => {
  await using plain = await start();
  const { store, time } = plain;
  await plain.post("/api/v1/namespaces/default/secrets", { metadata: { name: "s" }, stringData: { a: "b" } });
  await plain.server.stop();
  const providers = [{ aesgcm: { keys: [{ name: "k", secret: btoa("k".repeat(32)) }] } }, { identity: {} }];
  const encryption = parseEncryptionConfiguration({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources: ["secrets"], providers }],
  });
  await using world = await World.begin({ store, time, ciphers, config: { encryption } }, {
    featureGates: ["StorageVersionMigrator"],
  });
  const { client } = world;
  const atRest = async () =>
    (await store.range({ key: utf8("/registry/secrets/default/s") })).kvs.map(({ value }) =>
      fromUtf8(value.subarray(0, 7))
    );
  const migrate = (resource: string) =>
    client.create<Migration>(info, { metadata: { name: resource }, spec: { resource: { group: "", resource } } });
  assert.deepEqual(await atRest(), ['{"kind"']);
  await assert.rejects(migrate("a.b"), /spec.resource.resource: Invalid value/);
  await Promise.all(["figs", "secrets"].map(migrate));
  await world.until(async () => isInPhase(await client.get(info, "secrets"), "Succeeded"), "migrated");
  assert.deepEqual(await atRest(), ["k8s:enc"]);
  const reopened = client.patch(info, { name: "secrets", subresource: "status" }, "merge", {
    status: { conditions: null },
  });
  await assert.rejects(reopened, /Success condition cannot be set to false/);
  assert.equal(isInPhase(await client.get(info, "figs"), "Failed"), false);
  await world.pass(55_000);
  await world.until(async () => isInPhase(await client.get(info, "figs"), "Failed"), "given up");
});
