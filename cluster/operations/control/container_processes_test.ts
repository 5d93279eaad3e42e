import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { dataDirectory } from "../../directory/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { hostSystem } from "../../system/mod.ts";
import { confinedTest, ScratchHome, stubProperties } from "../../testing.ts";
import { WriterPause } from "../backup/pause.ts";
import { operationTest } from "../testing.ts";
import { stopLeftoverContainers } from "./cleanup.ts";
import { createNodeControl } from "./node_faults.ts";

interface FakeProcess {
  readonly parent: number;
  readonly isMarked?: true;
  readonly mounts?: string;
}

/** Fakes /proc and signals. A process stops on SIGSTOP, and ends on any other signal. */
function fakeProcfs(table: Readonly<Record<number, FakeProcess>>): Disposable & { readonly signals: string[] } {
  const states = new Map(Object.keys(table).map((pid) => [Number(pid), "S"]));
  const signals: string[] = [];
  const stubs = new DisposableStack();
  stubs.use(
    stubProperties(hostSystem, {
      processes: {
        pids: () => [...states.keys()],
        identify: (pid: number) => states.has(pid) ? { pid, startTime: "1" } : null,
      },
    }),
  );
  stubs.use(stubProperties(Deno, {
    readTextFileSync(path: string) {
      const [, , pid, file = ""] = path.split("/");
      const { parent, isMarked, mounts = "" } = must(table[Number(pid)], "the process exists");
      const state = states.get(Number(pid));
      const environ = isMarked ? `SAUROPOD_CONTAINER_OF=${dataDirectory("a")}\0` : "";
      return { stat: `${pid} (sh) ${state} ${parent} 0`, status: `State: ${state}`, environ, mountinfo: mounts }[file];
    },
    kill(target: number, signal: string) {
      const pid = Math.abs(target);
      signals.push(`${signal} ${pid}`);
      if (signal === "SIGSTOP") states.set(pid, "T");
      else states.delete(pid);
    },
  }));
  return Object.assign(stubs, { signals });
}

function containerRoot(cluster: string): string {
  return `1 0 0:1 / / rw - overlay overlay rw,lowerdir=/l,upperdir=${
    dataDirectory(cluster)
  }/data/kubelet-w/pods/p/containers/c/0/upper,workdir=/w`;
}

const firstSignals = [
  [1_000, ["SIGTERM 11", "SIGTERM 20", "SIGKILL 10"]],
  [0, ["SIGKILL 10", "SIGKILL 11", "SIGKILL 20"]],
] as const;
for (const [graceMs, first] of firstSignals) {
  confinedTest(
    `a grace period of ${graceMs} ms applies to each container's first process, and no other cluster's is hit`,
    async () => {
      using _home = new ScratchHome({});
      const mounts = containerRoot("a");
      // The shim of process 20 has died.
      using procfs = fakeProcfs({
        10: { parent: 1, isMarked: true },
        11: { parent: 10, mounts },
        12: { parent: 11, mounts },
        20: { parent: 1, mounts },
        30: { parent: 1, mounts: containerRoot("ab") },
        40: { parent: 1 },
      });
      await stopLeftoverContainers("a", { graceMs, isPlain: false }, ["/former"]);
      assert.deepEqual(procfs.signals, [...first, "SIGKILL 12"]);
    },
  );
}

operationTest(
  "a backup pauses only the cluster's containers that can write to a saved volume, and tells its guard",
  {},
  async ({ platform }) => {
    const mount = (root: string, mode = "rw", type = "ext4") =>
      `1 0 0:1 / / rw - ext4 d rw\n2 1 0:1 ${root} /data ${mode} - ${type} d rw`;
    const mounts = mount("/a/volumes/v");
    using procfs = fakeProcfs({
      10: { parent: 1, isMarked: true, mounts },
      11: { parent: 10, mounts },
      12: { parent: 11, mounts: mount("/", "rw", "fuse.crash-test") },
      13: { parent: 10, mounts: mount("/a/volumes/v", "ro") },
      14: { parent: 10, mounts: mount("/a/data/kubelet-w/pods/p/volumes/empty") },
      20: { parent: 1, mounts },
    });
    let guarded = "";
    const stdin = new WritableStream<Uint8Array>({ write: (bytes) => void (guarded += fromUtf8(bytes)) });
    using _spawn = stubProperties(platform, {
      processes: { spawn: () => ({ stdin, stdout: new ReadableStream(), stderr: new ReadableStream() }) },
    });
    await using pause = new WriterPause("a", platform);
    await pause.stopWriters();
    assert.deepEqual([procfs.signals, guarded], [["SIGSTOP 11", "SIGSTOP 12"], "11\n12\n"]);
  },
);

operationTest("a node's or a pod's container processes are found by their root, with their descendants", {
  runtime: "container",
  workerNames: ["w"],
  workers: 2,
}, async ({ spec, platform }) => {
  using _procfs = fakeProcfs({ 11: { parent: 1, mounts: containerRoot("a") }, 12: { parent: 11 }, 20: { parent: 1 } });
  const find = async (fields: Partial<ClusterSpec>, podUid?: string) =>
    (await createNodeControl(() => ({ ...spec, ...fields }), platform).containerProcesses("w", podUid)).map(({ pid }) =>
      pid
    );
  assert.deepEqual([await find({}), await find({}, "p"), await find({}, "other")], [[11, 12], [11, 12], []]);
  assert.deepEqual([await find({ workerNames: [] }), await find({ runtime: "process" })], [[], []]);
});
