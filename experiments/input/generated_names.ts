/** Names the objects that have only a `generateName`, as `kubectl create` takes them. */
import { getPath, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";

/** The apiserver cuts the prefix to this length, so that a name with its suffix is a valid label. */
const maxPrefixLength = 58;

/** The suffix is a number rather than random, so that reports and experiments can name the object. */
export class GeneratedNames {
  readonly #taken: Set<string>;
  readonly #deferred: ManifestObject[] = [];

  constructor(existing: readonly KubeObject[] = []) {
    this.#taken = new Set(existing.map((each) => keyOf(each, fieldOf(each, "name"))));
  }

  /** Returns whether the object needs a name, which it can get only when all other names are known. */
  defers(given: ManifestObject): boolean {
    const name = fieldOf(given.object, "name");
    const needsName = name === "" && fieldOf(given.object, "generateName") !== "";
    if (needsName) this.#deferred.push(given);
    else this.#taken.add(keyOf(given.object, name));
    return needsName;
  }

  /** Returns the deferred objects, each with a name of its own. */
  named(): ManifestObject[] {
    const lastNumbers = new Map<string, number>();
    return this.#deferred.map(({ object, ...place }) => {
      const prefix = fieldOf(object, "generateName").slice(0, maxPrefixLength);
      let number = (lastNumbers.get(keyOf(object, prefix)) ?? 0) + 1;
      while (this.#taken.has(keyOf(object, prefix + number))) number++;
      lastNumbers.set(keyOf(object, prefix), number);
      this.#taken.add(keyOf(object, prefix + number));
      return { ...place, object: { ...object, metadata: { ...object.metadata, name: prefix + number } } };
    });
  }
}

function fieldOf(object: KubeObject, field: string): string {
  return text(getPath(object, "metadata", field));
}

function keyOf(object: KubeObject, name: string): string {
  return `${object.kind} ${fieldOf(object, "namespace") || "default"}/${name}`;
}
