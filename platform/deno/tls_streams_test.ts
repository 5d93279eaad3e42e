import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { selfSigned } from "./certificates.ts";
import { tlsStreams } from "./tls_streams.ts";

Deno.test("inspect() lists a certificate's hosts, and explains why a certificate and key cannot be served", async () => {
  const pair = await selfSigned("Shop.test", 2);
  const other = await selfSigned("other.test", 2);
  const { names, notAfter } = tlsStreams.inspect(pair);
  assert.deepEqual([names, Math.round((notAfter - Date.now()) / 86_400_000)], [["shop.test"], 2]);
  const rare = generateKeyPairSync("ec", { namedCurve: "secp256k1" }).privateKey.export({
    type: "pkcs8",
    format: "pem",
  });
  assert.throws(() => tlsStreams.inspect({ ...pair, key: String(rare) }), /cannot use a key of secp256k1/);
  assert.throws(() => tlsStreams.inspect({ ...pair, key: other.key }), /does not match/);
  assert.throws(() => tlsStreams.inspect({ ...pair, cert: pair.key }), /certificate cannot be read/);
});
