import { type NewCondition, setConditions } from "../../api/conditions.ts";
import { equalJson } from "../../api/json_value.ts";
import type { Namespace } from "../../api/gen/types.ts";
import { namespaces } from "../../api/resources.ts";
import { type Decision, makeDecision } from "./action.ts";

export interface NamespaceDeletionView {
  readonly namespace: Readonly<Namespace>;
  /** The number of remaining objects by `resource.group` (`pods.`, `deployments.apps`). Zeros are omitted. */
  readonly remaining: ReadonlyMap<string, number>;
  readonly finalizers: ReadonlyMap<string, number>;
  readonly failures: readonly string[];
  /** The group versions whose discovery failed, and which may therefore hold more objects. */
  readonly silent: readonly string[];
}

/** The entry in `spec.finalizers` that this controller removes. */
export const namespaceFinalizer = "kubernetes";

/** Sets conditions that explain a pending deletion, or `finalize` if nothing remains. @param now ms since the epoch */
export function reconcileNamespace(
  view: NamespaceDeletionView,
  now: number,
): Decision & { readonly finalize: boolean } {
  const { namespace, remaining, finalizers, failures, silent } = view;
  const finalize = remaining.size === 0 && failures.length === 0 && silent.length === 0;
  // If other finalizers keep the namespace, update its conditions so that they do not list deleted content.
  const stays = namespace.metadata?.finalizers?.length ||
    namespace.spec?.finalizers?.some((it) => it !== namespaceFinalizer);
  if (finalize && !stays) return { ...makeDecision([]), finalize };
  const remainingTexts = [...remaining].sort().map(([resource, count]) =>
    `${resource} has ${count} resource instances`
  );
  const finalizerTexts = [...finalizers].sort().map(([name, count]) => `${name} in ${count} resource instances`);
  const desiredConditions: NewCondition[] = [
    silent.length === 0
      ? {
        type: "NamespaceDeletionDiscoveryFailure",
        status: "False",
        reason: "ResourcesDiscovered",
        message: "All resources successfully discovered",
      }
      : {
        type: "NamespaceDeletionDiscoveryFailure",
        status: "True",
        reason: "DiscoveryFailed",
        message: `Discovery failed for some groups, ${silent.length} failing: ` +
          `unable to retrieve the complete list of server APIs: ${silent.map(staleText).join(", ")}`,
      },
    {
      type: "NamespaceDeletionGroupVersionParsingFailure",
      status: "False",
      reason: "ParsedGroupVersions",
      message: "All legacy kube types successfully parsed",
    },
    failures.length === 0
      ? {
        type: "NamespaceDeletionContentFailure",
        status: "False",
        reason: "ContentDeleted",
        message: "All content successfully deleted, may be waiting on finalization",
      }
      : {
        type: "NamespaceDeletionContentFailure",
        status: "True",
        reason: "ContentDeletionFailed",
        message: `Failed to delete all resource types, ${failures.length} remaining: ${failures.join(", ")}`,
      },
    remainingTexts.length === 0
      ? {
        type: "NamespaceContentRemaining",
        status: "False",
        reason: "ContentRemoved",
        message: "All content successfully removed",
      }
      : {
        type: "NamespaceContentRemaining",
        status: "True",
        reason: "SomeResourcesRemain",
        message: `Some resources are remaining: ${remainingTexts.join(", ")}`,
      },
    finalizerTexts.length === 0
      ? {
        type: "NamespaceFinalizersRemaining",
        status: "False",
        reason: "ContentHasNoFinalizers",
        message: "All content-preserving finalizers finished",
      }
      : {
        type: "NamespaceFinalizersRemaining",
        status: "True",
        reason: "SomeFinalizersRemain",
        message: `Some content in the namespace has finalizers remaining: ${finalizerTexts.join(", ")}`,
      },
  ];
  const conditions = setConditions(namespace.status?.conditions, desiredConditions, now);
  const status = { ...namespace.status, conditions };
  if (equalJson(status, namespace.status)) return { ...makeDecision([]), finalize };
  const object: Namespace = { ...namespace, status };
  return { ...makeDecision([{ kind: "updateStatus", info: namespaces, object }]), finalize: false };
}

function staleText(groupVersion: string): string {
  return `${groupVersion}: stale GroupVersion discovery: ${groupVersion}`;
}
