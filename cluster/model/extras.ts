import type { KubeObject } from "../../api/meta.ts";
import type { PortMapping } from "./spec.ts";
import type { WorkerOptions } from "./worker_options.ts";

export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
}

export interface NodeSettings {
  readonly isHollow: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** Absent if the node has none. Simulated nodes never have any. */
  readonly options?: WorkerOptions;
}

/** An archive to load, or an image name to pull if it is missing. */
export type ImageSource = { readonly path: string } | { readonly name: string };

/** Objects to create once the cluster runs, given as a file, a directory or inline text. */
export type ManifestSource = { readonly path: string } | { readonly name: string; readonly text: string };

/**
 * The settings that a configuration file adds to the flags of `up`: node settings, port mappings, images and manifests.
 */
export interface ClusterExtras {
  readonly nodes: readonly NodeSettings[];
  readonly ports: readonly PortMapping[];
  readonly images: readonly ImageSource[];
  readonly manifests: readonly ManifestSource[];
}

export const noExtras: ClusterExtras = { nodes: [], ports: [], images: [], manifests: [] };

/** A configuration file of any format, translated into the inputs of `up`. */
export interface Configuration extends ClusterExtras {
  /** The values by flag name. */
  readonly values: ReadonlyMap<string, { readonly value: unknown; readonly line: number }>;
  /** One sentence for each setting of the file that has no effect here. */
  readonly notes: readonly string[];
  /**
   * Whether other pod and Service CIDRs may replace the file's. Tools that give each cluster its own network allow all
   * clusters the same CIDRs.
   */
  readonly areRangesOptional: boolean;
  /** Whether the file is another tool's, and so may have been written for the gates of any version. */
  readonly areGatesOptional: boolean;
  /** Whether the timers come from another tool's flags, and so are adjusted if they contradict each other. */
  readonly areTimersAdjustable: boolean;
  /** The line of each feature gate, for the formats in which gates may be spread over the file. */
  readonly gateLines: ReadonlyMap<string, number>;
}

export interface ManifestObject {
  readonly object: KubeObject;
  readonly file: string;
  /** The line on which the object begins. It is absent if a program rendered the object, or an API listed it. */
  readonly line?: number;
}
