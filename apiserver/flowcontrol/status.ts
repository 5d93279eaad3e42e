import { applyConfig, decodeManagers } from "../../api/apply/mod.ts";
import { invariant } from "../../base/assert.ts";
import type { FlowSchema, FlowSchemaCondition } from "../../api/gen/types.ts";
import { flowSchemas, priorityLevelConfigurations } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import type { Clock, Log, Timers } from "../../platform/mod.ts";
import { loopbackUser } from "../authn/user.ts";
import { Loop } from "../loop.ts";
import type { Modifying } from "../registry/context.ts";
import { applyTypeFor, setManagers, writerOf } from "../registry/managed_fields.ts";
import { modify } from "../registry/write.ts";
import type { ResourceCache, Subscriber } from "../watchcache/resource_cache.ts";

type Needs = Modifying & { readonly clock: Clock; readonly log: Log; readonly timers: Timers };

const manager = "api-priority-and-fairness-config-consumer-v1";

export function danglingCondition(level: string, exists: boolean): FlowSchemaCondition {
  const message = `This FlowSchema references the PriorityLevelConfiguration object named "${level}" ` +
    (exists ? "and it exists" : "but there is no such object");
  return { type: "Dangling", status: exists ? "False" : "True", reason: exists ? "Found" : "NotFound", message };
}

/** Keeps each FlowSchema's Dangling condition true to whether its priority level exists. */
export class FlowSchemaStatus implements Subscriber {
  readonly trigger = null;
  readonly #registry: Needs;
  readonly #schemas: ResourceCache;
  readonly #levels: ResourceCache;
  readonly #loop: Loop;
  #stopped = false;

  constructor(registry: Needs) {
    this.#registry = registry;
    this.#schemas = registry.strategy(flowSchemas).cache;
    this.#levels = registry.strategy(priorityLevelConfigurations).cache;
    this.#loop = new Loop("update the status of FlowSchemas", () => this.#updateAll(), registry);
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
    const context = { user: loopbackUser, dryRun: false, warnings: [], manager };
    for (const { name, parsed } of this.#schemas.list("")) {
      if (this.#dueCondition(parsed) === null) continue;
      await modify(this.#registry, context, {
        strategy,
        namespace: "",
        name,
        next: ({ object }) => {
          const condition = object === null ? null : this.#dueCondition(object);
          if (object === null || condition === null) return { kind: "keep" };
          const applied = applyConfig(
            decodeManagers(object.metadata?.managedFields) ?? [],
            { ...object, metadata: { ...object.metadata } },
            { status: { conditions: [condition] } },
            applyTypeFor(strategy),
            { writer: writerOf(this.#registry, context, strategy, "status"), force: true, ignored: () => false },
          );
          invariant(applied.kind === "applied", "a forced apply has no conflicts");
          setManagers(applied.object, applied.managers);
          return { kind: "put", object: applied.object };
        },
      });
    }
  }

  /** Null when the schema's condition is right already. */
  #dueCondition({ spec, status }: Readonly<FlowSchema>): FlowSchemaCondition | null {
    const level = spec?.priorityLevelConfiguration?.name ?? "";
    const wanted = danglingCondition(level, this.#levels.get("", level) !== undefined);
    if (status?.conditions?.some(({ type, message }) => type === wanted.type && message === wanted.message)) {
      return null;
    }
    return { ...wanted, lastTransitionTime: formatTime(this.#registry.clock.now()) };
  }
}
