import { DiskError, type Platform } from "../../../platform/mod.ts";
import { inspectMember, type MemberHealth, readStateFromLog, StoreError } from "../../../store/mod.ts";
import { reserveRevision } from "./revision.ts";
import { containerGraceMs, finishDataSwap } from "../lifecycle/mod.ts";
import { dataDirectory, lockLifecycle, requireSpec } from "../../directory/mod.ts";
import { failedError } from "../../system/mod.ts";
import { createLiveControl, queryStatus, stopProcesses } from "../control/mod.ts";
import { problemFilePath } from "../../host/store/mod.ts";
import { hasQuorum } from "./members.ts";
import { type ClusterSpec, otherMachines, storeMemberName, storeMembers } from "../../model/mod.ts";
import { requireOthersStopped } from "../machines/mod.ts";
import { installStagedData, memberLog, reseedStore, watermarkConfigOf } from "../../host/store_client/mod.ts";

/** Disaster recovery: a new store from one member's data, as etcd's `--force-new-cluster` makes one. */

export interface RecoveryResult {
  readonly survivor: string;
  readonly keys: number;
  readonly revision: number;
  readonly setAside: readonly string[];
}

type Member = MemberHealth & { readonly name: string };

/**
 * Rebuilds the store from one member and leaves the cluster stopped. A refused or unneeded recovery changes nothing.
 * @param from the surviving member, by default the one with the most recent log
 * @returns null if no member has lost its data, as after an earlier call that almost finished
 */
export async function recoverStore(
  name: string,
  from: string | undefined,
  platform: Platform,
): Promise<RecoveryResult | null> {
  const root = dataDirectory(name);
  const { disk } = platform;
  using _lock = await lockLifecycle(name, platform);
  await finishDataSwap(name, platform);
  const spec = await requireSpec(name, platform.disk);
  const names = requireMembers(spec, from);
  const isRunning = await queryStatus(name, platform) !== null;
  if (!isRunning) { for (const member of names) await installStagedData(disk, root, spec, member); }
  const members = await inspect(spec, platform);
  const isServing = isRunning && await hasQuorum(createLiveControl(name, platform));
  // With several machines, recovery replaces the lost machines, even if the local data is intact.
  if (!isServing && otherMachines(spec).some(({ members }) => members.length > 0)) {
    await requireOthersStopped(spec, platform);
  } else if (!isNeeded(spec, members, from, isServing)) return null;
  chooseSurvivor(spec, members, from);
  await stopProcesses(name, platform, containerGraceMs);
  // Choose again, because logs grow until the members stop.
  const survivor = chooseSurvivor(spec, await inspect(spec, platform), from);
  try {
    const state = await readStateFromLog(
      logOf(spec, survivor, platform),
      (saved) => reserveRevision(saved, platform),
    );
    const oldDataPaths = await reseedStore(disk, root, state);
    for (const member of names) await disk.remove(problemFilePath(root, member));
    return { survivor, keys: state.keys, revision: state.revision, setAside: oldDataPaths };
  } catch (cause) {
    if (!(cause instanceof StoreError || cause instanceof DiskError)) throw cause;
    throw failedError(cause.message, { hint: "no data were deleted: repeat the command", cause });
  }
}

function requireMembers(spec: ClusterSpec, from: string | undefined): string[] {
  const names = spec.store === undefined ? storeMembers(spec).map(storeMemberName) : [];
  if (names.length === 0) {
    const where = spec.store === undefined ? "on the machine that it has joined" : "an etcd, which has its own tools";
    throw failedError(`Cannot recover cluster "${spec.name}": its store is ${where}`);
  }
  if (from === undefined || names.includes(from)) return names;
  throw failedError(`The store has no member "${from}"`, { hint: `its members are ${names.join(", ")}` });
}

/** Returns a stopped store's newest log, with all acknowledged writes. @throws CliError unless most are intact */
export async function readNewestStoreLog(spec: ClusterSpec, platform: Platform): Promise<ReturnType<typeof logOf>> {
  const members = await inspect(spec, platform);
  const intact = members.filter(({ problem }) => problem === null);
  if (intact.length * 2 <= members.length) {
    throw failedError(members.flatMap(({ problem }) => problem ?? []).join(". "), {
      hint: `deno task cluster recover --name ${spec.name}`,
    });
  }
  return logOf(spec, chooseSurvivor(spec, intact, undefined), platform);
}

function logOf(spec: ClusterSpec, member: string, { disk }: Platform): Parameters<typeof readStateFromLog>[0] {
  return memberLog(disk, dataDirectory(spec.name), spec, member);
}

async function inspect(spec: ClusterSpec, platform: Platform): Promise<Member[]> {
  const members: Member[] = [];
  for (const name of storeMembers(spec).map(storeMemberName)) {
    const watermark = await watermarkConfigOf(platform.disk, dataDirectory(spec.name), spec, name);
    members.push({ name, ...await inspectMember(logOf(spec, name, platform), watermark) });
  }
  return members;
}

/** Returns whether recovery is needed. @throws CliError if `member replace`, which is lossless, would suffice */
function isNeeded(
  spec: ClusterSpec,
  members: readonly Member[],
  from: string | undefined,
  isServing: boolean,
): boolean {
  const damaged = members.filter(({ problem }) => problem !== null);
  if (from !== undefined && !isServing) return true;
  const [first] = damaged;
  if (first === undefined) return false;
  if (spec.allInOne === true || (!isServing && damaged.length * 2 >= members.length)) return true;
  throw failedError(`The store of cluster "${spec.name}" still has a majority of its members`, {
    hint: `while the cluster runs: deno task cluster member replace ${first.name} --name ${spec.name}`,
  });
}

/** Chooses the most recent log in Raft's order. Among a majority, that one has every acknowledged write. */
function chooseSurvivor(spec: ClusterSpec, members: readonly Member[], from: string | undefined): string {
  const candidates = members.filter(({ name }) => from === undefined || name === from);
  const [best] = candidates.flatMap(({ name, last }) => last === null ? [] : [{ name, ...last }])
    .sort((a, b) => b.term - a.term || b.index - a.index);
  if (best !== undefined) return best.name;
  const reasons = candidates.map(({ name, problem }) => problem ?? `The log of ${name} is empty`);
  throw failedError(`There are no data to recover from. ${reasons.join(". ")}`, {
    hint: `from a snapshot: deno task cluster snapshot restore --replace FILE --name ${spec.name}`,
  });
}
