import assert from "node:assert/strict";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import * as limits from "../limits.ts";
import { logBody, type LogOptions } from "../server/logs.ts";
import { componentLogSource } from "./component_log.ts";

const { disk, timers } = createDenoPlatform({ component: "test", logLevel: "error" });
const all: LogOptions = { follow: false, tailLines: -1, timestamps: false, sinceMs: -Infinity, limitBytes: Infinity };

function record(second: number, component: string): string {
  return `{"time":"${new Date(second * 1000).toISOString()}","level":"info","component":"${component}","msg":"é"}\n`;
}

Deno.test("a control-plane pod's log has only that component's lines from one process run, plus its crash output", async () => {
  const path = await Deno.makeTempFile();
  const read = (fromMs: number, untilMs: number, options = all) => {
    const source = componentLogSource({ path, components: ["a"] }, { fromMs, untilMs, isRunning: () => false }, disk);
    return new Response(logBody(source, options, { timers, onEnd() {} })).text();
  };
  try {
    // The other component's records fill more than a chunk, which must not look like the end of the log.
    const others = record(2, "b").repeat(limits.logChunkBytes / 32);
    await Deno.writeTextFile(path, `${record(1, "a")}${others}error: Uncaught\n${record(5, "a")}${record(6, "a")}{"ti`);
    assert.equal(await read(1_000, 3_000), `${record(1, "a")}error: Uncaught\n`);
    assert.equal(await read(5_000, Infinity), record(5, "a") + record(6, "a"));
    assert.equal(await read(0, Infinity, { ...all, tailLines: 1 }), record(6, "a"));
  } finally {
    await Deno.remove(path);
  }
});
