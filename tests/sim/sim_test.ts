import { deepStrictEqual as deepEqual, notStrictEqual as notEqual } from "node:assert/strict";
import { runSeed } from "./run.ts";
import { testSeeds } from "./seed_range.ts";

testSeeds(1, 100);

Deno.test("the store's fault simulation gives an identical run for the same seed, and a different one for another seed", async () => {
  const first = await runSeed(17);
  deepEqual(await runSeed(17), first);
  notEqual((await runSeed(18)).traceHash, first.traceHash);
});

Deno.test("the store's fault simulation gives an identical run for the same seed in another process", async () => {
  const main = new URL("main.ts", import.meta.url).pathname;
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--allow-all", "--quiet", "--no-check", main, "--seed", "19"],
    stdout: "piped",
    stderr: "inherit",
  }).output();
  const there = new TextDecoder().decode(stdout).split("\n").find((line) => line.startsWith("{")) ?? "";
  deepEqual(JSON.parse(there), { ...await runSeed(19) });
});
