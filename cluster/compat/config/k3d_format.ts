import { resolve } from "node:path";
import { normalizeToAscii, ValueError } from "../../../base/values/mod.ts";
import { maxControlPlanes, maxWorkers, type PortMapping } from "../../model/mod.ts";
import { mount, parseBoundedCount, parseMemoryBytes, parsePortMappings } from "../../options/mod.ts";
import { noteSystemMount, readKubernetesVersion, readSans, setControlPlanes } from "./cluster_fields.ts";
import type { FileMount } from "./component_flags.ts";
import { type DocumentNode, scalarAt } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { readK3sFlag } from "./k3s_flags.ts";
import { controlPlaneRole, NodeDraft, readLabelsFlag, readListenAddress } from "./node_fields.ts";
import { type FieldHandler, ignoreField } from "../../../base/validation/reader.ts";

/**
 * k3d's configuration: https://k3d.io/stable/usage/configfile, pkg/config. No field has changed its meaning between
 * these versions, so one reader takes the fields of all.
 */
export const k3dFormats = [5, 4, 3, 2].map((version) => ({ apiVersion: `k3d.io/v1alpha${version}`, kind: "Simple" }));

/** k3d picks a random registry port by default. Sauropod uses the conventional one. */
const registryPort = "5000";
/** k3s applies what it finds in this directory. */
const manifestsPath = /^(\/var\/lib\/rancher\/k3s\/server\/manifests|k3s-manifests(-custom)?)(\/|$)/;

/** The settings that have been read so far. Servers are numbered before agents. */
interface K3dCluster {
  readonly servers: readonly NodeDraft[];
  readonly agents: readonly NodeDraft[];
  readonly mounts: (FileMount & { readonly nodes: readonly NodeDraft[] })[];
  readonly disabled: Set<string>;
  /** The mappings are added last, because the flags of k3s decide what they lead to. */
  readonly ports: (readonly [DocumentNode, PortMapping])[];
}

/** @param directory the file's directory, or "" for the working directory */
export function readK3dConfig(draft: ConfigBuilder, tree: DocumentNode, directory: string): void {
  const field = (name: string) => tree.kind === "mapping" ? tree.entries.get(name) : undefined;
  const make = (name: string, otherwise: number, max: number) => {
    const count = field(name);
    const length = (count && draft.value(count, (text) => parseBoundedCount(max, text))) ?? otherwise;
    return Array.from({ length }, () => new NodeDraft());
  };
  const servers = make("servers", 1, maxControlPlanes);
  const agents = make("agents", 0, maxWorkers);
  const cluster: K3dCluster = { servers, agents, mounts: [], disabled: new Set(), ports: [] };
  // k3s servers also run pods, so they are not tainted.
  for (const { labels } of servers) labels[controlPlaneRole] = "true";
  setControlPlanes(draft, field("servers") ?? tree, servers.length);
  // The volumes come first, because flags name files in them.
  const volumes = field("volumes");
  if (volumes !== undefined) {
    withFilters(draft, "volume", (each, filters) => readVolume(draft, each, filters, cluster))(volumes);
  }
  const noContainers = draft.noted("nodes are not containers");
  draft.fields(tree, {
    apiVersion: ignoreField,
    kind: ignoreField,
    servers: ignoreField,
    agents: ignoreField,
    volumes: ignoreField,
    name: (each) => draft.say("name", each),
    metadata: (each) => draft.fields(each, { name: (name) => draft.say("name", name) }),
    kubeAPI: (each) => readApi(draft, each),
    image: (each) => readKubernetesVersion(draft, each),
    network: draft.noted("there are no containers that would need Docker's networks"),
    subnet: draft.noted("this is the range of Docker's network, and nodes here have addresses of the pods' range"),
    token: draft.noted("nodes join by certificates"),
    clusterToken: draft.noted("nodes join by certificates"),
    files: (each) => draft.items(each).forEach((file) => readFile(draft, file, directory)),
    manifests: (each) => draft.items(each).forEach((manifest) => readManifest(draft, manifest)),
    ports: withFilters(draft, "port", (each, filters) => readPort(draft, each, filters, cluster)),
    options: (each) => readOptions(draft, each, cluster),
    env: noContainers,
    labels: noContainers,
    registries: (each) => readRegistries(draft, each),
    hostAliases: draft.noted("nodes use this machine's resolver: hosts in the ConfigMap coredns gives pods more names"),
  });
  for (const { tree, isRead, nodes, ...mount } of cluster.mounts) {
    for (const node of nodes) node.mount(draft, tree, mount);
    if (!isRead) noteSystemMount(draft, tree, mount);
  }
  addPorts(draft, cluster);
  draft.nodes.push(...[...servers, ...agents].map((node) => node.finish()));
}

/** In k3s, ServiceLB opens the ports of LoadBalancer Services on the nodes, among them Traefik's 80 and 443. */
function addPorts(draft: ConfigBuilder, { ports, disabled }: K3dCluster): void {
  const hasServiceLb = !disabled.has("servicelb");
  for (const [tree, mapping] of ports) draft.addPort(tree, { ...mapping, ...hasServiceLb && { loadBalancer: true } });
  const [webPort] = ports.find(([, { nodePort }]) => nodePort === 80 || nodePort === 443) ?? [];
  if (webPort === undefined || !hasServiceLb || disabled.has("traefik")) return;
  draft.note(webPort, "there is no Traefik: after sauropod addons enable ingress, this port leads to your Ingresses");
}

/** Returns the handler of a list of values with node filters. A value may also end in `@FILTER;FILTER`. */
function withFilters(
  draft: ConfigBuilder,
  name: string,
  read: (value: DocumentNode, filters: readonly DocumentNode[]) => void,
): FieldHandler {
  return (list) => {
    for (const item of draft.items(list)) {
      let filters: readonly DocumentNode[] = [];
      let value: DocumentNode = scalarAt(item, "");
      draft.fields(item, { [name]: (each) => value = each, nodeFilters: (each) => filters = draft.items(each) });
      const [, text = "", inline = ""] =
        /^(.*?)(?:@((?:server|agent|loadbalancer|all)[^@/]*))?$/s.exec(draft.text(value)) ?? [];
      if (text === "") draft.refuse(item, `needs ${name}`);
      else {read(scalarAt(value, text), [
          ...filters,
          ...inline.split(";").filter(Boolean).map((each) => scalarAt(value, each)),
        ]);}
    }
  };
}

/**
 * Returns the nodes that match filters such as `server:0`, `agent:*`, `servers:0,2`, `agent:1-3`, `all` or, in v1alpha2,
 * `agent[0]`. k3d's load balancer is not a node.
 */
function selectNodes(
  draft: ConfigBuilder,
  filters: readonly DocumentNode[],
  { servers, agents }: K3dCluster,
): NodeDraft[] {
  if (filters.length === 0) return [...servers, ...agents];
  const selected = filters.flatMap((filter) => {
    const text = draft.text(filter).replace(/\[(.*)\]/, (_, subset: string) => `:${subset.replace(":", "-")}`);
    const [, group, subset = "*"] = /^(server|agent|loadbalancer|all)s?(?::([\d,*-]+))?(?::[a-z]+)?$/.exec(text) ?? [];
    if (group === undefined) draft.refuse(filter, `"${text}" is not a node filter such as server:0, agent:* or all`);
    if (group === "all") return [...servers, ...agents];
    if (group !== "server" && group !== "agent") return [];
    const all = group === "server" ? servers : agents;
    if (subset === "*") return all;
    const [from = "", to] = subset.split("-");
    const found = to === undefined
      ? subset.split(",").flatMap((index) => all[Number(index)] ?? [])
      : all.slice(Number(from), to === "" ? undefined : Number(to) + 1);
    if (found.length === 0) draft.note(filter, `no node matches ${text}`);
    return found;
  });
  return [...new Set(selected)];
}

function readApi(draft: ConfigBuilder, tree: DocumentNode): void {
  draft.fields(tree, {
    host: draft.only(/^(127\.0\.0\.1|localhost|0\.0\.0\.0)$/, (each) => {
      readSans(draft, each);
      draft.note(each, "the API's certificate has that name, but the kubeconfig says 127.0.0.1");
    }),
    hostIP: (each) => readListenAddress(draft, each),
    hostPort: draft.only(/^(0|random)$/, (each) => draft.say("port", each)),
  });
}

function readVolume(
  draft: ConfigBuilder,
  tree: DocumentNode,
  filters: readonly DocumentNode[],
  cluster: K3dCluster,
): void {
  // k3d has short names for some directories of k3s.
  const text = draft.text(tree).replace(/:k3s-manifests(-custom)?\b/, ":/var/lib/rancher/k3s/server/manifests")
    .replace(/:k3s-storage\b/, ":/var/lib/rancher/k3s/storage");
  if (/^\w[\w.-]+:/.test(text)) {
    return draft.refuse(tree, "Docker's named volumes do not exist here: mount a directory, such as ./data");
  }
  const found = draft.value(scalarAt(tree, text), mount);
  if (found === undefined) return;
  const [, unset] = /\$\{?(\w+)/.exec(found.hostPath) ?? [];
  if (unset !== undefined && text.includes(unset)) return draft.refuse(tree, `the variable ${unset} is not set`);
  if (manifestsPath.test(found.nodePath)) return void draft.manifests.push({ path: found.hostPath });
  const nodes = selectNodes(draft, filters, cluster);
  if (nodes.length === 0) draft.note(tree, "no node has this volume");
  cluster.mounts.push({ ...found, tree, nodes });
}

function readFile(draft: ConfigBuilder, tree: DocumentNode, directory: string): void {
  draft.fields(tree, {
    source: ignoreField,
    destination: ignoreField,
    description: ignoreField,
    nodeFilters: draft.noted("a manifest is applied once, to the whole cluster"),
  });
  const source = tree.kind === "mapping" ? tree.entries.get("source") : undefined;
  const destination = draft.textOf(tree, "destination");
  if (source?.kind !== "scalar") return draft.refuse(tree, "needs source");
  if (!manifestsPath.test(destination)) {
    return draft.refuse(tree, `only manifests are taken from files: for ${destination}, mount a file with volumes`);
  }
  // As in k3d, a source of one line is a path, relative to the configuration file.
  if (source.text.trim().includes("\n")) addManifest(draft, tree, destination, source.text);
  else draft.manifests.push({ path: resolve(directory, source.text.trim()) });
}

function readManifest(draft: ConfigBuilder, tree: DocumentNode): void {
  let name = tree.path;
  let text = "";
  draft.fields(tree, { name: (each) => name = draft.text(each), manifest: (each) => text = draft.text(each) });
  if (text !== "") addManifest(draft, tree, name, text);
}

function addManifest(draft: ConfigBuilder, tree: DocumentNode, name: string, text: string): void {
  if (!/apiVersion"?:\s*["']?helm\.cattle\.io\//.test(text)) return void draft.manifests.push({ name, text });
  draft.note(tree, `${name} is not applied, because it is for the Helm controller of k3s: install its chart with helm`);
}

/** Reads a port mapping. It targets any node if its filter matches several nodes or k3d's load balancer. */
function readPort(
  draft: ConfigBuilder,
  tree: DocumentNode,
  filters: readonly DocumentNode[],
  cluster: K3dCluster,
): void {
  const all = [...cluster.servers, ...cluster.agents];
  const [only, ...others] = filters.length === 0 ? [] : selectNodes(draft, filters, cluster);
  const isBalanced = only === undefined || others.length > 0 ||
    filters.some((each) => draft.text(each).startsWith("loadbalancer"));
  for (const mapping of draft.value(tree, parsePortMappings) ?? []) {
    cluster.ports.push([tree, { ...mapping, ...!isBalanced && { node: `worker-${all.indexOf(only) + 1}` } }]);
  }
  if (/^[^:]+:.*:/.test(draft.text(tree))) return;
  draft.noteOnce(tree, "ports listen on 127.0.0.1, where k3d takes 0.0.0.0: 0.0.0.0:8080:80 lets other machines in");
}

function readOptions(draft: ConfigBuilder, tree: DocumentNode, cluster: K3dCluster): void {
  const unchangedKubeconfig: FieldHandler = (each) => {
    if (draft.text(each) === "" || draft.isTrue(each)) return;
    draft.refuse(
      each,
      "the context is always written and used: remove this, and set KUBECONFIG to a file of its own for it",
    );
  };
  const memoryOf = (nodes: readonly NodeDraft[]): FieldHandler => (each) => {
    const bytes = draft.value(each, dockerMemory);
    for (const node of nodes) node.set("memoryBytes", bytes);
  };
  draft.fields(tree, {
    k3d: (each) =>
      draft.fields(each, {
        wait(value) {
          if (draft.text(value) !== "" && !draft.isTrue(value)) draft.note(value, "up always waits for the nodes");
        },
        timeout: draft.only(/^0s?$/, (value) => draft.say("wait", value)),
        disableLoadbalancer: draft.noted("the API and the mapped ports always go through the balancer"),
        disableImageVolume: draft.noted("all nodes share this machine's images, without a volume"),
        disableHostIPInjection: draft.noted("host.k3d.internal always resolves"),
        disableRollback: (value) => draft.say("retain", value),
        loadbalancer: draft.noted("the balancer has no settings"),
        nodeHookActions: draft.refused("nothing is run on nodes: remove it to create the cluster"),
      }),
    k3s: (each) => readK3s(draft, each, cluster),
    kubeconfig: (each) =>
      draft.fields(each, { updateDefaultKubeconfig: unchangedKubeconfig, switchCurrentContext: unchangedKubeconfig }),
    runtime: (each) =>
      draft.fields(each, {
        gpuRequest: draft.refused("pods get no GPUs here: remove it to create the cluster"),
        serversMemory: memoryOf(cluster.servers),
        agentsMemory: memoryOf(cluster.agents),
      }, draft.noted("nodes are not containers")),
  });
}

/** Parses a size as Docker does, for which `1g`, `1GB` and `1Gi` are all powers of 1024. */
function dockerMemory(text: string): number {
  const [, number, prefix = ""] = /^([\d.,]+) ?([kmgtp])?i?b?$/i.exec(normalizeToAscii(text)) ?? [];
  if (number === undefined) throw new ValueError("Not a size such as 512m or 2g.");
  return parseMemoryBytes(prefix === "" ? number : `${number}${prefix.toUpperCase()}i`);
}

function readK3s(draft: ConfigBuilder, tree: DocumentNode, cluster: K3dCluster): void {
  const flagsOf = (nodes: readonly NodeDraft[]): FieldHandler => (list) => {
    const items = draft.items(list);
    for (const [i, item] of items.entries()) {
      // A flag's value may be the next item.
      const [text, next = "-"] = [item, ...items.slice(i + 1, i + 2)].map((each) => draft.text(each));
      if (i > 0 && !text?.startsWith("-")) continue;
      readK3sFlag(draft, scalarAt(item, next.startsWith("-") ? text ?? "" : `${text}=${next}`), { ...cluster, nodes });
    }
  };
  draft.fields(tree, {
    nodeLabels: withFilters(draft, "label", (each, filters) => {
      for (const { labels } of selectNodes(draft, filters, cluster)) Object.assign(labels, readLabelsFlag(draft, each));
    }),
    extraArgs: withFilters(
      draft,
      "arg",
      (each, filters) => readK3sFlag(draft, each, { ...cluster, nodes: selectNodes(draft, filters, cluster) }),
    ),
    extraServerArgs: flagsOf(cluster.servers),
    extraAgentArgs: flagsOf(cluster.agents),
  });
}

function readRegistries(draft: ConfigBuilder, tree: DocumentNode): void {
  const mirrors = draft.noted(
    "this machine pulls images itself: docs/images.md says how registries and mirrors are named",
  );
  draft.fields(tree, {
    use: mirrors,
    config: mirrors,
    create(each) {
      // Up to v1alpha2, `create` is a boolean.
      if (each.kind === "scalar" && !draft.isTrue(each)) return;
      const given = draft.textOf(each, "hostPort");
      const port = ["", "random"].includes(given) ? registryPort : given;
      const ownRegistryNote = draft.noted("the registry is the cluster's own, on 127.0.0.1");
      if (each.kind !== "scalar") {
        draft.fields(each, {
          name: draft.noted("the registry is named localhost"),
          host: draft.only(/^(127\.0\.0\.1|localhost)$/, ownRegistryNote),
          hostPort: ignoreField,
          image: ownRegistryNote,
          proxy: ownRegistryNote,
          volumes: ownRegistryNote,
          enforcePortMatch: draft.noted("the registry has one port, for this machine and for the nodes"),
        });
      }
      draft.note(each, `images are pushed to, and run from, localhost:${port}`);
      draft.say("registry", { ...scalarAt(each, port), path: `${each.path}.hostPort` });
    },
  });
}
