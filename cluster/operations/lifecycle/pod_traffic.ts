import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { allowPodTraffic } from "../../host/network/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { notReadyError } from "../../system/mod.ts";
import type { BringUpOptions } from "./wait_ready.ts";

/**
 * Proves with packets that the pod network of a starting cluster works.
 * @param ready resolves when the nodes are Ready. The local probe runs meanwhile, so it seldom adds time.
 * @param isNew a new cluster fails if traffic is blocked; an existing one still starts, with a warning
 */
export async function requirePodTraffic(
  spec: ClusterSpec,
  { ready, isNew, waitMs, onProgress }: BringUpOptions & { readonly ready: Promise<void>; readonly isNew: boolean },
  platform: Platform,
): Promise<void> {
  const report = (line: string) => onProgress({ kind: "log", line });
  const probe = allowPodTraffic(spec, platform).catch((error) => {
    report(`Cannot check whether pod traffic flows: ${errorMessage(error)}`);
    return null;
  });
  // The probe must have ended before a failure removes the cluster's network.
  await Promise.allSettled([probe, ready]);
  await ready;
  const problem = await probe;
  if (problem !== null) {
    // The userspace proxy is the documented way to use Services behind such a firewall.
    if (isNew && spec.proxyMode !== "userspace") throw notReadyError(problem.cause, { hint: problem.cure });
    report(`${problem.cause}: ${problem.cure}`);
  }
  if (!isNew || spec.joined === undefined) return;
  const { connectToMachines } = await import("../machines/mod.ts");
  const client = adminClient(spec, platform);
  await connectToMachines(spec, { node: spec.joined.node, waitMs, report }, { ...platform, client });
}
