import assert from "node:assert/strict";
import { readExperiment } from "./read.ts";

const selector = { namespaces: ["shop"], labelSelectors: { app: "web" } };
const target = { mode: "one", selector: { ...selector, labelSelectors: { app: "db", role: "a" } } };
const db = '"one-of/pod/app=db,role=a"';
const lasting = "for: 20s, namespace: shop";

/** Returns the message by which a file with this object is refused. */
function adviceFor(kind: string, fields: object): Promise<string> {
  const spec = { mode: "all", selector, duration: "20s", ...fields };
  const source = JSON.stringify({ apiVersion: "chaos-mesh.org/v1alpha1", kind, spec });
  return readExperiment(source, "a.yaml").then(() => "accepted", String);
}

Deno.test("a file of Chaos Mesh is refused with corresponding steps that an experiment accepts", async () => {
  const delay = { latency: "100ms" };
  const loss = { loss: "25" };
  const cases = [
    ["PodChaos", { action: "pod-kill" }, "delete: pod/app=web, gracePeriod: 0s, namespace: shop"],
    [
      "PodChaos",
      { action: "pod-kill", mode: "fixed", value: "1", gracePeriod: 5 },
      "delete: one-of/pod/app=web, gracePeriod: 5s, namespace: shop",
    ],
    ["PodChaos", { action: "container-kill" }, "kill: pod/app=web, namespace: shop"],
    ["PodChaos", { action: "pod-failure", mode: "one" }, `pause: one-of/pod/app=web, ${lasting}`],
    ["NetworkChaos", { action: "partition" }, `partition: pod/app=web, oneWay: true, ${lasting}`],
    ["NetworkChaos", { action: "partition", direction: "both" }, `partition: pod/app=web, ${lasting}`],
    ["NetworkChaos", { action: "partition", target }, `partition: [pod/app=web, ${db}], oneWay: true, ${lasting}`],
    [
      "NetworkChaos",
      { action: "partition", direction: "from", target },
      `partition: [${db}, pod/app=web], oneWay: true, ${lasting}`,
    ],
    ["NetworkChaos", { action: "delay", delay }, `delay: pod/app=web, by: 100ms, oneWay: true, ${lasting}`],
    [
      "NetworkChaos",
      { action: "delay", direction: "both", target, delay: { ...delay, jitter: "20ms" } },
      `delay: [pod/app=web, ${db}], by: 80ms, jitter: 40ms, ${lasting}`,
    ],
    ["NetworkChaos", { action: "loss", loss }, `drop: pod/app=web, share: 25%, oneWay: true, ${lasting}`],
    [
      "NetworkChaos",
      { action: "loss", delay, loss },
      `delay: pod/app=web, by: 100ms, oneWay: true, namespace: shop }, { drop: pod/app=web, share: 25%, oneWay: true, ${lasting}`,
    ],
    ["IOChaos", { action: "latency", delay: "1s" }, `slow-disk: pod/app=web, by: 1s, ${lasting}`],
    ["IOChaos", { action: "fault", errno: 28 }, `disk-full: pod/app=web, ${lasting}`],
    ["BlockChaos", { action: "delay", delay }, `slow-disk: pod/app=web, by: 100ms, ${lasting}`],
    ["StressChaos", { stressors: { cpu: { workers: 1 } } }, `starve: pod/app=web, share: 10%, ${lasting}`],
    ["AWSChaos", { action: "ec2-stop" }, "shutdown: NODE, for: 20s"],
    ["AzureChaos", { action: "vm-restart" }, "shutdown: NODE, for: BOOT_TIME"],
    ["GCPChaos", { action: "node-reset" }, "kill: NODE, for: BOOT_TIME"],
  ] as const;
  for (const [kind, fields, expected] of cases) {
    const advice = await adviceFor(kind, fields);
    assert.ok(advice.includes(`{ ${expected} }`), advice);
    const steps = `[{ ${expected.replace("BOOT_TIME", "1m")} }]`;
    await readExperiment(`apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\nsteps: ${steps}`, "a.yaml");
  }
});

Deno.test("the advice for Chaos Mesh names what its step does differently, or that there is no step", async () => {
  const delay = { latency: "10ms" };
  const cases = [
    ["PodChaos", { action: "pod-kill", mode: "fixed-percent", value: "50" }, /delete: PODS.*mode fixed-percent/],
    ["PodChaos", { action: "pod-kill", selector: { ...selector, nodes: ["a"] } }, /PODS.*selector\.nodes/],
    ["PodChaos", { action: "container-kill", containerNames: ["a"] }, /all containers/],
    ["PodChaos", { action: "pod-failure" }, /refuse connections.*match later/],
    ["NetworkChaos", { action: "partition", direction: "from" }, /also cuts the pods' outgoing packets/],
    ["NetworkChaos", { action: "partition" }, /probes and the traffic among the selected pods/],
    ["NetworkChaos", { action: "partition", target: { mode: "all", selector } }, /on both sides/],
    ["NetworkChaos", { action: "partition", target: { mode: "all", selector: {} } }, /\[pod\/app=web, PODS\]/],
    ["NetworkChaos", { action: "delay", delay, target }, /a Service's address/],
    ["NetworkChaos", { action: "netem", delay, rate: { rate: "1mbit" }, device: "eth1" }, /its device and rate/],
    ["NetworkChaos", { action: "delay", delay: { ...delay, jitter: "1s" } }, /by: 0ms, jitter: 1010ms.*on average/],
    ["IOChaos", { action: "latency", delay: "1s", percent: 50 }, /only fsync.*its percent/],
    ["NetworkChaos", { action: "delay", delay, direction: "from" }, /no step corresponds/],
    ["NetworkChaos", { action: "partition", externalTargets: ["example.com"] }, /no step corresponds/],
    ["NetworkChaos", { action: "bandwidth" }, /no step corresponds/],
    ["IOChaos", { action: "fault", errno: 5 }, /no step corresponds/],
    ["TimeChaos", {}, /no step corresponds/],
  ] as const;
  for (const [kind, fields, expected] of cases) assert.match(await adviceFor(kind, fields), expected);
  assert.doesNotMatch(await adviceFor("PodChaos", { action: "pod-kill" }), /, but /);
});

Deno.test("the advice for Chaos Mesh names no difference that the object does not have", async () => {
  const delay = { latency: "10ms" };
  const one = { mode: "one", selector };
  const partition = { action: "partition" };
  const cases = [
    ["NetworkChaos", { ...partition, target }, /probes|both sides|Service|outgoing/],
    ["NetworkChaos", { ...partition, direction: "from", target }, /outgoing/],
    ["NetworkChaos", { ...partition, mode: "one", target: one }, /, but /],
    [
      "NetworkChaos",
      { ...partition, mode: "one", delay: { latency: "1s", jitter: "1s" }, rate: {} },
      /among|jitter|rate|later/,
    ],
    [
      "NetworkChaos",
      { action: "delay", delay: { ...delay, correlation: "0", jitter: "10ms" } },
      /Service|heal|its|average/,
    ],
    ["NetworkChaos", { action: "loss", delay, loss: { loss: "1" }, duration: "" }, /heal/],
    ["PodChaos", { action: "pod-failure", selector: {} }, /later/],
    ["IOChaos", { action: "latency", delay: "1s", percent: 100 }, /percent/],
  ] as const;
  for (const [kind, fields, absent] of cases) assert.doesNotMatch(await adviceFor(kind, fields), absent);
  const present = [
    ["NetworkChaos", { ...partition, target: one }, /both sides.*match later/],
    ["NetworkChaos", { action: "loss", delay, loss: { loss: "1" } }, /, heal\]/],
    ["PodChaos", { action: "pod-kill", mode: "fixed", value: "2" }, /stands for mode fixed/],
    ["PodChaos", { action: "pod-kill", selector: { ...selector, namespaces: ["a", "b"] } }, /several namespaces/],
    ["PodChaos", { action: "pod-kill", selector: {} }, /0s }, but no target stands for a selector without labels/],
    ["IOChaos", { action: "latency", percent: 0 }, /by: TIME.*its percent/],
    ["Schedule", {}, /repeat them with rounds/],
    ["Workflow", {}, /repeat them with rounds/],
  ] as const;
  for (const [kind, fields, expected] of present) assert.match(await adviceFor(kind, fields), expected);
});
