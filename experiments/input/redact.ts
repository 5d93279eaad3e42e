/** Removes from objects what may be a password, before they are kept or written. */
import { encodeYaml } from "../../api/codec/yaml.ts";
import { asRecord, clone, getPath, isRecord, items, type Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import { omitUndefined } from "../../base/objects.ts";
import { preStopLength } from "../../kubelet/portable.ts";
import { groupOf, isBuiltIn } from "../objects/objects.ts";
import { listMetadataOf } from "./dumps/completeness.ts";
import { editsAnnotation, markFieldOrigins } from "./field_origins.ts";
import { Placeholders, withoutUrlCredentials } from "./placeholders.ts";
import { isReadAnnotation, isReadByName } from "./read_annotations.ts";
import type { Completeness } from "./types.ts";

/** The names of annotations in which deployment tools keep a copy of the whole object, or a command line. */
const repeatsObject = /last-applied|change-cause|original|objectset\.rio\.cattle\.io\/applied/i;
/** The lists of a container or a volume whose strings are the user's own. */
const argumentFields: readonly string[] = ["command", "args", "mountOptions"];
/** The fields that hold a map of the user's own strings. */
export const mapFields: readonly string[] = ["volumeAttributes", "options"];
/** The fields of a Secret or a ConfigMap that stay. A value may stand under a field whose name is misspelt. */
const dataFields = /^(apiVersion|kind|metadata|data|stringData|binaryData|immutable)$/;
/** The fields that may hold a path, a host or a credential, each with its parent and the form of its placeholder. */
export const locationFields = [
  ["hostPath", "path", "/%"],
  ["local", "path", "/%"],
  ["nfs", "path", "/%"],
  ["nfs", "server", "%"],
  ["gitRepo", "repository", "%"],
  ["csi", "volumeHandle", "%"],
  ["clientConfig", "url", "https://%.invalid/"],
] as const;
/** The API groups of the custom resources that describe gangs. */
const gangGroups: readonly string[] = ["kueue.x-k8s.io", "scheduling.volcano.sh", "scheduling.x-k8s.io"];
/** A template gets this annotation in place of those that are removed, so that two templates still differ. */
const removedAnnotations = "sauropod.dev/redacted";

/** Replaces values by placeholders, which are the same for equal values in all objects that it is given. */
export class Redactor {
  readonly #placeholders = new Placeholders();

  /** Returns a copy for a file that may be published: without values, and without annotations, paths and URLs. */
  published(object: KubeObject): KubeObject {
    const copy = clone(object);
    const fields = asRecord(copy);
    this.redact(copy);
    if (copy.kind === "CustomResourceDefinition") {
      this.#removeFreeText([{ metadata: copy.metadata }, getPath(copy, "spec", "conversion")]);
    } else this.#removeFreeText(copy);
    if (copy.kind === "Secret" || copy.kind === "ConfigMap") {
      for (const name of Object.keys(fields)) if (!dataFields.test(name)) delete fields[name];
    }
    // The message of an Event may quote a probe's URL or output.
    if (copy.kind === "Event") { for (const name of ["message", "note"]) delete fields[name]; }
    return copy;
  }

  /** Removes the values that no simulation reads, in place. Annotations stay, since a scheduler plug-in may read any. */
  redact(object: KubeObject): void {
    const fields = asRecord(object);
    const metadata = asRecord(object.metadata);
    if (isBuiltIn(object)) markFieldOrigins(object);
    delete metadata["managedFields"];
    if (!isBuiltIn(object)) {
      const spec = readSpecOf(object);
      for (const name of Object.keys(fields)) if (!/^(apiVersion|kind|metadata)$/.test(name)) delete fields[name];
      if (spec !== undefined) fields["spec"] = spec;
      this.#visit(spec);
      keepOnlyRelease(metadata);
    } else if (object.kind === "Secret" || object.kind === "ConfigMap") {
      for (const name of ["data", "stringData", "binaryData"]) {
        const entries = asRecord(fields[name]);
        for (const key of Object.keys(entries)) entries[key] = "";
      }
      // The API checks the values of some types, which are gone.
      delete fields["type"];
      keepOnlyRelease(metadata);
    } else if (object.kind === "CustomResourceDefinition") {
      // A schema has properties with names such as `options`, which hold no values.
      this.#visit(metadata);
    } else {
      const hasDriver = object.kind === "StorageClass" && fields["provisioner"] !== localProvisioner;
      if (hasDriver || object.kind === "VolumeAttributesClass") this.#replaceValues(asRecord(fields["parameters"]));
      this.#visit(fields);
    }
  }

  #visit(value: unknown): void {
    if (Array.isArray(value)) { for (const item of value) this.#visit(item); }
    if (!isRecord(value)) return;
    const hookCommand = value["lifecycle"] === undefined ? undefined : this.#hookCommand(value);
    for (const name in value) {
      const field = value[name];
      if (typeof field !== "object" || field === null) continue;
      if (name === "annotations") removeCopies(asRecord(field));
      else if (name === "opaque") asRecord(field)["parameters"] = {};
      else if (mapFields.includes(name)) this.#replaceValues(asRecord(field));
      else if (!Array.isArray(field)) this.#visit(field);
      else if (name === "env" || name === "httpHeaders") this.#replaceNamedValues(field);
      else if (argumentFields.includes(name)) value[name] = field.map((each) => this.#argument(String(each)));
      else this.#visit(field);
    }
    if (hookCommand !== undefined) asRecord(getPath(value, "lifecycle", "preStop", "exec"))["command"] = hookCommand;
    // A container that fails may have its log, or the command of its hook, as its message.
    for (const state of [value["terminated"], value["waiting"]]) if (isRecord(state)) delete state["message"];
  }

  #removeFreeText(value: unknown, isTemplate = false): void {
    for (const item of items(value)) this.#removeFreeText(item, isTemplate);
    if (!isRecord(value)) return;
    const metadata = value["metadata"];
    if (isRecord(metadata)) this.#removeAnnotations(metadata, isTemplate);
    for (const [parent, name, form] of locationFields) {
      const fields = value[parent];
      if (isRecord(fields) && fields[name]) fields[name] = form.replace("%", this.#placeholders.of(`${fields[name]}`));
    }
    const request = value["httpGet"];
    if (isRecord(request) && request["path"]) request["path"] = this.#placeholders.ofPath(`${request["path"]}`);
    for (const [name, field] of Object.entries(value)) {
      this.#removeFreeText(field, name === "template" || name === "volumeClaimTemplates");
    }
  }

  #removeAnnotations(metadata: Json, isTemplate: boolean): void {
    const kept: Json = {};
    const removed: [string, unknown][] = [];
    for (const [name, value] of Object.entries(asRecord(metadata["annotations"]))) {
      if (isReadAnnotation(name)) kept[name] = withoutUrlCredentials(String(value));
      else if (isReadByName(name)) kept[name] = this.#placeholders.ofWord(String(value));
      else if (name === "prometheus.io/path") kept[name] = this.#placeholders.ofPath(String(value));
      else removed.push([name, value]);
    }
    if (isTemplate && removed.length > 0) {
      kept[removedAnnotations] = this.#placeholders.of(JSON.stringify(removed.sort()));
    }
    if (Object.keys(kept).length > 0) metadata["annotations"] = kept;
    else delete metadata["annotations"];
  }

  #replaceNamedValues(list: readonly unknown[]): void {
    for (const item of list) {
      if (isRecord(item) && item["value"]) item["value"] = this.#placeholders.of(`${item["value"]}`);
    }
  }

  #replaceValues(map: Json): void {
    for (const [key, value] of Object.entries(map)) map[key] = this.#placeholders.of(String(value));
  }

  /** For a container whose preStop hook sleeps, returns a command that has only the hook's simulated length. */
  #hookCommand(container: Json): string[] | undefined {
    const command = items(getPath(container, "lifecycle", "preStop", "exec", "command")).map(String);
    if (!command.some((word) => word.includes("sleep"))) return undefined;
    const env = items(container["env"]).map(asRecord).map(({ name, value }) => ({
      name: `${name}`,
      value: `${value ?? ""}`,
    }));
    const { ms, isAssumed } = preStopLength({ env, lifecycle: { preStop: { exec: { command } } } });
    // As a command, the placeholder stands for work of unknown length.
    return [
      "sh",
      "-c",
      `sleep ${ms / 1_000}${isAssumed ? ";" : " #"} ${this.#placeholders.of(JSON.stringify(command))}`,
    ];
  }

  /** The word `sleep` and small numbers are no passwords, and stay. */
  #argument(text: string): string {
    if (/^((\/usr)?\/bin\/)?sleep$|^\d{1,3}(\.\d{1,3})?s?$/.test(text)) return text;
    const sleep = /\bsleep\s+\d{1,4}(\.\d{1,3})?(?=s?\b)/.exec(text)?.[0];
    return sleep === undefined ? this.#placeholders.of(text) : `${sleep} # ${this.#placeholders.of(text)}`;
  }
}

/** Returns the fields of a custom resource's spec that a benchmark or the survey reads, if there are any. */
function readSpecOf(object: KubeObject): Json | undefined {
  const { replicas, template, rules, scaleTargetRef, minReplicaCount } = asRecord(asRecord(object)["spec"]);
  if (object.kind === "ScaledObject") {
    return omitUndefined({ scaleTargetRef: picked(scaleTargetRef, ["apiVersion", "kind", "name"]), minReplicaCount });
  }
  if (groupOf(object) === "gateway.networking.k8s.io" && Array.isArray(rules)) {
    const backendsOf = (rule: unknown) =>
      items(getPath(rule, "backendRefs")).map((each) => picked(each, ["group", "kind", "namespace", "name", "port"]));
    return { rules: rules.map((rule) => ({ backendRefs: backendsOf(rule) })) };
  }
  // A benchmark draws pods from the tasks of a Volcano Job's manifest. In a cluster, the Job's pods stand for it.
  if (groupOf(object) === "batch.volcano.sh" && object.kind === "Job" && !object.metadata?.uid) {
    const { tasks, minAvailable, priorityClassName } = asRecord(asRecord(object)["spec"]);
    const kept = items(tasks).map(asRecord)
      .map(({ replicas, minAvailable, template }) => omitUndefined({ replicas, minAvailable, template }));
    return omitUndefined({ tasks: kept, minAvailable, priorityClassName });
  }
  if (gangGroups.includes(groupOf(object))) return gangMinimumOf(asRecord(asRecord(object)["spec"]));
  // A benchmark draws pods from any workload that is shaped like a Deployment, such as Argo's Rollout.
  if (!Array.isArray(getPath(template, "spec", "containers"))) return undefined;
  return { ...typeof replicas === "number" && { replicas }, template };
}

/** Returns the numbers in the spec of a PodGroup or a Workload from which a benchmark takes a gang's minimum. */
function gangMinimumOf({ minMember, podSets }: Json): Json | undefined {
  const numberOf = (value: unknown) => typeof value === "number" ? value : undefined;
  if (!Array.isArray(podSets)) return typeof minMember === "number" ? { minMember } : undefined;
  const counts = podSets.map(asRecord)
    .map(({ count, minCount }) => omitUndefined({ count: numberOf(count), minCount: numberOf(minCount) }));
  return { podSets: counts };
}

/** Removes all annotations but those that say to which release of Helm an object belongs, and how Helm treats it. */
function keepOnlyRelease(metadata: Json): void {
  const kept = Object.entries(asRecord(metadata["annotations"]))
    .filter(([name]) => name === editsAnnotation || name.includes("helm.sh/") && isReadAnnotation(name));
  if (kept.length > 0) metadata["annotations"] = Object.fromEntries(kept);
  else delete metadata["annotations"];
}

function picked(value: unknown, names: readonly string[]): Json {
  return Object.fromEntries(Object.entries(asRecord(value)).filter(([name]) => names.includes(name)));
}

function removeCopies(annotations: Json): void {
  for (const [name, value] of Object.entries(annotations)) {
    if (repeatsObject.test(name) || /"(apiVersion|containers|env)\\?"\s*:|^\s*(apiVersion|env):/m.test(String(value))) {
      delete annotations[name];
    }
  }
}

/** Returns the objects as `kubectl get -o yaml` prints a list, without the values that may be passwords. */
export function dumpText(objects: readonly KubeObject[], completeness: Completeness = {}): string {
  const redactor = new Redactor();
  const texts = objects.map((each) => encodeYaml([redactor.published(each)]));
  const metadata = listMetadataOf(completeness);
  // The kind comes last, because a list without it is known to be cut off.
  const end = `${metadata === undefined ? "" : encodeYaml({ metadata })}kind: List\n`;
  return `apiVersion: v1\nitems:${texts.length === 0 ? " []" : ""}\n${texts.join("")}${end}`;
}
