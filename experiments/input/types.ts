import type { KubeObject } from "../../api/meta.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import type { Assumption } from "../objects/assumption.ts";

/** Something that a cluster has or may have, and its dump lacks. */
export interface Gap {
  readonly text: string;
  /** The resource whose list is incomplete, such as `pods`. It is absent for kinds that the dump has no list of. */
  readonly resource?: string;
  /** Whether the user of a kubeconfig was not allowed to list that resource. */
  readonly isForbidden?: boolean;
}

/** The keys are texts such as `the variable A of web`. The hashes stay in memory, and are never written. */
export type ValueHashes = Readonly<Record<string, string>>;

export interface Input {
  readonly objects: readonly ManifestObject[];
  readonly assumptions: readonly Assumption[];
  /** Only a cluster has gaps. Each is among the assumptions too. */
  readonly gaps?: readonly Gap[];
  /** Whether the API was asked for every kind, so that a kind without objects and without a gap has none. */
  readonly isListed?: boolean;
  /** Whether the API has listed the admission policies and their bindings, which `isListed` does not imply. */
  readonly arePoliciesListed?: boolean;
  /** Only a cluster has these, for each Job, volume and storage class, and each workload or pod without an owner. */
  readonly valueHashes?: ReadonlyMap<string, ValueHashes>;
}

/** These facts about a cluster cannot be told from its objects, so a written dump states them. */
export type Completeness = Pick<Input, "gaps" | "isListed" | "arePoliciesListed">;

/** The settings with which `helm install` or `kubectl apply` would get the manifests. */
export interface ManifestOptions {
  /** The namespace of a chart's release, and of each object that names none. */
  readonly namespace?: string | undefined;
  /** The name of a chart's release. Default `release`. */
  readonly releaseName?: string | undefined;
  /** The files of a chart's values. Later ones win. */
  readonly values?: readonly string[] | undefined;
  /** Assignments such as `a.b=1,c=2`, which win over the files. */
  readonly set?: readonly string[] | undefined;
  /** Assignments whose values stay strings, which win over those of `set`. */
  readonly setString?: readonly string[] | undefined;
  /** Whether a directory is read with its subdirectories. */
  readonly recursive?: boolean | undefined;
  /** Whether the question is if an application can be installed, which depends on more kinds of a dump. */
  readonly isForInstallation?: boolean | undefined;
}

export interface RenderOptions extends ManifestOptions {
  /** Whether a chart is rendered as for `helm upgrade`. */
  readonly isUpgrade?: boolean | undefined;
  /** The version of the cluster into which a chart would be installed, such as `v1.29.3-eks-1`. */
  readonly clusterVersion?: string | undefined;
  /** The API versions and kinds that the cluster has besides the built-in ones, as `helm template` takes them. */
  readonly apiVersions?: readonly string[] | undefined;
}

export interface SourceObject extends ManifestObject {
  /** The manifest without the API's defaults, which shows the fields that an update overwrites. */
  readonly written?: KubeObject;
  /** The chart that Helm's `# Source:` comment names. For a subchart's object, it is the outermost one. */
  readonly chart?: string;
  /** Whether it is from one of that chart's templates, and not from its directory `crds`. */
  readonly isTemplate?: boolean;
  /** Whether it is left out if it cannot be decoded, because the dump can be used without it. */
  readonly isOptional?: boolean;
}

export interface SourceObjects {
  /** They are parsed while they are iterated, which may throw a CliError. */
  readonly objects: Iterable<SourceObject>;
  readonly assumptions: readonly Assumption[];
  /** Whether some of the objects may have a `chart`. */
  readonly isFromHelm?: boolean;
  /** Whether the source is a chart, and not the output of Helm. */
  readonly isRendered?: boolean;
  /** Whether it is a chart that was given no values. */
  readonly hasDefaultValues?: boolean;
  /** Returns what is known only when all objects have been iterated. @throws CliError */
  readonly finish?: () => Completeness & { readonly assumptions: readonly Assumption[]; readonly gaps: readonly Gap[] };
}
