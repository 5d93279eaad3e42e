import type { APIService } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiServices, type ResourceInfo } from "../../api/resources.ts";
import { localApiServiceCondition } from "../../api/kinds/api_service.ts";
import { formatTime } from "../../api/time.ts";
import type { DefaultObject } from "../bootstrap/types.ts";
import { localPriority, registrationGroup } from "../discovery/priorities.ts";

/** Marks a generated APIService: `onstart` for a built-in group version, `true` for one that follows CRDs. */
export const managedLabel = "kube-aggregator.kubernetes.io/automanaged";

export interface LocalVersion {
  readonly group: string;
  readonly version: string;
  readonly dynamic: boolean;
}

/** Returns a name such as `v1.apps`, or `v1.` for the core group. */
export function apiServiceName({ group, version }: { readonly group: string; readonly version: string }): string {
  return `${version}.${group}`;
}

/** @param now unix ms */
export function localApiService(it: LocalVersion, now: number): APIService {
  const { group, version, dynamic } = it;
  const priority = localPriority(group, version, dynamic);
  return {
    apiVersion: "apiregistration.k8s.io/v1",
    kind: "APIService",
    metadata: { name: apiServiceName(it), labels: { [managedLabel]: dynamic ? "true" : "onstart" } },
    spec: {
      ...(group === "" ? {} : { group }),
      version,
      groupPriorityMinimum: priority.group,
      versionPriority: priority.version,
    },
    status: { conditions: [{ ...localApiServiceCondition, lastTransitionTime: formatTime(now) }] },
  };
}

/** Returns whether an existing local APIService has the desired spec and automanaged label. */
export function isApiServiceUpToDate(present: APIService, wanted: APIService): boolean {
  return equalJson(present.spec, wanted.spec) &&
    present.metadata?.labels?.[managedLabel] === wanted.metadata?.labels?.[managedLabel];
}

/** The built-in group versions' APIServices, which every cluster has. @param now unix ms */
export function defaultApiServices(now: number, served: readonly ResourceInfo[]): DefaultObject[] {
  const names = new Map(served.map(({ group, version }) => [`${group}/${version}`, { group, version }]));
  return [...names.values()].filter(({ group }) => group !== registrationGroup).map((it) => {
    const desired = localApiService({ ...it, dynamic: false }, now);
    return {
      info: apiServices,
      namespace: "",
      name: apiServiceName(it),
      wanted: (present: KubeObject | null) =>
        present === null || !isApiServiceUpToDate(present as APIService, desired)
          ? { ...present, ...desired, ...mergedMetadata(present, desired) }
          : null,
    };
  });
}

function mergedMetadata(present: KubeObject | null, wanted: APIService): KubeObject {
  if (present === null) return {};
  const labels = { ...present.metadata?.labels, ...wanted.metadata?.labels };
  return { metadata: { ...present.metadata, labels } };
}
