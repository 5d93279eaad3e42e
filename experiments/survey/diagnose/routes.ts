/** Explains routes that lead nowhere, and webhooks that must admit their own pods. */
import type { Service, ValidatingWebhookConfiguration } from "../../../api/gen/types.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { nameOf } from "../../engine/input/portable.ts";
import { namedOfKind, type Workload } from "../application.ts";
import type { Subject } from "../input.ts";
import type { Loss } from "../losses.ts";
import * as remedies from "../remedies.ts";
import { routesOf, type Webhook, webhooksOf } from "../routes.ts";
import { type Weakness, weaknessOf } from "../weakness.ts";
import type { Evidence } from "./evidence.ts";

export function diagnoseRoutes({ given, cluster, isRunning }: Subject): Weakness[] {
  const services = new Map(namedOfKind<Service>(given, "Service").map((each) => [each.name, each]));
  const ofCluster = new Set(isRunning ? [] : cluster.restored.map(({ object }) => nameOf(object)));
  const ofManifests = new Set(cluster.objects.map(({ object }) => nameOf(object)));
  const judged = routesOf(given).filter(({ from }) => ofManifests.has(from.name) || !ofCluster.has(from.name));
  return judged.flatMap(({ from, service: name, port }): Weakness[] => {
    const { ports = [], type } = services.get(name)?.object.spec ?? {};
    const hasPort = port === undefined || type === "ExternalName" ||
      ports.some((each) => each.name === port || each.port === port);
    // A dump without any Service says nothing about them.
    if (services.has(name) ? hasPort : isRunning && services.size === 0) return [];
    const known = ports.map((each) => each.name ? `${each.port} (${each.name})` : each.port).join(", ");
    return [weaknessOf({
      cause: "route matches nothing",
      severity: services.has(name) ? "error" : "warning",
      explanation: services.has(name)
        ? `It leads to the port ${port} of ${name}, which has only ${known}.`
        : `It leads to ${name}, which the input lacks.`,
      remedy: remedies.advice("Correct its backend."),
    }, from)];
  });
}

/** Returns the webhooks that a workload serves, and without whose answer the API refuses to create a pod. */
function podWebhooksOf({ given, application }: Subject, workload: Workload): Webhook[] {
  const served = application.services.filter(({ workloads }) => workloads.includes(workload)).map(({ name }) => name);
  const lists = (list: readonly string[] = [], ...items: string[]) =>
    [...items, "*"].some((each) => list.includes(each));
  return served.length === 0
    ? []
    : webhooksOf(given).filter(({ service, hook }) =>
      served.includes(service) && hook.failurePolicy !== "Ignore" &&
      hook.rules?.some(({ operations, apiGroups, resources }) =>
        lists(operations, "CREATE") && lists(apiGroups, "") && lists(resources, "pods", "*/*")
      )
    );
}

export function webhookLossesOf(subject: Subject, workloads: readonly Workload[]): Loss[] {
  if (webhooksOf(subject.given).length === 0) return [];
  return workloads.filter((each) => each.replicas && podWebhooksOf(subject, each).length > 0).map(({ name }) => (
    { name: `loss of all pods of ${name}`, kind: "webhook", place: "", workloads: [name] }
  ));
}

/**
 * Returns the configurations of those webhooks, narrowed to the creation of pods. A run applies them while the workload
 * has no pod, so the apiserver decides whether they match, and never has a simulated pod to call.
 */
export function podWebhookManifests(subject: Subject, workload: Workload): ManifestObject[] {
  const rules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }];
  return [...Map.groupBy(podWebhooksOf(subject, workload), ({ from }) => from)].map(([{ object, file }, own]) => {
    const narrowed: ValidatingWebhookConfiguration = {
      ...object,
      metadata: { name: object.metadata?.name ?? "" },
      webhooks: own.map(({ hook }) => ({ ...hook, rules })),
    };
    return { object: narrowed, file };
  });
}

export function diagnoseWebhook({ subject, loss, workload, after, obstacle }: Evidence): Weakness[] {
  if (loss.kind !== "webhook" || after > 0) return [];
  const webhooks = podWebhooksOf(subject, workload);
  const blamed = webhooks.find(({ hook }) => obstacle.includes(`failed calling webhook "${hook.name}"`));
  if (blamed === undefined) return [];
  const exemption = { key: "kubernetes.io/metadata.name", operator: "NotIn", values: [workload.namespace] };
  const exempted = webhooks.filter(({ from }) => from.name === blamed.from.name).map(({ hook }) => ({
    name: hook.name,
    namespaceSelector: { matchExpressions: [...hook.namespaceSelector?.matchExpressions ?? [], exemption] },
  }));
  return [weaknessOf(
    {
      cause: "webhook blocks its own pods",
      severity: "error",
      explanation: `Once all pods of ${workload.name} are down, the API refuses new ones, because the webhook ` +
        `${blamed.hook.name} that they serve must admit them.`,
      remedy: {
        advice:
          `Exempt the namespace ${workload.namespace} with its namespaceSelector, or those pods with its objectSelector.`,
        patches: [remedies.patchOf(blamed.from, { webhooks: exempted })],
      },
    },
    blamed.from,
    { workload },
  )];
}
