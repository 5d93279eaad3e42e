import type { GrpcMethod } from "../../platform/grpc/mod.ts";
import type { Alarm, AlarmKind } from "../types.ts";
import { etcdError } from "./errors.ts";
import { etcdIdOf, formatEtcdId } from "./ids.ts";
import { announcedStorageVersion, announcedVersion } from "./limits.ts";
import { alarmAction, alarmType, type MessageInput } from "./messages.ts";
import { type GatewayContext, unaryMethod } from "./service.ts";

/** Implements etcdserverpb.Maintenance, except Snapshot, for the member behind this gateway. */
export function maintenanceService({ store, member, headers }: GatewayContext): [path: string, method: GrpcMethod][] {
  const path = (name: string) => `/etcdserverpb.Maintenance/${name}`;
  async function nameOf(id: bigint): Promise<string | undefined> {
    return (await store.membership.list()).find((each) => etcdIdOf(each.id) === id)?.id;
  }

  return [
    [
      path("Status"),
      unaryMethod("StatusRequest", "StatusResponse", async () => {
        const alarms = await member.alarms();
        const status = await store.status();
        headers.saw(status);
        return {
          header: headers.at(status.revision),
          version: announcedVersion,
          storageVersion: announcedStorageVersion,
          dbSize: status.allocatedBytes,
          dbSizeInUse: status.databaseBytes,
          dbSizeQuota: status.quotaBytes ?? -1, // etcd reports a disabled quota as -1.
          leader: etcdIdOf(status.leaderId),
          raftIndex: status.commitIndex,
          raftAppliedIndex: status.appliedIndex,
          raftTerm: status.term,
          isLearner: status.isLearner,
          errors: [
            ...(status.leaderId === "" ? [etcdError("noLeader").message] : []),
            ...alarms.map((alarm) => `memberID:${etcdIdOf(alarm.memberId)} alarm:${alarm.kind.toUpperCase()} `),
          ],
        };
      }),
    ],
    [
      path("Hash"),
      unaryMethod("HashRequest", "HashResponse", async () => {
        const { hash, revision } = await store.hashKv();
        return { header: headers.at(revision), hash };
      }),
    ],
    [
      path("HashKV"),
      unaryMethod("HashKVRequest", "HashKVResponse", async (request) => {
        const { hash, hashRevision, compactRevision, revision } = await store.hashKv(request.revision);
        // etcd reports -1 until the first compaction.
        const compact_revision = compactRevision === 0 ? -1 : compactRevision;
        return { header: headers.at(revision), hash, compact_revision, hash_revision: hashRevision };
      }),
    ],
    [
      path("Alarm"),
      unaryMethod("AlarmRequest", "AlarmResponse", async ({ action, memberID, alarm }) => {
        if (action === alarmAction.get) {
          const alarms = await store.alarm({ action: "list" });
          return {
            header: headers.at(),
            alarms: alarms.filter((each) => matchesAlarm(each, memberID, alarm)).map(alarmMessage),
          };
        }
        const kind = kindOf(alarm);
        if (kind === null) return { header: headers.at() };
        // Like etcd, accept any member ID: clients send 0 by default, and an alarm can outlive its member.
        const raised = (await store.alarm({ action: "list" })).find((each) => etcdIdOf(each.memberId) === memberID);
        const memberId = raised?.memberId ?? await nameOf(memberID) ?? formatEtcdId(memberID);
        const verb = action === alarmAction.activate ? "activate" : "disarm";
        const changed = await store.alarm({ action: verb, memberId, kind });
        return { header: headers.at(), alarms: changed.map(alarmMessage) };
      }),
    ],
    [
      path("Defragment"),
      unaryMethod("DefragmentRequest", "DefragmentResponse", async () => {
        await store.defragment();
        return { header: headers.at() };
      }),
    ],
    [
      path("MoveLeader"),
      unaryMethod("MoveLeaderRequest", "MoveLeaderResponse", async ({ targetID }) => {
        const { memberId, leaderId } = await store.status();
        if (memberId !== leaderId) throw etcdError("notLeader");
        const target = await nameOf(targetID);
        if (target === undefined) throw etcdError("badTransferee");
        await store.membership.moveLeader(target);
        return { header: headers.at() };
      }),
    ],
  ];
}

function kindOf(alarm: number): AlarmKind | null {
  return alarm === alarmType.noSpace ? "NoSpace" : alarm === alarmType.corrupt ? "Corrupt" : null;
}

function alarmMessage({ memberId, kind }: Alarm): MessageInput<"AlarmMember"> {
  return { memberID: etcdIdOf(memberId), alarm: kind === "NoSpace" ? alarmType.noSpace : alarmType.corrupt };
}

function matchesAlarm(alarm: Alarm, memberId: bigint, type: number): boolean {
  const message = alarmMessage(alarm);
  return (type === alarmType.none || type === message.alarm) && (memberId === 0n || memberId === message.memberID);
}
