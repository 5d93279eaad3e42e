import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { batchPath, decodeBatchRequests, encodeBatchResponses } from "../api/batch.ts";
import { emptyBytes, utf8 } from "../base/bytes.ts";
import { VirtualTime } from "../platform/testing.ts";
import { withBatchedWrites } from "./member_batches.ts";

/** Writes at 0, 10, 20, 60, 70 and 500 ms. @returns the requests that the member received, with their times */
async function requestsTo(batchStatus: number): Promise<string[]> {
  const time = new VirtualTime();
  const requests: string[] = [];
  const transport = withBatchedWrites(async (path, { body = emptyBytes }) => {
    const paths = path === batchPath ? decodeBatchRequests(body).map((each) => each.path) : [path];
    requests.push(`${time.monotonic()}: ${paths}`);
    if (path !== batchPath) return new Response(path);
    const answers = paths.map((each) => ({
      status: 200,
      contentType: "",
      retryAfter: "",
      warnings: [],
      body: utf8(each),
    }));
    return new Response(encodeBatchResponses(answers), { status: batchStatus });
  }, { clock: time, timers: time });
  const writes = [0, 10, 20, 60, 70, 500].map(async (at) => {
    await time.sleep(at);
    deepEqual(await (await transport(`/${at}`, { method: "PATCH", headers: {} })).text(), `/${at}`);
  });
  await time.advance(1_000);
  await Promise.all(writes);
  return requests;
}

Deno.test("a single write to a member cluster is sent immediately, and frequent writes are sent in batches", async () => {
  deepEqual(await requestsTo(200), ["0: /0", "50: /10,/20", "100: /60,/70", "500: /500"]);
});

Deno.test("writes to a member cluster fall back to single requests after its batch endpoint returns 403 or 404", async () => {
  for (const status of [403, 404]) {
    deepEqual(await requestsTo(status), [
      "0: /0",
      "50: /10,/20",
      "50: /10",
      "50: /20",
      "100: /60",
      "100: /70",
      "500: /500",
    ]);
  }
});

Deno.test("after a batch to a member cluster times out, writes are sent singly so that one hanging write fails no others", async () => {
  const time = new VirtualTime();
  const transport = withBatchedWrites(async (path) => {
    if (path === "/healthy") return new Response();
    await time.sleep(10_000);
    throw new Error("timed out");
  }, { clock: time, timers: time });
  async function attempt(): Promise<string[]> {
    const writes = ["/hangs1", "/hangs2", "/healthy"].map((path) => transport(path, { method: "PATCH", headers: {} }));
    const outcomes = Promise.allSettled(writes);
    await time.advance(15_000);
    return (await outcomes).map(({ status }) => status);
  }
  deepEqual(await attempt(), ["rejected", "rejected", "rejected"]);
  for (let i = 0; i < 4; i++) deepEqual(await attempt(), ["rejected", "rejected", "fulfilled"]);
  await time.advance(60_000);
  deepEqual(await attempt(), ["rejected", "rejected", "rejected"], "batching resumes");
});
