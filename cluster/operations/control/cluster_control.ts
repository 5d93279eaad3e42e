import { utf8 } from "../../../base/bytes.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { failedError, notReadyError, readTextIfPresent } from "../../system/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { type ClusterSpec, type Instance, instancesOf } from "../../model/mod.ts";
import { type FaultTable, lostNodesOf, type NodeLoss } from "../../host/faults/mod.ts";
import type { ControlResponse } from "../../host/supervisor/mod.ts";

const readyPollMs = 50;

/** The interface to a running cluster, live or simulated, that scaling and upgrading use. */
export interface ClusterControl {
  readonly platform: Platform;
  /** The cluster's own directory on the platform's disk. */
  readonly directory: string;
  readSpec(): Promise<ClusterSpec>;
  /** @returns what was written */
  changeSpec(change: (spec: ClusterSpec) => ClusterSpec): Promise<ClusterSpec>;
  issueCertificates(spec: ClusterSpec): Promise<void>;
  processesOf(spec: ClusterSpec): readonly Instance[];
  /** `status`, `reload` and `replace` throw a CliError if no supervisor responds. */
  status(): Promise<
    Pick<ControlResponse & { op: "status" }, "components" | "versions" | "rosterFormat" | "hasNodeShapes">
  >;
  faults(): Promise<FaultTable>;
  reload(): Promise<void>;
  /** Restarts a component, without waiting for it to be ready. */
  replace(component: string): Promise<void>;
  /** Runs `work` in the cluster's directory, so that the members' relative socket paths resolve. */
  inDirectory<T>(work: () => Promise<T>): Promise<T>;
}

/** Waits for the named components to become ready, and returns those that have not by the timeout. */
async function pollComponents(
  control: ClusterControl,
  wanted: readonly string[],
  timeoutMs: number,
): Promise<readonly string[]> {
  let missing = wanted;
  await poll(control.platform, { timeoutMs, intervalMs: readyPollMs }, async () => {
    const { components } = await control.status();
    missing = wanted.filter((name) => !components.some((each) => each.name === name && each.ready));
    return missing.length === 0;
  });
  return missing;
}

/** Waits for the named components to become ready. @throws CliError on timeout */
export async function waitForComponents(
  control: ClusterControl,
  wanted: readonly string[],
  timeoutMs: number,
): Promise<void> {
  const missing = await pollComponents(control, wanted, timeoutMs);
  if (missing.length === 0) return;
  throw notReadyError(`Not ready in time: ${missing.join(", ")}`, {
    hint: `see deno task cluster logs ${missing[0]} --name ${(await control.readSpec()).name}; more time: --wait 120s`,
  });
}

/** Restarts a component and waits until it is ready. @throws CliError */
export async function restartComponent(control: ClusterControl, component: string, waitMs: number): Promise<void> {
  await control.replace(component);
  await waitForComponents(control, [component], waitMs);
}

/** Returns the nodes that cannot become Ready until an injected fault ends, such as a new one in a zone that is off. */
export async function nodesLostToFaults(control: ClusterControl): Promise<Map<string, NodeLoss>> {
  return lostNodesOf(await control.faults(), instancesOf(await control.readSpec()));
}

/** Returns the components that {@linkcode markForRestart} has recorded, or null if no change is pending. */
export function readRestartMarks(control: ClusterControl): Promise<string[] | null> {
  return readOperationProgress<string[]>(control, clusterPaths.staleComponents);
}

/**
 * Records more components that a change will need to restart, so that {@linkcode applySpec} can be retried.
 * @returns those that had no mark yet
 */
export async function markForRestart(control: ClusterControl, components: readonly string[]): Promise<string[]> {
  const pending = await readRestartMarks(control) ?? [];
  const added = components.filter((name) => !pending.includes(name));
  await writeProgressRecord(control, clusterPaths.staleComponents, [...pending, ...added]);
  return added;
}

/** Removes the marks of components that no longer need a restart. */
export async function unmarkForRestart(control: ClusterControl, components: readonly string[]): Promise<void> {
  const left = (await readRestartMarks(control) ?? []).filter((name) => !components.includes(name));
  await writeProgressRecord(control, clusterPaths.staleComponents, left);
}

/** Restarts the components recorded by {@linkcode markForRestart}, if any, and reloads the supervisor. @throws CliError */
export async function applySpec(control: ClusterControl, waitMs: number): Promise<void> {
  const stale = await readRestartMarks(control);
  if (stale === null) return;
  const instances = new Map(control.processesOf(await control.readSpec()).map((each) => [each.name, each]));
  // A component that has left the spec since is not restarted, because the reload stops it.
  for (const { name, kind, worker } of stale.flatMap((each) => instances.get(each) ?? [])) {
    await control.replace(name);
    // A component that a fault keeps off starts with the new spec when the fault ends.
    if ((await control.status()).components.some((each) => each.name === name && each.state === "off")) continue;
    if (kind !== "kubelet") {
      await waitForComponents(control, [name], waitMs);
      continue;
    }
    // A kubelet that stays down must not block the next command, which may be the removal of its node.
    const isLost = (await nodesLostToFaults(control)).has(worker?.node ?? "");
    if (isLost || (await pollComponents(control, [name], waitMs)).length > 0) {
      control.platform.log.error("a restarted kubelet is not ready; going on without it", { component: name });
    }
  }
  await control.reload();
  await control.platform.disk.remove(`${control.directory}/${clusterPaths.staleComponents}`);
}

/** Saves a change's progress in a JSON file, so that it can be resumed after an interruption. */
export async function writeProgressRecord(
  { platform, directory }: ClusterControl,
  file: string,
  value: unknown,
): Promise<void> {
  await platform.disk.mkdir(`${directory}/${file.slice(0, file.lastIndexOf("/"))}`);
  await platform.disk.writeFileAtomic(`${directory}/${file}`, utf8(JSON.stringify(value) + "\n"));
}

/** Reads a record of {@linkcode writeProgressRecord}, or returns null. */
export async function readOperationProgress<T>(
  { platform: { disk }, directory }: ClusterControl,
  file: string,
): Promise<T | null> {
  const path = `${directory}/${file}`;
  const text = await readTextIfPresent(path, disk);
  try {
    return text === null ? null : JSON.parse(text);
  } catch (cause) {
    throw failedError(`Cannot read ${path}: it is damaged`, { hint: "delete it, and repeat the command", cause });
  }
}
