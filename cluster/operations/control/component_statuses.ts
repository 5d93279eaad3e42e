/** The statuses of a cluster's components, with the leaders that only the API knows. */
import type { Platform } from "../../../platform/mod.ts";
import { raceTimeout } from "../../../platform/async/mod.ts";
import { adminClient, readElectionLease } from "../../host/access/mod.ts";
import type { ComponentStatus } from "../../host/supervisor/mod.ts";
import { type ClusterSpec, electedKinds, type Instance, processesOf } from "../../model/mod.ts";
import { queryStatusAfterStandbys, type SupervisorStatus } from "./processes.ts";

const apiTimeoutMs = 2_000;

/** Returns the supervisor's component statuses, adding the Lease leaders if the API responds. */
export async function componentStatuses(spec: ClusterSpec, platform: Platform): Promise<readonly ComponentStatus[]> {
  return await withLeaders(spec, await queryStatusAfterStandbys(spec.name, platform), platform);
}

export async function withLeaders(
  spec: ClusterSpec,
  status: SupervisorStatus | null,
  platform: Platform,
): Promise<readonly ComponentStatus[]> {
  if (status === null) return processesOf(spec).map(stoppedStatus);
  const holders = await leaseHolders(spec, platform);
  return status.components.map((each) => {
    const holder = holders.get(each.kind);
    if (holder === undefined || !each.ready) return each;
    return { ...each, role: holder === each.name ? "leader" : "standby" };
  });
}

function stoppedStatus({ name, kind, worker, address }: Instance): ComponentStatus {
  const staticFields = { name, kind, node: worker?.node ?? null, address };
  return {
    ...staticFields,
    pid: null,
    role: "",
    detail: "",
    ready: false,
    state: "stopped",
    restarts: 0,
    readyAfterMs: null,
  };
}

async function leaseHolders(spec: ClusterSpec, platform: Platform): Promise<Map<string, string>> {
  const holders = new Map<string, string>();
  const read = async () => {
    const client = adminClient(spec, platform);
    await Promise.all(
      electedKinds.map(async (kind) => {
        const holder = (await readElectionLease(kind, client))?.holderIdentity;
        if (holder !== undefined && holder !== "") holders.set(kind, holder);
      }),
    );
  };
  await raceTimeout(platform.timers, apiTimeoutMs, read(), () => {});
  return holders;
}
