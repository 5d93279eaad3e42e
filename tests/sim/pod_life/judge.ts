/** Compares the record of a pod's life with the model, step by step, so that small delays do not add up. */
import type { PodStatus } from "../../../api/gen/types.ts";
import { PodModel, type Window } from "./pod_model.ts";
import type { Action, Entry, PodStory } from "./story.ts";

/** A container always gets this long after SIGTERM (`minimumGracePeriodInSeconds`). */
const minimumGraceMs = 2_000;

/**
 * Returns the first difference from the model, or null.
 * @param slackMs how far an action or a status may be from its predicted time
 */
export function judge(story: PodStory, record: readonly Entry[], slackMs: number): string | null {
  const model = new PodModel(story, slackMs);
  let windows = model.nextActions();
  let reported: Record<string, unknown> = {};
  /** The time since which each field of the status has differed from the model's. */
  const wrongSinceMs = new Map<string, number>();
  for (const entry of record) {
    const { atMs } = entry;
    const predicted = model.status();
    for (const [field, sinceMs] of wrongSinceMs) {
      if (atMs > sinceMs + slackMs) return `at ${sinceMs} ms ${field} is ${reported[field]}, not ${predicted[field]}`;
    }
    const difference = findOverdue(model, windows, atMs - slackMs) ??
      (isAction(entry) ? checkAction(model, windows, entry, slackMs) : null);
    if (difference !== null) return difference;
    if (entry.type === "status") reported = fieldsOf(entry.status);
    model.apply(entry);
    windows = advance(windows, model.nextActions(), atMs);
    const wrong = Object.entries(model.status()).filter(([field, value]) => reported[field] !== value).map(([it]) =>
      it
    );
    for (const field of wrongSinceMs.keys()) if (!wrong.includes(field)) wrongSinceMs.delete(field);
    for (const field of wrong) if (!wrongSinceMs.has(field)) wrongSinceMs.set(field, atMs);
  }
  return record.at(-1)?.type === "end" ? null : "the record has no end";
}

function isAction(entry: Entry): entry is Entry & Action {
  return ["sandbox", "start", "preStop", "stop", "probe"].includes(entry.type);
}

/** An action that is already due keeps the time at which it became so. */
function advance(old: Map<string, Window>, next: Map<string, Window>, atMs: number): Map<string, Window> {
  return new Map(
    next.entries().map(([action, { fromMs, byMs }]) => {
      const dueMs = Math.min(atMs, old.get(action)?.byMs ?? atMs);
      return [action, { fromMs, byMs: Math.max(byMs, dueMs) }];
    }),
  );
}

function findOverdue(model: PodModel, windows: Map<string, Window>, beforeMs: number): string | null {
  for (const [action, { byMs }] of windows) if (byMs < beforeMs) return `at ${byMs} ms there is no ${action}`;
  for (const { story, probes } of model.containers) {
    for (const [kind, probe] of probes) {
      if (probe.dueMs() < beforeMs) {
        return `at ${probe.dueMs()} ms there is no start or end of a ${kind} probe of ${story.name}`;
      }
    }
  }
  return null;
}

function checkAction(model: PodModel, windows: Map<string, Window>, entry: Entry & Action, slackMs: number) {
  const { atMs } = entry;
  // The kubelet may have decided on a probe or a start just before the pod began to end.
  const isRace = atMs <= model.endingMs + slackMs;
  if (isRace && entry.type === "start") return null;
  if (entry.type === "probe") {
    const { probes, isRunning, probesClosedMs } = model.container(entry.name);
    const isAllowed = probes.get(entry.kind)?.begin(atMs) || (!isRunning && atMs <= probesClosedMs + slackMs);
    return isAllowed || isRace ? null : `at ${atMs} ms there is an unexpected ${entry.kind} probe of ${entry.name}`;
  }
  const action = entry.type === "sandbox" ? entry.type : `${entry.type} ${entry.name}`;
  const kill = entry.type === "stop" ? model.container(entry.name).kill : null;
  // A second stop may shorten the grace period.
  const fromMs = kill?.isSignalled ? 0 : windows.get(action)?.fromMs;
  if (fromMs === undefined) return `at ${atMs} ms there is an unexpected ${action}`;
  if (atMs < fromMs - slackMs) return `at ${atMs} ms there is a ${action} that is due at ${fromMs} ms`;
  if (entry.type !== "stop" || kill === null) return null;
  const sigkillMs = atMs + entry.graceMs;
  const earliestMs = Math.max(kill.endsMs, kill.isSignalled ? 0 : atMs + minimumGraceMs);
  // Kubernetes rounds the times of the hook and of the wait down to seconds.
  const roundingMs = atMs > kill.sinceMs + slackMs ? 2_000 : 0;
  const isLate = !kill.mayBeLate && !kill.isSignalled && sigkillMs > earliestMs + roundingMs + slackMs;
  if (sigkillMs >= earliestMs - slackMs && !isLate) return null;
  return `at ${atMs} ms the SIGKILL of ${entry.name} is set for ${sigkillMs} ms, not ${earliestMs} ms`;
}

function fieldsOf(status: PodStatus): Record<string, unknown> {
  const holds = (type: string) => status.conditions?.some((it) => it.type === type && it.status === "True") === true;
  const fields: Record<string, unknown> = {
    phase: status.phase,
    reason: status.reason,
    isTerminal: status.phase === "Succeeded" || status.phase === "Failed",
    ready: holds("Ready"),
    isDisrupted: holds("DisruptionTarget"),
  };
  for (const each of [...status.initContainerStatuses ?? [], ...status.containerStatuses ?? []]) {
    fields[`${each.name}.restartCount`] = each.restartCount;
    fields[`${each.name}.running`] = each.state?.running !== undefined;
    fields[`${each.name}.exitCode`] = (each.state?.terminated ?? each.lastState?.terminated)?.exitCode;
    fields[`${each.name}.started`] = each.started === true;
    fields[`${each.name}.ready`] = each.ready;
  }
  return fields;
}
