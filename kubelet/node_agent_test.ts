import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import { podOf, TestNode } from "./testing.ts";

Deno.test("an invalid pod in storage gets a Warning Event, does not block other pods on the node, and can be deleted", async () => {
  using node = new TestNode();
  const { agent, calls } = node;
  const containers = [{ name: "c", image: "i", resources: { requests: { cpu: "much" } } }];
  const bad = [
    podOf("new", { containers }),
    podOf("running", { containers }, { status: { phase: "Running", podIP: "10.0.0.9" } }),
    podOf("shapeless", { containers: 7 }),
  ];
  for (const pod of [...bad, podOf("good")]) node.put(pod);
  await node.pass(5_000);
  equal(agent.findPod("n", "good")?.status?.phase, "Running");
  for (const { metadata } of bad) {
    ok(calls.some((call) => /^create events.*"Warning"/.test(call) && call.includes(`"uid":"${metadata?.uid}"`)));
  }
  const deletionTimestamp = "2026-01-01T00:00:00Z";
  for (const pod of bad) node.put({ ...pod, metadata: { ...pod.metadata, deletionTimestamp } });
  await node.pass(60_000);
  const deleted = calls.flatMap((call) => /^delete pods \["(\w+)"/.exec(call)?.[1] ?? []);
  deepEqual(deleted.sort(), ["new", "running", "shapeless"]);
});

Deno.test("a container runtime call that keeps failing is retried with back-off, and reported in a FailedSync Event", async () => {
  using node = new TestNode();
  const { agent, runtime, calls } = node;
  let tries = 0;
  runtime.stopPodSandbox = () => {
    if (++tries > 100) agent.stop(); // it spins
    return Promise.reject(new Error("the disk is on fire"));
  };
  node.put(podOf("short", { activeDeadlineSeconds: 1, terminationGracePeriodSeconds: 0 }));
  await node.pass(120_000);
  ok(tries >= 5 && tries < 30, `${tries} tries`);
  match(calls.join("\n"), /FailedSync.*the disk is on fire|the disk is on fire.*FailedSync/);
});

Deno.test("an evicted pod's containers are removed but its status is kept; other failed pods keep their containers too", async () => {
  using node = new TestNode();
  const { agent, runtime } = node;
  const containers = ["a", "b"].map((name) => ({ name, image: "i" }));
  const reasons = ["Evicted", "DeadlineExceeded"];
  for (const reason of reasons) node.put(podOf(reason, { containers }));
  await node.pass(5_000);
  for (const reason of reasons) {
    const pod = agent.findPod("n", reason);
    node.put({ ...pod, status: { ...pod?.status, phase: "Failed", reason } });
  }
  await node.pass(60_000);
  for (const reason of reasons) {
    const status = agent.findPod("n", reason)?.status;
    equal(status?.reason, reason);
    deepEqual(status?.containerStatuses?.map(({ state }) => state?.terminated?.containerID !== undefined), [
      true,
      true,
    ]);
    equal((await runtime.listContainers(reason)).length, reason === "Evicted" ? 0 : 2, reason);
  }
});
