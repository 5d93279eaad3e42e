/** Defines the commands and flags of kind 0.33. */
import { failedError } from "../../cluster/system/mod.ts";
import type { Flag } from "../../cluster/model/mod.ts";
import { declaredVersion, ownProgram } from "../../cluster/directory/mod.ts";
import { duration, names, path } from "../flags.ts";
import { print, quietEnvVar } from "../output.ts";
import { defineVerb, type Verb, type VerbGroup } from "../verb.ts";

/** Tools compare this as a semantic version, which ignores the build metadata after the plus sign. */
export const kindVersion = `0.33.0+sauropod.${declaredVersion(ownProgram).split("+")[0]}`;

export function versionLine(): string {
  const architecture = Deno.build.arch === "aarch64" ? "arm64" : "amd64";
  return `kind v${kindVersion} deno${Deno.version.deno} ${Deno.build.os}/${architecture}`;
}

const name = {
  value: "<name>",
  short: "-n",
  help: "cluster name",
  variable: "KIND_CLUSTER_NAME",
  default: "kind",
} as const satisfies Flag;

/** Treats "" as no file, because Makefiles often pass empty variables. */
function optionalPath(text: string): string {
  return text === "" ? "" : path(text);
}

const kubeconfig = {
  value: "<file>",
  help: "kubeconfig to change in the place of $KUBECONFIG or ~/.kube/config",
  parse: optionalPath,
} as const satisfies Flag;
const internal = { help: "use the API's address for pods in the place of the host's" } as const satisfies Flag;
const nodes = {
  value: "<names>",
  help: "comma-separated nodes; they are checked, but all nodes share their images",
  parse: names,
} as const satisfies Flag;

const clusters = () => import("./clusters.ts");

const createCluster = defineVerb({
  name: "cluster",
  summary: "create a cluster, and wait until its nodes are Ready",
  flags: {
    name,
    config: { value: "<file>", help: "kind's configuration file; - for standard input", parse: optionalPath },
    image: { value: "<image>", help: "node image; only its tag is used, as the version of Kubernetes" },
    retain: { help: "keep the cluster on failure, for debugging" },
    wait: { value: "<duration>", help: "how long to wait, if longer than 2m", parse: duration },
    kubeconfig,
  },
  async run({ name, ...flags }, sources) {
    // The name in the configuration file applies only if none was given here.
    const isDefault = !sources.has("name") || name === "";
    await (await import("./create.ts")).create({ ...flags, name: isDefault ? undefined : name });
  },
});

const deleteCluster = defineVerb({
  name: "cluster",
  summary: "delete a cluster that this command has created",
  flags: { name, kubeconfig },
  run: async ({ name, kubeconfig }) => (await clusters()).deleteCluster(name, kubeconfig),
});

const deleteClusters = defineVerb({
  name: "clusters",
  summary: "delete several such clusters",
  takes: { names: { help: "cluster names", optional: true, many: true } },
  flags: { all: { help: "delete all of them", short: "-A" }, kubeconfig },
  async run({ names, all, kubeconfig }) {
    if (!all && names.length === 0) throw failedError("no cluster names provided");
    await (await clusters()).deleteClusters(all ? null : names, kubeconfig);
  },
});

const getVerbs = [
  defineVerb({ name: "clusters", summary: "list the clusters", run: async () => (await clusters()).getClusters() }),
  defineVerb({
    name: "nodes",
    summary: "list a cluster's nodes",
    flags: { name, allClusters: { help: "list the nodes of all clusters", short: "-A" } },
    run: async ({ name, allClusters }) => (await clusters()).getNodes(allClusters ? null : name),
  }),
  defineVerb({
    name: "kubeconfig",
    summary: "print a cluster's kubeconfig",
    flags: { name, internal },
    run: async ({ name, internal }) => (await clusters()).getKubeconfig(name, internal),
  }),
];

const exportVerbs = [
  defineVerb({
    name: "kubeconfig",
    summary: "merge a cluster's context into a kubeconfig, and make it current",
    flags: { name, kubeconfig, internal },
    run: async (flags) => (await clusters()).exportKubeconfig(flags),
  }),
  defineVerb({
    name: "logs",
    summary: "copy the logs of components and pods into a directory",
    takes: { outputDir: { help: "by default a new temporary one", optional: true, parse: path } },
    flags: { name },
    run: async ({ name, outputDir }) => (await clusters()).exportLogsTo(name, outputDir, versionLine()),
  }),
];

const loadVerbs = [
  defineVerb({
    name: "docker-image",
    summary: "load images from Docker, Podman or nerdctl",
    takes: { images: { help: "image names", many: true } },
    flags: { name, nodes },
    run: async ({ images, ...target }) => (await import("./load.ts")).loadFromContainerEngine(images, target),
  }),
  defineVerb({
    name: "image-archive",
    summary: "load images from archives",
    takes: { archives: { help: "files of docker save, or OCI archives", many: true, parse: path } },
    flags: { name, nodes },
    run: async ({ archives, ...target }) => (await import("./load.ts")).loadArchives(archives, target),
  }),
];

export const kindVerbs: readonly (Verb | VerbGroup)[] = [
  { name: "create", summary: "create a cluster", verbs: [createCluster] },
  { name: "delete", summary: "delete clusters", verbs: [deleteCluster, deleteClusters] },
  { name: "get", summary: "print clusters, nodes or a kubeconfig", verbs: getVerbs },
  { name: "export", summary: "write a kubeconfig or logs", verbs: exportVerbs },
  { name: "load", summary: "make images available to pods", verbs: loadVerbs },
  defineVerb({
    name: "version",
    summary: "print the version of kind that this answers as",
    run: async () => print(Deno.env.get(quietEnvVar) === "1" ? kindVersion : versionLine()),
  }),
];
