import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { NetworkError } from "../mod.ts";
import { createDenoPlatform } from "./mod.ts";
import { createTestAuthority } from "./test_certificates.ts";

Deno.test("a POST that races with server shutdown gets a response, or is reported as not processed", async () => {
  const { network } = createDenoPlatform({ component: "test", logSink: () => {} });
  const authority = await createTestAuthority("test-ca");
  const own = await authority.issue("server", { names: ["127.0.0.1"] });
  const tls = { ...own, clientCertificates: false };
  const unknown: string[] = [];
  for (let round = 0; round < 20; round++) {
    const server = await network.http.serve({ address: "tcp:127.0.0.1:0", tls, handler: async () => new Response("") });
    const client = network.http.client({ tls: { ca: own.ca }, http2: true, direct: true });
    const write = () => client.fetch(server.url, { method: "POST", body: "x" }).then((answer) => answer.text());
    await write();
    const crossing = write().catch((error) =>
      error instanceof NetworkError && error.notSent || unknown.push(`${error}`)
    );
    for (let turn = 0; turn < round % 4; turn++) await setImmediate();
    await Promise.all([server.close(), crossing]);
    client.close();
  }
  assert.deepEqual(unknown, []);
});
