/**
 * `deno task soak:bystanders-real [--faults N]`: the default cluster, with real containers, whose control plane is killed,
 * paused and partitioned, and whose workers are cut off together. It needs root.
 */
import { setTimeout as delay } from "node:timers/promises";
import { findCondition } from "../../api/conditions.ts";
import type { Node, Pod } from "../../api/gen/types.ts";
import { timersOf } from "../../cluster/model/mod.ts";
import { TestHome } from "../e2e/harness.ts";
import { CommandLine } from "../kit/task.ts";

const replicas = 6;
const { monitorGraceMs, podEvictionMs, evictionIntervalMs } = timersOf("fast").node;
/** A fault lasts for so long that a node which it silences is marked NotReady. */
const faultMs = monitorGraceMs + 2_000;
/** The informers' back-off reaches its limit within this time. */
const workerPartitionMs = 20_000;

interface Fault {
  readonly args: readonly string[];
  readonly forMs: number;
  readonly cutsWorkersOff: boolean;
}

/** Each round of faults has another control plane. */
function faultOf(number: number): Fault {
  const roundOf = (plane: number) => [
    ...[`apiserver-${plane}`, `control-plane-${plane}`].flatMap((name) =>
      ["kill", "pause", "partition"].map((verb) => [verb, name])
    ),
    ...["store", "controller-manager", "scheduler"].flatMap((kind) => [
      ["kill", kind, "--leader"],
      ["pause", kind, "--leader"],
      ["partition", `${kind}-${plane}`],
    ]),
  ];
  const length = roundOf(0).length + 1;
  const args = roundOf(Math.floor(number / length) % 3)[number % length];
  if (args !== undefined) return { args, forMs: faultMs, cutsWorkersOff: false };
  return { args: ["partition", "worker-1,worker-2,worker-3"], forMs: workerPartitionMs, cutsWorkersOff: true };
}

/** Returns the pods that exist, and since when each node and pod has been ready. A harm that has passed changes that too. */
async function observe(test: TestHome) {
  const { items }: { items: (Node & Pod)[] } = JSON.parse(await test.ok("get", "nodes,pods", "-o", "json"));
  const conditions = items.map((each) => ({ name: each.metadata?.name, ...findCondition(each, "Ready") }));
  const pods = items.filter(({ kind, metadata }) => kind === "Pod" && metadata?.deletionTimestamp === undefined);
  return {
    isReady: pods.length === replicas && conditions.every(({ status }) => status === "True"),
    pods: new Set(
      pods.map(({ metadata, status }) => `${metadata?.name} in ${status?.containerStatuses?.[0]?.containerID}`),
    ),
    readiness: new Set(conditions.map(({ name, lastTransitionTime }) => `${name} since ${lastTransitionTime}`)),
  };
}

async function soak(faults: number): Promise<number> {
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
  await test.clusterOk("up");
  await test.ok("create", "deployment", "web", "--image=sauropod.dev/pause:1", `--replicas=${replicas}`);
  const untilReady = () => test.until("every node and pod is ready", async () => (await observe(test)).isReady);
  await untilReady();
  let failed = 0;
  for (let number = 0; number < faults; number++) {
    const before = await observe(test);
    const { args, forMs, cutsWorkersOff } = faultOf(number);
    await test.clusterOk("chaos", ...args, "--for", `${forMs}ms`);
    await delay(forMs);
    await test.until("every component is ready", async () => (await test.cluster(["status"])).code === 0);
    await delay(evictionIntervalMs + podEvictionMs);
    await untilReady();
    const after = await observe(test);
    const harmed = [
      ...before.pods.difference(after.pods).values().map((each) => `lost: ${each}`),
      ...cutsWorkersOff
        ? []
        : after.readiness.difference(before.readiness).values().map((each) => `ready only: ${each}`),
    ];
    if (harmed.length > 0) failed++;
    console.log(`${number + 1}: ${args.join(" ")}: ${harmed.join("; ") || "ok"}`);
  }
  console.log(`${faults - failed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

if (import.meta.main) {
  const commandLine = new CommandLine("deno task soak:bystanders-real [--faults N]");
  const { faults } = commandLine.flags({ faults: { type: "string", default: "100" } });
  Deno.exitCode = await soak(commandLine.wholeNumber("--faults", faults, 1));
}
