import type { ValidatingAdmissionPolicy } from "../../../api/gen/types.ts";
import { validatingAdmissionPolicies } from "../../../api/resources.ts";
import { CoalescingRunner } from "../../loop.ts";
import { applyStatus } from "../../registry/apply_status.ts";
import type { ModifyDeps } from "../../registry/context.ts";
import type { ResourceCatalog } from "../../catalog.ts";
import type { Clock, Log, Timers } from "../../../platform/mod.ts";
import type { ExpressionCache } from "../../../api/cel/expressions.ts";
import type { ResourceCache, Subscriber } from "../../watchcache/resource_cache.ts";
import { typeWarnings } from "./type_check.ts";

type Deps = ModifyDeps & {
  readonly catalog: ResourceCatalog;
  readonly clock: Clock;
  readonly expressions: ExpressionCache;
  readonly log: Log;
  readonly timers: Timers;
};

/**
 * Type-checks each generation of each ValidatingAdmissionPolicy and writes the warnings to its status. Upstream does
 * this in the controller manager; here every apiserver does, and the first write wins.
 */
export class PolicyStatusController implements Subscriber {
  readonly trigger = null;
  readonly #registry: Deps;
  readonly #cache: ResourceCache;
  readonly #checkLoop: CoalescingRunner;
  #stopped = false;

  constructor(registry: Deps) {
    this.#registry = registry;
    this.#cache = registry.strategy(validatingAdmissionPolicies).cache;
    this.#checkLoop = new CoalescingRunner("check the types of policies", () => this.#checkAll(), registry);
  }

  start(): void {
    this.#cache.subscribe(this);
    if (this.#cache.size > 0) this.#checkLoop.kick();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#cache.unsubscribe(this);
    await this.#checkLoop.stop();
  }

  offer(): void {
    this.#checkLoop.kick();
  }

  bookmark(): void {}

  end(): void {
    if (!this.#stopped) this.start();
  }

  async #checkAll(): Promise<void> {
    for (const cached of this.#cache.list("")) {
      const policy = cached.parsed as ValidatingAdmissionPolicy;
      const { generation } = policy.metadata ?? {};
      if (generation === undefined || isChecked(policy, generation)) continue;
      const engine = await this.#registry.expressions.of(cached);
      const expressionWarnings = typeWarnings(policy, this.#registry.catalog, engine);
      const typeChecking = expressionWarnings.length === 0 ? {} : { expressionWarnings };
      const strategy = this.#registry.strategy(validatingAdmissionPolicies);
      await applyStatus(
        this.#registry,
        { strategy, name: cached.name, manager: "validatingadmissionpolicy-status" },
        (current) =>
          current.metadata?.generation !== generation || isChecked(current, generation)
            ? null
            : { observedGeneration: generation, typeChecking },
      );
    }
  }
}

function isChecked({ status }: ValidatingAdmissionPolicy, generation: number): boolean {
  return (status?.observedGeneration ?? 0) >= generation;
}
