import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { prng } from "../../../base/prng.ts";
import { createDisk } from "../../../platform/deno/disk.ts";
import { maxLogFileBytes, maxLogFiles } from "../../limits.ts";
import { LogFiles } from "./log_files.ts";
import { exitCodeOf } from "./streaming.ts";

const place = (directory: string) => ({ directory, name: "0.log" });

async function withLog(body: (directory: string, write: (text: string) => Promise<void>) => Promise<void>) {
  const directory = await Deno.makeTempDir({ prefix: "cri-log-" });
  try {
    await body(directory, (text) => Deno.writeTextFile(`${directory}/0.log`, text, { append: true }));
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("LogFiles returns only complete lines, and continues reading across a log rotation", async () => {
  await withLog(async (directory, write) => {
    const logs = new LogFiles(place(directory), createDisk());
    assert.equal((await logs.read(null)).bytes.length, 0, "nothing is written yet");
    await write("one\ntw");
    const first = await logs.read(null);
    assert.equal(fromUtf8(first.bytes), "one\n");
    await write("o\n" + "x".repeat(maxLogFileBytes) + "\n");
    let reopened = 0;
    await logs.rotate(async () => void reopened++);
    await logs.rotate(async () => void reopened++);
    assert.equal(reopened, 1);
    await write("three\n");
    let { cursor } = first;
    let text = "";
    for (let chunk = await logs.read(cursor); chunk.bytes.length > 0; chunk = await logs.read(cursor)) {
      text += fromUtf8(chunk.bytes);
      cursor = chunk.cursor;
    }
    assert.equal(text.length, "two\nthree\n".length + maxLogFileBytes + 1);
    assert.deepEqual(text.split("\n").map((line) => line.slice(0, 5)), ["two", "xxxxx", "three", ""]);
    // A kubelet that is new finds what was put aside.
    assert.equal(fromUtf8((await new LogFiles(place(directory), createDisk()).read(cursor)).bytes), "");
    assert.equal(fromUtf8((await new LogFiles(place(directory), createDisk()).read(null)).bytes), "three\n");
  });
});

Deno.test("LogFiles keeps upstream's maximum number of rotated logs, and remove() spares other containers' logs", async () => {
  await withLog(async (directory, write) => {
    const logs = new LogFiles(place(directory), createDisk());
    for (let i = 0; i < maxLogFiles + 2; i++) {
      await write("x".repeat(maxLogFileBytes + 1));
      await logs.rotate(() => write(""));
    }
    assert.equal((await createDisk().list(directory)).length, maxLogFiles);
    await Deno.writeTextFile(`${directory}/1.log`, "");
    await logs.remove();
    assert.deepEqual(await createDisk().list(directory), ["1.log"]);
  });
});

Deno.test("exitCodeOf() parses the exit code from an exec's Status, and never returns 0 for a corrupted failure", () => {
  const status = (code: string) =>
    `{"status":"Failure","reason":"NonZeroExitCode","details":{"causes":[{"reason":"ExitCode","message":"${code}"}]}}`;
  assert.equal(exitCodeOf(utf8(`{"status":"Success"}`)), 0);
  assert.equal(exitCodeOf(utf8(status("42"))), 42);
  const random = prng(5);
  for (let i = 0; i < 500; i++) {
    const damaged = utf8(status("1"));
    damaged[random.int(damaged.length)] = random.int(256);
    try {
      assert.notEqual(exitCodeOf(damaged), 0, fromUtf8(damaged));
    } catch (error) {
      if (!(error instanceof Error && error.name === "RuntimeError")) throw error;
    }
  }
});
