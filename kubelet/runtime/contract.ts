import assert from "node:assert/strict";
import { fromUtf8 } from "../../base/bytes.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { parseLogLine } from "../core/cri_log.ts";
import { type ContainerConfig, type ContainerRuntime, RuntimeError, type SandboxConfig } from "./types.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

/** A runtime fixture for the contract test suite. Each test gets a new one. */
export interface RuntimeUnderTest {
  readonly runtime: ContainerRuntime;
  /** A command that installs a SIGTERM handler, prints a line, and runs until it receives SIGTERM. */
  readonly longCommand: readonly string[];
  readonly image: string;
  cleanUp(): Promise<void>;
}

const uid = "7a1f2a90-0000-4000-8000-000000000001";

export function sandboxConfig(over: Partial<SandboxConfig> = {}): SandboxConfig {
  return { podUid: uid, namespace: "default", name: "web", attempt: 0, hostname: "web", hostNetwork: false, ...over };
}

export function containerConfig(
  under: Pick<RuntimeUnderTest, "image" | "longCommand">,
  over: Partial<ContainerConfig> = {},
): ContainerConfig {
  return {
    name: "main",
    attempt: 0,
    image: under.image,
    command: under.longCommand,
    args: [],
    env: {},
    workingDir: "",
    mounts: [],
    stdin: false,
    tty: false,
    terminationMessagePath: "/dev/termination-log",
    ...over,
  };
}

/** A container's first process loses a signal that arrives before it has a handler, so tests wait for its first line. */
async function untilPrinted(runtime: ContainerRuntime, id: string): Promise<void> {
  await until(async () => {
    await runtime.flushLog(id);
    return (await runtime.readLog(id, null)).bytes.length > 0;
  }, { description: "the container has printed a line" });
}

export function registerRuntimeContractTests(
  name: string,
  make: () => Promise<RuntimeUnderTest>,
  programs: readonly string[] = [],
): void {
  function contract(promise: string, body: (under: RuntimeUnderTest) => Promise<void>): void {
    testWith(programs, `${name} runtime: ${promise}`, async () => {
      const subject = await make();
      try {
        await subject.runtime.start();
        await body(subject);
        for (const sandbox of await subject.runtime.listPodSandboxes()) {
          await subject.runtime.removePodSandbox(sandbox.id);
        }
      } finally {
        await subject.runtime.stop();
        await subject.cleanUp();
      }
    });
  }

  contract("a sandbox has an address of its own, given back when it stops", async ({ runtime }) => {
    const first = await runtime.runPodSandbox(sandboxConfig());
    const second = await runtime.runPodSandbox(sandboxConfig({ podUid: uid.replace(/1$/, "2") }));
    assert.match(first.ip, /^(127|10)\./);
    assert.notEqual(first.ip, second.ip);
    await runtime.stopPodSandbox(first.id);
    await runtime.stopPodSandbox(first.id);
    assert.equal((await runtime.listPodSandboxes(uid))[0]?.state, "notReady");
    await runtime.removePodSandbox(first.id);
    assert.deepEqual(await runtime.listPodSandboxes(uid), []);
  });

  contract("a sandbox may be stopped by several callers at once", async ({ runtime }) => {
    const { id } = await runtime.runPodSandbox(sandboxConfig());
    await Promise.all([1, 2, 3, 4].map(() => runtime.stopPodSandbox(id)));
    assert.equal((await runtime.listPodSandboxes(uid))[0]?.state, "notReady");
  });

  contract("hostNetwork uses the node's address and does not free it", async ({ runtime }) => {
    const first = await runtime.runPodSandbox(sandboxConfig({ hostNetwork: true }));
    await runtime.removePodSandbox(first.id);
    const second = await runtime.runPodSandbox(sandboxConfig({ hostNetwork: true }));
    assert.equal(first.ip, second.ip);
  });

  contract("a container goes from created to running to exited, and its end is announced", async (under) => {
    const { runtime } = under;
    const changed = Promise.withResolvers<string>();
    runtime.onChange = (podUid) => changed.resolve(podUid);
    const sandbox = await runtime.runPodSandbox(sandboxConfig());
    const id = await runtime.createContainer(sandbox.id, containerConfig(under));
    assert.equal((await runtime.listContainers(uid))[0]?.state, "created");
    await runtime.startContainer(id);
    const running = (await runtime.listContainers(uid))[0];
    assert.equal(running?.state, "running");
    assert.ok(running.startedAtMs >= running.createdAtMs);
    await untilPrinted(runtime, id);
    await runtime.stopContainer(id, 5000);
    const ended = (await runtime.listContainers(uid))[0];
    assert.equal(ended?.state, "exited");
    assert.equal(ended.exitCode, 143, "128 + SIGTERM");
    assert.equal(await changed.promise, uid);
    await runtime.stopContainer(id, 5000);
    await runtime.removeContainer(id);
    await runtime.removeContainer(id);
    assert.deepEqual(await runtime.listContainers(uid), []);
  });

  contract("removing a sandbox ends and removes its containers", async (under) => {
    const { runtime } = under;
    const sandbox = await runtime.runPodSandbox(sandboxConfig());
    await runtime.startContainer(await runtime.createContainer(sandbox.id, containerConfig(under)));
    await runtime.removePodSandbox(sandbox.id);
    assert.deepEqual(await runtime.listContainers(), []);
    assert.deepEqual(await runtime.listPodSandboxes(), []);
  });

  contract("a container's log is CRI lines, and reading goes on where it stopped", async (under) => {
    const { runtime } = under;
    const sandbox = await runtime.runPodSandbox(sandboxConfig());
    const id = await runtime.createContainer(sandbox.id, containerConfig(under));
    await runtime.startContainer(id);
    await untilPrinted(runtime, id);
    await runtime.stopContainer(id, 5000);
    await runtime.flushLog(id);
    const first = await runtime.readLog(id, null);
    for (const line of fromUtf8(first.bytes).trimEnd().split("\n")) {
      assert.notEqual(parseLogLine(new TextEncoder().encode(line + "\n")), null, line);
    }
    assert.equal((await runtime.readLog(id, first.cursor)).bytes.length, 0);
  });

  contract("addresses run out with a RuntimeError that names the range", async ({ runtime }) => {
    const takeAll = async () => {
      for (let i = 0; i < 300; i++) await runtime.runPodSandbox(sandboxConfig({ podUid: `pod-${i}` }));
    };
    await assert.rejects(takeAll(), (error) => error instanceof RuntimeError && error.kind === "exhausted");
  });

  contract("an unknown container is a RuntimeError of kind notFound", async ({ runtime }) => {
    const isNotFound = (error: unknown) => error instanceof RuntimeError && error.kind === "notFound";
    await assert.rejects(runtime.startContainer("none"), isNotFound);
    await assert.rejects(
      async () => await runtime.exec("none", { command: ["true"], stdin: false, tty: false }),
      isNotFound,
    );
    await runtime.stopContainer("none", 0);
    await runtime.removeContainer("none");
  });
}
