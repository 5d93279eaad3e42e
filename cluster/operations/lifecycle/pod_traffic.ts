import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import type { FirewallProblem } from "../../host/network/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { failedError, notReadyError } from "../../system/mod.ts";
import type { BringUpOptions } from "./wait_ready.ts";

export interface TrafficCheck {
  /** The result of `allowPodTraffic`. It runs while the components start, so it seldom adds time. */
  readonly firewall: Promise<FirewallProblem | null>;
  /** Resolves when the nodes are Ready. */
  readonly ready: Promise<void>;
  /** A new cluster fails if traffic is blocked. An existing one still starts, with a warning. */
  readonly isNew: boolean;
}

/** Proves with packets that the pod network of a starting cluster works. */
export async function requirePodTraffic(
  spec: ClusterSpec,
  { firewall, ready, isNew, waitMs, onProgress }: BringUpOptions & TrafficCheck,
  platform: Platform,
): Promise<void> {
  // The wait for the nodes, which has just begun, and the probes share one deadline.
  const deadline = platform.clock.monotonic() + waitMs;
  const report = (line: string) => onProgress({ kind: "log", line });
  await Promise.allSettled([firewall, ready]);
  await ready;
  const problem = await firewall.catch((cause) => {
    const message = `Cannot check whether pod traffic flows: ${errorMessage(cause)}`;
    if (isNew) throw failedError(message, { cause });
    report(message);
    return null;
  });
  if (problem !== null) {
    const { blocked, cause, cure } = problem;
    // The userspace proxy is the documented way to use Services while forwarded packets are dropped.
    const workaround = blocked === "forward" && spec.joined === undefined
      ? "; with --proxy-mode userspace, Services work anyway"
      : "";
    if (isNew && (blocked !== "forward" || spec.proxyMode !== "userspace")) {
      throw notReadyError(cause, { hint: cure + workaround });
    }
    report(`${cause}: ${cure}`);
  }
  if (!isNew || spec.joined === undefined) return;
  const { connectToMachines } = await import("../machines/mod.ts");
  const client = adminClient(spec, platform);
  await connectToMachines(spec, { node: spec.joined.node, deadline, report }, { ...platform, client });
}
