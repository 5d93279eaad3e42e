import type { CustomResourceDefinition } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import { isBeingDeleted } from "../api/meta.ts";
import { customResourceDefinitions, services } from "../api/resources.ts";
import { createRestClient, type Informer, type RestClient } from "../client/mod.ts";
import { type FederationDeps, type LifecycleScope, onChange } from "./context.ts";
import { builtInKinds, customKind, keyOfKind } from "./core/kinds.ts";
import { managerName, referenceOf, templateKey } from "./core/names.ts";
import { isPropagatedKind } from "./core/select.ts";
import type { Kind, Template } from "./types.ts";

export interface WatchedKind {
  readonly kind: Kind;
  /** Has a `namespace` index. */
  readonly informer: Informer<Template>;
}

/** Watches the hub's objects, starting an informer for each kind on demand. Kinds are identified by `kindKey`. */
export class TemplateInformers {
  readonly synced: Promise<void>;
  readonly #scope: LifecycleScope;
  readonly #client: RestClient;
  /** A client that keeps managedFields, which distinguish a Service's user-set ports from hub-allocated ones. */
  readonly #managedClient: RestClient;
  readonly #definitions: Informer<CustomResourceDefinition>;
  /** Undefined for a kind that the hub does not serve at the moment. */
  readonly #watched = new Map<string, WatchedKind | undefined>();
  /** The UIDs of templates whose deletion was observed by a watch, by template key. */
  readonly #deleted = new Map<string, string | undefined>();
  readonly #listeners: ((key: string) => void)[] = [];
  readonly #kindListeners: (() => void)[] = [];

  constructor(scope: LifecycleScope, client: RestClient, { hub }: FederationDeps) {
    this.#scope = scope;
    this.#client = client;
    this.#managedClient = createRestClient(hub, { encoding: "json", userAgent: managerName });
    const keyOfDefinition = ({ spec }: Readonly<CustomResourceDefinition>) =>
      keyOfKind({ ...spec.names, group: spec.group });
    this.#definitions = scope.inform<CustomResourceDefinition>(client, customResourceDefinitions, {
      indexers: { kind: (definition) => [keyOfDefinition(definition)] },
    });
    onChange(this.#definitions, (definition) => this.#follow(keyOfDefinition(definition)));
    this.synced = this.#definitions.synced;
  }

  /** Calls `listener` with the template key of each object that changes. */
  subscribe(listener: (key: string) => void): void {
    this.#listeners.push(listener);
  }

  /** Calls `listener` when the CRD of a watched kind is created, changed or deleted. */
  subscribeKinds(listener: () => void): void {
    this.#kindListeners.push(listener);
  }

  /** Starts to watch the kind, now or when it is defined. Undefined if it is not served, or never propagated. */
  watch(key: string): WatchedKind | undefined {
    if (!this.#watched.has(key)) this.#watched.set(key, this.#start(this.#kindOf(key)));
    return this.#watched.get(key);
  }

  /** Returns whether a watch saw the template deleted without finalizers, which rules out `--cascade=orphan`. */
  sawDeleted(key: string, uid: string): boolean {
    return this.#deleted.get(key) === uid;
  }

  forgetDeletion(key: string): void {
    this.#deleted.delete(key);
  }

  /** Calls `listener` with each CRD that is deleted. */
  subscribeUndefined(listener: (definition: Readonly<CustomResourceDefinition>) => void): void {
    this.#definitions.subscribe({ deleted: listener });
  }

  #kindOf(key: string): Kind | undefined {
    if (!isPropagatedKind(key)) return undefined;
    return builtInKinds.get(key) ??
      this.#definitions.byIndex("kind", key).map(customKind).find((kind) => kind !== undefined);
  }

  #follow(key: string): void {
    const known = this.#watched.get(key);
    const kind = this.#kindOf(key);
    if (!this.#watched.has(key) || equalJson(known?.kind, kind)) return;
    if (known !== undefined) this.#scope.release(known.informer);
    this.#watched.set(key, this.#start(kind));
    for (const object of known?.informer.list() ?? []) this.#changed(object);
    for (const listener of this.#kindListeners) listener();
  }

  #start(kind: Kind | undefined): WatchedKind | undefined {
    if (kind === undefined) return undefined;
    const informer = this.#scope.inform<Template>(
      kind.info === services ? this.#managedClient : this.#client,
      kind.info,
      {
        indexers: { namespace: ({ metadata }) => [metadata?.namespace ?? ""] },
      },
    );
    informer.subscribe({
      deleted: (object) => {
        // Ignore deletions inferred from a relist, whose resourceVersion is older than the informer's.
        if (isBeingDeleted(object) || object.metadata?.resourceVersion !== informer.resourceVersion) return;
        this.#deleted.set(templateKey(referenceOf(object)), object.metadata?.uid);
      },
    });
    onChange(informer, (object) => this.#changed(object));
    return { kind, informer };
  }

  #changed(object: Readonly<Template>): void {
    for (const listener of this.#listeners) listener(templateKey(referenceOf(object)));
  }
}
