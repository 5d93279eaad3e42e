/** Handles a deleted template by deleting its copies from the members, or releasing them. */
import type { BindingWriter } from "./binding_writer.ts";
import { claimingPolicyKey } from "./core/binding.ts";
import { crdNameOf, manifestOf, templateUidOf } from "./core/render.ts";
import { DeletionIntents } from "./deletion_intent.ts";
import type { Hub } from "./hub.ts";
import type { ResourceBinding, Work } from "./types.ts";
import type { WorkWriter } from "./work_writer.ts";

/** The bindings and Works under a template key that do not belong to the template in the cache. */
export interface StalePropagation {
  readonly key: string;
  readonly bindings: readonly Readonly<ResourceBinding>[];
  readonly works: readonly Readonly<Work>[];
}

export class Withdrawal {
  readonly #hub: Hub;
  readonly #intents: DeletionIntents;
  readonly #bindings: BindingWriter;
  readonly #works: WorkWriter;

  constructor(hub: Hub, bindings: BindingWriter, works: WorkWriter) {
    this.#hub = hub;
    this.#intents = new DeletionIntents(hub);
    this.#bindings = bindings;
    this.#works = works;
  }

  /** Resolves with false if the hub cannot tell whether the template exists. */
  async run({ key, bindings, works }: StalePropagation): Promise<boolean> {
    const definition = bindings[0]?.spec.definition?.name ?? (works[0] && crdNameOf(works[0]));
    const liveUid = await this.#intents.liveUid(key, definition);
    if (liveUid === undefined) return false;
    const uidOfBinding = ({ spec }: Readonly<ResourceBinding>) => spec.resource.uid ?? "";
    const uidOfWork = (work: Readonly<Work>) => templateUidOf(manifestOf(work)) ?? "";
    for (const uid of new Set([...bindings.map(uidOfBinding), ...works.map(uidOfWork)])) {
      if (uid === liveUid) continue;
      await this.#withdraw(uid, {
        key,
        bindings: bindings.filter((each) => uidOfBinding(each) === uid),
        works: works.filter((each) => uidOfWork(each) === uid),
      });
    }
    return true;
  }

  async #withdraw(uid: string, { key, bindings: [cached], works }: StalePropagation): Promise<void> {
    // Keep a CRD's binding while its custom resources have bindings, since it records their deletion too.
    if (this.#hub.bindings.byIndex("definition", uid).length > 0) return;
    const binding = cached && await this.#intents.liveBinding(cached);
    if (works.length > 0) {
      const intended = await this.#intents.removalOf(key, uid, binding);
      const removal = intended === "delete" && this.#preserves(binding, works) ? "release" : intended;
      await this.#works.remove(key, works, removal, { isTemplateGone: true });
    }
    // Drop the binding last, so that a hub that crashes here makes the same decision after restarting.
    if (binding !== undefined) await this.#bindings.drop(key, binding);
  }

  /** Returns whether to preserve the copies. Also checks the policy, in case it was edited just before the deletion. */
  #preserves(binding: Readonly<ResourceBinding> | undefined, works: readonly Readonly<Work>[]): boolean {
    const policy = binding && this.#hub.policies.get(claimingPolicyKey(binding) ?? "");
    return [binding, policy, ...works].some((each) => each?.spec.preserveResourcesOnDeletion === true);
  }
}
