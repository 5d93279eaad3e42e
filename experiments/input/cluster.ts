/** Reads a whole cluster: a dump, a configuration file of `up`, or a running one. */
import { defaultFeatures } from "../../api/versions/mod.ts";
import { ValueError } from "../../base/values/mod.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import { type Assumption, assumption } from "../objects/assumption.ts";
import { groupOf, nameOf } from "../objects/objects.ts";
import { ApiRules } from "./api_rules.ts";
import { configuredCluster, isConfiguration } from "./configured_cluster.ts";
import { gapsOfObjects, someDefinitionsGap } from "./dumps/gaps.ts";
import { type DumpSource, readDump } from "./dumps/mod.ts";
import { inKubectlOrder } from "./dumps/order.ts";
import { GeneratedNames } from "./generated_names.ts";
import { listKubeconfig } from "./kubeconfig.ts";
import { kubeconfigNameOf } from "./kubeconfig_source.ts";
import type { ListOptions } from "./live_cluster.ts";
import { problemText, refuseProblems } from "./manifests.ts";
import { withNamespaces } from "./namespaces.ts";
import { Redactor } from "./redact.ts";
import type { Input, ManifestOptions, SourceObject, SourceObjects, ValueHashes } from "./types.ts";
import { storageKinds, valueHashesOf } from "./value_hashes.ts";

export type ClusterSource =
  | DumpSource
  | ListOptions & { readonly kubeconfig: string | undefined; readonly context?: string | undefined };

/**
 * Returns the objects with their status, owners and UIDs, and without the values that may be passwords. They are not
 * validated, because a cluster holds objects that today's rules would refuse.
 * @throws CliError
 */
export async function readCluster(source: ClusterSource, options: ManifestOptions = {}): Promise<Input> {
  const rules = new ApiRules(defaultFeatures);
  const read = withNamespaces(await sourceObjectsOf(source, options), options.namespace, rules);
  const names = new GeneratedNames();
  const redactor = new Redactor();
  const byName = new Map<string, ManifestObject>();
  const valueHashes = new Map<string, ValueHashes>();
  const unknownFields = new Map<string, { readonly first: Assumption; others: number }>();
  const problems: string[] = [];
  const skipped: Assumption[] = [];
  let skipsDefinition = false;

  function add({ isOptional, ...given }: SourceObject): void {
    try {
      const decoded = rules.decode(given.object);
      const { object } = decoded;
      if (typeof object.metadata?.name !== "string") throw new ValueError("metadata.name: Required value");
      const isDerived = object.metadata.ownerReferences?.length && object.kind !== "Job" &&
        !storageKinds.includes(object.kind ?? "");
      const hashes = isDerived ? undefined : valueHashesOf(object);
      if (hashes !== undefined) valueHashes.set(nameOf(object), hashes);
      redactor.redact(object);
      // `kubectl get all,pods` prints each pod twice.
      byName.set(`${groupOf(object)} ${nameOf(object)}`, { ...given, object });
      for (const path of decoded.unknownFields) {
        const field = path.replaceAll(/\[\d+\]/g, "[]");
        const assumed = `Kubernetes ${rules.features.version} has no such field, so it is ignored`;
        const first = assumption("input-as-read", object, field, assumed);
        unknownFields.getOrInsert(`${object.kind} ${field}`, { first, others: -1 }).others++;
      }
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      skipsDefinition ||= isOptional === true && given.object.kind === "CustomResourceDefinition";
      if (isOptional) {
        skipped.push({
          code: "dump-incomplete",
          object: given.file,
          field: "",
          assumed: `${problemText(given, error)}, so it is skipped.`,
        });
      } else problems.push(problemText(given, error));
    }
  }

  for (const given of read.objects) {
    if ("file" in source && isConfiguration(given.object)) return await configuredCluster(source);
    if (!names.defers(given)) add(given);
  }
  names.named().forEach(add);
  const finished = read.finish?.();
  refuseProblems(problems);
  // A newer cluster has such a field in every object of a kind, which is one assumption.
  const unknown = [...unknownFields.values()].map(({ first, others }) => ({
    ...first,
    assumed: `${first.assumed}${others === 0 ? "" : `, here and in ${others} more`}.`,
  }));
  const objects = inKubectlOrder([...byName.values()]);
  const file = "file" in source ? source.file : kubeconfigNameOf(source);
  const found = [
    ...finished?.gaps ?? [],
    ...skipsDefinition ? [someDefinitionsGap("The dump")] : [],
    ...("file" in source ? gapsOfObjects(objects, finished) : []),
  ];
  // A dump that Sauropod has written also states the gaps that its objects show.
  const gaps = [...new Map(found.map((gap) => [gap.text, gap])).values()];
  const lacks = gaps.map(({ text, resource = file, isForbidden }): Assumption => ({
    code: "dump-incomplete",
    object: isForbidden ? resource : file,
    field: "",
    assumed: text,
  }));
  const assumptions = [...lacks, ...read.assumptions, ...finished?.assumptions ?? [], ...skipped, ...unknown];
  const { isListed = false, arePoliciesListed = false } = finished ?? {};
  return { objects, gaps, isListed, arePoliciesListed, assumptions, valueHashes };
}

async function sourceObjectsOf(source: ClusterSource, options: ManifestOptions): Promise<SourceObjects> {
  if ("file" in source) return await readDump(source, options);
  const { objects, assumptions, gaps, ...listed } = await listKubeconfig(source.kubeconfig, source.context, source);
  return {
    objects: objects.map((object) => ({ object, file: kubeconfigNameOf(source) })),
    assumptions: assumptions.filter(({ assumed }) => !gaps.some(({ text }) => text === assumed)),
    finish: () => ({ assumptions: [], gaps, ...listed }),
  };
}
