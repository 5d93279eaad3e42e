import { deepStrictEqual as equal } from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { VirtualTime } from "../../../client/testing.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import { requestErrors } from "../recording/rows.ts";
import { HttpClient } from "./http_client.ts";
import type { Dial } from "./subject.ts";

const destination = { address: "10.0.0.1", port: 80, host: "web", path: "/" };

/** Returns a dial function whose connections are in memory, and give this response to their first request. */
function serverWith(response: string): Dial {
  return async () => {
    const asked = Promise.withResolvers<void>();
    const responses = [utf8(response)];
    const connection = {
      write: async () => asked.resolve(),
      async read(buffer: Uint8Array) {
        await asked.promise;
        const bytes = responses.shift();
        if (bytes !== undefined) buffer.set(bytes);
        return bytes?.length ?? null;
      },
      close() {},
    };
    return connection as unknown as Awaited<ReturnType<Dial>>;
  };
}

async function send(protocol: "http" | "tcp", dial: Dial, time = new VirtualTime()) {
  // The client reads no other required field.
  const client = new HttpClient({ protocol, timeoutMs: 100, keepAlive: false } as ApplicationTraffic, dial, time);
  return await client.send(destination, 0).finally(() => client.close());
}

Deno.test("a response names its pod, and is a failure from status 400 on", async () => {
  const response = (status: number) => `HTTP/1.1 ${status} X\r\nx-pod: a\r\ncontent-length: 0\r\n\r\n`;
  equal(await send("http", serverWith(response(399))), { pod: "a", error: "" });
  equal(await send("http", serverWith(response(400))), { pod: "a", error: "status 400" });
  equal(await send("http", serverWith("+PONG\r\n")), { pod: "", error: "not an HTTP response" });
  equal(await send("tcp", serverWith("+PONG\r\n")), { pod: "", error: "" });
});

Deno.test("a connection that fails is refused before the timeout, and timed out from then on", async () => {
  for (const [ms, error] of [[99, requestErrors.refused], [100, requestErrors.timeout]] as const) {
    const time = new VirtualTime();
    const dial = () => time.advance(ms).then(() => Promise.reject(new Error("Connection refused")));
    equal(await send("tcp", dial, time), { pod: "", error });
  }
});
