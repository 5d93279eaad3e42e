import type { Service } from "../../api/gen/types.ts";
import { equalJson, getPath } from "../../api/json_value.ts";
import { services } from "../../api/resources.ts";
import {
  createEventRecorder,
  createWorkQueue,
  isAlreadyExists,
  isConflict,
  isNotFound,
  runWorkers,
} from "../../client/mod.ts";
import type { EventRecorderDeps } from "../../client/mod.ts";
import type { ClusterView } from "./cluster_view.ts";
import { emptyPlan, type Plan } from "./core/plan.ts";
import { statusWriterCount } from "./limits.ts";

export interface StatusReporter {
  report(plan: Plan): void;
  /** Rechecks an object's status after it has changed. */
  check(uid: string): void;
}

/** Starts writing statuses, Events and the Gateways' Services. Only the leader runs this. */
export function startReporter(
  view: ClusterView,
  namespace: string,
  leadership: AbortSignal,
  deps: EventRecorderDeps,
): StatusReporter {
  const { client, clock, log } = deps;
  const events = createEventRecorder({ component: "ingress" }, deps);
  const statusQueue = createWorkQueue<string>(deps);
  const serviceQueue = createWorkQueue<string>(deps);
  let plan = emptyPlan();
  let reportedWarnings = new Set<string>();

  async function writeStatus(uid: string): Promise<void> {
    const change = plan.statuses.get(uid);
    const found = view.find(uid);
    if (change === undefined || found === undefined) return;
    const [info, object] = found;
    const status = change(getPath(object, "status"), clock.now());
    if (!equalJson(status, getPath(object, "status"))) await client.update(info, { ...object, status }, "status");
  }

  async function writeService(name: string): Promise<void> {
    const wanted = plan.services.get(name);
    const present = view.service(`${namespace}/${name}`);
    if (present === undefined) return void (wanted && await client.create(services, wanted));
    const resourceVersion = present.metadata?.resourceVersion ?? "";
    if (wanted === undefined) {
      return await client.delete(services, name, namespace, { preconditions: { resourceVersion } });
    }
    const spec = managedSpecFields(wanted);
    if (equalJson(spec, managedSpecFields(present))) return;
    await client.patch(services, { name, namespace }, "merge", { metadata: { resourceVersion }, spec });
  }

  for (const [queue, write] of [[statusQueue, writeStatus], [serviceQueue, writeService]] as const) {
    void runWorkers(queue, statusWriterCount, async (key) => {
      if (leadership.aborted) return;
      await write(key).catch((error) => {
        // These errors mean that the cache is stale. The pending watch event will requeue the key.
        if (!isConflict(error) && !isNotFound(error) && !isAlreadyExists(error)) throw error;
      });
    }, log);
    leadership.addEventListener("abort", () => queue.shutdown());
  }
  leadership.addEventListener("abort", () => events.stop());

  return {
    check: (uid) => statusQueue.add(uid),
    report(next) {
      plan = next;
      for (const uid of plan.statuses.keys()) statusQueue.add(uid);
      for (const name of plan.services.keys()) serviceQueue.add(name);
      for (const { metadata } of view.gatewayServices()) serviceQueue.add(metadata?.name ?? "");
      const warnings = new Map(plan.warnings.map((each) => [`${each.about.uid} ${each.message}`, each]));
      for (const [key, { about, reason, message }] of warnings) {
        if (!reportedWarnings.has(key)) events.event(about, "Warning", reason, message);
      }
      reportedWarnings = new Set(warnings.keys());
    },
  };
}

function managedSpecFields({ spec }: Readonly<Service>): object {
  const ports = spec?.ports?.map(({ name, port, targetPort }) => ({ name, port, targetPort }));
  return { ports, loadBalancerIP: spec?.loadBalancerIP ?? null };
}
