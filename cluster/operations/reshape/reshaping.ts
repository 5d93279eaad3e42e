import type { RestClient } from "../../../client/types.ts";
import { adminClient } from "../../host/access/mod.ts";
import { CliError, exitCode, failedError, lockFile, notReadyError, otherCommandWaitMs } from "../../system/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import {
  applySpec,
  type ClusterControl,
  createLiveControl,
  markForRestart,
  nodesLostToFaults,
  storeAlarmProblems,
  waitForComponents,
} from "../control/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

/** The context of a change to a running cluster. Any change can be interrupted, and is finished by repeating it. */
export interface ReconfigureContext extends ClusterControl {
  /** The spec at the start of the change. */
  readonly spec: ClusterSpec;
  readonly client: RestClient;
  readonly waitMs: number;
  readonly report: (line: string) => void;
}

/** Runs `change` under the reshape lock. @throws CliError if the cluster is not running */
export async function reconfigureCluster<T>(
  name: string,
  options: Pick<ReconfigureContext, "waitMs" | "report"> & Partial<Pick<ReconfigureContext, "client" | "platform">>,
  change: (reshaping: ReconfigureContext) => Promise<T>,
): Promise<T> {
  const control = createLiveControl(name, options.platform);
  return await withReconfigureLock(control, async () => {
    await applySpec(control, options.waitMs); // Finish any earlier interrupted change.
    const spec = await control.readSpec();
    const client = options.client ?? adminClient(spec, control.platform);
    return await change({ ...options, ...control, spec, client }).catch(async (cause) => {
      // A component that starts during an alarm of the store does not become ready, and its log may not say why.
      const isTimeout = cause instanceof CliError && cause.code === exitCode.notReady;
      const [alarm] = isTimeout ? await storeAlarmProblems(spec, control.platform) : [];
      throw alarm === undefined
        ? cause
        : notReadyError(`${cause.message}. ${alarm.cause}`, { hint: alarm.cure, cause });
    });
  });
}

/** Serializes the commands that change a running cluster's nodes and members. @throws CliError if it is not running */
export async function withReconfigureLock<T>(
  control: ClusterControl,
  change: (control: ClusterControl) => Promise<T>,
): Promise<T> {
  await control.status();
  const path = `${control.directory}/${clusterPaths.reshapeLock}`;
  const holder = `another command, which holds the lock ${path}`;
  using _lock = await lockFile(path, holder, otherCommandWaitMs(), control.platform);
  return await change(control);
}

/** @throws CliError if the running version does not support reconfiguration */
export async function requireReconfigurable({ spec, status }: ReconfigureContext): Promise<void> {
  if ((await status()).versions !== undefined) return;
  throw failedError(`Cluster "${spec.name}" runs an older version, which cannot be reconfigured while it runs`, {
    hint: `deno task cluster upgrade --name ${spec.name}`,
  });
}

/** @throws CliError on a machine that has joined, which has exactly one worker */
export function requireFirstMachine({ spec }: ReconfigureContext): void {
  if (spec.joined === undefined) return;
  throw failedError(`This machine has joined cluster "${spec.name}" with one node, ${spec.joined.node}`, {
    hint: "other machines add nodes by joining, and remove theirs by leaving",
  });
}

/**
 * Updates the spec, reconciles the processes with it, and waits until the new ones are ready.
 * @param readers the components that read these fields only at startup, and are restarted one at a time
 */
export async function applySpecChange(
  reshaping: ReconfigureContext,
  fields: Partial<ClusterSpec>,
  readers: readonly string[] = [],
): Promise<void> {
  const { processesOf, waitMs } = reshaping;
  const before = await reshaping.readSpec();
  await reshaping.issueCertificates({ ...before, ...fields });
  // The all-in-one and hollow-nodes processes read the spec only at startup, so they must be restarted.
  const { hollowNodes = before.hollowNodes } = fields;
  const isResized = hollowNodes !== before.hollowNodes && Math.min(before.hollowNodes, hollowNodes) > 0;
  const stale = before.allInOne === true ? ["all-in-one"] : isResized ? ["hollow-nodes"] : [];
  await markForRestart(reshaping, [...stale, ...readers]);
  if (before.allInOne === true) reshaping.report("restarting the all-in-one process; pods keep running");
  const after = await reshaping.changeSpec((spec) => ({ ...spec, ...fields }));
  await applySpec(reshaping, waitMs);
  const existingNames = new Set(processesOf(before).map(({ name }) => name));
  const lost = await nodesLostToFaults(reshaping);
  const added = processesOf(after).filter(({ name, worker }) =>
    !existingNames.has(name) && !lost.has(worker?.node ?? "")
  );
  await waitForComponents(reshaping, added.map(({ name }) => name), waitMs);
}
