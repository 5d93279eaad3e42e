import type { KubeObject, OwnerReference } from "../../api/meta.ts";
import type { LabelSelector, PodTemplateSpec } from "../../api/gen/types.ts";
import { matchesSelector, type Selector, SelectorError, selectorFromObject } from "../../api/labels.ts";
import { apiVersionOf, type ResourceInfo } from "../../api/resources.ts";
import { type Action, independent, sequenceOf } from "./action.ts";

export function controllerReference(info: ResourceInfo, owner: Readonly<KubeObject>): OwnerReference {
  return {
    apiVersion: apiVersionOf(info),
    kind: info.kind,
    name: owner.metadata?.name ?? "",
    uid: owner.metadata?.uid ?? "",
    controller: true,
    blockOwnerDeletion: true,
  };
}

/**
 * Returns undefined if the selector is absent or empty.
 * @throws SelectorError if it does not match the template's labels, because pods would then be created endlessly
 */
export function workloadSelector(
  spec: { readonly selector?: LabelSelector; readonly template?: PodTemplateSpec } | undefined,
): Selector | undefined {
  const selector = selectorFromObject(spec?.selector);
  if (selector === undefined || selector.length === 0) return undefined;
  if (matchesSelector(selector, spec?.template?.metadata?.labels)) return selector;
  throw new SelectorError("the selector does not match the labels of the template");
}

/**
 * Returns the `children` that belong to `owner`, and the patches that adopt matching orphans and release children that
 * no longer match. Children of other controllers are ignored. Each patch is conditional on the child's resourceVersion,
 * so that two controllers cannot adopt one child.
 * @param isEligible a condition that a child must meet in addition to the selector
 */
export function claimChildren<T extends KubeObject>(
  owner: {
    readonly info: ResourceInfo;
    readonly object: Readonly<KubeObject>;
    /** An adopted child gets this finalizer. */
    readonly finalizer?: string;
  },
  selector: Selector,
  child: ResourceInfo,
  children: readonly Readonly<T>[],
  isEligible: (child: Readonly<T>) => boolean = () => true,
): { owned: Readonly<T>[]; actions: Action[] } {
  const owned: Readonly<T>[] = [];
  const actions: Action[] = [];
  const uid = owner.object.metadata?.uid;
  const deleting = owner.object.metadata?.deletionTimestamp !== undefined;
  for (const object of children) {
    const references = object.metadata?.ownerReferences ?? [];
    const controller = references.find((reference) => reference.controller === true);
    const matches = matchesSelector(selector, object.metadata?.labels) && isEligible(object);
    if (controller !== undefined) {
      if (controller.uid !== uid) continue;
      if (matches) owned.push(object);
      else if (!deleting) {
        const release = setOwners(child, object, references.filter((each) => each.uid !== uid));
        actions.push(...independent(sequenceOf(object), [release]));
      }
    } else if (matches && !deleting && object.metadata?.deletionTimestamp === undefined) {
      owned.push(object);
      const adopted = [...references, controllerReference(owner.info, owner.object)];
      const currentFinalizers = object.metadata?.finalizers ?? [];
      const finalizer = owner.finalizer === undefined || currentFinalizers.includes(owner.finalizer)
        ? []
        : [owner.finalizer];
      const more = finalizer.length === 0 ? {} : { finalizers: [...currentFinalizers, ...finalizer] };
      actions.push(
        ...independent(sequenceOf(object), [{ ...setOwners(child, object, adopted, more), adopter: owner }]),
      );
    }
  }
  return { owned, actions };
}

function setOwners(
  info: ResourceInfo,
  object: Readonly<KubeObject>,
  ownerReferences: OwnerReference[],
  more: { readonly finalizers?: readonly string[] } = {},
): Action & { kind: "patch" } {
  return { kind: "patch", info, object, patch: { metadata: { ownerReferences, ...more } } };
}
