import assert from "node:assert/strict";
import { fromUtf8 } from "../../../base/bytes.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import type { Disk } from "../../../platform/mod.ts";
import { isAlive, readProcessId } from "../../../platform/process_id.ts";
import { containerConfig, registerRuntimeContractTests, sandboxConfig } from "../contract.ts";
import { RuntimeError } from "../types.ts";
import { markSandboxesLost } from "../local/records.ts";
import type { LocalRuntime } from "../local/runtime.ts";
import { createProcessRuntime } from "./driver.ts";

const image = "sauropod.dev/host:1";
const longCommand = ["sh", "-c", "echo started; exec sleep 1000"];
const under = { image, longCommand };

function make(dataDirectory: string, disk: Partial<Disk> = {}): LocalRuntime {
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  return createProcessRuntime({
    dataDirectory,
    denoPath: Deno.execPath(),
    podCidr: "127.250.2.0/24",
    nodeAddress: "127.250.0.1",
    owner: dataDirectory,
  }, { ...platform, disk: { ...platform.disk, ...disk } });
}

async function withRuntime(
  body: (runtime: LocalRuntime, directory: string) => Promise<void>,
  disk?: Partial<Disk>,
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
  const runtime = make(directory, disk);
  try {
    await runtime.start();
    await body(runtime, directory);
    for (const sandbox of await runtime.listPodSandboxes()) await runtime.removePodSandbox(sandbox.id);
  } finally {
    await runtime.stop();
    await Deno.remove(directory, { recursive: true });
  }
}

registerRuntimeContractTests("process", async () => {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
  return {
    runtime: make(directory),
    ...under,
    cleanUp: () => Deno.remove(directory, { recursive: true }),
  };
});

async function started(runtime: LocalRuntime, command: string[], env: Record<string, string> = {}): Promise<string> {
  const sandbox = await runtime.runPodSandbox(sandboxConfig());
  const id = await runtime.createContainer(sandbox.id, containerConfig(under, { command, env }));
  await runtime.startContainer(id);
  return id;
}

function logged(runtime: LocalRuntime, id: string, pattern: RegExp): Promise<RegExpExecArray> {
  return until(async () => {
    await runtime.flushLog(id);
    return pattern.exec(fromUtf8((await runtime.readLog(id, null)).bytes));
  }, { description: `the log has ${pattern}` });
}

async function exited(runtime: LocalRuntime, id: string) {
  for (;;) {
    const container = (await runtime.listContainers()).find((each) => each.id === id);
    if (container === undefined || container.state === "exited") return container;
    const changed = Promise.withResolvers<void>();
    runtime.onChange = () => changed.resolve();
    await changed.promise;
  }
}

Deno.test("the process runtime records a program's exit code, output and termination message", () =>
  withRuntime(async (runtime) => {
    const script = 'echo out; echo err >&2; printf tail; echo why >"$SAUROPOD_ROOT/dev/termination-log"; exit 3';
    const id = await started(runtime, ["sh", "-c", script], { GREETING: "hello" });
    const container = await exited(runtime, id);
    assert.equal(container?.exitCode, 3);
    assert.equal(container.message, "why\n");
    const log = fromUtf8((await runtime.readLog(id, null)).bytes);
    assert.match(log, /^\S+Z stdout F out$/m);
    assert.match(log, /^\S+Z stderr F err$/m);
    assert.match(log, /^\S+Z stdout P tail$/m);
  }));

Deno.test("the process runtime reports the exit code of a program that exits before its start is recorded", () =>
  withRuntime(async (runtime) => {
    for (let i = 0; i < 40; i++) {
      const id = await started(runtime, ["true"]);
      assert.equal((await exited(runtime, id))?.exitCode, 0);
      await runtime.removeContainer(id);
    }
  }));

Deno.test("the process runtime reports 137 for a program that was killed", () =>
  withRuntime(async (runtime) => {
    const id = await started(runtime, ["sh", "-c", "kill -9 $$"]);
    assert.equal((await exited(runtime, id))?.exitCode, 137);
  }));

Deno.test("the process runtime kills a program that ignores SIGTERM when the grace period expires", () =>
  withRuntime(async (runtime) => {
    const id = await started(runtime, ["sh", "-c", 'trap "" TERM; echo ready; sleep 1000 & wait; sleep 1000']);
    await logged(runtime, id, /ready/);
    await runtime.stopContainer(id, 50);
    assert.equal((await exited(runtime, id))?.exitCode, 137);
  }));

Deno.test('the process runtime fails to start a missing program with "executable file not found in $PATH"', () =>
  withRuntime(async (runtime) => {
    const sandbox = await runtime.runPodSandbox(sandboxConfig());
    const id = await runtime.createContainer(sandbox.id, containerConfig(under, { command: ["no-such-program"] }));
    await assert.rejects(
      runtime.startContainer(id),
      (error) => error instanceof RuntimeError && /executable file not found in \$PATH/.test(error.message),
    );
    const container = (await runtime.listContainers())[0];
    assert.deepEqual([container?.state, container?.reason, container?.exitCode], ["exited", "StartError", 128]);
  }));

Deno.test("the process runtime fails to pull an image that is not built in, and suggests another runtime", () =>
  withRuntime(async (runtime) => {
    assert.equal(await runtime.imageStatus("nginx"), null);
    await assert.rejects(
      runtime.pullImage("nginx"),
      /image "nginx" cannot run in the process runtime.*--runtime hollow/,
    );
    assert.notEqual(await runtime.imageStatus("registry.k8s.io/pause:3.10"), null);
    assert.notEqual(await runtime.imageStatus("sauropod.dev/echo:1"), null);
  }));

Deno.test("the process runtime: exec() runs in the container's directory and environment", () =>
  withRuntime(async (runtime) => {
    const id = await started(runtime, longCommand, { COLOR: "green" });
    const session = await runtime.exec(id, {
      command: ["sh", "-c", 'read line; echo "$COLOR $line $(basename "$PWD")"; echo no >&2; exit 4'],
      stdin: true,
      tty: false,
    });
    const writer = session.stdin?.getWriter();
    await writer?.write(new TextEncoder().encode("tree\n"));
    await writer?.close();
    const [out, err] = await Promise.all([
      new Response(session.stdout).text(),
      new Response(session.stderr).text(),
    ]);
    assert.equal(out, "green tree root\n");
    assert.equal(err, "no\n");
    assert.equal(await session.exitCode, 4);
  }));

Deno.test("the process runtime symlinks volumes into the container's root, and rejects a mount path outside it", () =>
  withRuntime(async (runtime, directory) => {
    await Deno.mkdir(`${directory}/volume`);
    await Deno.writeTextFile(`${directory}/volume/key`, "value");
    const sandbox = await runtime.runPodSandbox(sandboxConfig());
    const mount = { hostPath: `${directory}/volume`, containerPath: "/etc/config", readOnly: true };
    const id = await runtime.createContainer(
      sandbox.id,
      containerConfig(under, { command: ["cat", "etc/config/key"], mounts: [mount] }),
    );
    await runtime.startContainer(id);
    assert.equal((await exited(runtime, id))?.exitCode, 0);
    assert.match(fromUtf8((await runtime.readLog(id, null)).bytes), /stdout P value$/m);
    const bad = await runtime.createContainer(
      sandbox.id,
      containerConfig(under, { name: "bad", mounts: [{ ...mount, containerPath: "/a/../../.." }] }),
    );
    await assert.rejects(runtime.startContainer(bad), /invalid mount path/);
  }));

Deno.test("the process runtime adopts running containers after a kubelet restart, and reports their exit codes", async () => {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
  const first = make(directory);
  await first.start();
  const sandbox = await first.runPodSandbox(sandboxConfig());
  const script = 'echo before; while [ ! -e "$SAUROPOD_ROOT/go" ]; do sleep 0.01; done; echo after; exit 5';
  const config = containerConfig(under, { command: ["sh", "-c", script] });
  const ending = await first.createContainer(sandbox.id, config);
  const living = await first.createContainer(sandbox.id, containerConfig(under, { name: "living" }));
  await first.startContainer(ending);
  await first.startContainer(living);
  await first.stop();

  // One ends while no kubelet looks.
  const home = `${directory}/pods/${sandbox.podUid}/containers/main/0`;
  await Deno.writeTextFile(`${home}/root/go`, "");
  await until(async () => await Deno.readTextFile(`${home}/exit`).catch(() => "") === "5");

  const second = make(directory);
  await second.start();
  assert.equal((await second.listPodSandboxes())[0]?.ip, sandbox.ip);
  assert.equal((await exited(second, ending))?.exitCode, 5);
  assert.match(fromUtf8((await second.readLog(ending, null)).bytes), /F before\n.*F after\n/);
  assert.equal((await second.listContainers()).find((each) => each.id === living)?.state, "running");
  await second.stopContainer(living, 5000);
  assert.equal((await second.listContainers()).find((each) => each.id === living)?.exitCode, 143);
  await second.removePodSandbox(sandbox.id);
  await second.stop();
  await Deno.remove(directory, { recursive: true });
});

Deno.test("the process runtime kills a program whose wrapper was killed while no kubelet ran", async () => {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
  const first = make(directory);
  await first.start();
  const id = await started(first, ["sh", "-c", "echo $$ $PPID; exec sleep 1000"]);
  const [, program, wrapper] = await logged(first, id, /F (\d+) (\d+)$/m);
  const { disk } = createDenoPlatform({ component: "test" });
  const process = await readProcessId(disk, Number(program));
  await first.stop();
  const shell = await readProcessId(disk, Number(wrapper));
  Deno.kill(shell.pid, "SIGKILL");
  await until(async () => (await readProcessId(disk, shell.pid)).startTime === "");
  const second = make(directory);
  await second.start();
  await exited(second, id);
  const survives = await isAlive(disk, process);
  for (const sandbox of await second.listPodSandboxes()) await second.removePodSandbox(sandbox.id);
  await second.stop();
  await Deno.remove(directory, { recursive: true });
  assert.equal(survives, false);
});

Deno.test("the process runtime reports a sandbox as not ready after a restart if it was marked as lost", () =>
  withRuntime(async (runtime, directory) => {
    await runtime.runPodSandbox(sandboxConfig());
    await markSandboxesLost(createDenoPlatform({ component: "test" }).disk, directory);
    const next = make(directory);
    await next.start();
    assert.deepEqual((await next.listPodSandboxes()).map(({ state }) => state), ["notReady"]);
    await next.stop();
  }));

Deno.test("the process runtime: removePodSandbox() also kills a process that left its process group with setsid", () =>
  withRuntime(async (runtime) => {
    const id = await started(runtime, [
      "sh",
      "-c",
      "setsid sleep 999 </dev/null >/dev/null 2>&1 & echo $!; exec sleep 1000",
    ]);
    const [, pid] = await logged(runtime, id, /F (\d+)$/m);
    for (const sandbox of await runtime.listPodSandboxes()) await runtime.removePodSandbox(sandbox.id);
    // The killed process may still be waited for by whoever adopted it.
    const state = await Deno.readTextFile(`/proc/${pid}/stat`).then((text) => text.split(" ")[2], () => "gone");
    assert.ok(state === "gone" || state === "Z" || state === "X", String(state));
  }));

Deno.test("the built-in echo image serves HTTP on its pod's IP, and exits with 0 on SIGTERM", () =>
  withRuntime(async (runtime) => {
    const sandbox = await runtime.runPodSandbox(sandboxConfig());
    const id = await runtime.createContainer(sandbox.id, {
      ...containerConfig(under),
      image: "sauropod.dev/echo:1",
      command: [],
      // Another test run on this host gives its pod the same address, so the port must be a free one.
      env: { POD_IP: sandbox.ip, POD_NAME: "web-1", PORT: "0" },
    });
    await runtime.startContainer(id);
    const [, port] = await logged(runtime, id, /listens on \S+:(\d+)\n/);
    const client = createDenoPlatform({ component: "test" }).network.http.client({});
    const response = await client.fetch(`http://${sandbox.ip}:${port}/a?b=c`, {
      headers: { accept: "application/json" },
    });
    const facts = await response.json();
    client.close();
    assert.equal(facts.pod, "web-1");
    assert.equal(facts.address, `${sandbox.ip}:${port}`);
    assert.equal(facts.request.path, "/a?b=c");
    await runtime.stopContainer(id, 10_000);
    assert.equal((await exited(runtime, id))?.exitCode, 0);
  }));

Deno.test("the process runtime: stats() counts the CPU time of a container's child processes for that container only", () =>
  withRuntime(async (runtime) => {
    const sandbox = await runtime.runPodSandbox(sandboxConfig());
    const start = async (name: string, command: string[]) => {
      const id = await runtime.createContainer(sandbox.id, containerConfig(under, { name, command }));
      await runtime.startContainer(id);
      return id;
    };
    const idle = await start("idle", longCommand);
    const busy = await start("busy", ["sh", "-c", "setsid sh -c 'ulimit -t 5; while :; do :; done' & exec sleep 1000"]);
    const of = async (id: string) => (await runtime.stats?.())?.containers.find((each) => each.id === id);
    await until(async () => ((await of(busy))?.cpuMicros ?? 0) >= 200_000, {
      description: "the child has used 200 ms",
    });
    assert.ok(((await of(idle))?.cpuMicros ?? Infinity) < 100_000);
    assert.ok(((await of(idle))?.memory?.workingSetBytes ?? 0) > 0);
    assert.ok(((await runtime.stats?.())?.sandboxes[0]?.cpuMicros ?? 0) >= 200_000);
  }));

Deno.test("the process runtime removes a container only after its exit is saved", () => {
  const { disk, timers } = createDenoPlatform({ component: "test", logLevel: "error" });
  let pendingSaves = 0;
  async function rename(from: string, to: string): Promise<void> {
    if (!to.endsWith("/container.json")) return await disk.rename(from, to);
    pendingSaves++;
    await timers.sleep(300);
    await disk.rename(from, to);
    pendingSaves--;
  }
  return withRuntime(async (runtime) => {
    const id = await started(runtime, longCommand);
    const stopping = runtime.stopContainer(id, 0);
    // The test polls, because the change is announced only after the save.
    await until(async () => (await runtime.listContainers())[0]?.state === "exited");
    await runtime.removeContainer(id);
    await stopping;
    assert.equal(pendingSaves, 0);
  }, { rename });
});
