import { type NewCondition, setConditions } from "../api/conditions.ts";
import { equalJson } from "../api/json_value.ts";
import { truncateUtf8 } from "../base/bytes.ts";
import { keyOf, type WorkQueue } from "../client/mod.ts";
import { onChange } from "./context.ts";
import { kindKey } from "./core/names.ts";
import { isPropagatedKind } from "./core/select.ts";
import { trySelectorFromObject } from "../api/labels.ts";
import type { Hub } from "./hub.ts";
import { maxMessageBytes, policyStatusDelayMs } from "./limits.ts";
import type { PropagationPolicy, ResourceSelector } from "./types.ts";

type Problem = Pick<NewCondition, "reason" | "message">;

/** A template's problems, keyed by the policy condition type that reports them. */
export interface Problems {
  readonly Scheduled?: Problem | undefined;
  readonly Applied?: Problem | undefined;
}

const successMessages = {
  Scheduled: "Every selected object has its members",
  Applied: "No member has refused an object",
};

/** Reports placement and apply failures in each policy's conditions. Karmada reports them only in bindings. */
export class PolicyStatuses {
  readonly #hub: Hub;
  readonly #queue: WorkQueue<string>;
  /** The problems by policy key and template key. Only templates that have one are listed. */
  readonly #problems = new Map<string, Map<string, Problems>>();
  /** The reverse index of `#problems`: the policy key for each template key. */
  readonly #listedIn = new Map<string, string>();

  constructor(hub: Hub) {
    this.#hub = hub;
    this.#queue = hub.scope.queue(2, (key) => this.#write(key));
    const enqueue = (policy: Readonly<PropagationPolicy>) => this.#queue.addAfter(keyOf(policy), policyStatusDelayMs);
    for (const informer of hub.policies.informers) onChange(informer, enqueue);
    hub.templates.subscribeKinds(() => hub.policies.list().forEach(enqueue));
  }

  report(template: string, policy: Readonly<PropagationPolicy> | undefined, problems: Problems): void {
    const before = this.#listedIn.get(template);
    if (before !== undefined) {
      const listed = this.#problems.get(before);
      listed?.delete(template);
      if (listed?.size === 0) this.#problems.delete(before);
      this.#listedIn.delete(template);
      this.#queue.addAfter(before, policyStatusDelayMs);
    }
    if (policy?.metadata === undefined || (problems.Scheduled ?? problems.Applied) === undefined) return;
    this.#problems.getOrInsert(keyOf(policy), new Map()).set(template, problems);
    this.#listedIn.set(template, keyOf(policy));
    this.#queue.addAfter(keyOf(policy), policyStatusDelayMs);
  }

  async #write(key: string): Promise<void> {
    const { policies, client, deps } = this.#hub;
    const policy = policies.get(key);
    if (policy === undefined) return;
    const updates = (["Scheduled", "Applied"] as const).map((type): NewCondition => {
      const problem = this.#firstProblem(key, type) ??
        (type === "Scheduled" ? this.#selectorProblem(policy) : undefined);
      return problem === undefined
        ? { type, status: "True", reason: "Success", message: successMessages[type] }
        : { type, status: "False", reason: problem.reason, message: truncateUtf8(problem.message, maxMessageBytes) };
    });
    const conditions = setConditions(policy.status?.conditions, updates, deps.clock.now())
      .map((each) => ({ ...each, observedGeneration: policy.metadata?.generation ?? 0 }));
    if (equalJson(conditions, policy.status?.conditions)) return;
    await client.update(policies.info(policy.metadata?.namespace), { ...policy, status: { conditions } }, "status");
  }

  /** Returns the problem with the lowest template key, so that the status does not depend on report order. */
  #firstProblem(key: string, type: keyof Problems): Problem | undefined {
    const listed = [...this.#problems.get(key) ?? []].filter(([, problems]) => problems[type] !== undefined);
    if (listed.length === 0) return undefined;
    const [template, problems] = listed.reduce((first, each) => each[0] < first[0] ? each : first);
    const { reason = "", message } = problems[type] ?? {};
    const [, kind, ...name] = template.split("/");
    const others = listed.length > 1 ? ` (and ${listed.length - 1} more)` : "";
    return { reason, message: `${kind} ${name.filter((part) => part !== "").join("/")}${others}: ${message}` };
  }

  #selectorProblem({ metadata, spec }: Readonly<PropagationPolicy>): Problem | undefined {
    const ownNamespace = metadata?.namespace;
    const selectorError = (selector: ResourceSelector) => {
      if (!isPropagatedKind(kindKey(selector))) return "objects of this kind are never propagated";
      const info = this.#hub.templates.watch(kindKey(selector))?.kind.info;
      if (info === undefined) return "the hub does not serve this kind";
      if (ownNamespace !== undefined && !info.namespaced) {
        return "a cluster-scoped kind needs a ClusterPropagationPolicy";
      }
      if (ownNamespace !== undefined && (selector.namespace || ownNamespace) !== ownNamespace) {
        return "a PropagationPolicy reaches only its own namespace";
      }
      return selector.labelSelector && trySelectorFromObject(selector.labelSelector) === undefined
        ? "the label selector is invalid"
        : undefined;
    };
    const selector = spec.resourceSelectors.find((each) => selectorError(each) !== undefined);
    return selector &&
      { reason: "InvalidSelector", message: `${selector.apiVersion} ${selector.kind}: ${selectorError(selector)}` };
  }
}
