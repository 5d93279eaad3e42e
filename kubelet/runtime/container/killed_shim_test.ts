import assert from "node:assert/strict";
import { procStatField } from "../../../base/proc_stat.ts";
import { makeBusyboxRoot } from "../../../containers/launch/testing.ts";
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { containerConfig, sandboxConfig } from "../contract.ts";
import { readPods } from "../local/records.ts";
import type { LocalRuntime } from "../local/runtime.ts";
import { make, under } from "./testing.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";

const { disk } = createDenoPlatform({ component: "test" });

/** Finds processes by their command line, which is independent of how the runtime finds them. */
function pidsOfSleep(seconds: number): number[] {
  return [...Deno.readDirSync("/proc")].map(({ name }) => Number(name)).filter((pid) => {
    try {
      return Deno.readTextFileSync(`/proc/${pid}/cmdline`) === `sleep\0${seconds}\0`;
    } catch {
      return false;
    }
  });
}

function hasChildren(): boolean {
  return [...Deno.readDirSync("/proc")].some(({ name }) => {
    try {
      return procStatField(Deno.readTextFileSync(`/proc/${Number(name)}/stat`), 4) === String(Deno.pid);
    } catch {
      return false;
    }
  });
}

interface RunningPod extends AsyncDisposable {
  readonly shim: number;
  readonly holder: number;
  readonly directory: string;
  runtime(): LocalRuntime;
  /** Returns the two processes of the container, as far as they still run. */
  processes(): number[];
  /** Runs `action` while the kubelet is up, or else between two kubelets. */
  meanwhile(kubelet: "up" | "down", action: () => void): Promise<void>;
}

async function runPod(options: { readonly hasCgroups: boolean; readonly sharePid?: boolean }): Promise<RunningPod> {
  const root = await Deno.makeTempDir({ prefix: "sauropod-runtime-" });
  await makeBusyboxRoot(`${root}/busybox`);
  let made = await make(root, options);
  await made.runtime.start();
  const dns = { servers: [], searches: [], options: [] };
  const sandbox = await made.runtime.runPodSandbox(sandboxConfig({
    isolation: { ...plainIsolation, dns, sharePid: options.sharePid ?? false },
  }));
  const seconds = 1e6 + Deno.pid;
  const command = ["sh", "-c", `sleep ${seconds} & exec sleep ${seconds}`];
  await made.runtime.startContainer(
    await made.runtime.createContainer(sandbox.id, containerConfig(under, { command })),
  );
  await until(() => pidsOfSleep(seconds).length === 2);
  const { sandboxes: [record], containers: [container] } = await readPods(disk, `${root}/node`);
  return {
    shim: container?.process?.pid ?? assert.fail(),
    holder: record?.holder?.pid ?? assert.fail(),
    directory: container?.directory ?? assert.fail(),
    runtime: () => made.runtime,
    processes: () => pidsOfSleep(seconds),
    async meanwhile(kubelet, action) {
      if (kubelet === "up") return action();
      await made.runtime.stop();
      action();
      made = await make(root, options);
      await made.runtime.start();
    },
    async [Symbol.asyncDispose]() {
      for (const pid of pidsOfSleep(seconds)) {
        try {
          Deno.kill(pid, "SIGKILL");
        } catch (error) {
          // The end of the container's first process takes the second with it.
          if (!(error instanceof Deno.errors.NotFound)) throw error;
        }
      }
      for (const { id } of await made.runtime.listPodSandboxes()) await made.runtime.removePodSandbox(id);
      await made.runtime.stop();
      await until(() => !hasChildren(), { description: "the shim and the sandboxes have been reaped" });
      await made.cleanUp();
    },
  };
}

const plainIsolation = {
  hostIpc: false,
  hostPorts: [],
  hostPid: false,
  hostUsers: true,
  sysctls: {},
  resources: {},
  qosClass: "BestEffort",
} as const;

inOwnNetwork(import.meta.url, () => {
  for (const kubelet of ["up", "down"] as const) {
    for (const options of [{ hasCgroups: true }, { hasCgroups: false }, { hasCgroups: false, sharePid: true }]) {
      testWith(
        ["busybox"],
        `a container whose shim is killed has no process when its exit is reported: kubelet ${kubelet}, ${
          JSON.stringify(options)
        }`,
        async () => {
          await using pod = await runPod(options);
          await pod.meanwhile(kubelet, () => Deno.kill(pod.shim, "SIGKILL"));
          await until(async () => (await pod.runtime().listContainers())[0]?.exitCode === 137);
          assert.deepEqual(pod.processes(), []);
        },
      );
    }

    testWith(
      ["busybox"],
      `a sandbox whose process is killed becomes not ready, and can be replaced: ${
        kubelet === "up" ? "own" : "adopted"
      }`,
      async () => {
        await using pod = await runPod({ hasCgroups: false });
        await pod.meanwhile(kubelet, () => {});
        Deno.kill(pod.holder, "SIGKILL");
        await until(async () => (await pod.runtime().listPodSandboxes())[0]?.state === "notReady");
        assert.equal((await pod.runtime().runPodSandbox(sandboxConfig({ attempt: 1 }))).state, "ready");
      },
    );
  }

  testWith(
    ["busybox"],
    "a container whose start was never recorded is killed by the next kubelet, without cgroups",
    async () => {
      await using pod = await runPod({ hasCgroups: false });
      await pod.meanwhile("down", () => {
        const record = `${pod.directory}/container.json`;
        Deno.writeTextFileSync(record, Deno.readTextFileSync(record).replace('"running"', '"created"'));
        Deno.removeSync(`${pod.directory}/process.json`);
      });
      assert.deepEqual(pod.processes(), []);
    },
  );
});
