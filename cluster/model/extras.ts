import type { KubeObject } from "../../api/meta.ts";
import type { PortMapping } from "./spec.ts";

export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: "NoSchedule" | "PreferNoSchedule" | "NoExecute";
}

/** One node, or several that are alike. */
export interface NodeSettings {
  readonly isHollow: boolean;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
}

/** An archive to load, or a name to pull where nobody has it yet. */
export type ImageSource = { readonly path: string } | { readonly name: string };

/** Objects to make once the cluster runs: a file or a directory of them, or their text. */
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

/** A configuration of any format, as what `up` takes. */
export interface Configuration extends ClusterExtras {
  /** The values by flag name. */
  readonly values: ReadonlyMap<string, { readonly value: unknown; readonly line: number }>;
  /** One sentence for each setting of the file that has no effect here. */
  readonly notes: readonly string[];
}

/** An object, and where it was written. */
export interface ManifestObject {
  readonly object: KubeObject;
  readonly file: string;
}
