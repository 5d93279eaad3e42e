/** Derives the context that a user's plug-in gets beside each pod. */
import type { Pod } from "../../api/gen/types.ts";
import type { Mutable } from "../../base/objects.ts";
import { type PodRequest, requestOf } from "../core/requests.ts";
import type { JobFacts, SchedulerResources, SchedulingContext } from "./user_plugin.ts";

/** Holds a JSON object with the optional fields `user`, `estimateMs` and `columns`. */
export const jobAnnotation = "sauropod.dev/job";

export function resourcesOf(requests: readonly PodRequest[]): SchedulerResources {
  const sum: Mutable<SchedulerResources> = { cpu: 0, memory: 0 };
  for (const { cpu, memory, extended } of requests) {
    sum.cpu += cpu;
    sum.memory += memory;
    for (const [name, amount] of extended) sum[name] = (sum[name] ?? 0) + amount;
  }
  return sum;
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

/** Anyone who creates a pod can write its annotation, so an invalid one counts as absent and cannot disable a plug-in. */
function annotatedFacts({ metadata }: Readonly<Pod>): Omit<JobFacts, "arrivedMs"> {
  let parsed: unknown = null;
  try {
    parsed = JSON.parse(metadata?.annotations?.[jobAnnotation] ?? "null");
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  const { user, estimateMs, columns } = fieldsOf(parsed);
  const cells = Object.entries(fieldsOf(columns))
    .flatMap(([title, cell]) => typeof cell === "string" ? [[title, cell] as const] : []);
  return {
    user: typeof user === "string" ? user : "",
    estimateMs: typeof estimateMs === "number" && estimateMs >= 0 ? estimateMs : Infinity,
    columns: Object.fromEntries(cells),
  };
}

/** Most plug-ins read none of the fields, so each is parsed when it is first read. */
export class PodContext implements SchedulingContext {
  readonly nowMs: number;
  readonly #pod: Readonly<Pod>;
  #requests: SchedulerResources | undefined;
  #facts: Omit<JobFacts, "arrivedMs"> | undefined;

  constructor(pod: Readonly<Pod>, nowMs: number) {
    this.#pod = pod;
    this.nowMs = nowMs;
  }

  get requests(): SchedulerResources {
    return this.#requests ??= resourcesOf([requestOf(this.#pod)]);
  }

  get arrivedMs(): number {
    const created = this.#pod.metadata?.creationTimestamp;
    return created ? Date.parse(created) : this.nowMs;
  }

  get user(): string {
    return (this.#facts ??= annotatedFacts(this.#pod)).user;
  }

  get estimateMs(): number {
    return (this.#facts ??= annotatedFacts(this.#pod)).estimateMs;
  }

  get columns(): Readonly<Record<string, string>> {
    return (this.#facts ??= annotatedFacts(this.#pod)).columns;
  }
}
