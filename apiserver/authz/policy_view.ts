import { clusterRoleBindings, clusterRoles, type ResourceInfo, roleBindings, roles } from "../../api/resources.ts";
import { type CachedObject, parseCached } from "../watchcache/cached.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import { bindingOf, rulesOf } from "./policy_objects.ts";
import type { PolicyRule } from "./policy_rule.ts";
import {
  type Binding,
  type BindingIndex,
  byNamespaceAndName,
  emptyPolicy,
  indexBindings,
  type Policy,
} from "./rbac.ts";
import type { RuleTable } from "./rbac.ts";

/** Indexes RBAC objects, reparsing only changed ones. The previous policy stays in effect while caches reload. */
export class PolicyView {
  readonly #synced: () => boolean;
  readonly #roles: DerivedView<readonly PolicyRule[], RuleTable>;
  readonly #clusterRoles: DerivedView<readonly PolicyRule[], RuleTable>;
  readonly #roleBindings: DerivedView<Binding, BindingIndex>;
  readonly #clusterRoleBindings: DerivedView<Binding, BindingIndex>;
  #policy = emptyPolicy;

  constructor(cacheOf: (info: ResourceInfo) => ResourceCache, synced: () => boolean) {
    this.#synced = synced;
    const index = (all: Iterable<readonly [CachedObject, Binding]>) =>
      indexBindings([...all].map(([, binding]) => binding).sort(byNamespaceAndName));
    const table =
      (keyOf: (object: CachedObject) => string) => (all: Iterable<readonly [CachedObject, readonly PolicyRule[]]>) =>
        new Map([...all].map(([object, rules]) => [keyOf(object), rules]));
    this.#roles = new DerivedView<readonly PolicyRule[], RuleTable>(
      cacheOf(roles),
      rulesOf,
      table((it) => `${it.namespace}/${it.name}`),
    );
    this.#clusterRoles = new DerivedView<readonly PolicyRule[], RuleTable>(
      cacheOf(clusterRoles),
      rulesOf,
      table((it) => it.name),
    );
    this.#roleBindings = new DerivedView(cacheOf(roleBindings), bindingOf, index);
    this.#clusterRoleBindings = new DerivedView(cacheOf(clusterRoleBindings), bindingOf, index);
  }

  get policy(): Policy {
    if (this.#synced()) {
      const roles = this.#roles.current();
      const clusterRoles = this.#clusterRoles.current();
      const roleBindings = this.#roleBindings.current();
      const clusterRoleBindings = this.#clusterRoleBindings.current();
      const cachedPolicy = this.#policy;
      const changed = roles !== cachedPolicy.roles || clusterRoles !== cachedPolicy.clusterRoles ||
        roleBindings !== cachedPolicy.roleBindings || clusterRoleBindings !== cachedPolicy.clusterRoleBindings;
      if (changed) this.#policy = { roles, clusterRoles, roleBindings, clusterRoleBindings };
    }
    return this.#policy;
  }
}

class DerivedView<Parsed, Derived> {
  readonly #cache: ResourceCache;
  readonly #parse: (object: unknown) => Parsed;
  readonly #derive: (all: Iterable<readonly [CachedObject, Parsed]>) => Derived;
  #parsed = new Map<CachedObject, Parsed>();
  #changedAt = -1;
  #size = -1;
  #derived: Derived | undefined;

  constructor(
    cache: ResourceCache,
    parse: (object: unknown) => Parsed,
    derive: (all: Iterable<readonly [CachedObject, Parsed]>) => Derived,
  ) {
    this.#cache = cache;
    this.#parse = parse;
    this.#derive = derive;
  }

  current(): Derived {
    const { changedAt, size } = this.#cache;
    if (this.#derived !== undefined && changedAt === this.#changedAt && size === this.#size) return this.#derived;
    const parsed = new Map<CachedObject, Parsed>();
    // Cached objects are immutable, so earlier parse results can be reused.
    for (const object of this.#cache.list("")) {
      parsed.set(object, this.#parsed.get(object) ?? this.#parse(parseCached(object)));
    }
    this.#parsed = parsed;
    this.#changedAt = changedAt;
    this.#size = size;
    return this.#derived = this.#derive(parsed);
  }
}
