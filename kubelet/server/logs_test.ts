import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { formatLogTime } from "../core/cri_log.ts";
import { LogFiles } from "../runtime/cri/log_files.ts";
import { logBody, type LogSource, parseLogOptions } from "./logs.ts";

Deno.test("containerLogs serves the current file alone, and with `rotated` also the older files that it needs", async () => {
  const world = createWorld({ seed: 1 });
  const { disk, timers } = world.host("node").platform;
  const files = { "0.log.5": [1, 2], "0.log.6": [3, 4], "0.log.7": [4, 5], "0.log": [6] };
  const log = new LogFiles({ directory: "/logs", name: "0.log" }, disk);
  let oldestRead = Infinity;
  const source: LogSource = {
    isRunning: () => Promise.resolve(false),
    flush: () => Promise.resolve(),
    read(cursor) {
      oldestRead = Math.min(oldestRead, cursor?.generation ?? Infinity);
      return log.read(cursor);
    },
  };
  async function read(query: string): Promise<string> {
    const options = parseLogOptions(new URLSearchParams(query), 0) ?? assert.fail(query);
    let text = "";
    for await (const bytes of logBody(source, options, { timers, onEnd() {} })) text += String.fromCharCode(...bytes);
    return text.replaceAll("\n", "");
  }
  await world.complete((async () => {
    await disk.mkdir("/logs");
    for (const [name, seconds] of Object.entries(files)) {
      const lines = seconds.map((second) => `${formatLogTime(second * 1000)} stdout F ${second}\n`);
      await disk.writeFileAtomic(`/logs/${name}`, utf8(lines.join("")));
    }
    assert.equal(await read("sinceTime=1970-01-01T00:00:04Z"), "6");
    assert.equal(await read("sinceTime=1970-01-01T00:00:04Z&rotated=true"), "4456");
    assert.equal(oldestRead, 6);
    assert.equal(await read("rotated=true"), "1234456");
  })());
});
