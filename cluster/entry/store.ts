import { utf8 } from "../../base/bytes.ts";
import { lossyDisk } from "../../platform/faults/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { createWrongRaft, startMember, StoreError, storeLimits } from "../../store/mod.ts";
import { problemPath, repairHint } from "../components/member_problems.ts";
import {
  firstStoreMembers,
  storeClientAddress,
  storeMembers,
  storeName,
  storePeerAddress,
} from "../model/addresses.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { installStaged, storeIdOf, watermarkOf } from "../components/store_data.ts";
import { removedExitCode } from "../model/supervision.ts";
import { memberOptions } from "../components/store_options.ts";
import { type Entry, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { openTracer } from "./_tracing.ts";

/** Telling of a new leader waits until the first writes through it are answered. */
const roleDelayMs = 50;
/** The commit index moves all the time: telling it once a second is enough for people. */
const detailMs = 1_000;

export async function store(entry: Entry): Promise<Component> {
  const { spec, instance, timers, platform: real, reportRole } = entry;
  const { bug } = spec;
  if (bug !== undefined) real.log.warn("TEST-ONLY: this store is wrong on purpose", { bug });
  const platform = spec.losesPageCache === true
    ? { ...real, disk: lossyDisk(real.disk, { skipSync: bug === "skip-fsync" }) }
    : real;
  const { tracer, closing } = openTracer(instance.name, real);
  await installStaged(real.disk, ".", spec, instance.name);
  const member = await startMember(
    {
      clusterId: storeIdOf(spec),
      id: instance.name,
      members: storeMembers(spec).map((number) => ({
        id: storeName(number),
        peerAddress: storePeerAddress(number),
        clientAddress: storeClientAddress(number),
      })),
      join: !firstStoreMembers(spec).includes(instance.number),
      dataDirectory: `data/${instance.name}`,
      // A store that is wrong on purpose must get to show it.
      ...(bug === undefined ? { watermark: await watermarkOf(real.disk, ".", spec, instance.name) } : {}),
      timers: timers.store,
      ...memberOptions(spec.storeOptions ?? {}),
      ...(spec.leaseCheckpoints === true ? { leaseCheckpointIntervalMs: storeLimits.leaseCheckpointIntervalMs } : {}),
    },
    { ...platform, tracer },
    bug === undefined || bug === "skip-fsync" ? {} : { createRaft: (config) => createWrongRaft(bug, config) },
  ).catch(async (error) => {
    if (wasRemoved(error)) await endRemoved(spec, instance.name);
    await refuseIfDamaged(entry, error);
    throw error;
  });
  await real.disk.remove(problemPath(".", instance.name));
  const tell = () => {
    const { leaderId, term, commitIndex, revision } = member.status();
    const role = leaderId === instance.name ? "leader" : leaderId === "" ? "no leader" : "follower";
    reportRole(role, `term ${term}, commit ${commitIndex}, revision ${revision}`);
  };
  const keepTelling = () => {
    tell();
    platform.timers.schedule(detailMs, keepTelling);
  };
  keepTelling();
  member.onLeaderChange(() => platform.timers.schedule(roleDelayMs, tell));
  // A member whose disk failed has stopped itself: a new process reads what is durable and begins again.
  member.failed.then(async (error) => {
    platform.log.error("the member has stopped itself", { error: error.message });
    if (wasRemoved(error)) await endRemoved(spec, instance.name);
    await refuseIfDamaged(entry, error);
    Deno.exit(1);
  });
  return await withMetrics(entry, closing(member));
}

/** Says why the member cannot use its data and what to do, in the log and for `start` and `status`, and exits. */
async function refuseIfDamaged({ spec, instance, platform }: Entry, error: unknown): Promise<void> {
  if (!(error instanceof StoreError && error.code === "Corrupt")) return;
  platform.log.error(`${instance.name} refuses to start`, {
    error: error.message,
    repair: repairHint(spec, instance.name, 1),
  });
  await platform.disk.writeFileAtomic(problemPath(".", instance.name), utf8(error.message));
  Deno.exit(1);
}

/** Where all share this process, it begins again, without the member. */
async function endRemoved(spec: ClusterSpec, name: string): Promise<void> {
  if (spec.allInOne !== true) Deno.exit(removedExitCode);
  const { changeStoreMembers, without } = await import("../reshape/members.ts");
  await changeStoreMembers(Deno.cwd(), without(name));
  Deno.exit(1);
}

function wasRemoved(error: unknown): boolean {
  return error instanceof StoreError && error.code === "MemberNotFound";
}

if (import.meta.main) await runEntry(store);
