import assert from "node:assert/strict";
import { createClock, createTimers } from "../../platform/deno/clock.ts";
import { createRandom } from "../../platform/deno/random.ts";
import { containerConfig, registerRuntimeContractTests, sandboxConfig } from "./contract.ts";
import { HollowRuntime } from "./hollow.ts";

function make(startDelayMs = 0): HollowRuntime {
  return new HollowRuntime({ podCidr: "127.250.1.0/24", nodeAddress: "127.250.0.1", startDelayMs }, {
    clock: createClock(),
    timers: createTimers(),
    random: createRandom(),
  });
}

registerRuntimeContractTests("hollow", async () => ({
  runtime: make(),
  image: "nginx:1.27",
  longCommand: [],
  cleanUp: async () => {},
}));

Deno.test("the simulated runtime restores a running pod from its status, with the same IP and restart count", async () => {
  const runtime = make();
  runtime.restore({
    metadata: { uid: "u1", name: "a", namespace: "default" },
    spec: { containers: [{ name: "c", image: "nginx" }] },
    status: {
      phase: "Running",
      podIP: "127.250.1.77",
      containerStatuses: [{
        name: "c",
        image: "nginx",
        imageID: "nginx@simulated",
        containerID: "hollow://abc",
        ready: true,
        restartCount: 3,
        state: { running: { startedAt: "2026-01-01T00:00:00Z" } },
      }],
    },
  });
  assert.equal((await runtime.listPodSandboxes("u1"))[0]?.ip, "127.250.1.77");
  const container = (await runtime.listContainers("u1"))[0];
  assert.deepEqual([container?.id, container?.attempt, container?.state], ["abc", 3, "running"]);
  await runtime.stop();
});

Deno.test("the simulated runtime exits a container with its configured code, and fails to pull an image tagged 404", async () => {
  const runtime = make();
  const ended = Promise.withResolvers<void>();
  runtime.onChange = () => ended.resolve();
  const sandbox = await runtime.runPodSandbox(sandboxConfig());
  const config = containerConfig({ image: "any", longCommand: [] }, { simulatedExit: { code: 0 } });
  const id = await runtime.createContainer(sandbox.id, config);
  await runtime.startContainer(id);
  await ended.promise;
  const [container] = await runtime.listContainers();
  assert.deepEqual([container?.state, container?.exitCode], ["exited", 0]);
  assert.equal(await runtime.imageStatus("webserver:404"), null);
  await assert.rejects(runtime.pullImage("webserver:404"), { name: "RuntimeError", kind: "imagePull" });
  await runtime.stop();
});
