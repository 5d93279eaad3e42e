/** The steps that `join --control-plane` adds to a worker's join. The membership controller does the rest. */
import { must } from "../../../base/assert.ts";
import type { RestClient } from "../../../client/types.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { failedError, notReadyError } from "../../system/mod.ts";
import {
  type ClusterSpec,
  firstMemberPort,
  type MachineRoster,
  maxControlPlanes,
  maxStoreNumber,
  ownMachine,
  portsOf,
  type RosterMachine,
  withMachine,
} from "../../model/mod.ts";
import { isFree } from "../../host/network/mod.ts";
import { ownVersions } from "../../host/supervisor/mod.ts";
import { changeRoster, type PublishedRoster } from "./roster_object.ts";
import type { SharedKeys } from "./shared_keys.ts";
import { findUnreachablePorts } from "./survey.ts";

export type JoinCandidate = Pick<RosterMachine, "name" | "address">;

const pollMs = 200;
/** How long other machines may take to connect to this one. It allows for a new `machines` leader election. */
const reachedWithinMs = 20_000;
const memberPortsMax = 20;

/** Returns the first of two consecutive free ports for a new local member. @throws CliError */
export function freeMemberPort(address: string, taken: readonly number[]): number {
  for (let port = firstMemberPort; port < firstMemberPort + memberPortsMax; port += 2) {
    if ([port, port + 1].every((each) => !taken.includes(each) && isFree(address, each))) return port;
  }
  const last = firstMemberPort + memberPortsMax - 1;
  throw failedError(
    `The store needs two ports between ${firstMemberPort} and ${last} of ${address}, and they are in use`,
  );
}

/** Returns whether the entry is from an interrupted or abandoned join of the same machine. */
function isLeftover(machine: RosterMachine, { name, address }: JoinCandidate): boolean {
  return machine.state !== "ready" && machine.name === name && machine.address === address;
}

/** Runs all preflight checks for a control-plane join, without changing anything. @throws CliError */
export async function runJoinPreflightChecks(
  roster: MachineRoster,
  candidate: JoinCandidate,
  platform: Platform,
): Promise<void> {
  const ready = roster.machines.filter(({ state }) => state === "ready");
  if (!ready.some(({ version }) => version === ownVersions.sauropod)) {
    const clusterVersions = [...new Set(ready.map(({ version }) => version))].join(" and ");
    throw failedError(
      `This is Sauropod ${ownVersions.sauropod}, and the cluster's control planes run ${clusterVersions}`,
      {
        hint: "install the same commit or package file here, or upgrade the cluster first",
      },
    );
  }
  freeControlPlane({ ...roster, machines: roster.machines.filter((each) => !isLeftover(each, candidate)) }, candidate);
  await Promise.all(ready.map(async (machine) => {
    const closed = await findUnreachablePorts(machine, platform);
    if (closed.length === 0) return;
    throw notReadyError(`Cannot connect to machine ${machine.name} at ${machine.address}, port ${closed.join(", ")}`, {
      hint: "open them in its firewall, or start it; if it is gone: " +
        `deno task cluster machine remove ${machine.name} --name CLUSTER`,
    });
  }));
}

/** Returns a free control-plane number. @throws CliError if the candidate is a duplicate or the roster is full */
function freeControlPlane({ machines, nextMember }: MachineRoster, { name, address }: JoinCandidate): number {
  const duplicate = machines.find((each) => each.name === name || each.address === address);
  if (duplicate !== undefined) {
    throw failedError(`The cluster has a control-plane machine ${duplicate.name} at ${duplicate.address} already`, {
      hint: `${duplicate.address === address ? "" : "choose another --node-name; "}if that one is gone for good: ` +
        `deno task cluster machine remove ${duplicate.name} --name CLUSTER`,
    });
  }
  const usedNumbers = machines.flatMap(({ controlPlanes }) => controlPlanes);
  const number = Array.from({ length: maxControlPlanes }, (_, i) => i).find((each) => !usedNumbers.includes(each));
  if (number === undefined) throw failedError(`The cluster has ${maxControlPlanes} control planes, which is the limit`);
  if (nextMember > maxStoreNumber) throw failedError("Cannot add a member to the store: all its addresses were used");
  return number;
}

/** Issues an administrator's certificate in memory, before this machine has any files. */
export async function issueAdminCertificate({ files }: SharedKeys): Promise<{ cert: string; key: string }> {
  const { loadAuthority } = await import("../../host/authority/mod.ts");
  const authority = await loadAuthority({ cert: files["pki/ca.crt"] ?? "", key: files["pki/ca.key"] ?? "" });
  return await authority.issue({ commonName: "kubernetes-admin", organizations: ["system:masters"], usage: "client" });
}

/** Adds the machine to the roster as joining. It is dropped unless {@linkcode finishJoin} runs before its deadline. */
export async function addToRoster(
  admin: RestClient,
  entry: JoinCandidate & Pick<RosterMachine, "id" | "apiPort">,
  { waitMs, clockAheadMs }: { readonly waitMs: number; readonly clockAheadMs: number },
  platform: Platform,
): Promise<PublishedRoster> {
  const port = freeMemberPort(entry.address, [entry.apiPort]);
  const joinResult = await poll(platform, { timeoutMs: waitMs, intervalMs: pollMs }, async () => {
    const published = await changeRoster(admin, ({ roster, settings }) => {
      const leftover = roster.machines.find((each) => isLeftover(each, entry));
      if (leftover?.state === "leaving") return null;
      if (leftover !== undefined) return { roster: withMachine(roster, leftover.id, { state: "leaving" }) };
      const machine: RosterMachine = {
        ...entry,
        controlPlanes: [freeControlPlane(roster, entry)],
        members: [{ number: roster.nextMember, port }],
        state: "joining",
        // Allow `waitMs` for the components to start, and again for the store member to catch up.
        deadline: platform.clock.now() - clockAheadMs + 2 * waitMs,
        version: ownVersions.sauropod,
        // The caller installs these keys before an apiserver starts.
        ...settings.encryptionKeys && { keyGeneration: settings.encryptionKeys.generation },
      };
      return { roster: { ...roster, nextMember: roster.nextMember + 1, machines: [...roster.machines, machine] } };
    });
    return published.roster.machines.some(({ id }) => id === entry.id) && published;
  });
  if (joinResult !== undefined) return joinResult;
  throw notReadyError(`The cluster has not yet dropped the earlier join of ${entry.name}`, { hint: "try again" });
}

/** Marks an unfinished join as leaving, so that the cluster drops the machine. */
export async function withdrawFromRoster(admin: RestClient, id: string): Promise<PublishedRoster> {
  return await changeRoster(admin, ({ roster }) => {
    const isJoining = ownMachine({ roster, machineId: id })?.state === "joining";
    return isJoining ? { roster: withMachine(roster, id, { state: "leaving" }) } : null;
  });
}

/** Commits the join once the other machines have reached this one, which makes it eligible to vote. @throws CliError */
export async function finishJoin(spec: ClusterSpec, waitMs: number, platform: Platform): Promise<void> {
  const { id, name, address, ...machine } = must(ownMachine(spec), "the machine is in the roster");
  const client = adminClient(spec, platform);
  const timeoutMs = Math.max(reachedWithinMs, waitMs / 3);
  const isReady = await poll(platform, { timeoutMs, intervalMs: pollMs }, async () => {
    const { roster } = await changeRoster(client, ({ roster }) => {
      const own = ownMachine({ roster, machineId: id });
      if (own === undefined || own.state === "leaving") {
        throw failedError(`The cluster has given up the join of ${name}`, {
          hint: `run down --name ${spec.name} here, and join again`,
        });
      }
      return own.state === "joining" && own.isReachable
        ? { roster: withMachine(roster, id, { state: "ready" }) }
        : null;
    });
    return ownMachine({ roster, machineId: id })?.state === "ready";
  });
  if (isReady) return;
  const ports = portsOf({ id, name, address, ...machine }).join(", ");
  throw notReadyError(`The other machines cannot connect to this one at ${address}, on one of the ports ${ports}`, {
    hint: "open them in this machine's firewall",
  });
}
