import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { stalledWriteMs } from "../limits.ts";
import { WireFrameConnection } from "./frame_connection.ts";

/** Returns the lengths of the writes that reach the wire when `use` is given a connection in a microtask. */
async function writesOf(use: (connection: WireFrameConnection) => Promise<void> | void): Promise<number[]> {
  const writes: number[] = [];
  const write = async (bytes: Uint8Array) => void writes.push(bytes.length);
  const connection = new WireFrameConnection({ start() {}, write, close() {}, destroy() {} }, {
    peer: null,
    remote: "",
  });
  await Promise.resolve().then(() => use(connection));
  await new Promise((resolve) => setTimeout(resolve, 0));
  const written = [...writes];
  connection.close();
  return written;
}

const frame = new Uint8Array(6);

Deno.test("a non-urgent message shares one socket write with a later message of the same event loop turn", async () => {
  const writes = await writesOf(async (connection) => {
    connection.send(frame, true);
    for (let i = 0; i < 20; i++) await Promise.resolve();
    connection.send(frame);
  });
  deepEqual(writes, [20]);
});

Deno.test("a buffered non-urgent message is written to the socket at the end of the event loop turn, or on close", async () => {
  deepEqual(await writesOf((connection) => connection.send(frame, true)), [10]);
  const writes = await writesOf((connection) => {
    connection.send(frame, true);
    connection.close();
  });
  deepEqual(writes, [10]);
});

Deno.test("a connection whose peer has stopped reading is closed, and one that is read slowly is not", async () => {
  let nowMs = 0;
  let taken = () => {};
  const write = () => new Promise<void>((resolve) => taken = resolve);
  const wire = { start() {}, write, close() {}, destroy() {} };
  const connection = new WireFrameConnection(wire, { peer: null, remote: "", monotonic: () => nowMs });
  const errors: unknown[] = [];
  connection.onClose = (error) => errors.push(error?.message);
  async function sendAfter(delayMs: number): Promise<void> {
    nowMs += delayMs;
    connection.send(frame);
    await new Promise((resolve) => setTimeout(resolve, 0));
  }
  for (let i = 0; i < 5; i++) {
    taken();
    await sendAfter(stalledWriteMs - 1);
  }
  deepEqual(errors, []);
  await sendAfter(stalledWriteMs + 10);
  deepEqual([errors, connection.bufferedBytes], [["Connection lost: the other end has stopped reading"], 0]);
});
