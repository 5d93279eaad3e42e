/** Installs what depends on an operator, and waits for the objects that are no workloads. */
import type { CustomResourceDefinition, Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { isPodReady, isPodTerminal, podCondition } from "../../../api/pods.ts";
import { pods } from "../../../api/resources.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { applyObject, applyObjects } from "../../../cluster/operations/lifecycle/portable.ts";
import { poll } from "../../../platform/async/mod.ts";
import { ownGroups } from "../../input/completion/omissions.ts";
import { groupOf, isBuiltIn, nameOf, objectText, ofKind } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import { timerText } from "../analysis/causes.ts";
import type { ObjectName } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import type { Subject } from "../subjects/subject.ts";
import { conditionOf, customKindsOf, messageOfApiFailure, whyUnmet } from "./conditions.ts";

const pollMs = 1_000;
const silentMs = 10_000;
/** The API reports these as internal errors, so only Kubernetes's wording tells them from others. */
const unansweredWebhook = /failed calling webhook|conversion webhook/;

export interface InstallContext {
  readonly subject: Subject;
  readonly signal: AbortSignal;
  readonly onWaiting: (what: string) => void;
}

interface Obstacle {
  readonly object: string;
  readonly why: string;
}

/**
 * Applies custom resources last, so that they pass their webhooks. An object that needs a later one, or a running operator,
 * is tried again after the others. @throws CliError if an object is rejected
 */
export async function install(objects: readonly ManifestObject[], context: InstallContext): Promise<void> {
  const { transport, platform } = context.subject;
  const definitions = ofKind<CustomResourceDefinition>(objects.map(({ object }) => object), "CustomResourceDefinition");
  const defined = new Set(definitions.map(({ spec }) => spec?.group));
  const pending = new Set(objects.toSorted((a, b) => Number(isBuiltIn(b.object)) - Number(isBuiltIn(a.object))));
  await awaitNoObstacle(context, async (waitedMs) => {
    let obstacle: Obstacle | undefined;
    for (const each of pending) {
      const { object } = each;
      const failure = await applyObject(object, transport);
      const group = groupOf(object);
      // Some operators create their CRDs when they start.
      const mayGetKind = !isBuiltIn(object) && !defined.has(group) && !ownGroups.test(group);
      if (
        failure !== null &&
        (unansweredWebhook.test(failure.message) || failure.isEarly && (mayGetKind || waitedMs < silentMs))
      ) {
        obstacle ??= { object: nameOf(object), why: failure.message };
        continue;
      }
      // The last attempt reports a rejection with its file and line.
      if (failure !== null) await applyObjects([each], transport, platform);
      pending.delete(each);
    }
    return obstacle;
  });
  await applyObjects([...pending], transport, platform);
}

/** Waits until each pod is ready, has ended or is gone. @returns a caveat if that does not happen */
export async function awaitBarePods(names: readonly ObjectName[], context: InstallContext): Promise<Doubt[]> {
  const { client, dial } = context.subject;
  const pending = new Set(names);
  return caveatOf(
    await awaitNoObstacle(context, async (waitedMs) => {
      for (const each of pending) {
        const pod = await client.get<Pod>(pods, each.name, each.namespace).catch(nullIfNotFound);
        if (pod !== null && !isPodReady(pod) && !isPodTerminal(pod)) {
          // Among simulated pods, no Job or operator is going to make room.
          const staysPending = dial === null && waitedMs >= silentMs &&
            podCondition(pod, "PodScheduled")?.status === "False";
          const why = pod.status?.conditions?.find(({ message }) => message)?.message ?? "it has not started";
          if (!staysPending) return { object: objectText("pod", each), why };
        }
        pending.delete(each);
      }
      return undefined;
    }),
  );
}

/** Waits for the Ready conditions of all custom resources, also those that an operator creates. @returns a caveat */
export async function awaitCustomResources(context: InstallContext): Promise<Doubt[]> {
  const { client } = context.subject;
  const kinds = (await customKindsOf(client))
    .filter(({ info, schema }) => !ownGroups.test(info.group) && allowsField(schema, ["status", "conditions"]));
  return caveatOf(
    await awaitNoObstacle(context, async (waitedMs) => {
      for (const { info } of kinds) {
        const list = await client.list(info).catch(messageOfApiFailure);
        if (typeof list === "string") return { object: `${info.resource}.${info.group}`, why: list };
        for (const object of list.items) {
          if (waitedMs >= limits.firstConditionMs && conditionOf(object, "Ready") === undefined) continue;
          const why = whyUnmet(object, { type: "Ready", status: "True" });
          if (why !== null) return { object: objectText(info.singular, object.metadata), why };
        }
      }
      return undefined;
    }),
  );
}

function allowsField(schema: unknown, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined || schema === undefined) return true;
  const property = getPath(schema, "properties", name);
  return property === undefined
    ? getPath(schema, "x-kubernetes-preserve-unknown-fields") === true
    : allowsField(property, rest);
}

/** @returns the obstacle that is left at the timeout */
async function awaitNoObstacle(
  { subject: { platform }, signal, onWaiting }: InstallContext,
  find: (waitedMs: number) => Promise<Obstacle | undefined>,
): Promise<Obstacle | undefined> {
  const beganAtMs = platform.clock.monotonic();
  let obstacle: Obstacle | undefined;
  await poll(platform, { timeoutMs: limits.startTimeoutMs, intervalMs: pollMs, signal }, async () => {
    const waitedMs = platform.clock.monotonic() - beganAtMs;
    obstacle = await find(waitedMs);
    if (obstacle !== undefined && waitedMs >= silentMs) onWaiting(`${obstacle.object}: ${obstacle.why}`);
    return obstacle === undefined;
  });
  return obstacle;
}

/** The traffic may not need the object, so the run goes on. */
function caveatOf(obstacle: Obstacle | undefined): Doubt[] {
  if (obstacle === undefined) return [];
  const { object, why } = obstacle;
  const text = `The steps began although ${object} was not ready after ${timerText(limits.startTimeoutMs)} (${why}).`;
  return [{ code: "not-ready-at-start", text }];
}
