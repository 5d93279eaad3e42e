import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import type { FirewallProblem } from "../../host/network/mod.ts";
import { type ClusterSpec, hasOtherMachines } from "../../model/mod.ts";
import { notReadyError } from "../../system/mod.ts";
import type { BringUpOptions } from "./wait_ready.ts";

export interface TrafficCheck {
  /** The result of `allowPodTraffic`. It runs while the components start, so it seldom adds time. */
  readonly firewall: Promise<FirewallProblem | null>;
  /** Resolves when the nodes are Ready. */
  readonly ready: Promise<void>;
  /** A new cluster fails if traffic is blocked. An existing one still starts, so that its data is served. */
  readonly isNew: boolean;
  /** When the command began, on the monotonic clock. */
  readonly startedAt: number;
}

/** Proves with packets that the pod network of a starting cluster works. */
export async function requirePodTraffic(
  spec: ClusterSpec,
  { firewall, ready, isNew, startedAt, waitMs, onProgress }: BringUpOptions & TrafficCheck,
  platform: Platform,
): Promise<void> {
  const deadline = startedAt + waitMs;
  const warn = (detail: string, isLasting = false) =>
    onProgress({ kind: "notReady", name: "pod network:", detail, isLasting });
  const report = (line: string) => onProgress({ kind: "log", line });
  await Promise.allSettled([firewall, ready]);
  await ready;
  const problem = await firewall.catch((cause) => {
    // The nodes are Ready, so a check that cannot be made is no reason to remove the cluster.
    warn(`Cannot check whether pod traffic flows: ${errorMessage(cause)}`);
    return null;
  });
  if (problem !== null) {
    const { blocked, cause, cure } = problem;
    // The userspace proxy is the documented way to use Services while forwarded packets are dropped.
    const workaround = blocked === "forward" && spec.joined === undefined
      ? "; with --proxy-mode userspace, Services work anyway"
      : "";
    const isAccepted = blocked === "forward" && spec.proxyMode === "userspace";
    if (isNew && !isAccepted) {
      throw notReadyError(cause, { hint: cure + workaround });
    }
    if (isAccepted) report(`${cause}: ${cure}`);
    else warn(`${cause}: ${cure}`, true);
  }
  if (isNew ? spec.joined === undefined : problem !== null || !hasOtherMachines(spec)) return;
  const { connectToMachines, unreachableAfterStart } = await import("../machines/mod.ts");
  const deps = { ...platform, client: adminClient(spec, platform) };
  if (isNew && spec.joined !== undefined) {
    return await connectToMachines(spec, { node: spec.joined.node, deadline, report }, deps);
  }
  // This is no failure, because after a power failure the Nodes of machines that are still off are Ready for a while.
  await unreachableAfterStart(spec, deps).then(
    (found) => found && warn(`${found.cause}: ${found.cure}`),
    (error) => warn(`Cannot check whether pod traffic flows between machines: ${errorMessage(error)}`),
  );
}
