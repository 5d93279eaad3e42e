import assert from "node:assert/strict";
import { measureIn } from "./command.ts";

Deno.test("the peak memory of a command does not include that of the benchmark", async () => {
  const checkout = await Deno.makeTempDir();
  try {
    await Deno.mkdir(`${checkout}/cluster`);
    await Deno.writeTextFile(`${checkout}/cluster/main.ts`, "");
    await Deno.writeTextFile(`${checkout}/deno.json`, "{}");
    const input = new Uint8Array(256 * 2 ** 20).fill(1);
    const { peakMb } = await measureIn(checkout, checkout, new AbortController().signal)();
    assert.ok(peakMb > 0 && peakMb < input.length / 2 ** 20, `${peakMb} MB`);
  } finally {
    await Deno.remove(checkout, { recursive: true });
  }
});
