import { errorMessage } from "../base/errors.ts";
import type { Transport } from "../client/mod.ts";
import { abortAfter } from "../platform/async/mod.ts";
import type { Timers } from "../platform/mod.ts";
import { managerName } from "./core/names.ts";
import { notReadyMs } from "./limits.ts";

/** The reason and message of a Cluster's Ready condition. */
export interface ProbeFailure {
  readonly reason: "ClusterNotReachable" | "ClusterNotReady" | "InvalidCredentials";
  readonly message: string;
}

/** Probes a member's `/readyz`. Resolves with undefined if it is ready. */
export async function probe(transport: Transport, timers: Timers): Promise<ProbeFailure | undefined> {
  using limit = abortAfter(timers, notReadyMs, () => new Error(`no response within ${notReadyMs / 1000} s`));
  try {
    const response = await transport("/readyz", {
      method: "GET",
      headers: { "user-agent": managerName },
      signal: limit.signal,
    });
    await response.arrayBuffer();
    if (response.ok) return undefined;
    return response.status === 401 || response.status === 403
      ? { reason: "InvalidCredentials", message: `The member refuses the hub's credentials (${response.status})` }
      : { reason: "ClusterNotReady", message: `The member's /readyz returns ${response.status}` };
  } catch (error) {
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
    return { reason: "ClusterNotReachable", message: `The member is not reachable: ${errorMessage(cause)}` };
  }
}
