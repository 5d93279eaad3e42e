import assert from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { parseSpec } from "../../directory/mod.ts";
import { podPrefix } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { absentMachines } from "./absent_machines.ts";
import { connectToMachines, unreachableAfterStart } from "./pod_traffic.ts";

const spec = { ...parseSpec(specText("demo"), "spec"), runtime: "container" } as const;
const other: Node = {
  metadata: { name: "other", annotations: { [machineAddressAnnotation]: "192.0.2.2" } },
  spec: { podCIDR: `${podPrefix(spec)}.237.0/24` },
  status: { conditions: [{ type: "Ready", status: "True" }] },
};

function refusingNetwork() {
  let now = 0;
  return {
    clock: { monotonic: () => now },
    timers: { sleep: (ms: number) => Promise.resolve(now += ms), schedule: () => ({ cancel() {} }) },
    network: { streams: { dial: () => Promise.reject(new Error("refused")) } },
    client: { list: () => ({ items: [other] }), get: () => ({}), patch() {} },
  } as unknown as Parameters<typeof connectToMachines>[2];
}

Deno.test("connectToMachines() gives up within one overall deadline for direct routing and the VXLAN fallback", async () => {
  const deps = refusingNetwork();
  const options = { node: "own", deadline: 30_000, report() {} };
  await assert.rejects(connectToMachines(spec, options, deps), /does not pass between this machine and other/);
  const now = deps.clock.monotonic();
  assert.ok(now > 25_000 && now <= 30_000, `it gave up after ${now} ms`);
});

Deno.test("unreachableAfterStart() waits a few seconds for pod routes, then reports the machine that is still unreachable", async () => {
  const deps = refusingNetwork();
  assert.match((await unreachableAfterStart(spec, deps))?.cause ?? "", /and other \(192.0.2.2\)/);
  assert.ok(deps.clock.monotonic() >= 3_000 && deps.clock.monotonic() <= 7_000);
});

Deno.test("absentMachines() reports a NotReady remote machine and this machine's deleted Node, but ignores local workers", () => {
  const local: Node = { metadata: { name: "worker-1" }, spec: { podCIDR: `${podPrefix(spec)}.1.0/24` } };
  assert.deepEqual(absentMachines(spec, [other, local]), []);
  assert.match(absentMachines(spec, [{ ...other, status: {} }])[0]?.cause ?? "", /other \(192.0.2.2\) is NotReady/);
  const joined = { node: "own", number: 236, server: "192.0.2.1:7443", address: "192.0.2.3" };
  assert.match(absentMachines({ ...spec, joined }, [other])[0]?.cause ?? "", /has no node own/);
});
