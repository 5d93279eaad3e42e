import type { KubeObject } from "../../../api/meta.ts";
import { defaultStorageClass } from "../../../api/volume_binding.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { type Assumption, assumption, type AssumptionCode } from "../../objects/assumption.ts";
import { isBuiltIn, ofKind, type PodPart, podPartOf } from "../../objects/objects.ts";
import type { Input } from "../types.ts";

/** The cluster for which manifests are completed. */
export interface CompletionTarget {
  /** Real containers run, so an operator or a Job among the manifests does its work. By default pods are simulated. */
  readonly runsContainers: boolean;
  /** The disks of a stand-in class forget the writes that were not synced. */
  readonly losesPower: boolean;
  /** The names of the scheduler's profiles, besides the default one. */
  readonly schedulerNames: readonly string[];
  /** The pods are those of a dump, so one that waits for another scheduler or for a gate goes on waiting. */
  readonly keepsPodFields: boolean;
  /** The caller stands in for any storage driver itself, so the classes and claims stay as they are written. */
  readonly keepsStorage: boolean;
  /** The kinds of which all the cluster's objects are known, so that a class or a claim that is absent gets no stand-in. */
  readonly listedKinds: ReadonlySet<string>;
  /** The name of one of the cluster's StorageClasses whose volumes every node can use. */
  readonly sharedClassName: string;
}

export interface OwnPod extends PodPart {
  readonly object: KubeObject;
}

/** The objects that are being completed, which may be changed in place, and the assumptions so far. */
export class Draft {
  readonly target: CompletionTarget;
  readonly cluster: readonly KubeObject[];
  readonly #given: Map<KubeObject, ManifestObject>;
  readonly #standIns: ManifestObject[] = [];
  readonly #own = new Map<string, KubeObject>();
  readonly #inCluster = new Map<string, KubeObject>();
  readonly #assumptions: Assumption[];

  constructor({ objects, assumptions }: Input, cluster: readonly KubeObject[], target: Partial<CompletionTarget>) {
    this.target = {
      runsContainers: false,
      losesPower: false,
      schedulerNames: [],
      keepsPodFields: false,
      keepsStorage: false,
      listedKinds: new Set(),
      sharedClassName: defaultStorageClass.metadata?.name ?? "",
      ...target,
    };
    this.cluster = cluster;
    this.#given = new Map(objects.map((each) => [each.object, each]));
    this.#assumptions = [...assumptions];
    for (const { object } of objects) if (isBuiltIn(object)) this.#own.set(keyOfObject(object), object);
    for (const object of cluster) if (isBuiltIn(object)) this.#inCluster.set(keyOfObject(object), object);
  }

  /** The given objects that have not been left out. */
  get objects(): KubeObject[] {
    return [...this.#given.keys()];
  }

  get pods(): OwnPod[] {
    return this.objects.flatMap((object) => {
      const part = podPartOf(object);
      return part === undefined ? [] : [{ ...part, object }];
    });
  }

  ownOfKind<T extends KubeObject>(kind: string): T[] {
    return ofKind<T>(this.objects, kind);
  }

  /** Returns a given object or a stand-in. The cast is safe, because the key holds the kind. */
  own<T extends KubeObject>(kind: string, name: string, namespace = ""): T | undefined {
    return this.#own.get(keyOf(kind, name, namespace)) as T | undefined;
  }

  /** Returns the cluster's object. The cast is safe, because the key holds the kind. */
  inCluster<T extends KubeObject>(kind: string, name: string, namespace = ""): T | undefined {
    return this.#inCluster.get(keyOf(kind, name, namespace)) as T | undefined;
  }

  has(kind: string, name: string, namespace = ""): boolean {
    const key = keyOf(kind, name, namespace);
    return this.#own.has(key) || this.#inCluster.has(key);
  }

  /** Whether an object is absent from the input, and the real cluster may have it all the same. */
  needsStandIn(kind: string, name: string, namespace = ""): boolean {
    return !this.has(kind, name, namespace) && !this.target.listedKinds.has(kind);
  }

  isStandIn(object: KubeObject): boolean {
    return !this.#given.has(object);
  }

  assume(code: AssumptionCode, object: KubeObject, field: string, assumed: string): void {
    this.#assumptions.push(assumption(code, object, field, assumed));
  }

  leaveOut(code: AssumptionCode, object: KubeObject, why: string): void {
    this.#given.delete(object);
    if (isBuiltIn(object)) this.#own.delete(keyOfObject(object));
    this.assume(code, object, "", `It is left out, because ${why}.`);
  }

  rename(object: KubeObject, name: string): void {
    this.#own.delete(keyOfObject(object));
    object.metadata = { ...object.metadata, name };
    this.#own.set(keyOfObject(object), object);
  }

  /** @param user the object that needs the stand-in, whose file and line it gets */
  addStandIn<T extends KubeObject>(object: T, user: KubeObject, assumed: string): T {
    this.#standIns.push({ file: "", ...this.#given.get(user), object });
    this.#own.set(keyOfObject(object), object);
    this.assume("stand-in", object, "", assumed);
    return object;
  }

  finish(): Input {
    return { objects: [...this.#standIns, ...this.#given.values()], assumptions: this.#assumptions };
  }
}

function keyOf(kind: string, name: string, namespace: string): string {
  return `${kind}/${namespace}/${name}`;
}

function keyOfObject({ kind = "", metadata: { name = "", namespace = "" } = {} }: KubeObject): string {
  return keyOf(kind, name, namespace);
}
