import type { FlowSchema, FlowSchemaCondition } from "../../api/gen/types.ts";
import { flowSchemas, priorityLevelConfigurations } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import type { Platform } from "../../platform/mod.ts";
import { CoalescingRunner } from "../loop.ts";
import { applyStatus } from "../registry/apply_status.ts";
import type { ModifyDeps } from "../registry/context.ts";
import type { ResourceCache, Subscriber } from "../watchcache/resource_cache.ts";

type Deps = ModifyDeps & Pick<Platform, "clock" | "log" | "timers">;

const manager = "api-priority-and-fairness-config-consumer-v1";

export function danglingCondition(level: string, exists: boolean): FlowSchemaCondition {
  const message = `This FlowSchema references the PriorityLevelConfiguration object named "${level}" ` +
    (exists ? "and it exists" : "but there is no such object");
  return { type: "Dangling", status: exists ? "False" : "True", reason: exists ? "Found" : "NotFound", message };
}

/** Sets each FlowSchema's Dangling condition according to whether its priority level exists. */
export class FlowSchemaStatus implements Subscriber {
  readonly trigger = null;
  readonly #registry: Deps;
  readonly #schemas: ResourceCache;
  readonly #levels: ResourceCache;
  readonly #loop: CoalescingRunner;
  #stopped = false;

  constructor(registry: Deps) {
    this.#registry = registry;
    this.#schemas = registry.strategy(flowSchemas).cache;
    this.#levels = registry.strategy(priorityLevelConfigurations).cache;
    this.#loop = new CoalescingRunner("update the status of FlowSchemas", () => this.#updateAll(), registry);
  }

  start(): void {
    for (const cache of [this.#schemas, this.#levels]) {
      cache.unsubscribe(this);
      cache.subscribe(this);
    }
    this.#loop.kick();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    for (const cache of [this.#schemas, this.#levels]) cache.unsubscribe(this);
    await this.#loop.stop();
  }

  offer(): void {
    this.#loop.kick();
  }

  bookmark(): void {}

  end(): void {
    if (!this.#stopped) this.start();
  }

  async #updateAll(): Promise<void> {
    const strategy = this.#registry.strategy(flowSchemas);
    for (const { name, parsed } of this.#schemas.list("")) {
      if (this.#pendingStatus(parsed) === null) continue;
      await applyStatus(this.#registry, { strategy, name, manager }, (schema) => this.#pendingStatus(schema));
    }
  }

  /** Returns the status to apply, or null if the condition is already up to date. */
  #pendingStatus({ spec, status }: Readonly<FlowSchema>): object | null {
    const level = spec?.priorityLevelConfiguration?.name ?? "";
    const desired = danglingCondition(level, this.#levels.get("", level) !== undefined);
    if (status?.conditions?.some(({ type, message }) => type === desired.type && message === desired.message)) {
      return null;
    }
    return { conditions: [{ ...desired, lastTransitionTime: formatTime(this.#registry.clock.now()) }] };
  }
}
