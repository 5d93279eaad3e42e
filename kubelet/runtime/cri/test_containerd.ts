/** Runs the contract and CRI-specific tests against a real containerd. cri_test.ts starts it in new namespaces. */
import assert from "node:assert/strict";
import { podCgroup } from "../../../containers/mod.ts";
import { createDenoPlatform, http2 } from "../../../platform/deno/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { containerConfig, registerRuntimeContractTests, type RuntimeUnderTest, sandboxConfig } from "../contract.ts";
import { type ContainerIsolation, RuntimeError } from "../types.ts";
import { removeCriPods } from "./leftovers.ts";
import { createCriRuntime, type CriRuntime } from "./runtime.ts";
import { startContainerd, testImage, testPodCidr } from "./testing.ts";

const directory = Deno.env.get("CRI_TEST_DIRECTORY") ?? "";
const cluster = Deno.env.get("CRI_TEST_CLUSTER") ?? "";
const address = await startContainerd(directory);
const platform = createDenoPlatform({ component: "kubelet", logLevel: "error" });

const parts = { address, cluster, dialHttp2: http2.dial };

function runtimeUnderTest(node = "w1"): RuntimeUnderTest & { readonly runtime: CriRuntime } {
  const config = { dataDirectory: `${directory}/${node}`, podCidr: testPodCidr, nodeAddress: "127.0.0.1", node };
  const runtime = createCriRuntime(config, parts, platform);
  return {
    runtime,
    // PID 1 of a container receives only the signals that it has a handler for.
    longCommand: ["sh", "-c", "trap 'exit 143' TERM; echo started; sleep 1000 & wait"],
    image: testImage,
    cleanUp: () => Promise.resolve(),
  };
}

registerRuntimeContractTests("cri", () => Promise.resolve(runtimeUnderTest()));

async function withContainer(
  body: (world: { runtime: CriRuntime; id: string; sandboxId: string }) => Promise<void>,
  over: Parameters<typeof containerConfig>[1] = {},
): Promise<void> {
  const world = runtimeUnderTest();
  const { runtime } = world;
  await runtime.start();
  try {
    const { id: sandboxId } = await runtime.runPodSandbox(sandboxConfig());
    const id = await runtime.createContainer(sandboxId, containerConfig(world, over));
    await runtime.startContainer(id);
    await body({ runtime, id, sandboxId });
  } finally {
    for (const { id } of await runtime.listPodSandboxes()) await runtime.removePodSandbox(id);
    await runtime.stop();
    await world.cleanUp();
  }
}

/** Polls until the result contains `wanted`. */
async function untilIncludes(wanted: string, ask: () => Promise<string>): Promise<string> {
  let answer = "";
  await until(async () => (answer = await ask()).includes(wanted), { description: () => `${wanted} in ${answer}` });
  return answer;
}

const decoder = new TextDecoder();
const text = (stream: ReadableStream<Uint8Array>) =>
  new Response(stream as ReadableStream<Uint8Array<ArrayBuffer>>).text();

Deno.test("exec passes input, both outputs and the exit code through the runtime's streaming URL", async () => {
  await withContainer(async ({ runtime, id }) => {
    const session = await runtime.exec(id, {
      command: ["sh", "-c", "cat; echo problem >&2; exit 3"],
      stdin: true,
      tty: false,
    });
    const input = session.stdin?.getWriter();
    await input?.write(new TextEncoder().encode("hello"));
    await input?.close();
    assert.deepEqual(await Promise.all([text(session.stdout), text(session.stderr), session.exitCode]), [
      "hello",
      "problem\n",
      3,
    ]);
    const sizes = ["sh", "-c", "while sleep 0.01; do stty size 2> /dev/null; done"];
    const size = { width: 91, height: 33 };
    const terminal = await runtime.exec(id, { command: sizes, stdin: false, tty: true, size });
    const output = terminal.stdout.getReader();
    const read = async () => decoder.decode((await output.read()).value);
    await untilIncludes("33 91", read);
    await terminal.resize?.({ width: 70, height: 20 });
    await untilIncludes("20 70", read);
    terminal.kill();
    const missing = await runtime.exec(id, { command: ["nosuch"], stdin: false, tty: false });
    await Promise.all([text(missing.stdout), text(missing.stderr)]);
    await assert.rejects(missing.exitCode, /"nosuch": executable file not found/);
  });
});

Deno.test("attachStdin() reaches a container whose input is open, and dialPort() a port of its pod", async () => {
  const command = ["sh", "-c", "read line; echo got $line; exec nc -ll -p 8080 -e cat"];
  await withContainer(async ({ runtime, id }) => {
    await runtime.listContainers();
    const input = runtime.attachStdin(id)?.getWriter();
    await input?.write(new TextEncoder().encode("this\n"));
    await untilIncludes("got this", async () => decoder.decode((await runtime.readLog(id, null)).bytes));
    const buffer = new Uint8Array(100);
    await untilIncludes("ping", async () => {
      const connection = await runtime.dialPort(sandboxConfig().podUid, 8080);
      await connection.write(new TextEncoder().encode("ping"));
      const count = await connection.read(buffer).catch(() => null); // The server may not be listening yet.
      connection.close();
      return decoder.decode(buffer.subarray(0, count ?? 0));
    });
    await input?.close();
  }, { command, stdin: true });
});

const isolation: ContainerIsolation = {
  privileged: false,
  user: { uid: 1000, gid: 2000, groups: [3000], groupsPolicy: "Merge" },
  capabilities: { add: [], drop: ["ALL"] },
  allowPrivilegeEscalation: false,
  readOnlyRoot: true,
  seccomp: { type: "RuntimeDefault" },
  procMount: "Default",
  resources: { cpuLimitMillis: 500, memoryLimitBytes: 64 * 1024 ** 2 },
  oomScoreAdj: 900,
};

Deno.test("isolation holds: user, capabilities, a root that cannot be written to, limits that can be changed", async () => {
  const run = "id; cat /proc/self/status; echo x > /x; sleep 1000";
  await withContainer(async ({ runtime, id }) => {
    const log = await untilIncludes("Read-only", async () => decoder.decode((await runtime.readLog(id, null)).bytes));
    assert.match(log, /uid=1000 gid=2000 groups=2000,3000/);
    assert.match(log, /CapBnd:\t0000000000000000/);
    assert.match(log, /NoNewPrivs:\t1/);
    assert.match(log, /Seccomp:\t2/);
    const { podUid: uid } = sandboxConfig();
    const path = podCgroup({ cluster, node: "w1", pod: { uid, qosClass: "BestEffort" }, container: id });
    const limit = () => Deno.readTextFileSync(`/sys/fs/cgroup/memory/${path}/memory.limit_in_bytes`).trim();
    if (Deno.lstatSync("/sys/fs/cgroup/memory").isDirectory) {
      assert.equal(limit(), String(64 * 1024 ** 2));
      await runtime.updateResources(id, { memoryLimitBytes: 128 * 1024 ** 2 });
      assert.equal(limit(), String(128 * 1024 ** 2));
    }
    const { containers, sandboxes } = await runtime.stats();
    assert.ok((containers.find((each) => each.id === id)?.memory?.usageBytes ?? 0) > 0);
    assert.equal(sandboxes[0]?.interfaces?.[0]?.name, "eth0");
  }, { command: ["sh", "-c", run], isolation });
});

Deno.test("a new kubelet finds the pods of the one before, and none of another node's", async () => {
  await withContainer(async ({ id, sandboxId }) => {
    const next = runtimeUnderTest();
    const other = runtimeUnderTest("w2");
    for (const { runtime } of [next, other]) await runtime.start();
    assert.deepEqual((await next.runtime.listContainers()).map((each) => each.id), [id]);
    assert.deepEqual(await other.runtime.listContainers(), []);
    assert.deepEqual(await other.runtime.listPodSandboxes(), []);
    const second = await next.runtime.createContainer(sandboxId, containerConfig(next, { name: "second" }));
    await next.runtime.removeContainer(second);
    for (const each of [next, other]) {
      await each.runtime.stop();
      await each.cleanUp();
    }
  });
});

Deno.test("images are known by name, and one that cannot be had is an imagePull error", async () => {
  await withContainer(async ({ runtime }) => {
    const image = await runtime.imageStatus(testImage);
    assert.deepEqual(image?.names, [testImage]);
    assert.equal((await runtime.listImages()).find(({ id }) => id === image?.id)?.sizeBytes, image?.sizeBytes);
    assert.equal(await runtime.imageStatus("test.local/none:1"), null);
    // Nothing listens on this port in the test's network namespace.
    const pull = runtime.pullImage("127.0.0.1:9/none:1");
    await assert.rejects(pull, (error) => error instanceof RuntimeError && error.kind === "imagePull");
  });
});

Deno.test("removeCriPods() leaves nothing of a cluster that runs, and the pods of others alone", async () => {
  await withContainer(async ({ runtime }) => {
    await removeCriPods({ ...parts, cluster: "other" }, platform);
    assert.equal((await runtime.listContainers()).length, 1);
    await removeCriPods(parts, platform);
    await removeCriPods(parts, platform);
    assert.deepEqual([await runtime.listContainers(), await runtime.listPodSandboxes()], [[], []]);
    assert.equal(await platform.disk.stat(`/sys/fs/cgroup/memory/${podCgroup({ cluster })}`), null);
  });
});
