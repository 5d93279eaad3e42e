/** The informers and clients that the hub's controllers share. */
import type { KubeObject } from "../api/meta.ts";
import type { ResourceInfo } from "../api/resources.ts";
import type { EventRecorder, Informer, InformerOptions, RestClient } from "../client/mod.ts";
import type { FederationDeps, LifecycleScope } from "./context.ts";
import { dependencyKeysOf, namespaceAndCrdKeys, templateKeyOf } from "./core/binding.ts";
import { isDivided } from "./core/choose.ts";
import { followsWorkloads } from "./core/counts.ts";
import { referenceOf, templateKey } from "./core/names.ts";
import { crdNameOf, manifestOf, templateUidOf } from "./core/render.ts";
import { selectorKeys } from "./core/select.ts";
import type { Members } from "./members.ts";
import * as resources from "./resources.ts";
import { TemplateInformers } from "./templates.ts";
import type { OverridePolicy, PropagationPolicy, ResourceBinding, Work } from "./types.ts";

/** A namespaced kind and its cluster-scoped counterpart. */
export class KindPair<T extends KubeObject> {
  readonly informers: readonly [Informer<T>, Informer<T>];
  readonly #infos: readonly [ResourceInfo, ResourceInfo];

  constructor(
    scope: LifecycleScope,
    client: RestClient,
    infos: readonly [ResourceInfo, ResourceInfo],
    options: InformerOptions<T>,
  ) {
    this.#infos = infos;
    this.informers = [scope.inform(client, infos[0], options), scope.inform(client, infos[1], options)];
  }

  info(namespace: string | undefined): ResourceInfo {
    return this.#infos[namespace ? 0 : 1];
  }

  informer(namespace: string | undefined): Informer<T> {
    return this.informers[namespace ? 0 : 1];
  }

  /** @param key `NAMESPACE/NAME`, or `NAME` for the cluster-scoped kind */
  get(key: string): Readonly<T> | undefined {
    return this.informers[key.includes("/") ? 0 : 1].get(key);
  }

  list(): Readonly<T>[] {
    return this.informers.flatMap((informer) => informer.list());
  }

  byIndex(index: string, value: string): Readonly<T>[] {
    return this.informers.flatMap((informer) => informer.byIndex(index, value));
  }
}

export interface Hub {
  /** The uid of the hub's `kube-system`. It marks the hub's objects in members. */
  readonly id: string;
  readonly deps: FederationDeps;
  readonly scope: LifecycleScope;
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly members: Members;
  readonly templates: TemplateInformers;
  /** The propagation policies. Their `selector` index has the keys from `selectorKeys`. */
  readonly policies: KindPair<PropagationPolicy>;
  readonly overrides: KindPair<OverridePolicy>;
  /**
   * The `template`, `dependency` and `container` indexes take a template key; `definition` takes a CRD's UID.
   * `divided` (workloads) and `follower` (their budgets and autoscalers) take a namespace.
   */
  readonly bindings: KindPair<ResourceBinding>;
  /** Indexed by `template` key, and by `contents`: `WORK_NAMESPACE/NAME` for the manifest's namespace and CRD. */
  readonly works: Informer<Work>;
}

/** Starts the hub's informers and waits for them to sync. Acting on partial caches would delete objects wrongly. */
export async function startHubInformers(
  base: Pick<Hub, "id" | "deps" | "scope" | "client" | "recorder" | "members">,
): Promise<Hub> {
  const { scope, client, deps } = base;
  const bySelector = { indexers: { selector: selectorKeys } };
  const hub: Hub = {
    ...base,
    templates: new TemplateInformers(scope, client, deps),
    policies: new KindPair<PropagationPolicy>(scope, client, [
      resources.propagationPolicies,
      resources.clusterPropagationPolicies,
    ], bySelector),
    overrides: new KindPair<OverridePolicy>(scope, client, [
      resources.overridePolicies,
      resources.clusterOverridePolicies,
    ], bySelector),
    bindings: new KindPair<ResourceBinding>(scope, client, [
      resources.resourceBindings,
      resources.clusterResourceBindings,
    ], {
      indexers: {
        template: (binding) => [templateKeyOf(binding)],
        dependency: dependencyKeysOf,
        container: (binding) => namespaceAndCrdKeys(templateKeyOf(binding), binding.spec.definition),
        divided: ({ metadata, spec }) =>
          isDivided(spec.placement ?? {}, spec.replicas) ? [metadata?.namespace ?? ""] : [],
        follower: ({ metadata, spec }) => followsWorkloads(spec) ? [metadata?.namespace ?? ""] : [],
        definition: ({ spec }) => spec.definition === undefined ? [] : [spec.definition.uid],
      },
    }),
    works: scope.inform<Work>(client, resources.works, {
      indexers: {
        template: workTemplateKeys,
        contents: (work) =>
          [manifestOf(work).metadata?.namespace ?? "", crdNameOf(work)].map((name) =>
            `${work.metadata?.namespace}/${name}`
          ),
      },
    }),
  };
  const informers = [...hub.policies.informers, ...hub.overrides.informers, ...hub.bindings.informers, hub.works];
  await Promise.all([hub.templates, ...informers].map(({ synced }) => synced));
  return hub;
}

export function workTemplateKeys(work: Readonly<Work>): string[] {
  const manifest = manifestOf(work);
  return templateUidOf(manifest) === undefined ? [] : [templateKey(referenceOf(manifest))];
}

/** Returns whether the Work belongs to this Cluster, rather than to an earlier member with the same name. */
export function isWorkOf(work: Readonly<Work>, { metadata }: Readonly<KubeObject>): boolean {
  return work.metadata?.ownerReferences?.some(({ uid }) => uid === metadata?.uid) === true;
}
