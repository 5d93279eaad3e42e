/** Starts the template reconciler, and the event handlers that enqueue templates. */
import { equalJson } from "../api/json_value.ts";
import { onChange } from "./context.ts";
import { dependencyKeysOf, namespaceAndCrdKeys, templateKeyOf } from "./core/binding.ts";
import { kindKey, referenceOf, splitTemplateKey, templateKey } from "./core/names.ts";
import { destinationsOf } from "./core/render.ts";
import { selectorKeys } from "./core/select.ts";
import { type Hub, workTemplateKeys } from "./hub.ts";
import {
  dependencyDelayMs,
  firstStatusDelayMs,
  maxRequiredBy,
  sharedDependencyDelayMs,
  statusDelayMs,
  templateWorkers,
} from "./limits.ts";
import { TemplateReconciler } from "./reconciler.ts";
import type { Cluster, OverridePolicy, PropagationPolicy, ResourceBinding, Work } from "./types.ts";

export function startPropagation(hub: Hub): void {
  const { templates, policies, overrides, bindings, works, members } = hub;
  const queue = hub.scope.queue(templateWorkers, (key) => reconciler.reconcile(key));
  const reconciler: TemplateReconciler = new TemplateReconciler(hub, (key, delayMs) => queue.addAfter(key, delayMs));

  /** Enqueues workloads first, so that a failover does not wait behind thousands of ConfigMaps. */
  function enqueueBindings(filter: (binding: Readonly<ResourceBinding>) => boolean = () => true): void {
    const isWorkload = ({ spec }: Readonly<ResourceBinding>) => Number(spec.replicas !== undefined);
    for (const binding of bindings.list().filter(filter).sort((a, b) => isWorkload(b) - isWorkload(a))) {
      queue.add(templateKeyOf(binding));
    }
  }

  function enqueueSelected(policy: Readonly<PropagationPolicy | OverridePolicy>): void {
    for (const key of selectorKeys(policy)) {
      const { kind, namespace, name } = splitTemplateKey(key);
      if (kind === "*/*") {
        enqueueBindings(({ metadata }) => namespace === "" || metadata?.namespace === namespace);
        continue;
      }
      const watched = templates.watch(kind);
      if (watched === undefined) continue;
      if (name !== "" && (namespace !== "" || !watched.kind.info.namespaced)) {
        queue.add(key);
        continue;
      }
      const objects = namespace === "" ? watched.informer.list() : watched.informer.byIndex("namespace", namespace);
      for (const object of objects) queue.add(templateKey(referenceOf(object)));
    }
  }

  templates.subscribe((key) => queue.add(key));
  templates.watch(kindKey({ apiVersion: "v1", kind: "Namespace" }));
  for (const informer of [...policies.informers, ...overrides.informers]) {
    informer.subscribe({
      added: enqueueSelected,
      deleted: enqueueSelected,
      updated(old: Readonly<PropagationPolicy | OverridePolicy>, policy: Readonly<PropagationPolicy | OverridePolicy>) {
        if (old.metadata?.generation !== policy.metadata?.generation) [old, policy].forEach(enqueueSelected);
      },
    });
  }

  /** Enqueues a template whose binding or Work has changed. The last member's first report ends the longer delay. */
  function enqueueForStatus(key: string): void {
    const [binding] = bindings.byIndex("template", key);
    const awaitsReports = binding !== undefined && binding.status === undefined &&
      works.byIndex("template", key).filter(({ status }) => status !== undefined).length <
        destinationsOf(binding.spec).length;
    queue.addAfter(key, awaitsReports ? firstStatusDelayMs : statusDelayMs);
  }

  function bindingChanged(
    old: Readonly<ResourceBinding> | undefined,
    binding: Readonly<ResourceBinding> | undefined,
  ): void {
    for (const each of [old, binding]) if (each !== undefined) enqueueForStatus(templateKeyOf(each));
    const isRegrouped = old === undefined || binding === undefined ||
      !equalJson(old.spec.definition, binding.spec.definition);
    for (const each of isRegrouped ? [old, binding] : []) {
      for (const key of each ? namespaceAndCrdKeys(templateKeyOf(each), each.spec.definition) : []) {
        // More contents change nothing for a container that has its binding, and reconciling it lists them all.
        if (old !== undefined || bindings.byIndex("template", key).length === 0) queue.addAfter(key, statusDelayMs);
      }
    }
    const [before = [], after = []] = [old, binding].map((each) => each && dependencyKeysOf(each));
    if (old?.metadata?.generation === binding?.metadata?.generation && equalJson(before, after)) return;
    const workload = [old, binding].find((each) => each?.spec.replicas !== undefined);
    for (const each of workload ? bindings.byIndex("follower", workload.metadata?.namespace ?? "") : []) {
      queue.addAfter(templateKeyOf(each), statusDelayMs);
    }
    for (const key of after) {
      // Batch changes to a widely shared dependency, since reconciling it reads all its dependents' bindings.
      const isShared = (bindings.byIndex("template", key)[0]?.spec.requiredBy?.length ?? 0) >= maxRequiredBy;
      queue.addAfter(key, isShared ? sharedDependencyDelayMs : 0);
    }
    for (const key of before) if (!after.includes(key)) queue.addAfter(key, dependencyDelayMs);
  }
  for (const informer of bindings.informers) {
    informer.subscribe({
      added: (binding) => bindingChanged(undefined, binding),
      updated: bindingChanged,
      deleted: (binding) => bindingChanged(binding, undefined),
    });
  }
  onChange(
    works,
    (work: Readonly<Work>) => workTemplateKeys(work).forEach(enqueueForStatus),
  );

  members.subscribe({
    added(member) {
      let { isReady } = member;
      member.subscribeReadiness((now) => {
        if (now !== isReady) enqueueBindings();
        isReady = now;
      });
      enqueueBindings();
    },
    removed: () => enqueueBindings(),
  });
  const placeOf = ({ metadata, spec }: Readonly<Cluster>) => [metadata?.labels, spec];
  members.clusters.subscribe({
    updated(old, cluster) {
      if (!equalJson(placeOf(old), placeOf(cluster))) enqueueBindings();
      else for (const key of reconciler.lackingRoom) queue.add(key);
    },
  });
}
