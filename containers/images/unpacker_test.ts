import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import type { Processes } from "../../platform/mod.ts";
import { UnpackerPool } from "./unpacker.ts";

Deno.test("a failed unpack rejects only after its process has exited, so that the caller can remove the directory", async () => {
  const exit = Promise.withResolvers<void>();
  let hasExited = false;
  const child = {
    stdin: new WritableStream(),
    stdout: ReadableStream.from([utf8('{"kind":"invalid","message":"not a tar file"}\n')]),
    stderr: ReadableStream.from([]),
    exited: exit.promise.then(() => hasExited = true),
    kill: () => setTimeout(exit.resolve, 0),
  };
  const processes = { spawn: () => child } as unknown as Processes;
  const pool = new UnpackerPool(processes, { program: "unpack", args: [], env: {} });
  await assert.rejects(pool.unpack({ blob: "/blob", directory: "/layer" }), /not a tar file/);
  assert.ok(hasExited);
});
