/** In-place resizes, as the pod's status and its containers' cgroups show them. */
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { isPodReady } from "../../../api/pods.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import type { Loose } from "../api.ts";
import { idle, shell } from "../containers.ts";
import { type Check, type Environment, read, update, waitFor } from "../helpers.ts";
import { good } from "../lifecycle.ts";
import { runPod } from "../pods.ts";

/** Millicores and mebibytes. Zero means that the amount is not set. */
type Amounts = readonly [cpu: number, memory: number];
type Size = readonly [requests: Amounts, limits: Amounts];

const unset: Amounts = [0, 0];
const guaranteed = (cpu: number, memory: number): Size => [[cpu, memory], [cpu, memory]];
const three = [guaranteed(100, 40), guaranteed(110, 50), guaranteed(120, 60)];

function resourcesOf([requests, limits]: Size): Loose {
  const list = ([cpu, memory]: Amounts) => ({ ...cpu && { cpu: `${cpu}m` }, ...memory && { memory: `${memory}Mi` } });
  const lists = Object.entries({ requests: list(requests), limits: list(limits) });
  return Object.fromEntries(lists.filter(([, it]) => Object.keys(it).length > 0));
}

const readCgroup = "cd /sys/fs/cgroup; if [ -e cpu.max ]; then cat memory.max cpu.max; else " +
  "cat memory/memory.limit_in_bytes cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us cpu/cpu.shares; fi";

/** Compares the limits, and on cgroup v1 the CPU shares. Runtimes differ in how they turn shares into v2's weights. */
async function assertCgroup(around: Environment, path: string, name: string, size: Size): Promise<void> {
  const [[request], [cpu, memory]] = size;
  // On a busy machine, kubectl's WebSocket client can discard the output of so quick a command.
  const command = ["sh", "-ec", `exec 2>&1; ${readCgroup}`].map((it) => `command=${encodeURIComponent(it)}`).join("&");
  const messages = await around.readWebSocket?.(`${path}/exec?stdout=1&container=${name}&${command}`, "channel.k8s.io");
  const output = (messages ?? []).map((it) => fromUtf8(it.subarray(1))).join("").trim();
  assert.match(output, /^(-?\d+|max)(\s+(-?\d+|max)){2,3}$/, `the cgroup of ${name}: ${output}`);
  const [bytes = 0, quota = 0, period, shares] = output.split(/\s+/).map(Number);
  // No limit reads as `max`, as -1 or as a number near 2^63.
  const limit = (value: number) => value > 0 && value < 2 ** 62 ? value : 0;
  assert.deepEqual([limit(bytes), limit(quota), period], [memory * 2 ** 20, cpu && Math.max(cpu * 100, 1000), 100_000]);
  if (shares !== undefined) assert.equal(shares, Math.max(Math.floor(request * 1.024), 2));
}

/** Starts a pod with the first sizes, and resizes it to each of the others. */
function resizes(method: "PATCH" | "PUT", first: readonly Size[], ...later: (readonly Size[])[]): Check {
  return async (api, namespace, around) => {
    const named = (sizes: readonly Size[]) => sizes.map((it, i) => ({ name: `c${i + 1}`, resources: resourcesOf(it) }));
    const path = await runPod(api, namespace, "p", { containers: named(first).map((it) => shell(idle, it)) });
    for (const sizes of [first, ...later]) {
      const containers = named(sizes);
      if (method === "PUT") {
        await update(api, `${path}/resize`, ({ spec }) => {
          for (const [i, { resources }] of containers.entries()) spec.containers[i].resources = resources;
        });
      } else {
        const options = { contentType: "application/strategic-merge-patch+json" };
        good(await api.call("PATCH", `${path}/resize`, { spec: { containers } }, options), 200, "resize");
      }
      const shown = (list: Loose[]) => list.map(({ name, resources = {} }) => ({ name, resources }));
      const pod = await waitFor(
        api,
        path,
        (pod) =>
          isPodReady(pod) && pod.status.observedGeneration === pod.metadata.generation &&
          !pod.status.conditions.some(({ type }: Loose) => type.startsWith("PodResize")) &&
          isDeepStrictEqual(shown(pod.status.containerStatuses), containers),
      );
      assert.deepEqual(shown(pod.spec.containers), containers);
      for (const [i, size] of sizes.entries()) {
        assert.equal(pod.status.containerStatuses[i].restartCount, 0);
        await assertCgroup(around, path, `c${i + 1}`, size);
      }
      assert.deepEqual((await read(api, `${path}/resize`)).spec, pod.spec);
    }
  };
}

export const containerResizeChecks: Readonly<Record<string, Check>> = {
  "resize with a net increase": resizes(
    "PATCH",
    three,
    [guaranteed(120, 50), guaranteed(130, 60), guaranteed(110, 55)],
    three,
  ),
  "resize with a net decrease": resizes(
    "PATCH",
    three,
    [guaranteed(110, 45), guaranteed(90, 40), guaranteed(100, 50)],
    three,
  ),
  "resize in both directions": resizes(
    "PATCH",
    three,
    [guaranteed(120, 40), guaranteed(90, 60), guaranteed(130, 70)],
    three,
  ),
  "resize of six containers": resizes("PATCH", [
    [unset, unset],
    [[50, 0], unset],
    [[0, 30], unset],
    [[50, 30], [100, 60]],
    [[50, 30], [100, 60]],
    [[50, 30], [100, 60]],
  ], [
    [[40, 20], unset],
    [[50, 0], [120, 0]],
    [[0, 30], [0, 50]],
    [[60, 40], [150, 70]],
    [[40, 20], [90, 50]],
    [[50, 30], [100, 60]],
  ]),
  "resize with equivalents": resizes("PATCH", [[[2, 0], [10, 0]]], [[[1, 0], [5, 0]]]),
  "resize by replacing": resizes("PUT", [[[50, 30], [100, 60]]], [[[70, 40], [150, 80]]]),
};
