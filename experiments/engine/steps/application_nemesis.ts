/** The step `nemesis` with `on`: random faults of the application's pods or nodes, one at a time. */
import { controllerOf, isPodReady } from "../../../api/pods.ts";
import { must } from "../../../base/assert.ts";
import type { FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { CliError, notReadyError } from "../../../cluster/system/portable.ts";
import { poll } from "../../../platform/async/mod.ts";
import { nemesisFaults } from "../experiment_file/steps.ts";
import type { NemesisAim } from "../experiment_file/types.ts";
import { type ClusterView, isClientPod } from "../observers/cluster_view.ts";
import { hasSimulatedPods } from "../setup/manifests.ts";
import { type GroupMember, membersOf } from "./group_members.ts";
import { drawFrom, type NemesisContext } from "./nemesis.ts";
import { writtenStepOf } from "./nemesis_journal.ts";

const calmMs = { least: 1_000, most: 5_000 };
/** Some faults end before a database notices them, and others outlast its election. */
const faultMs = { least: 1_000, most: 20_000 };
const recoveryMs = 30_000;
const pollMs = 500;
/** A member that is cut off only from the others still answers its clients, which is where stale reads come from. */
const peersOnlyProbability = 0.75;

type Context = NemesisContext & { readonly view: ClusterView };

/** @throws CliError if a fault is refused, or there was nothing to strike */
export async function runApplicationNemesis(forMs: number, aim: NemesisAim, context: Context): Promise<void> {
  const { subject: { platform }, random, signal } = context;
  const endMs = platform.clock.monotonic() + forMs;
  const remainingMs = () => Math.max(0, Math.floor(endMs - platform.clock.monotonic()));
  const calm = (limitMs: number) => platform.timers.sleep(Math.min(limitMs, drawFrom(calmMs, random)), signal);
  const countReady = async () =>
    (await membersOf(aim.on.replace(/^node-of\//, ""), aim.namespace, context)).filter(({ pod }) =>
      !pod || isPodReady(pod)
    ).length;
  const usualCount = await countReady();
  let hasStruck = false;
  await calm(forMs / 4);
  while (remainingMs() > 0) {
    if (await strike(Math.min(remainingMs(), drawFrom(faultMs, random)), aim, context)) hasStruck = true;
    await calm(remainingMs());
    const waiting = { timeoutMs: Math.min(remainingMs(), recoveryMs), intervalMs: pollMs, signal };
    await poll(platform, waiting, async () => await countReady() >= usualCount);
  }
  if (!hasStruck) {
    throw notReadyError(`${aim.on} had nothing to strike`, {
      hint: "it needs a running pod, or a node without a client pod",
    });
  }
}

/** @returns whether it found a target */
async function strike(forMs: number, { on, namespace, faults }: NemesisAim, context: Context): Promise<boolean> {
  const { subject, view, random, journal } = context;
  const members = await membersOf(on, namespace, context);
  const clientNodes = new Set(view.pods.list().filter(isClientPod).map(({ spec }) => spec?.nodeName));
  const choices = members.flatMap((member) =>
    (faults ?? nemesisFaults.filter((verb) => verb !== "pause" || !member.pod || !hasSimulatedPods(subject)))
      // A client that lost power could not tell what it has seen.
      .filter((verb) => verb !== "kill" || member.pod || !clientNodes.has(member.node))
      .map((verb) => ({ member, verb }))
  );
  if (choices.length === 0) return false;
  const { member, verb } = must(choices[random.int(choices.length)], "a choice");
  const peers = members.filter((each) => each !== member).map(({ target }) => target).join(",");
  const isFromPeers = verb === "partition" && peers !== "" && clientNodes.size > 0 && members.every(hasStableName) &&
    random.next() < peersOnlyProbability;
  const request: FaultRequest = {
    verb,
    targets: isFromPeers ? [member.target, peers] : [member.target],
    options: verb === "kill" && member.pod ? {} : { for: forMs },
  };
  const written = { ...writtenStepOf(request), ...!hasStableName(member) && { [verb]: `one-of/${on}`, namespace } };
  try {
    await journal.record([written], () => context.inject(request));
  } catch (error) {
    // A pod may have gone since it was chosen. The next fault finds another.
    if (error instanceof CliError && !context.signal.aborted && members.some((each) => isGone(each, view))) {
      return false;
    }
    throw error;
  }
  context.onFault(verb);
  return true;
}

/** Whether the member has the same name in another run. */
function hasStableName({ pod }: GroupMember): boolean {
  return !pod?.metadata?.generateName || controllerOf(pod.metadata)?.kind === "StatefulSet";
}

function isGone({ pod }: GroupMember, view: ClusterView): boolean {
  const { namespace, name, uid } = pod?.metadata ?? {};
  return pod !== undefined && view.pods.get(`${namespace}/${name}`)?.metadata?.uid !== uid;
}
