import assert from "node:assert/strict";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { unreachableError } from "./failures.ts";

Deno.test("unreachableError() names the proxy that refused a request, without its credentials", async () => {
  using proxy = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const refusal = proxy.accept().then(async (connection) => {
    await connection.read(new Uint8Array(1_024));
    await connection.write(new TextEncoder().encode("HTTP/1.1 403 Forbidden\r\n\r\n"));
    connection.close();
  });
  const settings = {
    HTTPS_PROXY: `http://me:secret@127.0.0.1:${proxy.addr.port}`,
    https_proxy: "",
    NO_PROXY: "",
    no_proxy: "",
  };
  const before = Object.keys(settings).map((name) => [name, Deno.env.get(name)] as const);
  for (const [name, value] of Object.entries(settings)) Deno.env.set(name, value);
  const client = createDenoPlatform({ component: "test", logSink() {} }).network.http.client({});
  try {
    const url = new URL("https://registry.invalid/v2/");
    const { message } = unreachableError(url, await client.fetch(url.href).catch((error) => error));
    await refusal;
    assert.match(
      message,
      new RegExp(`the proxy HTTPS_PROXY=127.0.0.1:${proxy.addr.port} run, and allow registry.invalid`),
    );
    assert.doesNotMatch(message, /secret/);
  } finally {
    client.close();
    for (const [name, value] of before) value === undefined ? Deno.env.delete(name) : Deno.env.set(name, value);
  }
});
