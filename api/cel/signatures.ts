/** The functions and operators that Kubernetes 1.36 lets a new expression use. @see apiserver pkg/cel/environment */
import { formatNames } from "./functions/formats.ts";
import { dyn, namedType, type Type } from "./types.ts";
import { type Feature, type Features, featuresOf, kubernetesVersions } from "../versions/mod.ts";

/** One signature of a function. `A` and `B` are type parameters, instantiated separately for each call. */
export interface Overload {
  /** For a method, the receiver comes first. */
  readonly params: readonly Type[];
  readonly result: Type;
}

const orderedTypes = "int|uint|double|bool|duration|timestamp|string|bytes";

/**
 * Each row lists function names and then their overloads. Method names start with `_.`, as in the evaluator. `a|b`
 * expands to one overload per alternative, and `$` stands for the chosen alternative.
 */
const table: readonly (readonly [names: string, ...overloads: string[]])[] = [
  ["!_", "bool -> bool"],
  ["-_", "double|int -> $"],
  ["_?_:_", "bool A A -> A"],
  ["_==_ _!=_", "A A -> bool"],
  [
    "_<_ _<=_ _>_ _>=_",
    `${orderedTypes} $ -> bool`,
    "int uint|double -> bool",
    "uint int|double -> bool",
    "double int|uint -> bool",
  ],
  [
    "_+_",
    "bytes|double|duration|int|string|uint $ -> $",
    "list(A) list(A) -> list(A)",
    "duration timestamp -> timestamp",
    "timestamp duration -> timestamp",
  ],
  ["_-_", "double|duration|int|uint $ -> $", "timestamp duration -> timestamp", "timestamp timestamp -> duration"],
  ["_*_ _/_", "double|int|uint $ -> $"],
  ["_%_", "int|uint $ -> $"],
  ["_[_]", "list(A) int -> A", "map(A,B) A -> B"],
  ["_[?_]", "list(A) int -> optional(A)", "map(A,B) A -> optional(B)"],
  ["_[_] _[?_]", "optional(list(A)) int -> optional(A)", "optional(map(A,B)) A -> optional(B)"],
  ["@in", "A list(A) -> bool", "A map(A,B) -> bool"],
  ["size _.size", "bytes|string -> int", "list(A) -> int", "map(A,B) -> int"],

  ["type", "A -> type(A)"],
  ["dyn", "A -> dyn"],
  ["bool", "bool|string -> bool"],
  ["bytes", "bytes|string -> bytes"],
  ["double", "double|int|string|uint -> double"],
  ["duration", "duration|int|string -> duration"],
  ["int", "int|double|duration|string|timestamp|uint -> int"],
  ["string", `${orderedTypes}|IP|CIDR -> string`],
  ["timestamp", "timestamp|int|string -> timestamp"],
  ["uint", "uint|double|int|string -> uint"],
  ["_.getFullYear _.getMonth _.getDayOfYear _.getDayOfMonth", "timestamp -> int", "timestamp string -> int"],
  ["_.getDate _.getDayOfWeek", "timestamp -> int", "timestamp string -> int"],
  ["_.getHours _.getMinutes _.getSeconds _.getMilliseconds", "timestamp|duration -> int", "timestamp string -> int"],

  ["_.contains _.startsWith _.endsWith _.matches matches", "string string -> bool"],
  ["_.charAt", "string int -> string"],
  ["_.indexOf _.lastIndexOf", "string string -> int", "string string int -> int", "list(A) A -> int"],
  ["_.lowerAscii _.upperAscii _.trim strings.quote jsonpatch.escapeKey", "string -> string"],
  ["_.replace", "string string string -> string", "string string string int -> string"],
  ["_.split _.findAll", "string string -> list(string)", "string string int -> list(string)"],
  ["_.substring", "string int -> string", "string int int -> string"],
  ["_.format", "string list(dyn) -> string"],
  ["_.join", "list(string) -> string", "list(string) string -> string"],
  ["_.find", "string string -> string"],

  ["_.isSorted", `list(${orderedTypes}) -> bool`],
  ["_.min _.max", `list(${orderedTypes}) -> $`],
  ["_.sum", "list(int|uint|double|duration) -> $"],
  ["_.sort", `list(${orderedTypes}) -> list($)`],
  ["_.@sortByAssociatedKeys", `list(A) list(${orderedTypes}) -> list(A)`],
  ["_.reverse _.distinct", "list(A) -> list(A)"],
  ["_.slice", "list(A) int int -> list(A)"],
  ["_.flatten", "list(list(A)) -> list(A)", "list(dyn) int -> list(dyn)"],
  ["lists.range", "int -> list(int)"],
  ["sets.contains sets.equivalent sets.intersects", "list(A) list(A) -> bool"],
  ["cel.@mapInsert", "map(A,B) A B -> map(A,B)", "map(A,B) map(A,B) -> map(A,B)"],

  ["optional.of optional.ofNonZeroValue", "A -> optional(A)"],
  ["optional.none", "-> optional(A)"],
  ["optional.unwrap _.unwrapOpt", "list(optional(A)) -> list(A)"],
  ["_.first _.last", "list(A) -> optional(A)"],
  ["_.hasValue", "optional(A) -> bool"],
  ["_.value", "optional(A) -> A"],
  ["_.or", "optional(A) optional(A) -> optional(A)"],
  ["_.orValue", "optional(A) A -> A"],

  ["isURL isQuantity isIP isCIDR isSemver ip.isCanonical", "string -> bool"],
  ["url", "string -> URL"],
  ["_.getScheme _.getHost _.getHostname _.getPort _.getEscapedPath", "URL -> string"],
  ["_.getQuery", "URL -> map(string,list(string))"],
  ["quantity", "string -> Quantity"],
  ["sign _.asInteger", "Quantity -> int"],
  ["_.isInteger", "Quantity -> bool"],
  ["_.asApproximateFloat", "Quantity -> double"],
  ["_.add _.sub", "Quantity Quantity|int -> Quantity"],
  ["_.isGreaterThan _.isLessThan", "Quantity|Semver $ -> bool"],
  ["_.compareTo", "Quantity|Semver $ -> int"],
  ["semver", "string -> Semver", "string bool -> Semver"],
  ["isSemver", "string bool -> bool"],
  ["_.major _.minor _.patch", "Semver -> int"],
  ["ip", "string -> IP"],
  ["_.family", "IP -> int"],
  ["_.isUnspecified _.isLoopback _.isLinkLocalMulticast _.isLinkLocalUnicast _.isGlobalUnicast", "IP -> bool"],
  ["cidr", "string -> CIDR"],
  ["_.containsIP", "CIDR string|IP -> bool"],
  ["_.containsCIDR", "CIDR string|CIDR -> bool"],
  ["_.ip", "CIDR -> IP"],
  ["_.prefixLength", "CIDR -> int"],
  ["_.masked", "CIDR -> CIDR"],
  [formatNames.map((name) => `format.${name}`).join(" "), "-> NamedFormat"],
  ["format.named", "string -> optional(NamedFormat)"],
  ["_.validate", "NamedFormat string -> optional(list(string))"],

  ["_.path", "Authorizer string -> PathCheck"],
  ["_.group", "Authorizer string -> GroupCheck"],
  ["_.serviceAccount", "Authorizer string string -> Authorizer"],
  ["_.resource", "GroupCheck string -> ResourceCheck"],
  ["_.subresource _.namespace _.name _.fieldSelector _.labelSelector", "ResourceCheck string -> ResourceCheck"],
  ["_.check", "PathCheck|ResourceCheck string -> Decision"],
  ["_.allowed _.errored", "Decision -> bool"],
  ["_.reason _.error", "Decision -> string"],
];

export function libraryType(name: string, ...params: Type[]): Type {
  if (name === "optional") return namedType("optional_type", ...params);
  if (name === "IP" || name === "CIDR") return namedType(`net.${name}`);
  if (/^(Authorizer|\w+Check|Decision)$/.test(name)) return namedType(`kubernetes.authorization.${name}`);
  return namedType(/^[A-Z]./.test(name) ? `kubernetes.${name}` : name, ...params);
}

function parseOverload(text: string): Overload {
  const tokens = text.match(/\w+|[()]/g) ?? [];
  let at = 0;
  function types(): Type[] {
    const found: Type[] = [];
    for (let name = tokens[at++]; name !== undefined && name !== ")"; name = tokens[at++]) {
      const hasParams = tokens[at] === "(";
      if (hasParams) at++;
      found.push(libraryType(name, ...hasParams ? types() : []));
    }
    return found;
  }
  const all = types();
  return { params: all.slice(0, -1), result: all.at(-1) ?? dyn };
}

function expand(text: string): string[] {
  const [choice] = /\w+(?:\|\w+)+/.exec(text) ?? [];
  return choice?.split("|").map((type) => text.replace(choice, type).replaceAll("$", type)) ?? [text];
}

const overloadCache = new Map<string, readonly Overload[]>();
const declared = Map.groupBy(
  table.flatMap(([names, ...texts]) => names.split(" ").map((name) => ({ name, texts }))),
  ({ name }) => name,
);

export function overloadsOf(name: string): readonly Overload[] | undefined {
  const rows = overloadCache.has(name) ? undefined : declared.get(name);
  if (rows !== undefined) {
    overloadCache.set(
      name,
      rows.flatMap(({ texts }) => texts.flatMap(expand).map(parseOverload)),
    );
  }
  return overloadCache.get(name);
}

export function functionNames(): string[] {
  return [...declared.keys()].filter((name) => /^(_\.)?[a-z][\w.]*$/.test(name));
}

/** Maps functions and macros to the change that offers them, which is one release after their library was added. */
const offeredBy: ReadonlyMap<string, Feature> = new Map(
  ([
    ["celHasListExtension", "distinct flatten lists.range reverse slice sort sortBy"],
    ["celHasSemver", "isSemver major minor patch semver"],
  ] as const).flatMap(([change, names]) => names.split(" ").map((name) => [name, change] as const)),
);

/** Returns the features with which upstream compiles a stored expression: it may use the next release's functions. */
export function withStoredFunctions(features: Features): Features {
  const changes = new Set(offeredBy.values());
  if (changes.values().every((change) => features.has(change))) return features;
  const next = featuresOf({ kubernetesVersion: kubernetesVersions[kubernetesVersions.indexOf(features.version) + 1] });
  return { ...features, has: (feature) => (changes.has(feature) ? next : features).has(feature) };
}

/** Returns whether a new expression may use a function or macro. */
export function isAvailable(name: string, features: Features): boolean {
  const change = offeredBy.get(name);
  return change === undefined || features.has(change);
}
