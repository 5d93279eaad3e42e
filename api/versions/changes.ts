import type { KubernetesVersion } from "./releases.ts";

/** A change of behaviour that a release of Kubernetes made without a feature gate. */
interface UngatedChange {
  readonly since: KubernetesVersion;
  /** The upstream file that shows the new behaviour. */
  readonly source: string;
}

export const ungatedChanges = {
  crdTableHasDetails: {
    since: "1.37",
    source: "apiextensions-apiserver/pkg/registry/customresourcedefinition/tableconvertor/tableconvertor.go",
  },
  statefulSetEventsAreCapitalized: { since: "1.35", source: "pkg/controller/statefulset/stateful_pod_control.go" },
} as const satisfies Record<string, UngatedChange>;

export type ChangeName = keyof typeof ungatedChanges;
