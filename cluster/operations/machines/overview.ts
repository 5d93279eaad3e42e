/** The state of the control-plane machines, as seen from one of them. */
import { must } from "../../../base/assert.ts";
import { readTlsIdentity } from "../../host/access/mod.ts";
import { failedError } from "../../system/mod.ts";
import type { MachineControl } from "./control.ts";
import { type ClusterSpec, type MachineRoster, otherMachines, portsOf, storeMemberName } from "../../model/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { storeClientConfig } from "../../host/store_client/mod.ts";
import { type MembershipView, removableMachines } from "./membership_plan.ts";
import { findUnreachablePorts, healthyMembers, queryMembers } from "./survey.ts";
import { connectStore } from "../../../store/mod.ts";

export interface MachinesOverview extends MembershipView {
  readonly roster: MachineRoster;
  readonly leader: string | null;
  /** The members that respond, including those without a leader. */
  readonly responding: ReadonlySet<string>;
}

/** One machine in `status -o json`; scripts rely on this shape. */
export interface MachineRow {
  readonly name: string;
  readonly address: string;
  readonly apiServer: string;
  readonly state: "Ready" | "NoQuorum" | "Unreachable" | "Joining" | "Leaving";
  readonly members: readonly { readonly name: string; readonly role: "leader" | "voter" | "learner" | "unknown" }[];
  readonly version: string;
  /** Whether the cluster would go on if this machine were lost now. */
  readonly survivesLoss: boolean;
}

const responseMs = 2_000;

/** Reads the state of all machines. Without a quorum, roles are known only for the members that respond. */
export async function readMachinesOverview(control: MachineControl): Promise<MachinesOverview> {
  const { platform } = control;
  const spec = await control.readSpec();
  const roster = must(spec.roster, "the cluster has a roster");
  const access = storeClientConfig(spec, (who, authority) => readTlsIdentity(spec, who, authority));
  const [statuses, listed] = await control.inDirectory(() => {
    const store = connectStore({ ...access, requestTimeoutMs: responseMs }, platform);
    const listing = store.membership.list().catch(() => null).finally(() => store.close());
    return Promise.all([queryMembers(roster, access, platform), listing]);
  });
  const members = listed ?? [...statuses].map(([id, { isLearner }]) => ({ id, isLearner }));
  const named = (isLearner: boolean) =>
    new Set(members.filter((each) => each.isLearner === isLearner).map(({ id }) => id));
  const [latest] = [...statuses.values()].filter(({ leaderId }) => leaderId !== "").sort((a, b) => b.term - a.term);
  return {
    roster,
    voters: named(false),
    learners: named(true),
    up: listed === null ? new Set() : healthyMembers(statuses),
    responding: new Set(statuses.keys()),
    leader: listed === null ? null : latest?.leaderId ?? null,
  };
}

export function machineRows(overview: MachinesOverview): MachineRow[] {
  const { roster, voters, learners, up, responding, leader } = overview;
  const removable = removableMachines(roster, overview);
  const roleOf = (id: string) =>
    id === leader ? "leader" : voters.has(id) ? "voter" : learners.has(id) ? "learner" : "unknown";
  return roster.machines.map((machine) => {
    const { name, address, apiPort, state, version } = machine;
    const ids = machine.members.map(({ number }) => storeMemberName(number));
    const has = (set: ReadonlySet<string>) => ids.some((id) => set.has(id));
    const health = has(up) ? "Ready" : has(responding) ? "NoQuorum" : "Unreachable";
    return {
      name,
      address,
      apiServer: `https://${address}:${apiPort}`,
      state: state === "joining" ? "Joining" : state === "leaving" ? "Leaving" : health,
      members: ids.map((id) => ({ name: id, role: roleOf(id) })),
      version,
      survivesLoss: removable.includes(machine),
    };
  });
}

export function faultToleranceText(rows: readonly MachineRow[]): string {
  const ready = rows.filter(({ state }) => state === "Ready");
  const criticalMachines = ready.filter(({ survivesLoss }) => !survivesLoss).map(({ name }) => name);
  if (ready.length === 0) return "The store has no quorum: start the other machines, or see the command recover";
  if (criticalMachines.length === 0) return "The cluster survives the loss of any one machine";
  return `The cluster does not survive the loss of ${
    criticalMachines.join(" or ")
  }: that takes three machines that run`;
}

/** Guards a restore or recovery that replaces the whole store. @throws CliError if another machine is still running */
export async function requireOthersStopped(
  spec: ClusterSpec,
  platform: Platform,
  ownAddress = spec.listen,
): Promise<void> {
  await Promise.all(
    otherMachines(spec).filter(({ address }) => address !== ownAddress).map(async (machine) => {
      if ((await findUnreachablePorts(machine, platform)).length === portsOf(machine).length) return;
      throw failedError(`Machine ${machine.name} at ${machine.address} still runs, and may have newer data`, {
        hint: "with a majority of the machines started, nothing needs to be replaced; otherwise stop it first",
      });
    }),
  );
}
