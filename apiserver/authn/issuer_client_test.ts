import assert from "node:assert/strict";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { createTestAuthority } from "../../platform/deno/test_certificates.ts";
import { issuerClient } from "./issuer_client.ts";

Deno.test("an OIDC issuer is trusted if the bundle has its CA or its own certificate", async () => {
  const { http } = createDenoPlatform({ component: "test", logLevel: "error" }).network;
  const authority = await createTestAuthority("test");
  const tls = await authority.issue("issuer", { names: ["127.0.0.1"] });
  const other = await authority.issue("other", { names: ["127.0.0.1"] });
  await using server = Deno.serve(
    { ...tls, hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response("keys"),
  );
  function fetchWith(bundle: string): Promise<string> {
    const client = issuerClient(http, bundle);
    return client.fetch(`https://127.0.0.1:${server.addr.port}`).then((it) => it.text()).finally(client.close);
  }
  await assert.rejects(fetchWith(other.cert));
  assert.equal(await fetchWith(tls.ca), "keys");
  assert.equal(await fetchWith(tls.cert), "keys");
});
