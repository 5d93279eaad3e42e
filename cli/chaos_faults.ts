import type { LinkCondition } from "../platform/faults/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { disarmNoSpaceAlarms } from "../cluster/operations/reshape/mod.ts";
import {
  describeFaults,
  describeLinks,
  type FaultChange,
  linkFaultsBetween,
  resolveInstances,
  resolvePartitionSides,
} from "../cluster/host/faults/mod.ts";
import { createLiveControl, requestFaultChange, requireRunning } from "../cluster/operations/control/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { type ClusterSpec, definitionOf, processesOf } from "../cluster/model/mod.ts";
import { ok, printNote } from "./output.ts";

/** The owner recorded on faults injected from the command line. `heal` removes faults of every owner. */
const owner = "user";

export interface LinkFaultOptions {
  /** The two sides of the fault, as `['A|B']` or `['A', 'B']`. A single side is separated from all others. */
  readonly groups: readonly string[];
  readonly condition: Partial<LinkCondition>;
  readonly oneWay: boolean;
}

/** Cuts, delays or drops traffic on every link between the two sides until `chaos heal` is run. */
export async function chaosLinks(spec: ClusterSpec, options: LinkFaultOptions): Promise<void> {
  const platform = cliPlatform();
  const plans = processesOf(spec);
  const sides = resolvePartitionSides(options.groups, plans, await storeLeader(spec, options.groups, platform));
  const condition = { cut: false, delayMs: 0, jitterMs: 0, lossRate: 0, ...options.condition };
  const links = linkFaultsBetween(sides, condition, { oneWay: options.oneWay, owner });
  await applyFaultChange(spec, { kind: "add", links, disks: [] }, platform);
  for (const line of describeLinks(links)) ok(line);
  printNote(`deno task cluster chaos heal${spec.name === "default" ? "" : ` --name ${spec.name}`} ends it`);
}

/** Simulates a full disk for the target components until `chaos heal` is run. */
export async function chaosDiskFull(spec: ClusterSpec, target: string): Promise<void> {
  const platform = cliPlatform();
  const chosen = resolveInstances(target, processesOf(spec), await storeLeader(spec, [target], platform));
  const disks = chosen.map(({ name }) => ({ component: name, full: true, owner }));
  await applyFaultChange(spec, { kind: "add", links: [], disks }, platform);
  for (const { component } of disks) ok(`${component}: its disk is full`);
}

/** Removes all link and disk faults, regardless of their owner. */
export async function chaosHeal(spec: ClusterSpec): Promise<void> {
  const platform = cliPlatform();
  const before = (await requestFaultChange(spec.name, null, platform)).table;
  await applyFaultChange(spec, { kind: "heal", owner: null }, platform);
  const lines = describeFaults(before);
  for (const line of lines) ok(`healed: ${line}`);
  if (lines.length === 0) ok("nothing was broken");
  if (before.disks.length > 0 && spec.store === undefined) await clearNoSpaceAlarms(spec, platform);
}

/** If the store cannot be reached the NOSPACE alarm stays, and `etcdctl alarm disarm` clears it later. */
async function clearNoSpaceAlarms(spec: ClusterSpec, platform: Platform): Promise<void> {
  // Imported lazily, because no other command in this file needs the store client.
  const [{ withStore }, { StoreError }] = await Promise.all([
    import("../cluster/operations/reshape/mod.ts"),
    import("../store/mod.ts"),
  ]);
  try {
    for (const member of await withStore(createLiveControl(spec.name, platform), disarmNoSpaceAlarms)) {
      ok(`${member}: its NoSpace alarm is off`);
    }
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    printNote(`the store did not answer (${error.code}): NoSpace alarms, if any, are still on`);
  }
}

async function applyFaultChange(spec: ClusterSpec, wanted: FaultChange, platform: Platform): Promise<void> {
  const { silent } = await requestFaultChange(spec.name, wanted, platform);
  if (silent.length > 0) printNote(`not yet known to ${silent.join(", ")} (paused, or very busy)`);
}

async function storeLeader(spec: ClusterSpec, groups: readonly string[], platform: Platform): Promise<string | null> {
  if (!groups.some((each) => /(^|[|,\s])leader($|[|,\s])/.test(each))) return null;
  const status = await requireRunning(spec.name, platform);
  return status.components.find((each) => definitionOf(each).isRaftMember && each.role === "leader")?.name ?? null;
}
