import { alignedDelayMs } from "../../base/aligned_delay.ts";
import { omitUndefined } from "../../base/objects.ts";
import { lossyDisk } from "../../platform/faults/mod.ts";
import type { Tracer } from "../../platform/tracing/mod.ts";
import {
  connectStore,
  createBuggyRaft,
  type Member,
  type MemberConfig,
  startMember,
  type Store,
  StoreError,
  storeLimits,
} from "../../store/mod.ts";
import { installStagedData, storeClientConfig, storeIdOf, watermarkConfigOf } from "../host/store_client/portable.ts";
import { memberOptions } from "../host/store/portable.ts";
import {
  initialMemberNumbers,
  localMemberAddresses,
  maxControlPlanes,
  memberDetail,
  memberRole,
  raftMembersOf,
  storeClientAddresses,
  storeMemberName,
} from "../model/mod.ts";
import type { InstanceContext } from "./context.ts";

/** Reporting a new leader is delayed, so that it does not compete with the first writes. */
const roleDelayMs = 50;
/** The commit index changes constantly, so it is reported only once a second. */
const detailMs = 1_000;

export async function startStoreInstance(
  { spec, instance, timers, platform, identity, reportRole }: InstanceContext,
  { tracer, ...hostConfig }: Pick<MemberConfig, "segmentBytes" | "isAllRemote" | "snapshotEntries"> & {
    readonly tracer?: Tracer;
  },
): Promise<Member> {
  const { bug } = spec;
  if (bug !== undefined) platform.log.warn("TEST-ONLY: this store is wrong on purpose", { bug });
  const disk = spec.losesPageCache ? lossyDisk(platform.disk, { skipSync: bug === "skip-fsync" }) : platform.disk;
  await installStagedData(platform.disk, ".", spec, instance.name);
  const member = await startMember(
    {
      clusterId: storeIdOf(spec),
      id: instance.name,
      members: raftMembersOf(spec),
      ...(spec.roster === undefined ? {} : {
        tls: identity(instance.name, "etcd-ca"),
        localAddresses: localMemberAddresses(spec),
        movedMembers: spec.roster.machines.filter(({ id }) => spec.addressChanges?.some((each) => each.id === id))
          .flatMap(({ members }) => members.map(({ number }) => storeMemberName(number))),
        formerClusterIds: spec.formerStoreIds ?? [],
        maxLearners: maxControlPlanes,
      }),
      join: !initialMemberNumbers(spec).includes(instance.number),
      dataDirectory: `data/${instance.name}`,
      // A deliberately buggy store gets no watermark, which would stop it before the bug could be observed.
      ...(bug === undefined ? { watermark: await watermarkConfigOf(platform.disk, ".", spec, instance.name) } : {}),
      timers: timers.store,
      ...memberOptions(spec.storeOptions ?? {}),
      ...(spec.leaseCheckpoints === true ? { leaseCheckpointIntervalMs: storeLimits.leaseCheckpointIntervalMs } : {}),
      ...hostConfig,
    },
    { ...platform, disk, ...omitUndefined({ tracer }) },
    bug === undefined || bug === "skip-fsync" ? {} : { createRaft: (config) => createBuggyRaft(bug, config) },
  );
  const reportStatus = () => {
    const status = member.status();
    reportRole(memberRole(status), memberDetail(status, member.raftStatus()));
  };
  const reportPeriodically = () => {
    reportStatus();
    platform.timers.schedule(alignedDelayMs(platform.clock.now(), detailMs), reportPeriodically);
  };
  reportPeriodically();
  member.onLeaderChange(() => platform.timers.schedule(roleDelayMs, reportStatus));
  return member;
}

/** Whether a member failed, or refused to start, because it was removed from the store. */
export function isMemberRemovedError(error: unknown): boolean {
  return error instanceof StoreError && error.code === "MemberNotFound";
}

/** Returns a client of the cluster's own store members that tries the nearest first. */
export function connectToStore(
  { spec, currentSpec, instance, identity, platform, inProcess }: InstanceContext,
): Store {
  const currentEndpoints = () => storeClientAddresses(currentSpec());
  const config = { ...storeClientConfig(spec, identity, instance.number), currentEndpoints };
  return connectStore(config, { ...platform, ownMembers: inProcess?.members });
}
