/** Candidates compete for a Lease, which is also taken from them and set back by restores. */
import { leases } from "../../../api/resources.ts";
import { type LeaderElection, type RestClient, runLeaderElection } from "../../../client/mod.ts";
import type { LeaseObject } from "../../../client/leader_election.ts";
import { pick } from "../../kit/random.ts";
import { ControlPlane } from "./control_plane.ts";
import type { FailoverJudge } from "./judge.ts";
import { Nemesis } from "./nemesis.ts";

export const electionTimers = { leaseDurationMs: 2_000, renewDeadlineMs: 1_600, retryPeriodMs: 600 };

/** Writes another holder into a Lease, so that its leader loses it without a crash. The request may fail. */
export async function takeLease(client: RestClient, name: string): Promise<void> {
  const patch = { spec: { holderIdentity: "intruder" } };
  await client.patch(leases, { name, namespace: "kube-system" }, "merge", patch).catch(() => {});
}

export const judgeElections: FailoverJudge = async (world, log) => {
  const plane = new ControlPlane(world, log, { tickMs: 60 });
  const { random, history } = plane;
  await plane.start(1 + random.int(2));
  const nemesis = new Nemesis(plane);
  const candidates = new Map<string, LeaderElection>();
  const waitsForExpiry = random.int(3) === 0;
  const leaseKey = "/registry/leases/kube-system/judged";
  let terms = 0;
  let renewals = 0;

  function leaders(): string[] {
    return [...candidates].filter(([host, { isLeader }]) => isLeader && !nemesis.isPaused(host)).map(([host]) => host);
  }

  /** A leader learns only at its next renewal that its Lease was deleted or set back, as in client-go. */
  function wasLeaseLostSince(fromMs: number): boolean {
    return history.wasRestoredBetween(fromMs, Infinity) ||
      history.changes.some(({ key, after, atMs }) => key === leaseKey && after === null && atMs >= fromMs);
  }

  /** A leader must begin a new term if its Lease was deleted or set back, since it may remember what is not true. */
  function judgeRenewal(identity: string, previous: number, revision: number): void {
    renewals++;
    const before = history.changes.find((change) => change.revision === revision && change.key === leaseKey)?.before;
    if (before && before.createRevision <= previous && previous <= before.modRevision) return;
    plane.violated(
      `${identity} kept its term at ${revision}, although the Lease that it wrote at ${previous} was lost`,
    );
  }

  for (const identity of ["c1", "c2", "c3"]) {
    const platform = plane.addClientHost(identity);
    const transport = plane.transport(platform, pick(random, [500, 10_000]));
    let term: AbortSignal | undefined;
    let writtenRevision = 0;
    const client = plane.restClient(async (path, init) => {
      const sentIn = term;
      const response = await transport(path, init);
      if (init.method === "GET" || !response.ok) return response;
      const lease: LeaseObject = await response.json();
      const revision = Number(lease.metadata?.resourceVersion);
      if (sentIn?.aborted === false && revision > writtenRevision) judgeRenewal(identity, writtenRevision, revision);
      writtenRevision = Math.max(writtenRevision, revision);
      return Response.json(lease);
    });
    const onStartedLeading = (leadership: AbortSignal) => {
      term = leadership;
      terms++;
      plane.log(`${identity} leads`);
      if (leaders().length > 1 && !wasLeaseLostSince(world.nowMs - electionTimers.renewDeadlineMs)) {
        plane.violated(`${leaders().join(" and ")} lead at once`);
      }
    };
    const config = { namespace: "kube-system", name: "judged", identity, waitsForExpiry, ...electionTimers };
    candidates.set(identity, runLeaderElection({ ...config, onStartedLeading }, { ...platform, client }));
  }
  const operator = plane.restClient(plane.transport(world.host("operator").platform));
  const ownFaults = {
    "taken Lease": () => takeLease(operator, "judged"),
    ...random.int(3) === 0 &&
      { "deleted Lease": () => operator.delete(leases, "judged", "kube-system").catch(() => {}) },
  };
  await nemesis.run({ durationMs: 12_000, faultMsMax: pick(random, [1_500, 5_000]), restoreShare: 0.7, ownFaults });
  // A leader that cannot renew is gone within the Lease's duration.
  let since = { leader: "", terms, atMs: 0 };
  await plane.eventually(() => {
    const leader = leaders().join();
    if (leader !== since.leader || terms !== since.terms) since = { leader, terms, atMs: world.nowMs };
    const isSettled = leaders().length === 1 && world.nowMs - since.atMs > electionTimers.leaseDurationMs;
    return isSettled ? null : `no one candidate keeps the Lease: [${leader}] lead`;
  });
  return { judged: { terms, renewals }, faults: nemesis.counts };
};
