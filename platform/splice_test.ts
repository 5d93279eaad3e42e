import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import type { ByteConnection } from "./mod.ts";
import { splice } from "./splice.ts";

/** One end that says some words, and then nothing, its end or a fault; notes what it is told. */
function end(words: readonly string[], then: "silence" | "end" | "fault") {
  const closed = Promise.withResolvers<null>();
  const heard: string[] = [];
  const left = words.map(utf8);
  const connection: ByteConnection = {
    remote: "unix:test",
    async read(into) {
      const word = left.shift();
      if (word !== undefined) {
        into.set(word);
        return word.length;
      }
      if (then === "fault") throw new Error("reset");
      return then === "end" ? null : await closed.promise;
    },
    write: async (bytes) => void heard.push(new TextDecoder().decode(bytes)),
    closeWrite: async () => void heard.push("(end)"),
    close: () => closed.resolve(null),
  };
  return { connection, heard, closed: closed.promise };
}

Deno.test("splice() in half-close mode lets one side finish sending and still receive", async () => {
  const client = end(["question"], "end");
  const server = end(["an", "swer"], "end");
  let parts = 0;
  const options = { bufferBytes: 16, until: "both", onHeard: () => void parts++ } as const;
  await splice(client.connection, server.connection, options);
  deepEqual([client.heard, server.heard], [["an", "swer", "(end)"], ["question", "(end)"]]);
  equal(parts, 2);
});

Deno.test("splice() closes both sides when either fails, or when one ends and half-close is off", async () => {
  for (const [then, until] of [["fault", "both"], ["end", "either"]] as const) {
    const client = end(["bye"], then);
    const server = end([], "silence");
    await splice(client.connection, server.connection, { bufferBytes: 16, until });
    deepEqual(server.heard, ["bye"]);
    await Promise.all([client.closed, server.closed]);
  }
});
