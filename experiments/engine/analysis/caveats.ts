/** Says what a run's faults and traffic did not test. */
import { canChangeAnswer, type Doubt, type DoubtCode } from "../../report/doubts.ts";
import type { RunRecording, StepReach, StepRow, TrafficRecording } from "../recording/rows.ts";
import type { RunDoubt } from "../recording/run_doubt.ts";

/** A caveat is a doubt with the figures that it touches. */
export interface Caveat extends Doubt {
  /** The traffic whose figures say nothing about the step, so that an expectation of it cannot be met. */
  readonly inconclusive: readonly string[];
  /** A client whose outages were measured, but whose lost writes and stale reads say nothing about the steps. */
  readonly untestedData?: string;
  /** Whether the user's own checks, too, say nothing about the step. */
  readonly coversChecks?: true;
  /** An outage that this traffic's requests leave out: one of clients inside the cluster, or a client pod's silence. It may prolong one that was measured. */
  readonly unmeasured?: { readonly traffic: string; readonly durationMs: number; readonly prolongs?: true };
}

/** These steps change the pods themselves, wherever they run. */
const workloadSteps: readonly StepRow["kind"][] = ["apply", "scale", "restart", "rollback", "delete"];

/** A client's line is stamped up to this long after it was printed. */
const stampDelayMs = 500;
/** An outage that begins this soon after a step is taken to be its effect. */
const reactionMs = 5_000;

export function caveatsOf(recording: RunRecording): Caveat[] {
  const { steps, traffic, faultProblems, caveats = [], missingPods = [] } = recording;
  const requested = traffic.filter(({ kind }) => kind === "service" || kind === "ingress");
  // The Lease of an operator is held by a pod, so it too depends on what reaches the pods.
  const ofPods = traffic.filter((each) => requested.includes(each) || each.isHeldByPod || each.kind === "pod");
  const modelled = requested.filter(({ isModelled }) => isModelled);
  // Real pods may depend on any other pod, whereas the model knows only those behind the traffic.
  const hasRealPods = modelled.length < requested.length;
  const reaches = ({ kind, reach }: StepRow) =>
    reach === undefined ? workloadSteps.includes(kind) : reach.servingPods > 0 || hasRealPods && reach.otherPods > 0;
  const wasReached = steps.some(reaches) || requested.some(({ requests }) => requests.some(({ error }) => error));

  function ofStep(text: string, { unaffected, sides, sidesWithPods, servingPods, otherPods }: StepReach): Caveat[] {
    const caveat = (code: DoubtCode, words: string, inconclusive: readonly TrafficRecording[] = []) => ({
      code,
      text: `${text}: ${words}.`,
      inconclusive: namesOf(inconclusive),
    });
    if (unaffected.length > 0) {
      const more = unaffected.length > 3 ? [`The same holds for ${unaffected.length - 3} more targets`] : [];
      return [caveat("fault-has-no-effect", [...unaffected.slice(0, 3), ...more].join(". "), ofPods)];
    }
    if (requested.length === 0) return [];
    const behind = `no pod behind ${namesOf(requested).join(" or ")}`;
    if (sidesWithPods === 0) return [caveat("fault-hit-components", `It hit components of the cluster, and ${behind}`)];
    const missed = hasRealPods && otherPods > 0
      ? caveat("fault-missed", `It hit ${behind}, but ${otherPods} that those may depend on`)
      : caveat("fault-missed", `It hit ${behind}`, wasReached ? [] : requested);
    const uncrossed = caveat(
      "fault-not-crossed",
      "The requests came from outside the nodes, and so did not cross between the sides. Traffic from one side to " +
        "the other was not measured",
      sidesWithPods > 1 ? modelled : [],
    );
    return [
      ...servingPods === 0 ? [missed] : [],
      ...sides > 1 && !traffic.some(({ isInside, client }) => isInside || client) ? [uncrossed] : [],
    ];
  }

  return [
    ...missingPods.map((text): Caveat => ({ code: "dump-lacks-pods", text, inconclusive: namesOf(traffic) })),
    ...caveats.flatMap((doubt) => caveatsFrom(doubt, traffic, { coversChecks: true })),
    ...steps.flatMap(({ text, reach }) => reach === undefined ? [] : ofStep(text, reach)),
    ...missedClientCaveats(recording),
    ...absentClientCaveats(recording),
    ...steps.flatMap(({ text, missed }): Caveat[] =>
      missed === undefined
        ? []
        : [{ code: "step-left-out", text: `${text}: ${missed}.`, inconclusive: namesOf(traffic), coversChecks: true }]
    ),
    ...steps.flatMap(keptWritesDoubt).flatMap((doubt) => caveatsFrom(doubt, traffic, {})),
    ...traffic.flatMap((each) => freshRoutesCaveat(each, recording.timeline)),
    ...faultProblems.map((text): Caveat => ({ code: "fault-interrupted", text, inconclusive: namesOf(ofPods) })),
    ...traffic.flatMap(cutOffCaveat),
    ...traffic.flatMap(silenceCaveat),
    ...steps.some(({ kind, reach }) => kind === "fault" && reach?.servingPods) ? traffic.flatMap(retryCaveat) : [],
    ...traffic.flatMap((each) => each.caveats?.flatMap((doubt) => caveatsFrom(doubt, [each], {})) ?? []),
  ];
}

/** @param whole the further fields of a doubt that is not narrowed */
function caveatsFrom(doubt: RunDoubt, all: readonly TrafficRecording[], whole: Pick<Caveat, "coversChecks">): Caveat[] {
  const { code, text, touches, unmeasuredMs: durationMs } = doubt;
  const plain = { code, text, inconclusive: [] };
  if (!canChangeAnswer(code)) return [plain];
  if (touches === "checks") return [{ ...plain, coversChecks: true }];
  const traffic = all.filter(({ name, probeOf = name }) => doubt.traffic?.includes(probeOf) ?? true);
  if (touches === undefined && durationMs === undefined) {
    // Traffic to the API or the store has checks of its own.
    const hasChecks = doubt.traffic === undefined || traffic.some(({ history, windows }) => history ?? windows);
    return [{ code, text, inconclusive: namesOf(traffic), ...hasChecks && whole }];
  }
  // A pod sends its requests itself, and a probe accounts for the time that it has not observed.
  const narrowed = durationMs === undefined
    ? traffic.filter(({ kind }) => kind === "pod").map(({ name }) => ({ ...plain, untestedData: name }))
    : traffic.filter(({ kind, isInside, probe }) => kind !== "pod" && !isInside && probe === undefined)
      .map(({ name }) => ({ ...plain, unmeasured: { traffic: name, durationMs } }));
  return narrowed.length > 0 ? narrowed : [plain];
}

function missedClientCaveats({ steps, traffic, timeline }: RunRecording): Caveat[] {
  const clients = traffic.filter(({ kind }) => kind === "pod");
  if (clients.length === 0) return [];
  const outages = clients.flatMap(({ requests }) => requests).flatMap(({ dueMs, latencyMs, blockedMs }) =>
    blockedMs === undefined ? [] : { fromMs: dueMs + latencyMs - blockedMs, toMs: dueMs + latencyMs }
  );
  function causedOutage(step: StepRow): boolean {
    const latestMs = inEffectAtMs(step, timeline) + reactionMs;
    return outages.some(({ fromMs, toMs }) => toMs > step.atMs && fromMs < latestMs);
  }
  // A fault of the DNS, a control plane or a dependency that the run did not see has reached the clients if they noticed it.
  const wasNoticed =
    timeline.some(({ event }) => event === "affected") && outages.some(({ toMs }) => toMs > (steps[0]?.atMs ?? 0)) ||
    steps.filter(hitsOnlyUnrelatedPods).some(causedOutage);
  const wasReached = wasNoticed || steps.some((step) => hitsPods(step) && !hitsOnlyUnrelatedPods(step));
  // An apply or a scale may disturb no pod, and so cannot make up for faults that have missed.
  const atPods = steps.filter((step) => step.kind !== "apply" && (hitsPods(step) || step.reach?.sidesWithPods));
  const faults = atPods.filter(({ kind }) => kind !== "scale");
  const aimed = faults.length > 0 ? faults : atPods;
  const untested = clients.filter(({ name }) =>
    wasReached && aimed.length > 0 && !aimed.some((step) => hitsClient(step, name))
  )
    .map(({ name }): Caveat => ({
      code: "data-not-at-risk",
      text: `No fault hit ${name} or its database, so none put its data at risk.`,
      inconclusive: [],
      untestedData: name,
    }));
  const ofSteps = steps.flatMap((step): Caveat[] => {
    const { text, reach } = step;
    const what = missOf(step);
    if (what === undefined) return [];
    // A step that names only components is meant to leave the pods alone.
    const isExcused = wasReached || reach?.sidesWithPods === 0;
    return [{
      code: "fault-missed",
      text: `${text}: ${what}.`,
      ...isExcused ? { inconclusive: [] } : { inconclusive: namesOf(clients), coversChecks: true },
    }];
  });
  return [...ofSteps, ...untested, ...clients.flatMap(({ name }) => inferredDatabaseCaveat(aimed, name))];
}

/** Connections cannot tell a shard from a collector of logs, so a pass that rests on them alone says so. */
function inferredDatabaseCaveat(steps: readonly StepRow[], name: string): Caveat[] {
  const hitting = steps.filter((step) => hitsClient(step, name));
  const objects = hitting.map(({ inferred }) => inferred?.find(({ client }) => client === name)?.object);
  if (hitting[0] === undefined || objects.includes(undefined)) return [];
  const text = `${hitting[0].text}: ${name} was not seen to connect to ${objects[0]}. If that is not a part of its ` +
    "database, no fault has put its data at risk. A client's field database can name it.";
  return [{ code: "database-inferred", text, inconclusive: [], untestedData: name }];
}

/** A client that began after the last fault, or stopped reading before it, has not seen what it did. */
function absentClientCaveats({ steps, traffic, timeline }: RunRecording): Caveat[] {
  return traffic.flatMap(({ name, firstOkAtMs = -Infinity, lastReadAtMs = Infinity }) => {
    const hitting = steps.filter((step) => hitsClient(step, name));
    // An apply or a scale may disturb no pod, and so cannot make up for a fault that the client has missed.
    const last = hitting.findLast(({ kind }) => kind !== "apply" && kind !== "scale") ?? hitting.at(-1);
    if (last === undefined) return [];
    const caveat = (words: string): Caveat => ({
      code: "client-absent",
      text: `${last.text}: ${name} ${words}.`,
      inconclusive: [name],
    });
    if (firstOkAtMs > last.atMs) {
      return caveat(
        "had no operation that succeeded yet, and no fault of its database followed. Begin the steps with a sleep",
      );
    }
    return lastReadAtMs < inEffectAtMs(last, timeline) + stampDelayMs
      ? caveat("printed no read during or after it. It should go on until SIGTERM")
      : [];
  });
}

function inEffectAtMs({ kind, atMs }: StepRow, timeline: RunRecording["timeline"]): number {
  const event = kind === "fault" ? timeline.find((each) => each.event === "fault" && each.atMs >= atMs) : undefined;
  return atMs + (event?.tookMs ?? 0);
}

function hitsPods({ kind, reach }: StepRow): boolean {
  return reach ? reach.servingPods + reach.otherPods > 0 && !reach.separatesNothing : workloadSteps.includes(kind);
}

function hitsClient(step: StepRow, name: string): boolean {
  return hitsPods(step) && step.unrelated === undefined && !step.missedClients?.includes(name);
}

function hitsOnlyUnrelatedPods(step: StepRow): boolean {
  return hitsPods(step) && step.unrelated !== undefined;
}

/** Returns how a step missed the client pods and their database, unless another caveat says so. */
function missOf(step: StepRow): string | undefined {
  const { reach, unrelated } = step;
  if (reach?.unaffected.length) return undefined;
  if (reach === undefined || hitsPods(step)) return unrelated;
  return reach.separatesNothing
    ? "It lay between no two pods of the application or its clients"
    : "It hit no pod of the application, and no client";
}

function keptWritesDoubt({ text, reach }: StepRow): RunDoubt[] {
  const [first, ...others] = reach?.podsWithKeptWrites ?? [];
  if (first === undefined) return [];
  const pods = others.length === 0 ? first : `${first} and ${others.length} more`;
  return [{
    code: "unsynced-writes-kept",
    text: `${text}: The volumes of ${pods} kept what was not synced, which a real loss of power would not. ` +
      "The StorageClass crash-test forgets it.",
    touches: "data",
  }];
}

/** The proxies of one machine serve its Services together, so a node that is cut off still learns of changed endpoints. */
function freshRoutesCaveat({ name, senderNode }: TrafficRecording, timeline: RunRecording["timeline"]): Caveat[] {
  const lost = timeline.find(({ event, object }) => event === "NotReady" && object === `node/${senderNode}`);
  if (lost === undefined || !timeline.some(({ event, atMs }) => event === "endpoints removed" && atMs >= lost.atMs)) {
    return [];
  }
  const text =
    `${senderNode} was cut off, but still sent ${name} to fresh endpoints. kube-proxy would have kept the old ones.`;
  return [{ code: "routes-not-stale", text, inconclusive: [name] }];
}

function retryCaveat({ name, hidesLostPods }: TrafficRecording): Caveat[] {
  const text =
    `A userspace proxy relays ${name}, and tries another endpoint when one is silent for 2 s. kube-proxy does ` +
    "not, so requests that would fail on Kubernetes may have succeeded. A timeout of 2 s or less shows them.";
  return hidesLostPods ? [{ code: "proxy-retries", text, inconclusive: [name] }] : [];
}

function cutOffCaveat({ name, cutOff }: TrafficRecording): Caveat[] {
  if (cutOff === undefined) return [];
  const { nodes, durationMs } = cutOff;
  const shown = nodes.length > 3
    ? `${nodes.slice(0, 3).join(", ")} and ${nodes.length - 3} more nodes`
    : nodes.join(", ");
  const text =
    `For ${(durationMs / 1_000).toFixed(1)} s, a partition lay between ${shown} and every ready endpoint of ` +
    `${name}. Pods there could not reach it in that time, which the figures leave out.`;
  return [{ code: "nodes-cut-off", text, inconclusive: [], unmeasured: { traffic: name, durationMs } }];
}

function silenceCaveat({ name, finalSilenceMs: durationMs }: TrafficRecording): Caveat[] {
  if (durationMs === undefined) return [];
  const text = `${name} printed no operation in the last ${(durationMs / 1_000).toFixed(1)} s of the run. That is an ` +
    "outage, but at most one failed request. A client should give every call a timeout.";
  return [{ code: "client-silent", text, inconclusive: [], unmeasured: { traffic: name, durationMs } }];
}

function namesOf(traffic: readonly TrafficRecording[]): string[] {
  return traffic.map(({ name }) => name);
}
