import type { ResourceInfo } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import type { Timers } from "../../platform/mod.ts";
import type { User } from "../authn/user.ts";
import { limits } from "../limits.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import type { Attributes, Decision } from "./attributes.ts";
import { decide } from "./decide.ts";
import { accessesCredentials, credentialsAccess, credentialsDenial } from "./hub_credentials.ts";
import type { NodeView } from "./node.ts";
import { nodeView } from "./node_view.ts";
import { PolicyView } from "./policy_view.ts";
import type { Policy } from "./rbac.ts";

export interface AuthorizerDeps {
  readonly cacheOf: (info: ResourceInfo) => ResourceCache;
  readonly features: Features;
  readonly synced: () => boolean;
  readonly timers: Timers;
  readonly allowsEverything?: boolean | undefined;
  readonly isHub?: boolean | undefined;
}

/** Authorizes requests from the watch cache. An RBAC denial is not final until the default roles are loaded. */
export class Authorizer {
  readonly #view: NodeView;
  readonly #roles: PolicyView;
  readonly #timers: Timers;
  readonly #allowsEverything: boolean;
  readonly #isHub: boolean;
  #loaded = false;
  #loadWaiters: ((loaded: boolean) => void)[] = [];

  constructor(deps: AuthorizerDeps) {
    this.#view = nodeView(deps.cacheOf, deps.features);
    this.#roles = new PolicyView(deps.cacheOf, deps.synced);
    this.#timers = deps.timers;
    this.#allowsEverything = deps.allowsEverything ?? false;
    this.#isHub = deps.isHub ?? false;
  }

  get policy(): Policy {
    return this.#roles.policy;
  }

  decide(user: User, it: Attributes): Decision {
    if (this.#allowsEverything) return { allowed: true, reason: "" };
    const decision = decide(user, it, this.#view, this.policy);
    const isGuarded = this.#isHub && decision.allowed && accessesCredentials(it) && this.hidesCredentialsFrom(user);
    return isGuarded ? credentialsDenial : decision;
  }

  hidesCredentialsFrom(user: User): boolean {
    return this.#isHub && !this.decide(user, credentialsAccess).allowed;
  }

  /** Called once, when the cache has the default roles. */
  setLoaded(): void {
    this.#loaded = true;
    for (const resolve of this.#loadWaiters.splice(0)) resolve(true);
  }

  /** Waits for the roles to load. Resolves to false on timeout or shutdown. */
  whenLoaded(): Promise<boolean> {
    if (this.#loaded) return Promise.resolve(true);
    return new Promise((resolve) => {
      const done = (loaded: boolean) => {
        timer.cancel();
        resolve(loaded);
      };
      const timer = this.#timers.schedule(limits.policyWaitMs, () => {
        this.#loadWaiters = this.#loadWaiters.filter((it) => it !== done);
        resolve(false);
      });
      this.#loadWaiters.push(done);
    });
  }

  /** Resolves all pending `whenLoaded` calls with false. */
  stop(): void {
    for (const resolve of this.#loadWaiters.splice(0)) resolve(false);
  }
}
