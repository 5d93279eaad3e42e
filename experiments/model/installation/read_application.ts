/** Reads the manifests and charts of `--add` for the cluster into which they would go. */
import type { KubeObject } from "../../../api/meta.ts";
import type { VersionSettings } from "../../../api/versions/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import type { AcceptedInput, AcceptOptions } from "../../input/manifests.ts";
import { createObjectReader } from "../../input/sources.ts";
import { podPartOf } from "../../objects/objects.ts";
import type { ClusterContents } from "../contents.ts";
import { type Release, releaseIn } from "../helm/releases.ts";
import type { QuestionOptions } from "../question_options.ts";
import { apiVersionsOf } from "../writes/custom_resources.ts";
import { newestKubeletOf } from "./cluster_version.ts";

export interface ReadRelease {
  readonly application: AcceptedInput;
  readonly release: Release;
}

/** Reads the application as for `helm install`, or for `helm upgrade` if the cluster has it. @throws CliError */
export async function readRelease(
  cluster: readonly KubeObject[],
  contents: ClusterContents,
  options: QuestionOptions & Pick<AcceptOptions, "hintIfInvalid">,
  version: VersionSettings,
): Promise<ReadRelease> {
  const { add: paths = [] } = options;
  const existing = [...contents.objects, ...contents.pods.map(({ pod }) => pod)];
  const clusterVersion = newestKubeletOf(contents.nodes);
  const settings = { ...options, existing, clusterVersion, apiVersions: apiVersionsOf(cluster), keepsEachHook: true };
  const readPaths = createObjectReader(paths, version);
  const first = await readPaths(settings);
  const { isUpgrade, isRendered, skippedIfPresent } = releaseIn(first, options, cluster, contents);
  // An installation creates the CRDs of the chart's directory before it renders the templates.
  const apiVersions = apiVersionsOf([...isRendered && !isUpgrade ? skippedIfPresent : [], ...cluster]);
  const differs = isUpgrade || apiVersions.length > settings.apiVersions.length;
  const read = differs ? await readPaths({ ...settings, isUpgrade, apiVersions }) : first;
  return { application: read, release: { ...releaseIn(read, options, cluster, contents), isUpgrade } };
}

/** @throws CliError if the objects have no pods, or are those of a cluster */
export function requireApplication(read: AcceptedInput, paths: readonly string[]): void {
  const given = read.objects.map(({ object }) => object);
  if (!given.some((object) => podPartOf(object) !== undefined)) {
    const kinds = [...new Set(given.map(({ kind }) => kind))].join(", ") || "no object";
    throw usageError(`Cannot use ${paths.join(", ")}: it has no pod and no workload of a built-in kind`, {
      hint: `it has ${kinds}`,
    });
  }
  if (given.some(({ kind }) => kind === "Node")) {
    throw usageError(`Cannot use ${paths.join(", ")}: --add takes an application, and this has Nodes`);
  }
}
