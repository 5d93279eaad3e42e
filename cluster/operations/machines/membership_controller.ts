import type { Node } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { diskLabel, machineAddressAnnotation } from "../../../api/volume_binding.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Platform } from "../../../platform/mod.ts";
import { connectStore, type RemoteStoreConfig, type Store } from "../../../store/mod.ts";
import { type ClusterSpec, type MachineRoster, type RosterMachine, storeMemberName } from "../../model/mod.ts";
import { deleteRemovedNode } from "../control/portable.ts";
import { type MembershipStep, planMembership } from "./membership_plan.ts";
import { ensureRosterPublished, type StoredRoster, writeRoster } from "./roster_object.ts";
import { findUnreachablePorts, healthyMembers, queryMembers } from "./survey.ts";
import { membershipOf, performStep } from "./member_steps.ts";

export interface MembershipDeps {
  readonly currentSpec: () => ClusterSpec;
  readonly access: RemoteStoreConfig;
  readonly client: RestClient;
  readonly platform: Platform;
}

const periodMs = 500;

/** Carries out `membership_plan.ts` until `leadership` ends. One machine of the cluster runs it at a time. */
export async function runMembershipController(deps: MembershipDeps, leadership: AbortSignal): Promise<void> {
  const { timers, log } = deps.platform;
  const store = connectStore(deps.access, deps.platform);
  let lastProblem = "";
  while (!leadership.aborted) {
    try {
      if (await takeStep(store, deps, leadership)) continue;
      lastProblem = "";
    } catch (error) {
      const problem = errorMessage(error);
      if (problem !== lastProblem) log.warn("cannot change the store's members yet", { error: problem });
      lastProblem = problem;
    }
    await timers.sleep(periodMs, leadership).catch(() => {});
  }
  store.close();
}

/** Performs one step of the membership plan. Returns false if there is nothing to do. */
async function takeStep(store: Store, deps: MembershipDeps, leadership: AbortSignal): Promise<boolean> {
  // Read the members before the roster, so that an unlisted learner is known to be dropped rather than new.
  const members = await store.membership.list();
  const stored = await ensureRosterPublished(deps.client, deps.currentSpec());
  // With a different epoch, the members above belong to a store that `recover` has replaced.
  if (stored.roster.epoch !== deps.currentSpec().roster?.epoch) return false;
  const plan = (up: ReadonlySet<string>) =>
    planMembership(stored.roster, { ...membershipOf(members), up }, deps.platform.clock.now());
  // Plan as if all members were up. That usually yields no step, which saves probing them.
  const optimisticSteps = plan(new Set(members.map(({ id }) => id)));
  const isSurveyNeeded = optimisticSteps.length > 0 && optimisticSteps[0]?.action !== "add";
  const failures: unknown[] = [];
  for (
    const step of isSurveyNeeded ? plan(await findHealthyMembers(stored.roster, deps)) : optimisticSteps.slice(0, 1)
  ) {
    if (leadership.aborted) return false;
    if (await perform(step, stored, store, deps).then(() => true, (error) => void failures.push(error))) return true;
  }
  if (failures.length > 0) throw failures[0];
  return false;
}

async function findHealthyMembers(roster: MachineRoster, { access, platform }: MembershipDeps): Promise<Set<string>> {
  const healthy = healthyMembers(await queryMembers(roster, access, platform));
  for (const machine of roster.machines.filter(({ state }) => state === "joining")) {
    const ids = machine.members.map(({ number }) => storeMemberName(number)).filter((id) => healthy.has(id));
    if (ids.length > 0 && (await findUnreachablePorts(machine, platform)).length > 0) {
      ids.forEach((id) => healthy.delete(id));
    }
  }
  return healthy;
}

async function perform(step: MembershipStep, stored: StoredRoster, store: Store, deps: MembershipDeps): Promise<void> {
  const { client, platform: { log } } = deps;
  switch (step.action) {
    case "add":
      await performStep(store, step);
      return log.info("added a learner", { member: step.member.id });
    case "promote":
    case "remove":
      await performStep(store, step);
      return log.info(`${step.action}d a member`, { member: step.id });
    case "write":
      await writeRoster(client, stored, { roster: step.roster });
      return log.info("changed the roster", { reason: step.reason });
    case "forget": {
      await deleteNodesOf(step.machine, client);
      const machines = stored.roster.machines.filter(({ id }) => id !== step.machine.id);
      await writeRoster(client, stored, { roster: { ...stored.roster, machines } });
      return log.info("a machine has left", { machine: step.machine.name });
    }
  }
}

async function deleteNodesOf(machine: RosterMachine, client: RestClient): Promise<void> {
  for (const { metadata } of (await client.list<Node>(nodes)).items) {
    const name = metadata?.name ?? "";
    const address = metadata?.annotations?.[machineAddressAnnotation];
    const isOnMachine = machine.isFirst
      ? address === undefined && (metadata?.labels?.[diskLabel] === "" || /^(worker|hollow)-\d+$/.test(name))
      : address === machine.address && name === machine.name;
    if (isOnMachine) await deleteRemovedNode(client, name);
  }
}
