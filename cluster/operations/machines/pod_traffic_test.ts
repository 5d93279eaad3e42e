import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { parseSpec } from "../../directory/mod.ts";
import { podPrefix } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { connectToMachines } from "./pod_traffic.ts";

Deno.test("connectToMachines() spends one deadline on both kinds of route", async () => {
  const spec = { ...parseSpec(specText("demo"), "spec"), runtime: "container" } as const;
  const other: Node = {
    metadata: { name: "other", annotations: { [machineAddressAnnotation]: "192.0.2.2" } },
    spec: { podCIDR: `${podPrefix(spec)}.237.0/24` },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  };
  let now = 0;
  const deps = {
    clock: { monotonic: () => now },
    timers: { sleep: (ms: number) => Promise.resolve(now += ms), schedule: () => ({ cancel() {} }) },
    network: { streams: { dial: () => Promise.reject(new Error("refused")) } },
    client: { list: () => ({ items: [other] }), get: () => ({}), patch() {} },
  } as unknown as Parameters<typeof connectToMachines>[2];
  const options = { node: "own", deadline: 30_000, report() {} };
  await assert.rejects(connectToMachines(spec, options, deps), /does not pass between this machine and other/);
  assert.ok(now > 25_000 && now <= 30_000, `it gave up after ${now} ms`);
});
