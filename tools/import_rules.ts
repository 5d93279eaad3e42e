/** Lists the packages, the files that are cores, and the allowed imports. Paths are repo-relative. */
import { violatedClusterRule } from "./cluster_packages.ts";
import { violatedExperimentsRule } from "./experiments_packages.ts";

export interface Edge {
  readonly from: string;
  /** A repo-relative path, or a bare `npm:name`, `node:name`, `jsr:...`, `https://...`. */
  readonly to: string;
  readonly typeOnly?: boolean;
  /** Loaded when that line is reached: `await import(...)`. */
  readonly dynamic?: boolean;
}

export function packageOf(path: string): string {
  const slash = path.indexOf("/");
  return slash < 0 ? path : path.slice(0, slash);
}

/** Tests, and what exists for them: fixtures, and suites that several implementations run. */
export function isTest(path: string): boolean {
  return /_(test|bench)\.tsx?$/.test(path) || /(^|\/)(testing|contract|test_[a-z_]+)(\.ts|\/)/.test(path);
}

/** The scheduler's plugins are included because its core calls them, so they must be equally pure. */
const coreDirectories = [
  "store/raft/",
  "store/mvcc/",
  "store/lease/",
  "store/watch/",
  "api/kinds/",
  "api/rules/",
  "api/table/",
  "scheduler/plugins/",
];

/** Returns whether a file is a core: synchronous code without side effects. Tests are never cores. */
export function isCore(path: string): boolean {
  if (isTest(path)) return false;
  return /(^|\/)core\//.test(path) || coreDirectories.some((directory) => path.startsWith(directory));
}

/** Returns whether a file must not use time, randomness or I/O: the cores and base/, which they depend on. */
export function isPure(path: string): boolean {
  return isCore(path) || (path.startsWith("base/") && !isTest(path));
}

/** Returns whether a file is in the cluster's model, which has no side effects but may import other packages' types. */
export function isClusterModel(path: string): boolean {
  return path.startsWith("cluster/model/") && !isTest(path);
}

/** Returns whether a file is one of the cluster's operations, whose effects go through a `Platform`. */
export function isClusterOperation(path: string): boolean {
  return path.startsWith("cluster/operations/") && !isTest(path);
}

/** Package -> packages it may import besides itself. */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  base: [],
  asm: [],
  platform: ["base"],
  api: ["base"],
  store: ["base", "platform"],
  client: ["base", "platform", "api"],
  apiserver: ["base", "platform", "api", "store"],
  scheduler: ["base", "platform", "api", "client"],
  controllers: ["base", "platform", "api", "client"],
  containers: ["base", "platform"],
  kubelet: ["base", "platform", "api", "client", "containers"],
  proxy: ["base", "platform", "api", "client", "containers"],
  addons: ["base", "platform", "api", "client"],
  federation: ["base", "platform", "api", "client"],
};

const packages = new Set([
  ...Object.keys(mayImport),
  "cluster",
  "cli",
  "mod.ts",
  "tests",
  "bench",
  "experiments",
  "tools",
  "examples",
]);
/** These packages may import anything. None may be imported, except that the CLI and the libraries import `experiments`. */
const unrestrictedPackages = new Set(["tests", "bench", "experiments", "tools"]);

/** These files only start the CLI: the program's released path, and the entry point of its bundled verbs. */
const cliEntries: readonly string[] = ["cluster/main.ts", "cluster/entry/up.ts"];
const cliImporters: readonly string[] = ["cli/", ...cliEntries, "bench/", "tools/", "tests/"];

const abridgedShortcuts = "apiserver/abridged/";
const abridgedImporters: readonly string[] = [abridgedShortcuts, "cluster/sim/abridged/", "tests/"];

/** Where npm packages may be imported, besides tests. Prefixes of paths. */
const npmImporters: readonly string[] = [
  "platform/spdy/",
  "platform/sha256.ts",
  "platform/websocket/connection.ts",
  "platform/browser/",
  "platform/deno/",
  "platform/node/",
  "api/codec/",
  "api/patch/",
  "apiserver/authn/",
  "api/cel/",
  "apiserver/crd/",
  "cluster/",
  "cli/",
  "containers/images/",
  "containers/build/",
  "addons/",
  "tests/",
  "bench/",
  "experiments/",
  "tools/",
];
/** The one file of the store that knows the wire's encoding. */
const storeCodec = { file: "store/wire.ts", npm: "npm:@msgpack/msgpack" };

const nodeImporters: readonly string[] = [
  "kubelet/images/", // These programs run in containers, where there is no platform.
  "platform/",
  "cluster/",
  "cli/",
  "tests/",
  "bench/",
  "experiments/",
  "tools/",
];

function externalViolation({ from, to }: Edge): string | null {
  if (to.startsWith("npm:")) {
    if (isTest(from) || npmImporters.some((prefix) => from.startsWith(prefix))) return null;
    if (from === storeCodec.file && to.startsWith(storeCodec.npm)) return null;
    return `npm packages are imported only by tests, ${storeCodec.file} and ${npmImporters.join(", ")}`;
  }
  if (to.startsWith("node:")) {
    if ((isClusterModel(from) || isClusterOperation(from)) && to !== "node:path" && to !== "node:crypto") {
      return "of the node: modules, the cluster's model and operations import only path and crypto";
    }
    if (isTest(from) || nodeImporters.some((prefix) => from.startsWith(prefix))) return null;
    return "node: modules are imported only by platform, cluster, cli, tools, tests and the built-in images";
  }
  return "only npm packages and node: modules may come from outside the repository";
}

function coreViolation({ from, to }: Edge): string | null {
  const source = packageOf(from);
  const target = packageOf(to);
  if (target === "base" || (target === "api" && source !== "store")) return null;
  // A package's types.ts and limits.ts have no side effects. Each add-on counts as a package.
  const ownPackage = /^addons\/[^/]+/.exec(from)?.[0] ?? source;
  if (target === source && (isCore(to) || to === `${ownPackage}/types.ts` || to === `${ownPackage}/limits.ts`)) {
    return null;
  }
  return source === "store"
    ? "a store core imports only base and pure siblings (other cores, types.ts, limits.ts)"
    : "a core imports only base, api and pure siblings (other cores, types.ts, limits.ts)";
}

function platformViolation({ from, to }: Edge): string | null {
  const test = isTest(from);
  const owner = packageOf(from);
  if (to.startsWith("platform/deno/") && !from.startsWith("platform/deno/")) {
    const allowed = test || owner === "cluster" || owner === "cli" || owner === "mod.ts" ||
      unrestrictedPackages.has(owner);
    if (!allowed) return "platform/deno is imported only by cluster, cli, mod.ts, tools and tests";
  }
  if (to.startsWith("platform/sim/") && !from.startsWith("platform/sim/")) {
    if (!test && !unrestrictedPackages.has(owner)) return "platform/sim is imported only by tests";
  }
  return null;
}

export function violatedImportRule(edge: Edge): string | null {
  const { from, to } = edge;
  if (/^[a-z]+:/.test(to)) return externalViolation(edge);
  const source = packageOf(from);
  const target = packageOf(to);
  if (!packages.has(source)) return `${source} is not a package: add it to tools/import_rules.ts`;
  if (target === "cli" && !isTest(from) && !cliImporters.some((prefix) => from.startsWith(prefix))) {
    return "cli is imported only by cluster/main.ts, bench, tools and tests";
  }
  if (to.startsWith(abridgedShortcuts) && !isTest(from) && !abridgedImporters.some((each) => from.startsWith(each))) {
    return "apiserver/abridged skips validation, so only cluster/sim/abridged and tests import it";
  }
  // Otherwise a live process could reach the simulator's shortcuts in two steps.
  if (from.startsWith("cluster/entry/") && to.startsWith("cluster/sim/") && !isTest(from)) {
    return "an entry point starts a live process, so it does not import cluster/sim";
  }
  if (source === "experiments" && target === source && !isTest(from)) return violatedExperimentsRule(from, to);
  if (unrestrictedPackages.has(source) || cliEntries.includes(from) && target === "cli") return null;
  if (source === "cli" && target === "experiments") return null;
  if (["mod.ts", "cluster/npm/on_node.ts"].includes(from) && to === "experiments/mod.ts") return null;
  if (unrestrictedPackages.has(target)) return `${target} is imported by no one`;
  if (isTest(to) && !isTest(from)) return "test support is imported only by tests";
  if (isCore(from)) return coreViolation(edge);
  if (isClusterModel(from) && edge.typeOnly !== true && !isClusterModel(to) && target !== "base") {
    return "cluster/model is pure: it imports only base, itself and types";
  }
  if (source === "platform") {
    if (target === "base") return null;
    return target === "platform" ? platformViolation(edge) : "platform may import base";
  }
  if (target === "cluster" && ["cluster", "cli"].includes(source) && !isTest(from)) {
    return violatedClusterRule(from, to);
  }
  if (source === target) return null;
  if (["cluster", "cli", "mod.ts", "examples"].includes(source)) return compositionViolation(edge);
  // addons/common has the builders of CRDs and other manifests.
  if (source === "federation" && to.startsWith("addons/common/")) return null;
  if (source === "asm" && target === "base" && isTest(from)) return null;
  if (target === "asm" && from.startsWith("scheduler/hot/")) return null;
  if (!(mayImport[source] ?? []).includes(target)) {
    return `${source} may import ${(mayImport[source] ?? []).join(", ") || "nothing"}`;
  }
  if (target === "store" && to !== "store/mod.ts" && to !== "store/types.ts") {
    return "apiserver imports store/mod.ts and store/types.ts only";
  }
  return target === "platform" ? platformViolation(edge) : null;
}

function compositionViolation({ from, to }: Edge): string | null {
  const source = packageOf(from);
  if (packageOf(to) === "cluster") {
    return source === "cli" || to === "cluster/mod.ts" ? null : `${source} imports each package's mod.ts`;
  }
  if (to === "mod.ts" && source === "examples") return null;
  if (
    to === "platform/files.ts" || to === "platform/runtime.ts" ||
    /^platform\/deno\/(local|in_process)\/mod\.ts$/.test(to)
  ) return null;
  // base and api have no single entry point. A package's types.ts is the typed half of its mod.ts.
  if (
    ["base", "api"].includes(packageOf(to)) || /^[^/]+\/(([^/]+\/)?(mod|portable)|types)\.ts$/.test(to) || isTest(from)
  ) {
    return null;
  }
  return `${source} imports each package's mod.ts`;
}
