import assert from "node:assert/strict";
import { manifestText, node, requesting, workload } from "../../tests/kit/objects.ts";
import { runBench } from "../bench_command.ts";
import { Scratch } from "../input/dumps/test_layouts.ts";

Deno.test("an interruption gets through between runs that are each too short to pause", async () => {
  using scratch = new Scratch();
  const input = scratch.write(manifestText([node("n0")]));
  const add = [scratch.write(manifestText([workload("Deployment", "app", 8, requesting(1))]))];
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isAborted = false;
  // The first look at the signal starts a timer, which like a real signal needs a turn of the event loop.
  const signal = Object.defineProperty(controller.signal, "aborted", {
    get() {
      timer ??= setTimeout(() => isAborted = true);
      return isAborted;
    },
  });
  const hooks = { signal, onStatus() {}, onFinished() {} };
  const { capacity } = await runBench({ virtual: true, input, add, repeat: 1_000 }, hooks);
  assert.ok(capacity.length > 0 && capacity.length < 1_000, `${capacity.length} runs`);
});
