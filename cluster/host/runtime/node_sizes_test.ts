import assert from "node:assert/strict";
import { specOf } from "../../testing.ts";
import { unenforcedLimitWarnings } from "./node_sizes.ts";

Deno.test("a node's size gets a warning if it is set and its cgroup controller is missing", () => {
  const sized = specOf({ runtime: "container", nodeCpus: 1000, nodeMemory: 1e9 });
  const missing = (...problems: string[]) =>
    unenforcedLimitWarnings(sized, problems).map((line) => line.split(" ").at(-1));
  assert.deepEqual(missing(), []);
  assert.deepEqual(missing("no controller cpu", "no controller pids"), ["cpu"]);
  assert.deepEqual(missing("no controller memory"), ["memory"]);
  assert.deepEqual(missing("no cgroups"), ["cpu", "memory"]);
  assert.deepEqual(unenforcedLimitWarnings(specOf({ runtime: "container" }), ["no cgroups"]), []);
});

Deno.test("a limit of a single worker gets a warning with plain processes, and none with containers", () => {
  for (
    const [options, expected] of [
      [{}, /^$/],
      [{ cpuMillis: 1000 }, /CPUs .* needs --runtime container$/],
      [{ seccompDefault: true }, /plain processes$/],
      [{ podPidsLimit: 9 }, /plain processes$/],
    ] as const
  ) {
    const spec = specOf({ runtime: "process", workers: 2, workerOptions: { 2: options } });
    assert.match(unenforcedLimitWarnings(spec, []).join(), expected);
    assert.deepEqual(unenforcedLimitWarnings({ ...spec, runtime: "container" }, []), []);
  }
});
