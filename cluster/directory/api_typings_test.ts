import assert from "node:assert/strict";
import { runDenoInBackground } from "./api_typings.ts";

Deno.test("a background Deno process that hangs while downloading TypeScript types is killed at its deadline", async () => {
  using server = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const hang = `await (await Deno.connect({ port: ${server.addr.port} })).read(new Uint8Array(1))`;
  const child = runDenoInBackground(["eval", "--no-config", hang], 1_000);
  // The wrapper succeeds only after the program that it started has ended.
  assert.equal((await child.status).code, 0);
});
