/** Changes to a running cluster that has, or is getting, control planes on several machines. */
import { must } from "../../../base/assert.ts";
import { delayVolumeBinding } from "../../host/addons/mod.ts";
import { failedError, usageError } from "../../system/mod.ts";
import { applySpec, markForRestart, restartComponent, unmarkForRestart } from "../control/mod.ts";
import { adoptRoster, changeRoster, ensureRosterPublished, freeMemberPort } from "../machines/mod.ts";
import {
  type ClusterSpec,
  type ComponentKind,
  controlPlaneNumbers,
  definitionOf,
  initialMemberNumbers,
  maxControlPlanes,
  maxStoreNumber,
  ownMachine,
  portsOf,
  rosterFormat,
  type RosterMachine,
  storeMemberName,
  storeMembers,
  withMachine,
  withRetiredMembers,
} from "../../model/mod.ts";
import { ownVersions } from "../../host/supervisor/mod.ts";
import { listMembers, waitForCatchUp } from "./members.ts";
import type { ReconfigureContext } from "./reshaping.ts";
import { waitFor } from "./wait_for.ts";

/** The store's clients restart before its members, so that they understand the members' new addresses. */
const restartOrder: readonly ComponentKind[] = [
  "controller-manager",
  "scheduler",
  "apiserver",
  "etcd",
  "store",
  "machines",
  "balancer",
];

/**
 * Converts a single-machine cluster for several machines: adds a roster, TLS member ports and the `network` timers. The
 * control plane restarts one process at a time, and pods keep running. Idempotent. @throws CliError
 */
export async function convertToMultiMachine(reshaping: ReconfigureContext, machineName: string): Promise<void> {
  const { spec, client, waitMs, report } = reshaping;
  if (spec.roster === undefined) {
    await requireExtensible(reshaping);
    await delayVolumeBinding(client);
    const fields = rosterFields(reshaping, machineName);
    await reshaping.issueCertificates({ ...spec, ...fields });
    const components = (await reshaping.status()).components.toSorted((a, b) =>
      Number(a.role === "leader") - Number(b.role === "leader")
    );
    const stale = restartOrder.flatMap((kind) => components.filter((each) => each.kind === kind));
    await markForRestart(reshaping, stale.map(({ name }) => name));
    await reshaping.changeSpec((current) => ({ ...current, ...fields }));
    for (const component of stale) {
      await restartComponent(reshaping, component.name, waitMs);
      if (definitionOf(component).isRaftMember) await waitForCatchUp(reshaping, component, waitMs);
      await unmarkForRestart(reshaping, [component.name]);
    }
    await applySpec(reshaping, waitMs);
    report("restarted the control plane, whose store now listens for other machines");
  }
  const current = await reshaping.readSpec();
  await waitFor(reshaping, () => ensureRosterPublished(client, current).then(() => null, String));
}

async function requireExtensible(reshaping: ReconfigureContext): Promise<void> {
  const { spec } = reshaping;
  const refuse = (reason: string, hint?: string) =>
    failedError(`Cluster "${spec.name}" cannot have control planes on other machines: ${reason}`, { hint });
  if (spec.store !== undefined) throw refuse("its store is an external etcd");
  if (spec.allInOne === true) throw refuse("it is all-in-one");
  if (spec.controlPlanes > maxControlPlanes - 2) {
    throw refuse(
      `the limit is ${maxControlPlanes} in all`,
      `deno task cluster scale control-planes 3 --name ${spec.name}`,
    );
  }
  const { rosterFormat: known, components } = await reshaping.status();
  if (known !== rosterFormat) throw refuse("it runs an older version", `deno task cluster upgrade --name ${spec.name}`);
  const unreadyComponent = components.find((each) => !each.ready && !definitionOf(each).isOptional);
  if (unreadyComponent !== undefined) throw refuse(`${unreadyComponent.name} is not ready`, "deno task cluster status");
  const localMembers = storeMembers(spec).map(storeMemberName);
  const members = await listMembers(reshaping);
  const unexpected = members.find(({ id, isLearner }) => isLearner || !localMembers.includes(id))?.id ??
    localMembers.find((name) => !members.some(({ id }) => id === name));
  if (unexpected !== undefined) {
    throw refuse(
      `${unexpected} is no voter that runs here`,
      `deno task cluster member remove ${unexpected} --name ${spec.name}`,
    );
  }
}

function rosterFields({ spec, platform: { clock, random } }: ReconfigureContext, name: string): Partial<ClusterSpec> {
  const address = must(spec.listen, "the cluster listens for other machines");
  const usedPorts = [spec.port];
  const members = storeMembers(spec).map((number) => {
    const port = freeMemberPort(address, usedPorts);
    usedPorts.push(port);
    return { number, port };
  });
  const machine: RosterMachine = {
    id: random.uuid().slice(0, 13),
    name,
    address,
    apiPort: spec.port,
    controlPlanes: controlPlaneNumbers(spec),
    members,
    state: "ready",
    isFirst: true,
    version: ownVersions.sauropod,
  };
  const nextMember = spec.storeMembers?.next ?? initialMemberNumbers(spec).length;
  return {
    version: 2,
    timers: spec.timers === "fast" ? "network" : spec.timers,
    machineId: machine.id,
    roster: { format: rosterFormat, epoch: clock.now(), serial: 0, nextMember, machines: [machine] },
  };
}

/** Implements `member replace` for a cluster with a roster. It can be retried. @returns the successor's name */
export async function replaceRosterMember(reshaping: ReconfigureContext, name: string): Promise<string> {
  const { spec, client } = reshaping;
  const published = await changeRoster(client, ({ roster }) => {
    const own = ownMachine({ ...spec, roster });
    const old = own?.members.find(({ number }) => storeMemberName(number) === name);
    if (own === undefined || old === undefined) {
      throw usageError(`This machine has no store member "${name}"`, {
        hint: "run this on the member's own machine",
        isTargetAbsent: true,
      });
    }
    if (old.isRetired) return null;
    if (roster.nextMember > maxStoreNumber) throw failedError("Cannot add a member: all its addresses were used");
    const taken = [...portsOf(own), ...own.members.map(({ port }) => port)];
    const members = [...own.members, { number: roster.nextMember, port: freeMemberPort(own.address, taken) }];
    const expandedRoster = withMachine({ ...roster, nextMember: roster.nextMember + 1 }, own.id, { members });
    return { roster: withRetiredMembers(expandedRoster, [old.number]) };
  });
  await adoptRoster(reshaping, published);
  await reshaping.reload();
  const current = await reshaping.readSpec();
  const number = Math.max(...storeMembers(current));
  const successor = must(
    reshaping.processesOf(current).find(({ name }) => name === storeMemberName(number)),
    "it is listed",
  );
  await waitFor(reshaping, async () => {
    const isListed = storeMembers(await reshaping.readSpec()).map(storeMemberName).includes(name);
    return isListed ? `${name} has not been removed from the store yet` : null;
  }, "it goes on by itself; deno task cluster logs machines says what it waits for");
  await waitForCatchUp(reshaping, successor, reshaping.waitMs);
  return successor.name;
}
