/** The supervisor's means of breaking this machine's nodes and pods. It runs in a rootless cluster's namespaces. */
import { Mutex } from "../../../platform/async/mod.ts";
import type { Platform, ProcessId } from "../../../platform/mod.ts";
import { dataDirectory } from "../../directory/mod.ts";
import type { NodeControl } from "../../host/supervisor/mod.ts";
import { dropUnsyncedWrites } from "../../host/volumes/mod.ts";
import { type ClusterSpec, runtimeOf, workersOf } from "../../model/mod.ts";
import { identifyProcess, resolveSymlinks, signalProcess, waitForExit } from "../../system/mod.ts";
import {
  endProcessSandboxes,
  findContainerProcesses,
  killUntilGone,
  readMarkedProcesses,
  removeLimitsAndMounts,
} from "./cleanup.ts";
import { createPacketControl } from "./packet_faults.ts";

const exitTimeoutMs = 5_000;

export function createNodeControl(currentSpec: () => ClusterSpec, platform: Platform): NodeControl {
  /** The clean-ups of all nodes share one working directory. */
  const cleanUpMutex = new Mutex();
  const directoryOf = (node: string) => `${dataDirectory(currentSpec().name)}/data/kubelet-${node}`;
  const hasProcesses = (node: string) =>
    runtimeOf(currentSpec()).images !== "none" && workersOf(currentSpec()).some((worker) => worker.node === node);

  function findContained(node: string, podUid?: string): Set<number> {
    if (!runtimeOf(currentSpec()).managesContainers) return new Set();
    const directories = [directoryOf(node), resolveSymlinks(directoryOf(node))];
    return findContainerProcesses(directories.map((each) => podUid === undefined ? each : `${each}/pods/${podUid}`));
  }

  /** Finds the processes that the kubelet marked with a sandbox's ID, and their descendants, even of a dead shim. */
  async function find(node: string, podUid?: string): Promise<{ marked: ProcessId[]; descendants: ProcessId[] }> {
    if (!hasProcesses(node)) return { marked: [], descendants: [] };
    const { readPods } = await import("../../../kubelet/records/mod.ts");
    const { sandboxes } = await readPods(platform.disk, directoryOf(node));
    const chosen = sandboxes.filter((sandbox) => podUid === undefined || sandbox.podUid === podUid);
    const { parents, marked } = readMarkedProcesses(chosen.map(({ id }) => `SAUROPOD_SANDBOX_ID=${id}\0`));
    const children = Map.groupBy(parents.keys(), (pid) => parents.get(pid));
    const all = marked.union(findContained(node, podUid));
    for (const pid of all) for (const child of children.get(pid) ?? []) all.add(child);
    const identify = (pids: ReadonlySet<number>) => [...pids].flatMap((pid) => identifyProcess(pid) ?? []);
    return { marked: identify(marked), descendants: identify(all.difference(marked)) };
  }

  return {
    async containerProcesses(node, podUid) {
      const { marked, descendants } = await find(node, podUid);
      // The marked processes of isolated containers are shims and sandboxes, which are not part of the application.
      return runtimeOf(currentSpec()).managesContainers ? descendants : [...marked, ...descendants];
    },
    async powerOff(node, { hasSynced }) {
      if (!hasProcesses(node)) return;
      const { marked, descendants } = await find(node);
      const all = [...marked, ...descendants];
      for (const { pid } of all) signalProcess(pid, "SIGKILL");
      await waitForExit(all, exitTimeoutMs);
      await killUntilGone(() => findContained(node));
      try {
        if (!hasSynced) {
          await dropUnsyncedWrites({ clusterDirectory: dataDirectory(currentSpec().name), node }, platform);
        }
      } finally {
        await cleanUpMutex.run(async () => {
          await removeLimitsAndMounts(currentSpec(), { node, directory: directoryOf(node) }, platform);
          await endProcessSandboxes(currentSpec(), node, platform);
        });
      }
    },
    ...createPacketControl(currentSpec, platform),
  };
}
