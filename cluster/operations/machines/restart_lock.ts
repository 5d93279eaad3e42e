import { runLeaderElection } from "../../../client/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { notReadyError } from "../../system/mod.ts";
import type { MachineControl } from "./control.ts";
import { otherMachines, ownMachine, storeMemberName } from "../../model/mod.ts";
import { readMachinesOverview } from "./overview.ts";

/** The Lease must outlast a restart of this machine's apiserver and balancer. */
const leaseTimers = { leaseDurationMs: 30_000, renewDeadlineMs: 25_000, retryPeriodMs: 2_000 };
const pollMs = 100;

/** Takes the cluster-wide restart lock until disposal, and checks that all other voters are up. @throws CliError */
export async function lockRestarts(control: MachineControl, waitMs: number): Promise<AsyncDisposable | null> {
  const { platform } = control;
  const spec = await control.readSpec();
  const own = ownMachine(spec);
  if (own === undefined || otherMachines(spec).length === 0) return null;
  const lease = { namespace: "kube-system", name: "sauropod-restart", identity: own.name, ...leaseTimers };
  const client = adminClient(spec, platform);
  const election = runLeaderElection({ ...lease, onStartedLeading() {} }, { ...platform, client });
  await using resources = new AsyncDisposableStack();
  resources.defer(() => election.stop());
  if (!await poll(platform, { timeoutMs: waitMs, intervalMs: pollMs }, () => election.isLeader)) {
    const reason = election.leader === "" ? "the API does not respond" : `${election.leader} is restarting its own`;
    throw notReadyError(`Cannot restart the components of this machine: ${reason}`, {
      hint: "try again later; a stopped machine needs no upgrade, since start runs this version",
    });
  }
  const { voters, up } = await readMachinesOverview(control);
  const downMachines = otherMachines(spec).filter(({ members }) =>
    members.map(({ number }) => storeMemberName(number)).some((id) => voters.has(id) && !up.has(id))
  );
  if (downMachines.length === 0) return resources.move();
  throw notReadyError(`Cannot restart this machine's store member while ${downMachines[0]?.name} does not respond`, {
    hint: `start it, or remove it: deno task cluster machine remove ${downMachines[0]?.name} --name ${spec.name}`,
  });
}
