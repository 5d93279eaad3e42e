/** The static page's views of a lesson, and of a pod that the reader has opened. */
import type { Statement } from "./core/account.ts";

export type Translated = Readonly<Record<"en" | "zh", string>>;

/** Each picture draws the cluster with only what one subject needs. */
export const pictures = [
  "cluster",
  "apply",
  "addresses",
  "resources",
  "configuration",
  "storage",
  "zones",
  "raft",
] as const;
export type Picture = typeof pictures[number];

/** The components through which a new Deployment passes, in their order. */
export const applyComponents = [
  "apiserver",
  "etcd",
  "controller-manager",
  "scheduler",
  "kubelet",
  "kube-proxy",
] as const;
export type ApplyComponent = typeof applyComponents[number];

export interface PartView {
  readonly text: Translated;
  /** The command that the reader must run. */
  readonly run?: string | undefined;
  readonly hints: readonly Translated[];
  /** The explanation that follows once the part has passed. */
  readonly reason?: Translated | undefined;
}

export interface LessonView {
  readonly part: PartView;
  /** The parts before it, which the reader can look at again. */
  readonly earlier: readonly Pick<LessonView, "part" | "focus">[];
  readonly partIndex: number;
  readonly partCount: number;
  readonly isPassed: boolean;
  /** Whether the part's command has been run, so that only the cluster is awaited. */
  readonly hasRun: boolean;
  readonly missing: readonly Statement[];
  /** The names of the lesson's own manifests. */
  readonly files: readonly string[];
  /** The component that the picture of `apply` has come to. */
  readonly focus?: ApplyComponent | undefined;
  readonly trace: readonly ApplyRecord[];
  readonly objects: readonly DataObjectView[];
  /** The start of each pod's latest response, by `NAMESPACE/NAME`. */
  readonly responses: Readonly<Record<string, string>>;
}

/** A write that was seen while a new Deployment started. */
export interface ApplyRecord {
  /** The component at which the picture reveals it. */
  readonly component: ApplyComponent;
  readonly kind: string;
  readonly name: string;
  /** The node of a binding, the IP of a pod, or the route of a Service. */
  readonly detail: string;
  readonly revision: string;
}

/** A ConfigMap, a Secret or a claim, with the workloads whose pods use it. */
export interface DataObjectView {
  readonly kind: string;
  readonly name: string;
  readonly lines: readonly string[];
  readonly users: readonly string[];
}

export interface PodDetails {
  /** `NAMESPACE/NAME`. */
  readonly key: string;
  readonly isGone: boolean;
  readonly status: string;
  readonly ip: string;
  readonly node: string;
  readonly labels: readonly string[];
  readonly notModelled: readonly string[];
  readonly containers: readonly {
    readonly name: string;
    readonly image: string;
    readonly state: string;
    readonly isReady: boolean;
    readonly restarts: number;
    /** The last lines. It is null if the node cannot be reached. */
    readonly log: string | null;
  }[];
  readonly events: readonly {
    readonly isWarning: boolean;
    readonly reason: string;
    readonly message: string;
    readonly count: number;
  }[];
}
