/** Tells the findings' experiments how to read the survey's input again. */
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import type { ClusterDescription } from "../../engine/experiment_file/types.ts";
import type { ClusterSource, Input, ManifestOptions } from "../../input/mod.ts";
import { redactedAssignments } from "../../input/option_values.ts";
import { dumpText, standardInput } from "../../input/portable.ts";
import type { Remark } from "../../model/remark.ts";
import type { Fields } from "./application.ts";

/** Something that the verdict says nothing about, in a few words for the text and in a sentence for the page. */
export interface Omission {
  readonly topic: string;
  readonly sentence: string;
}

/** The files of a survey as they were read. */
export interface ReadInput {
  readonly paths: readonly string[];
  /** The paths of the input that an experiment could not read again, such as pipes. */
  readonly streams?: ReadonlySet<string>;
  /** The objects of `paths`. */
  readonly read: Input;
  /** The settings with which they were read. */
  readonly options?: ManifestOptions;
  /** The cluster without objects, and the fields of an experiment that describe it. */
  readonly plain: ClusterDescription;
  readonly fields: Fields;
  readonly source?: ClusterSource | undefined;
  /** The objects of `source`. */
  readonly dump?: Input | undefined;
  /** The objects that an upgrade deletes, with their pods. They have been removed from `dump`. */
  readonly deleted?: readonly ManifestObject[] | undefined;
  /** The reasons why applying the manifests to the cluster fails, or may end otherwise than it does here. */
  readonly remarks?: readonly Remark[] | undefined;
  /** The check of applying the manifests has taken these for granted. */
  readonly unchecked?: readonly Omission[] | undefined;
  readonly fullSimulation?: boolean | undefined;
  /** Returns a path as the findings' experiments must name it. */
  readonly pathOf: (path: string) => string;
}

export interface ExperimentInput {
  /** The `cluster` of a finding's experiment, and the files by name that it needs beside it. */
  readonly clusterFields: Fields;
  readonly files: Readonly<Record<string, string>>;
}

/** The findings' experiments read copies under these names. */
const pipedCopy = "piped-manifests.yaml";
const renderedCopy = "rendered-manifests.yaml";
const clusterCopy = "input/cluster.yaml";
const standInFile = "input/stand-in-workloads.yaml";

export function experimentInputOf(
  { paths, streams, read, options = {}, fields, source, dump, deleted = [], pathOf }: ReadInput,
  standIns: readonly ManifestObject[],
): ExperimentInput {
  const isPiped = (path: string) => path === standardInput.path || streams?.has(path) === true;
  const from = source &&
    ("kubeconfig" in source || isPiped(source.file) || deleted.length > 0 ? clusterCopy : pathOf(source.file));
  // The experiments are published, so they get a redacted copy of the objects in the place of a --set with a password.
  const isCopied = options.set?.some((each) => redactedAssignments(each) !== each) || options.values?.some(isPiped);
  // The copy has only the definitions that have won, so one in the place of the last pipe serves for all.
  const lastPiped = paths.findLast(isPiped);
  const repeated = paths.flatMap((path) => path === lastPiped ? [pipedCopy] : isPiped(path) ? [] : [pathOf(path)]);
  // `chaos run` completes the manifests as the survey did, so an experiment needs no copy of them.
  const listed = [
    ...isCopied ? [renderedCopy] : repeated,
    ...standIns.length > 0 ? [standInFile] : [],
  ];
  const piped = read.objects.filter(({ file }) => file === standardInput.name || isPiped(file));
  return {
    clusterFields: {
      ...fields,
      ...from !== undefined && { from },
      ...listed.length > 0 && { manifests: listed },
      ...fieldsOfOptions(isCopied ? { ...options, values: [], set: [], releaseName: undefined } : options, pathOf),
    },
    files: {
      ...isCopied && { [renderedCopy]: dumpText(read.objects.map(({ object }) => object)) },
      ...!isCopied && lastPiped !== undefined &&
        { [pipedCopy]: dumpText(piped.map(({ object }) => object)) },
      ...from === clusterCopy && { [clusterCopy]: dumpText(dump?.objects.map(({ object }) => object) ?? [], dump) },
      ...standIns.length > 0 && { [standInFile]: dumpText(standIns.map(({ object }) => object)) },
    },
  };
}

/** Returns the fields of an experiment's `cluster` with which `chaos run` reads the manifests as the survey did. */
function fieldsOfOptions(
  { namespace, releaseName, values = [], set = [], recursive }: ManifestOptions,
  pathOf: ReadInput["pathOf"],
): Fields {
  return {
    ...namespace !== undefined && { namespace },
    ...releaseName !== undefined && { releaseName },
    ...values.length > 0 && { values: values.map(pathOf) },
    ...set.length > 0 && { set },
    ...recursive && { recursive },
  };
}
