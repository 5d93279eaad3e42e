/**
 * Changes machines' addresses. A change is first recorded in the local spec, which needs no quorum or network. The
 * machine that moved publishes it when it can, and all local records are then dropped.
 */
import { nodes } from "../../../api/resources.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { connectStore } from "../../../store/mod.ts";
import { readTlsIdentity } from "../../host/access/mod.ts";
import { storeClientConfig } from "../../host/store_client/mod.ts";
import { hasAddress, usageError } from "../../system/mod.ts";
import {
  type ClusterSpec,
  isWorkerOnly,
  ownMachine,
  storeMembershipEntry,
  topologyOf,
  withMachine,
} from "../../model/mod.ts";
import { addressesForOthers } from "../../host/network/mod.ts";
import type { MachineControl } from "./control.ts";
import { changeRoster } from "./roster_object.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";

/** The ID used in an address change for a worker, which has no roster entry. */
const workerId = "";

export function ownAddressOf({ listen, joined }: ClusterSpec): string | undefined {
  return listen ?? joined?.address;
}

/** Reports that this machine has lost its address, or returns null. @param present its external addresses */
export function addressProblem(
  spec: ClusterSpec,
  present = addressesForOthers(),
): { readonly cause: string; readonly cure: string } | null {
  const address = ownAddressOf(spec);
  if (address === undefined || hasAddress(address)) return null;
  const others = present.filter((each) => each !== spec.virtualIp);
  const currentAddressesText = others.length === 0 ? "it has none now" : `it has ${others.join(", ")}`;
  // If this machine took over another machine's address, the suggested command must update both machines.
  const displaced = topologyOf(spec).machines.slice(0, -1).filter((each) => others.includes(each.address ?? ""));
  const moves = [others.length === 1 ? others[0] : "ADDRESS", ...displaced.map(({ name }) => `${name}=ADDRESS`)];
  const conflictNotes = displaced.map((each) => `; ${each.name} had ${each.address}, so its new address is needed too`);
  return {
    cause: `This machine no longer has ${address}, the address at which others reach it: ${currentAddressesText}${
      conflictNotes.join("")
    }`,
    cure: `deno task cluster machine address ${moves.join(" ")} --name ${spec.name}`,
  };
}

/** @param moves a machine name, or null for this one, and its address @throws CliError if unknown or duplicate */
export function withAddresses(spec: ClusterSpec, moves: readonly (readonly [string | null, string])[]): ClusterSpec {
  const moved = moves.reduce((each, [name, address]) => withAddress(each, name, address), spec);
  const { machines } = topologyOf(moved);
  const addresses = [...machines.slice(0, -1).map(({ address }) => address), ownAddressOf(moved)];
  const duplicate = addresses.find((address, i) => addresses.indexOf(address) !== i);
  if (duplicate === undefined) return moved;
  const names = machines.filter((_, i) => addresses[i] === duplicate).map(({ name }) => name);
  const moving = names.map((name) => `${name}=ADDRESS`).join(" ");
  throw usageError(`Two machines cannot both have the address ${duplicate}: ${names.join(" and ")}`, {
    hint: `if both have moved, name both: deno task cluster machine address ${moving} --name ${spec.name}`,
  });
}

function withAddress(spec: ClusterSpec, name: string | null, address: string): ClusterSpec {
  const { local, machines } = topologyOf(spec);
  if (name === null || name === local.name) return withOwnAddress(spec, address);
  const listed = spec.roster?.machines.find((each) => each.name === name);
  if (listed !== undefined) return withChange(spec, listed.id, listed.address, address);
  if (spec.joined !== undefined && spec.roster === undefined && name === machines[0]?.name) {
    return { ...spec, joined: { ...spec.joined, server: spec.joined.server.replace(/^[^:]+/, address) } };
  }
  throw usageError(`This machine knows no machine "${name}"`, {
    hint: `it knows ${
      machines.map((each) => each.name).join(", ")
    }; a worker's address is changed on that worker alone`,
  });
}

function withOwnAddress(spec: ClusterSpec, address: string): ClusterSpec {
  const { joined, machineId } = spec;
  if (joined === undefined && spec.listen === undefined) {
    throw usageError(`Cluster "${spec.name}" does not listen for other machines, and uses no address of this one`);
  }
  const own = {
    ...spec,
    ...joined && { joined: { ...joined, address } },
    ...!isWorkerOnly(spec) && { listen: address },
  };
  if (joined === undefined && machineId === undefined) return own;
  return withChange(own, machineId ?? workerId, ownAddressOf(spec) ?? "", address);
}

function withChange(spec: ClusterSpec, id: string, present: string, to: string): ClusterSpec {
  const { roster, addressChanges = [] } = spec;
  // A second change, such as the correction of a typo, still replaces the address that the cluster has published.
  const from = addressChanges.find((each) => each.id === id)?.from ?? present;
  const isNeeded = from !== to || id === (spec.machineId ?? workerId);
  const changes = [...addressChanges.filter((each) => each.id !== id), ...isNeeded ? [{ id, from, to }] : []];
  return { ...spec, addressChanges: changes, ...roster && { roster: withMachine(roster, id, { address: to }) } };
}

export function hasUnpublishedAddress({ addressChanges = [], machineId = workerId }: ClusterSpec): boolean {
  return addressChanges.some(({ id }) => id === machineId);
}

/** Publishes this machine's new address, if it has one. Each step is idempotent. */
export async function publishAddress(control: MachineControl, client: RestClient): Promise<void> {
  const spec = await control.readSpec();
  const change = spec.addressChanges?.find(({ id }) => id === (spec.machineId ?? workerId));
  if (change === undefined) return;
  const own = ownMachine(spec);
  if (own !== undefined) {
    const store = connectStore(
      storeClientConfig(spec, (who, authority) => readTlsIdentity(spec, who, authority)),
      control.platform,
    );
    try {
      const memberIds = (await store.membership.list()).map(({ id }) => id);
      for (const { id, ...addresses } of own.members.map((member) => storeMembershipEntry(own, member))) {
        if (memberIds.includes(id)) await store.membership.update(id, addresses);
      }
    } finally {
      store.close();
    }
    await changeRoster(client, ({ roster }) => ({ roster: withMachine(roster, own.id, { address: change.to }) }));
  }
  if (spec.joined !== undefined) {
    const metadata = { annotations: { [machineAddressAnnotation]: change.to } };
    await client.patch(nodes, { name: spec.joined.node }, "merge", { metadata }).catch(nullIfNotFound);
  }
  await control.changeSpec((now) => {
    return { ...now, addressChanges: (now.addressChanges ?? []).filter(({ id }) => id !== change.id) };
  });
}
