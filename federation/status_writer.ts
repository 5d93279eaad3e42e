/** Writes what the members report into a binding and its template. */
import type { Deployment, ReplicaSet } from "../api/gen/types.ts";
import { equalJson, type Json, numberOrZero } from "../api/json_value.ts";
import { controllerOf } from "../api/pods.ts";
import { deployments, replicaSets } from "../api/resources.ts";
import { omitUndefined } from "../base/objects.ts";
import type { Informer } from "../client/mod.ts";
import { aggregateStatus, isHelmRelease } from "./core/aggregate.ts";
import { bindingStatus, type StatusInput } from "./core/binding.ts";
import { isDivided } from "./core/choose.ts";
import { includesFields } from "./core/health.ts";
import { referenceOf, summaryLabel, uniqueName } from "./core/names.ts";
import { destinationsOf } from "./core/render.ts";
import type { Hub } from "./hub.ts";
import type { Kind, MemberReport, Template } from "./types.ts";

export class StatusWriter {
  readonly #hub: Hub;
  readonly #summaries: Informer<ReplicaSet>;

  constructor(hub: Hub) {
    this.#hub = hub;
    this.#summaries = hub.scope.inform<ReplicaSet>(hub.client, replicaSets, {
      labelSelector: summaryLabel,
      indexers: { owner: ({ metadata }) => [controllerOf(metadata)?.uid ?? ""] },
    });
  }

  async write(
    input: Omit<StatusInput, "now"> & { readonly kind: Kind; readonly template: Readonly<Template> },
  ): Promise<void> {
    const { binding, kind, template, decision } = input;
    const { client, bindings, members, deps } = this.#hub;
    const now = deps.clock.now();
    const { placement = {}, replicas, clusters = [] } = binding.spec;
    const targets = clusters.length > 0 ? clusters.map(({ name }) => name) : destinationsOf(binding.spec);
    // An unresponsive member's replica counts may be stale, so they are dropped. A Job's counts remain valid.
    const isVolatile = kind.scale !== undefined && kind.info.kind !== "Job";
    const statuses = input.members.map(({ status, ...rest }) =>
      isVolatile && members.get(rest.clusterName)?.isReady !== true
        ? { ...rest, health: "Unknown" as const }
        : omitUndefined({ ...rest, status })
    );
    const ownStatus = bindingStatus({ ...input, members: statuses, now });
    if (!equalJson(ownStatus, binding.status)) {
      await client.update(bindings.info(binding.metadata?.namespace), { ...binding, status: ownStatus }, "status");
    }

    const reports = statuses.map((each): MemberReport => ({
      ...each,
      isTarget: targets.includes(each.clusterName),
      share: clusters.find(({ name }) => name === each.clusterName)?.replicas ?? 0,
    }));
    const isScheduled = decision === undefined ? clusters.length === 0 : decision.refusal === undefined;
    const status = aggregateStatus({
      kind,
      template,
      reports,
      isDivided: isDivided(placement, replicas),
      jobShares: binding.spec.jobShares,
      isScheduled,
      now,
    });
    if (status === undefined) return;
    if (kind.info === deployments && isHelmRelease(template)) await this.#summarize(template, status);
    // Compare loosely, because the apiserver drops zero-valued fields.
    if (includesFields(template["status"], status) && includesFields(status, template["status"] ?? {})) return;
    await client.update(kind.info, { ...template, status }, "status");
  }

  /** Maintains a summary ReplicaSet on the hub, because Helm 3 waits for a Deployment's newest ReplicaSet. */
  async #summarize(deployment: Readonly<Template>, status: Json): Promise<void> {
    const { client } = this.#hub;
    const { metadata: { namespace = "", name = "", uid = "", generation } = {}, spec } = deployment as Deployment;
    if (spec === undefined) return;
    const desiredSpec = omitUndefined({ replicas: spec.replicas, selector: spec.selector, template: spec.template });
    const metadata = {
      labels: { ...spec.template.metadata?.labels, [summaryLabel]: "true" },
      ownerReferences: [{ apiVersion: "apps/v1", kind: "Deployment", name, uid, controller: true }],
    };
    let [summary] = this.#summaries.byIndex("owner", uid);
    if (summary === undefined) {
      const identity = { namespace, name: uniqueName(referenceOf(deployment)) };
      summary = await client.create<ReplicaSet>(replicaSets, {
        metadata: { ...identity, ...metadata },
        spec: desiredSpec,
      });
    } else if (!equalJson(summary.spec, desiredSpec)) {
      summary = await client.update(replicaSets, {
        ...summary,
        metadata: { ...summary.metadata, ...metadata },
        spec: desiredSpec,
      });
    }
    const isObserved = status["observedGeneration"] === generation;
    const ready = isObserved
      ? Math.min(numberOrZero(status["updatedReplicas"]), numberOrZero(status["readyReplicas"]))
      : 0;
    const summed = { observedGeneration: summary.metadata?.generation ?? 0, replicas: ready, readyReplicas: ready };
    if (!includesFields(summary.status, summed)) {
      await client.update(replicaSets, { ...summary, status: summed }, "status");
    }
  }
}
