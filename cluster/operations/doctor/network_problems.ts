import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { lockLifecycle } from "../../directory/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { isBehindHostFirewall, probeFirewall } from "../../host/network/mod.ts";
import { type ClusterSpec, hasOtherMachines } from "../../model/mod.ts";
import { currentUid, DeadlineError } from "../../system/mod.ts";
import { queryStatus } from "../control/mod.ts";
import { unreachableMachines } from "../machines/mod.ts";

interface Problem {
  readonly cause: string;
  readonly cure: string;
}

/** This is longer than another command's probe takes when packets are dropped. */
const lockWaitMs = 5_000;

/** Repeats the probes of `up` and `join` on a cluster whose components are ready. */
export async function networkProblems(
  spec: ClusterSpec,
  platform: Platform,
): Promise<(Problem & { readonly check: "firewall" })[]> {
  if (!isBehindHostFirewall(spec) || currentUid() !== 0) return [];
  const found = await Promise.all([
    firewallProblem(spec, platform).catch((error) => ({
      cause: `Cannot check whether pod traffic flows: ${errorMessage(error)}`,
      cure: `deno task cluster start --name ${spec.name}`,
    })),
    // An API that does not respond has a finding of its own.
    hasOtherMachines(spec)
      ? unreachableMachines(spec, { ...platform, client: adminClient(spec, platform) }).catch(() => null)
      : null,
  ]);
  return found.flatMap((problem) => problem === null ? [] : [{ check: "firewall", ...problem }]);
}

async function firewallProblem(spec: ClusterSpec, platform: Platform): Promise<Problem | null> {
  // The lock keeps `stop` from removing the network during the probe. Its holder is starting or stopping the cluster.
  using lock = await lockLifecycle(spec.name, platform, lockWaitMs).catch((error) => {
    if (error instanceof DeadlineError) return null;
    throw error;
  });
  if (lock === null || await queryStatus(spec.name, platform) === null) return null;
  const problem = await probeFirewall(spec, platform);
  const start =
    `deno task cluster start --name ${spec.name} turns forwarding on and adds rules for Docker, ufw and firewalld`;
  return problem && { cause: problem.cause, cure: `${start}; otherwise ${problem.cure}` };
}
