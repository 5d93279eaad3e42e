/** The probe of the user's own controller. It creates an object at each interval, and waits for its condition. */
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import type { RestClient } from "../../../client/mod.ts";
import { errorTextOf } from "./api_registers.ts";
import { followObjects } from "./follow_objects.ts";
import * as limits from "./limits.ts";
import type { ProbeContext, ProbeDefinition } from "./probe_definition.ts";
import type { ProbePace } from "./probe_paces.ts";
import { endOperation, type Probe, type ProbeRecord, startProbe } from "./probe_series.ts";

export const controllerProbe = {
  name: "controller",
  isAskedFor: ({ controller }) => controller !== undefined,
  pace({ controllerObjects }) {
    const { intervalMs, lateMs } = must(controllerObjects, "the run has started the controller").probe;
    return { intervalMs, lateMs };
  },
  start: startControllerProbe,
} as const satisfies ProbeDefinition;

/**
 * While several objects are overdue, no more are created, since their backlog would lengthen the outage. Such an operation
 * ends with the next object that the controller finishes.
 */
function startControllerProbe(
  { controllerObjects, connections, time }: ProbeContext,
  { intervalMs, lateMs }: ProbePace,
): Probe {
  const objects = must(controllerObjects, "the run has started the controller");
  const { clock } = time;
  const stopped = new AbortController();
  const awaited = new Map<string, ProbeRecord>();
  const deferred: ProbeRecord[] = [];
  const deletions = new Map<string, Promise<unknown>>();

  function remove(name: string, client: RestClient): void {
    deletions.getOrInsertComputed(
      name,
      () => objects.delete(name, client).catch(() => {}).finally(() => deletions.delete(name)),
    );
  }

  function onChange(object: KubeObject, client: RestClient): void {
    const { name = "", deletionTimestamp } = object.metadata ?? {};
    if (objects.probe.whyUnfinished(object) !== null) return;
    const record = awaited.get(name);
    awaited.delete(name);
    if (record !== undefined) { for (const each of [record, ...deferred.splice(0)]) endOperation(each, null, clock); }
    if (deletionTimestamp === undefined) remove(name, client);
  }

  function hasBacklog(): boolean {
    const overdue = [...awaited.values()].filter(({ dueAt }) => clock.monotonic() - dueAt > lateMs);
    return overdue.length >= limits.overdueObjectsMax;
  }

  const watching = connections.kept.map((client) =>
    followObjects(client, objects, (object) => onChange(object, client), { ...time, signal: stopped.signal })
  );
  const probe = startProbe(
    intervalMs,
    (record, turn) =>
      connections.use(turn, async (client) => {
        if (hasBacklog()) return void deferred.push(record);
        const name = objects.nameOf(turn);
        awaited.set(name, record);
        try {
          await objects.create(name, client);
        } catch (error) {
          awaited.delete(name);
          endOperation(record, errorTextOf(error), clock);
        }
      }),
    time,
    Math.max(limits.probeDrainMs, 2 * lateMs),
  );
  return {
    records: probe.records,
    async stop() {
      await probe.stop().finally(() => stopped.abort());
      await Promise.all(watching);
      await Promise.all(deletions.values());
    },
  };
}
