/** Decodes, defaults and validates objects with the apiserver's own code, without a cluster. */
import { formatPaths, intersection, union } from "../../api/apply/field_set.ts";
import { type ApplyType, applyTypeOf, compareValues, configProblems, untyped } from "../../api/apply/mod.ts";
import { joinFieldErrors } from "../../api/field_errors.ts";
import { asRecord, clone, getPath } from "../../api/json_value.ts";
import { kindsOf } from "../../api/kinds/gated.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf } from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import { isServed } from "../../api/versions/apis.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import { kindStrategy } from "../../apiserver/registry/kind_strategy.ts";
import { closestSpelling, ValueError } from "../../base/values/mod.ts";

export interface DecodedObject {
  readonly object: KubeObject;
  /** The paths of the fields that this version of Kubernetes does not know. They are not in `object`. */
  readonly unknownFields: readonly string[];
}

type KindRules = ReturnType<typeof kindStrategy>;

/** Returns the path that a codec's warning names. */
export function unknownFieldOf(warning: string): string {
  return /^unknown field "(.*)"$/s.exec(warning)?.[1] ?? warning;
}

const sharedRules = new WeakMap<Features, ApiRules>();

/** Returns the rules of the default version, which are built only once. */
export function defaultRules(): ApiRules {
  return sharedRules.getOrInsertComputed(defaultFeatures, (features) => new ApiRules(features));
}

export class ApiRules {
  readonly features: Features;
  readonly #byKind: ReadonlyMap<string, KindRules>;

  constructor(features: Features) {
    this.features = features;
    const context = () => ({ features, now: 0, allowLoopbackEndpoints: true, ipFamilies: ["IPv4", "IPv6"] });
    this.#byKind = new Map(
      kindsOf(features).filter(({ info }) => isServed(features, info)).map((kind) => [
        `${apiVersionOf(kind.info)} ${kind.info.kind}`,
        kindStrategy(kind, { versions: [kind], context, features }),
      ]),
    );
  }

  serves(object: KubeObject): boolean {
    return this.#rulesOf(object) !== undefined;
  }

  /** Returns undefined for a kind that is not served, such as a custom resource's. */
  isNamespaced(object: KubeObject): boolean | undefined {
    return this.#rulesOf(object)?.info.namespaced;
  }

  /** Returns the served kind that was probably meant, such as `apps/v1 Deployment`. */
  closestKind({ apiVersion, kind }: KubeObject): string | null {
    const names = [...this.#byKind.keys()];
    return names.find((each) => each.endsWith(` ${kind}`)) ?? closestSpelling(`${apiVersion} ${kind}`, names);
  }

  /** Returns a typed copy with its defaults and namespace, or a custom resource as it is. @throws ValueError */
  decode(given: KubeObject): DecodedObject {
    const rules = this.#rulesOf(given);
    if (rules === undefined) return { object: given, unknownFields: [] };
    try {
      const { object, warnings } = rules.codec.decodeValue(given, "Warn");
      const metadata = object.metadata ??= {};
      if (rules.info.namespaced) metadata.namespace ||= "default";
      else delete metadata.namespace;
      rules.setDefaults(object);
      return { object, unknownFields: warnings.map(unknownFieldOf) };
    } catch (cause) {
      if (!(cause instanceof ApiError)) throw cause;
      throw new ValueError(cause.message.replace(/^.*? cannot be handled as a \w+: /, ""));
    }
  }

  /** Checks a decoded object as a request to create it is checked, but for admission. @throws ValueError */
  validate(decoded: KubeObject): void {
    const rules = this.#rulesOf(decoded);
    if (rules === undefined) return;
    const errors = rules.validateCreate(this.#prepared(decoded));
    if (errors.length > 0) throw new ValueError(joinFieldErrors(errors));
  }

  /** Returns the paths of a decoded object that this version drops for a disabled gate, and that the other one keeps. */
  disabledPaths(decoded: KubeObject, other: ApiRules): string[] {
    const own = this.#prepared(decoded);
    const lostFrom = (before: KubeObject) => {
      const { modified, removed } = this.compare(before, own);
      return union(modified, removed);
    };
    const paths = formatPaths(intersection(lostFrom(decoded), lostFrom(other.#prepared(decoded))))
      .map((path) => path.slice(1)).filter((path) => !/^(metadata|status)\b/.test(path));
    // A dropped field is named without its parts.
    const dropped = new Set(paths);
    return paths.filter((path) => !dropped.has(path.replace(/\.[^.\]]*$|\[[^[]*\]$/, "")));
  }

  /** Returns the paths of the lists of a decoded object that only server-side apply refuses, as for a repeated key. */
  unappliablePaths(decoded: KubeObject): string[] {
    const rules = this.#rulesOf(decoded);
    const problems = rules === undefined ? [] : configProblems(decoded, applyTypeOf(rules.info.type, this.features));
    return problems.map((problem) => problem.slice(1, problem.indexOf(": ")));
  }

  /** Returns the fields in which two decoded versions of an object differ, as server-side apply names them. */
  compare(before: KubeObject, after: KubeObject): ReturnType<typeof compareValues> {
    return compareValues(before, after, this.applyTypeOf(after));
  }

  applyTypeOf(object: KubeObject): ApplyType {
    const rules = this.#rulesOf(object);
    return rules === undefined ? untyped : applyTypeOf(rules.info.type, this.features);
  }

  /** Returns a copy of a decoded object as the API validates and stores it. */
  #prepared(decoded: KubeObject): KubeObject {
    const object = clone(decoded);
    object.metadata = { ...object.metadata, uid: "00000000-0000-4000-8000-000000000000" };
    // Admission gives a pod its account before the validation, which requires one for a projected token.
    if (object.kind === "Pod") asRecord(getPath(object, "spec"))["serviceAccountName"] ||= "default";
    this.#rulesOf(decoded)?.prepareForCreate(object);
    return object;
  }

  #rulesOf({ apiVersion, kind }: KubeObject): KindRules | undefined {
    return this.#byKind.get(`${apiVersion} ${kind}`);
  }
}
