import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { Platform } from "../../../platform/mod.ts";
import { lockLifecycle } from "../../directory/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { isBehindHostFirewall, probeFirewall } from "../../host/network/mod.ts";
import { type ClusterSpec, hasOtherMachines, topologyOf } from "../../model/mod.ts";
import { currentUid, DeadlineError, withDeadline } from "../../system/mod.ts";
import { queryStatus } from "../control/mod.ts";
import { absentMachines, describeMtuLimit, findMtuLimit, unreachableMachines } from "../machines/mod.ts";

interface Problem {
  readonly cause: string;
  readonly cure: string;
}

type NetworkProblem = Problem & { readonly check: "firewall" | "machines" };

const apiResponseMs = 10_000;
/** This is longer than another command's probe takes when packets are dropped. */
const lockWaitMs = 5_000;

/** Repeats the probes of `up` and `join` on a cluster whose components are ready. */
export async function networkProblems(
  spec: ClusterSpec,
  platform: Platform,
): Promise<NetworkProblem[]> {
  if (!isBehindHostFirewall(spec) || currentUid() !== 0) return [];
  const [local, remote] = await Promise.all([
    firewallProblem(spec, platform).catch((error) => ({
      cause: `Cannot check whether pod traffic flows: ${errorMessage(error)}`,
      cure: `deno task cluster start --name ${spec.name}`,
    })),
    hasOtherMachines(spec) ? machineProblems(spec, platform) : [],
  ]);
  return local === null ? remote : [{ check: "firewall", ...local }, ...remote];
}

async function machineProblems(spec: ClusterSpec, platform: Platform): Promise<NetworkProblem[]> {
  // The paths to the other control planes come first, because the remaining checks need the API.
  const limited = await Promise.all(
    topologyOf(spec).machines.slice(0, -1).map(async ({ address, apiPort }) => {
      const mtu = await findMtuLimit({ target: `tcp:${address}:${apiPort}` }, platform);
      return mtu === null ? [] : [{ check: "firewall", ...describeMtuLimit(`${address}:${apiPort}`, mtu) } as const];
    }),
  );
  if (limited.flat().length > 0) return limited.flat();
  try {
    const client = adminClient(spec, platform);
    const { items } = await withDeadline("the API", apiResponseMs, client.list<Node>(nodes));
    const absent = absentMachines(spec, items).map((problem) => ({ check: "machines", ...problem } as const));
    const blocked = await unreachableMachines(spec, { ...platform, client });
    return blocked === null ? absent : [...absent, { check: "firewall", ...blocked }];
  } catch (error) {
    const cure = "run deno task cluster status on each control-plane machine, and check the network to them";
    return [{ check: "machines", cause: `Cannot check the other machines: ${errorMessage(error)}`, cure }];
  }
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
