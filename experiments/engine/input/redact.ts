/** Removes from objects what may be a password, before they are kept or written. */
import { encodeYaml } from "../../../api/codec/yaml.ts";
import { asRecord, clone, getPath, isRecord, type Json } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { localProvisioner } from "../../../api/volume_binding.ts";
import { isBuiltIn } from "./objects.ts";

/** The names of annotations in which deployment tools keep a copy of the whole object, or a command line. */
const repeatsObject = /last-applied|change-cause|original|objectset\.rio\.cattle\.io\/applied/i;
/** The lists of a container or a volume whose strings are the user's own. */
const argumentFields: readonly string[] = ["command", "args", "mountOptions"];
/** The fields that hold a map of the user's own strings. */
const mapFields: readonly string[] = ["volumeAttributes", "options"];

/**
 * Replaces each value by a placeholder. Equal values get equal placeholders and others do not, because controllers
 * compare pod templates: two revisions of a Deployment that differ only in a variable must still differ.
 */
export class Redactor {
  readonly #placeholders = new Map<string, string>();

  /** Changes the object in place. A custom resource keeps only its name, labels, owners and pod template. */
  redact(object: KubeObject): void {
    const fields = asRecord(object);
    const metadata = asRecord(object.metadata);
    delete metadata["managedFields"];
    if (!isBuiltIn(object)) {
      const { replicas, template } = asRecord(fields["spec"]);
      for (const name of Object.keys(fields)) if (!/^(apiVersion|kind|metadata)$/.test(name)) delete fields[name];
      // A benchmark draws pods from any workload that is shaped like a Deployment, such as Argo's Rollout.
      if (Array.isArray(getPath(template, "spec", "containers"))) {
        fields["spec"] = { ...typeof replicas === "number" && { replicas }, template };
        this.#visit(template);
      }
      delete metadata["annotations"];
    } else if (object.kind === "Secret" || object.kind === "ConfigMap") {
      for (const name of ["data", "stringData", "binaryData"]) {
        const entries = asRecord(fields[name]);
        for (const key of Object.keys(entries)) entries[key] = "";
      }
      // The API checks the values of some types, which are gone.
      delete fields["type"];
      delete metadata["annotations"];
    } else if (object.kind === "CustomResourceDefinition") {
      // A schema has properties with names such as `options`, which hold no values.
      this.#visit(metadata);
    } else {
      const hasDriver = object.kind === "StorageClass" && fields["provisioner"] !== localProvisioner;
      if (hasDriver) this.#replaceValues(asRecord(fields["parameters"]));
      this.#visit(fields);
    }
  }

  #visit(value: unknown): void {
    if (Array.isArray(value)) { for (const item of value) this.#visit(item); }
    if (!isRecord(value)) return;
    for (const name in value) {
      const field = value[name];
      if (typeof field !== "object" || field === null) continue;
      if (name === "annotations") removeCopies(asRecord(field));
      else if (mapFields.includes(name)) this.#replaceValues(asRecord(field));
      else if (!Array.isArray(field)) this.#visit(field);
      else if (name === "env" || name === "httpHeaders") this.#replaceNamedValues(field);
      else if (argumentFields.includes(name)) value[name] = field.map((each) => this.#argument(String(each)));
      else this.#visit(field);
    }
    // A container that fails may have its log as its message.
    if (isRecord(value["terminated"])) delete value["terminated"]["message"];
  }

  #replaceNamedValues(list: readonly unknown[]): void {
    for (const item of list) if (isRecord(item) && item["value"]) item["value"] = this.#placeholder(`${item["value"]}`);
  }

  #replaceValues(map: Json): void {
    for (const [key, value] of Object.entries(map)) map[key] = this.#placeholder(String(value));
  }

  /** A simulated preStop hook lasts as long as its `sleep`, so that word and its number stay. */
  #argument(text: string): string {
    if (/^((\/usr)?\/bin\/)?sleep$|^\d{1,3}(\.\d{1,3})?s?$/.test(text)) return text;
    const sleep = /\bsleep\s+\d{1,4}(\.\d{1,3})?(?=s?\b)/.exec(text)?.[0];
    return sleep === undefined ? this.#placeholder(text) : `${sleep} # ${this.#placeholder(text)}`;
  }

  #placeholder(value: string): string {
    return this.#placeholders.getOrInsertComputed(value, () => `redacted-${this.#placeholders.size + 1}`);
  }
}

function removeCopies(annotations: Json): void {
  for (const [name, value] of Object.entries(annotations)) {
    if (repeatsObject.test(name) || /"(apiVersion|containers|env)\\?"\s*:|^\s*(apiVersion|env):/m.test(String(value))) {
      delete annotations[name];
    }
  }
}

/** Returns the objects as `kubectl get -o yaml` prints a list, without the values that may be passwords. */
export function dumpText(objects: readonly KubeObject[]): string {
  const redactor = new Redactor();
  const items = objects.map((each) => {
    const copy = clone(each);
    redactor.redact(copy);
    return encodeYaml([copy]);
  });
  return `apiVersion: v1\nitems:${items.length === 0 ? " []" : ""}\n${items.join("")}kind: List\n`;
}
