import { normalizeToAscii, portNumber } from "../../../base/values/mod.ts";
import { maxControlPlanes, maxWorkers, type Taint } from "../../model/mod.ts";
import { countUpTo, path } from "../../options/mod.ts";
import type { Tree } from "./document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { requireSamePath } from "./kind_format.ts";
import { readApiServerFlag, readKubeletFlag, unsupportedText } from "./kubeadm_patches.ts";
import { controlPlaneRole, labelsOfText, loopback, readListen, taintOf } from "./node_fields.ts";
import { type Handler, ignored } from "./reading.ts";
import { refuseRestriction } from "./restrictions.ts";

/** k3d's configuration: https://k3d.io/stable/usage/configfile, pkg/config/v1alpha5. */
export const k3dFormat = { apiVersion: "k3d.io/v1alpha5", kind: "Simple" } as const;

/** The previous version, which is identical in all fields that are read here. */
export const olderK3dFormat = { ...k3dFormat, apiVersion: "k3d.io/v1alpha4" } as const;

/** k3d picks a random registry port by default. Sauropod uses the conventional one. */
const registryPort = "5000";

/** The settings collected for one node. Servers are numbered before agents. */
interface K3dNode {
  readonly labels: Record<string, string>;
  readonly taints: Taint[];
}

interface K3dNodes {
  readonly servers: readonly K3dNode[];
  readonly agents: readonly K3dNode[];
}

export function readK3d(draft: ConfigBuilder, tree: Tree): void {
  const count = (name: string, otherwise: number, max: number) => {
    const countNode = tree.kind === "mapping" ? tree.entries.get(name) : undefined;
    return countNode === undefined ? otherwise : draft.value(countNode, (text) => countUpTo(max, text)) ?? otherwise;
  };
  const make = (length: number, labels: Record<string, string>) =>
    Array.from({ length }, (): K3dNode => ({ labels: { ...labels }, taints: [] }));
  // k3s servers also run pods, so they are not tainted.
  const nodes = {
    servers: make(count("servers", 1, maxControlPlanes), { [controlPlaneRole]: "true" }),
    agents: make(count("agents", 0, maxWorkers), {}),
  };
  const { length: servers } = nodes.servers;
  if (servers % 2 === 0) {
    draft.refuse(tree, `servers: ${servers}: an odd number is needed; an even one tolerates no more failures`);
  }
  draft.set("controlPlanes", servers, tree);
  draft.fields(tree, {
    apiVersion: ignored,
    kind: ignored,
    servers: ignored,
    agents: ignored,
    metadata: (each) => draft.fields(each, { name: (name) => draft.say("name", name) }),
    kubeAPI: (each) => readApi(draft, each),
    image: draft.noted("the Kubernetes version is fixed by this program"),
    network: draft.noted("there are no containers that would need Docker's networks"),
    subnet: draft.noted("clusters choose their addresses themselves, so that they never collide"),
    token: draft.noted("nodes join by certificates"),
    clusterToken: draft.noted("nodes join by certificates"),
    volumes: (each) => draft.items(each).forEach((volume) => readVolume(draft, volume)),
    manifests: (each) => draft.items(each).forEach((manifest) => readManifest(draft, manifest)),
    ports: (each) => draft.items(each).forEach((port) => readPort(draft, port, nodes)),
    options: (each) => readOptions(draft, each, nodes),
    env: draft.noted("nodes are not containers"),
    registries: (each) => readRegistries(draft, each),
    hostAliases: draft.noted("nodes use this machine's resolver"),
  });
  for (const { labels, taints } of [...nodes.servers, ...nodes.agents]) {
    draft.nodes.push({ isHollow: false, labels, taints });
  }
}

function readApi(draft: ConfigBuilder, tree: Tree): void {
  draft.fields(tree, {
    host: draft.only(/^(127\.0\.0\.1|localhost|0\.0\.0\.0)$/, draft.noted("the kubeconfig says 127.0.0.1")),
    hostIP: (each) => readListen(draft, each),
    hostPort: (each) => draft.say("port", each),
  });
}

function readVolume(draft: ConfigBuilder, tree: Tree): void {
  draft.fields(tree, {
    nodeFilters: ignored,
    volume(each) {
      const [hostPath = "", containerPath = hostPath, options = ""] =
        draft.value(each, path)?.split("@")[0]?.split(":") ?? [];
      const readOnly = [containerPath, ...options.split(",")].some((option) => /^(r?ro|readonly)$/i.test(option));
      requireSamePath(draft, { tree: each, hostPath, containerPath, readOnly });
    },
  });
}

function readManifest(draft: ConfigBuilder, tree: Tree): void {
  let [name, text] = [tree.path, ""];
  draft.fields(tree, { name: (each) => name = draft.text(each), manifest: (each) => text = draft.text(each) });
  if (text !== "") draft.manifests.push({ name, text });
}

/** Reads a port mapping of the form `[ADDRESS:][HOSTPORT:]PORT[/PROTOCOL][@FILTER]`. */
function readPort(draft: ConfigBuilder, tree: Tree, nodes: K3dNodes): void {
  let [filters, port]: [string[], Tree | null] = [[], null];
  draft.fields(tree, {
    port: (each) => port = each,
    nodeFilters: (each) => filters = draft.items(each).map((filter) => draft.text(filter)),
  });
  if (port === null) return draft.refuse(tree, "a port is needed, such as 8080:80");
  const [mapping = "", filter] = draft.text(port).split("@");
  const [ports = "", protocol = "tcp"] = mapping.split("/");
  if (protocol.toLowerCase() !== "tcp") return draft.refuse(port, "only TCP can be forwarded");
  const node = nodeOf([...filters, ...filter === undefined ? [] : [filter]], nodes);
  const parts = ports.split(":");
  const read = (text: string) =>
    draft.value({ kind: "scalar", text, line: tree.line, path: `${tree.path}.port` }, portNumber);
  const nodePort = read(parts.at(-1) ?? "");
  const hostPort = parts.length === 1 ? nodePort : read(parts.at(-2) ?? "");
  const listenAddress = parts.length > 2 ? parts[0] ?? loopback : loopback;
  if (nodePort === undefined || hostPort === undefined) return;
  draft.addPort(tree, { listenAddress, hostPort, nodePort, ...(node === null ? {} : { node }) });
}

/** Returns the single node that the filters select, or null for k3d's load balancer, which covers all nodes. */
function nodeOf(filters: readonly string[], { servers }: K3dNodes): string | null {
  const [, group = "", index] = /^(server|agent)s?:(\d+)(?::direct)?$/.exec(filters[0] ?? "") ?? [];
  if (index === undefined || filters.length > 1) return null;
  return `worker-${Number(index) + 1 + (group === "agent" ? servers.length : 0)}`;
}

/** Returns the nodes that match filters such as `server:0`, `agent:*`, `servers:0,2`, `agent:1-3` or `all`. */
function selectNodes(filters: readonly string[], { servers, agents }: K3dNodes): readonly K3dNode[] {
  if (filters.length === 0 || filters.includes("all")) return [...servers, ...agents];
  return filters.flatMap((filter) => {
    const [, group, subset = "*"] = /^(server|agent)s?(?::([\d,*-]+))?/.exec(filter) ?? [];
    if (group === undefined) return [];
    const all = group === "server" ? servers : agents;
    const [from = "", to = ""] = subset.includes("-") ? subset.split("-") : [];
    if (subset.includes("-")) return all.slice(Number(from), to === "" ? undefined : Number(to) + 1);
    return subset === "*" ? all : subset.split(",").flatMap((index) => all[Number(index)] ?? []);
  });
}

function readOptions(draft: ConfigBuilder, tree: Tree, nodes: K3dNodes): void {
  const kubeconfig = draft.refused(
    "the context is always written and used: set KUBECONFIG to a file of its own for it",
  );
  const unless = (handler: Handler): Handler => (each) => {
    if (draft.text(each) !== "" && !draft.isTrue(each)) handler({ ...each, kind: "scalar", text: "unwanted" });
  };
  const noContainersNote = draft.noted("nodes are not containers");
  draft.fields(tree, {
    k3d: (each) =>
      draft.fields(each, {
        wait: ignored,
        timeout: (value) => draft.say("wait", value),
        disableLoadbalancer: ignored,
        disableImageVolume: ignored,
        disableRollback: (value) => draft.say("retain", value),
        loadbalancer: draft.noted("the balancer has no settings"),
        nodeHookActions: draft.refused("nothing is run on nodes"),
      }),
    k3s: (each) => readK3s(draft, each, nodes),
    kubeconfig: (each) =>
      draft.fields(each, { updateDefaultKubeconfig: unless(kubeconfig), switchCurrentContext: unless(kubeconfig) }),
    runtime: (each) =>
      draft.fields(each, {
        gpuRequest: draft.refused("pods get no GPUs here"),
        serversMemory: (value) => refuseRestriction(draft, "serversMemory", value),
        agentsMemory: (value) => refuseRestriction(draft, "agentsMemory", value),
      }, noContainersNote),
  });
}

function readK3s(draft: ConfigBuilder, tree: Tree, nodes: K3dNodes): void {
  const filtered = (name: string, read: (each: Tree, of: readonly K3dNode[]) => void) => (list: Tree) => {
    for (const item of draft.items(list)) {
      let [filters, value]: [string[], Tree | null] = [[], null];
      draft.fields(item, {
        [name]: (each) => value = each,
        nodeFilters: (each) => filters = draft.items(each).map((filter) => draft.text(filter)),
      });
      if (value !== null) read(value, selectNodes(filters, nodes));
    }
  };
  const label = (each: Tree, of: readonly K3dNode[]) => {
    for (const node of of) Object.assign(node.labels, labelsOfText(draft, each));
  };
  draft.fields(tree, {
    nodeLabels: filtered("label", label),
    extraArgs: filtered("arg", (each, of) => {
      const [, name = "", value = ""] = /^--([\w-]+)(?:[= ](.*))?$/s.exec(normalizeToAscii(draft.text(each))) ?? [];
      const valueNode: Tree = { kind: "scalar", text: value, line: each.line, path: each.path };
      if (name === "node-label") return label(valueNode, of);
      if (name === "node-taint") {
        const taint = taintOf(draft, valueNode);
        return taint === null ? undefined : of.forEach(({ taints }) => taints.push(taint));
      }
      readK3sFlag(draft, name, valueNode);
    }),
  });
}

function readK3sFlag(draft: ConfigBuilder, name: string, value: Tree): void {
  const [, argument = "", rest = ""] = /^([^=]+)=?(.*)$/s.exec(draft.text(value)) ?? [];
  // The k3s components that these flags disable do not exist here anyway.
  if (/^(disable|no-deploy|disable-cloud-controller|disable-helm-controller)$/.test(name)) return;
  if (name === "kubelet-arg") return readKubeletFlag(draft, argument, { ...value, kind: "scalar", text: rest });
  if (name === "kube-apiserver-arg") {
    return readApiServerFlag(draft, argument, { ...value, kind: "scalar", text: rest }, []);
  }
  if (
    /^(tls-san|flannel-backend|disable-network-policy|disable-kube-proxy|(cluster|service)-cidr|cluster-dns)$/.test(
      name,
    )
  ) {
    return draft.note(value, `${name}: the cluster manages its networks and certificates itself`);
  }
  draft.refuse(value, `k3s's flag ${name} ${unsupportedText}`);
}

function readRegistries(draft: ConfigBuilder, tree: Tree): void {
  const mirrors = draft.noted(
    "this machine pulls images itself: docs/images.md says how registries and mirrors are named",
  );
  draft.fields(tree, {
    use: mirrors,
    config: mirrors,
    create(each) {
      let port = registryPort;
      const ownRegistryNote = draft.noted("the registry is the cluster's own, on 127.0.0.1");
      draft.fields(each, {
        name: (name) => draft.note(name, `images are pushed to, and run from, localhost:${port}`),
        host: draft.only(/^(127\.0\.0\.1|localhost|0\.0\.0\.0)$/, ownRegistryNote),
        hostPort(value) {
          if (draft.text(value) !== "random") port = draft.text(value);
        },
        image: ownRegistryNote,
        proxy: ownRegistryNote,
        volumes: ownRegistryNote,
      });
      draft.say("registry", { kind: "scalar", text: port, line: each.line, path: `${each.path}.hostPort` });
    },
  });
}
