/** Removes machines from a cluster: either this one, or another that is lost. */
import { poll } from "../../../platform/async/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { adminTls, readTlsIdentity } from "../../host/access/mod.ts";
import {
  CliError,
  defaultWaitMs,
  exitCode,
  failedError,
  notReadyError,
  readTextIfPresent,
  scaledTimeout,
  usageError,
} from "../../system/mod.ts";
import { clusterPaths, departures, forgetUnfinished, listUnfinished, recordUnfinished } from "../../directory/mod.ts";
import type { MachineControl } from "./control.ts";
import {
  apiAddressOf,
  type ClusterSpec,
  type JoinedMachine,
  otherMachines,
  ownMachine,
  withMachine,
} from "../../model/mod.ts";
import { withdrawFromRoster } from "./control_plane_join.ts";
import { adoptRoster, controlPlaneAddresses, refreshRoster } from "./follower.ts";
import { removalBlocker } from "./membership_plan.ts";
import { announceLeaving, isTakenOver } from "./node.ts";
import { readMachinesOverview } from "./overview.ts";
import { changeRoster, directClient, readRoster } from "./roster_object.ts";
import { isNotFound } from "../../../client/mod.ts";

const responseMs = 5_000;
const pollMs = 200;

function clientOf(
  spec: ClusterSpec,
  servers: readonly string[],
  { platform }: MachineControl,
): RestClient & Disposable {
  return directClient(servers, { tls: adminTls(spec), requestTimeoutMs: responseMs }, platform);
}

/** Removes a machine's members from the store, its Nodes, and its entry. It deletes no files. @throws CliError */
export async function removeMachine(control: MachineControl, name: string, waitMs: number): Promise<void> {
  await refreshRoster(control);
  const spec = await control.readSpec();
  const machines = spec.roster?.machines ?? [];
  const machine = machines.find((each) => each.name === name);
  if (machine === undefined) {
    const machinesHint = machines.length === 0 ? "" : `it has ${machines.map((each) => each.name).join(", ")}; `;
    throw usageError(`The cluster has no control-plane machine "${name}"`, {
      hint: `${machinesHint}kubectl delete node removes a worker that is gone`,
      isTargetAbsent: true,
    });
  }
  if (machines.every((each) => each === machine || each.state !== "ready")) {
    throw failedError(`${name} is the cluster's only control-plane machine`, {
      hint: `deno task cluster down --name ${spec.name} removes the cluster`,
    });
  }
  const overview = await readMachinesOverview(control);
  if (overview.leader === null) {
    throw notReadyError(`Cannot remove ${name}: the store has no quorum`, {
      hint: `run deno task cluster start --name ${spec.name} on each stopped machine; ` +
        `if most machines are lost: deno task cluster recover --name ${spec.name}`,
    });
  }
  const alive = machines.filter(({ members }) => members.some(({ number }) => overview.up.has(`store-${number}`)));
  using client = clientOf(spec, alive.map(apiAddressOf), control);
  await changeRoster(client, ({ roster }) => {
    const state = ownMachine({ roster, machineId: machine.id })?.state;
    if (state === undefined || state === "leaving") return null;
    const reason = state === "ready" ? removalBlocker(roster, overview, machine.id) : null;
    if (reason === null) return { roster: withMachine(roster, machine.id, { state: "leaving" }) };
    throw failedError(`Cannot remove ${name}: ${reason}`, {
      hint: "start the machines that are down, or remove them first; deno task cluster status shows them",
    });
  });
  const isRemoved = await poll(control.platform, { timeoutMs: waitMs, intervalMs: pollMs }, async () => {
    const published = await readRoster(client).catch(() => null);
    return published?.roster.machines.every(({ id }) => id !== machine.id) && published;
  });
  if (isRemoved !== undefined) return void await adoptRoster(control, isRemoved);
  if (machine.id === spec.machineId) await recordDeparture(spec, control);
  throw notReadyError(`The removal of ${name} has begun, and has not finished in time`, {
    hint: "it goes on by itself; deno task cluster status shows it, and logs machines says what it waits for",
  });
}

/** Keeps a later `down` from deleting this machine's data before the cluster has removed it. */
async function recordDeparture({ name }: ClusterSpec, { directory, platform }: MachineControl): Promise<void> {
  await recordUnfinished(directory, { verb: "down", repetition: `down --name ${name}` }, platform.disk).catch(() => {});
}

/**
 * Deregisters this machine from the cluster before its files are deleted.
 * @returns instructions for the user if the cluster is unreachable, or null on success
 * @throws CliError if removing this machine would break a working cluster
 */
export async function deregisterMachine(control: MachineControl): Promise<string | null> {
  const spec = await control.readSpec();
  const own = ownMachine(spec);
  if (own === undefined) return await deregisterWorker(spec, control);
  const others = otherMachines(spec).filter(({ state }) => state === "ready");
  if (spec.isRemoved || others.length === 0) return null;
  const notNotified =
    `The other machines could not be told. On one of them, run: deno task cluster machine remove ${own.name} --name CLUSTER`;
  // Damaged files must not keep `down` from removing them.
  if (!await Promise.try(() => readTlsIdentity(spec, "etcd-client", "etcd-ca") && adminTls(spec)).catch(() => null)) {
    return notNotified;
  }
  if (own.state === "joining") {
    using client = clientOf(spec, others.map(apiAddressOf), control);
    const published = await withdrawFromRoster(client, own.id).catch(() => null);
    if (published === null) return notNotified;
    if (ownMachine({ ...spec, roster: published.roster })?.state !== "ready") return null;
  }
  await refreshRoster(control);
  if ((await control.readSpec()).isRemoved) return null;
  const { directory, platform: { disk } } = control;
  // After an interruption this machine may still have the store's only voter, and its user has not chosen to lose that.
  const unfinished = await listUnfinished(directory, disk).catch(() => []);
  const hasBegun = unfinished.some(({ verb }) => departures.includes(verb));
  if (!hasBegun && (await readMachinesOverview(control)).leader === null) {
    return `${notNotified}, or recover if the store has no quorum`;
  }
  await recordDeparture(spec, control);
  await removeMachine(control, own.name, scaledTimeout(defaultWaitMs)).catch(async (cause) => {
    if (!(cause instanceof CliError)) throw cause;
    // A removal that has run out of time goes on, but one that was refused has not begun.
    if (cause.code !== exitCode.notReady) await forgetUnfinished(directory, "down", disk).catch(() => {});
    const hint = `nothing was deleted; ${cause.hint}. To delete this machine's data regardless: ` +
      `stop --name ${spec.name}, then down --name ${spec.name}`;
    throw new CliError(cause.code, cause.message, { hint, cause });
  });
  return null;
}

async function deregisterWorker(spec: ClusterSpec, control: MachineControl): Promise<string | null> {
  if (spec.joined === undefined) return null;
  return await deregisterNode(
    { joinedAtMs: 0, ...spec.joined },
    () => clientOf(spec, controlPlaneAddresses(spec), control),
  );
}

/** Has the Node of a join deleted that ended before it wrote its spec. @returns what the user has to do, or null */
export async function withdrawJoin(
  joining: Omit<JoinedMachine, "number">,
  { directory, platform }: MachineControl,
): Promise<string | null> {
  const read = (file: string) => readTextIfPresent(`${directory}/${clusterPaths.pki}/${file}`, platform.disk);
  const [ca, cert, key] = await Promise.all(["ca.crt", `${joining.node}.crt`, `${joining.node}.key`].map(read));
  // The Node is created only after these files.
  if (!ca || !cert || !key) return null;
  const options = { tls: { ca, cert, key }, requestTimeoutMs: responseMs };
  return await deregisterNode(joining, () => directClient([joining.server], options, platform));
}

async function deregisterNode(
  { node, server, address, joinedAtMs }: Omit<JoinedMachine, "number">,
  connect: () => RestClient & Disposable,
): Promise<string | null> {
  try {
    using client = connect();
    // An unfinished join has not stored its time, so only its address tells whether the Node is its own.
    if (joinedAtMs !== undefined && await isTakenOver(client, { node, joinedAtMs })) return null;
    await announceLeaving(client, { name: node, address });
    return null;
  } catch (error) {
    if (isNotFound(error)) return null; // An interrupted `leave`, or the user, has had the Node deleted.
    return `The cluster at ${server} could not be notified. On its machine, run: kubectl delete node ${node}`;
  }
}
