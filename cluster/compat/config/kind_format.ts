import { nodePath, path } from "../../options/mod.ts";
import {
  ipv4OnlyMessage,
  noteSystemMount,
  readFeatureGates,
  readKubernetesVersion,
  readRuntimeConfig,
  readSubnet,
  setControlPlanes,
} from "./cluster_fields.ts";
import type { FileMount } from "./component_flags.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { applyPatch, jsonPatchesOf, mergePatchesOf, type Patch } from "./kubeadm_patches.ts";
import { controlPlaneRole, labelsOf, NodeDraft, readListenAddress, readPortMapping } from "./node_fields.ts";
import { ignoreField } from "../../../base/validation/reader.ts";

/** kind's configuration: https://kind.sigs.k8s.io/docs/user/configuration, pkg/apis/config/v1alpha4. */
export const kindFormat = { apiVersion: "kind.x-k8s.io/v1alpha4", kind: "Cluster" } as const;

interface KindNode {
  readonly tree: DocumentNode;
  readonly isControlPlane: boolean;
}

const containerdNote = "this machine pulls images itself: docs/images.md says how mirrors are named";

export function readKindConfig(draft: ConfigBuilder, tree: DocumentNode): void {
  let nodes: KindNode[] = [];
  const patches = new PatchList(draft);
  draft.fields(tree, {
    apiVersion: ignoreField,
    kind: ignoreField,
    name: (each) => draft.say("name", each),
    nodes: (each) =>
      nodes = draft.items(each).map((node) => ({ tree: node, isControlPlane: isControlPlane(draft, node) })),
    networking: (each) => readNetworking(draft, each),
    featureGates: (each) => readFeatureGates(draft, each),
    runtimeConfig: (each) => readRuntimeConfig(draft, each),
    ...patches.handlers,
    containerdConfigPatches: draft.noted(containerdNote),
    containerdConfigPatchesJSON6902: draft.noted(containerdNote),
  });
  if (nodes.length === 0) {
    nodes = [{ tree: { kind: "mapping", entries: new Map(), line: tree.line, path: "nodes" }, isControlPlane: true }];
  }
  const controlPlanes = nodes.filter((node) => node.isControlPlane).length;
  setControlPlanes(draft, { ...tree, path: "nodes" }, controlPlanes);
  // As with kubeadm, control-plane nodes run pods only if there are no workers.
  const isTainted = controlPlanes < nodes.length;
  const first = nodes.findIndex((node) => node.isControlPlane);
  nodes.forEach((node, i) =>
    readNode(draft, node, { number: i + 1, isFirst: i === first, isTainted, patches: patches.all })
  );
}

/** The patches of the cluster or of a node. As in kind, the JSON patches come last. */
class PatchList {
  readonly handlers;
  #merging: readonly Patch[] = [];
  #json: readonly Patch[] = [];

  constructor(draft: ConfigBuilder) {
    this.handlers = {
      kubeadmConfigPatches: (each: DocumentNode) => this.#merging = mergePatchesOf(draft, each),
      kubeadmConfigPatchesJSON6902: (each: DocumentNode) => this.#json = jsonPatchesOf(draft, each),
    };
  }

  get all(): readonly Patch[] {
    return [...this.#merging, ...this.#json];
  }
}

function isControlPlane(draft: ConfigBuilder, node: DocumentNode): boolean {
  const role = node.kind === "mapping" ? node.entries.get("role") : undefined;
  const text = role === undefined ? "" : draft.text(role);
  if (role !== undefined && !["", "control-plane", "worker"].includes(text)) {
    draft.refuse(role, `"${text}" is neither control-plane nor worker`);
  }
  return text !== "worker";
}

interface NodePosition {
  /** The 1-based number in the node's name, worker-NUMBER. */
  readonly number: number;
  /** True for the node on which kubeadm would run `init`. The others would run `join`. */
  readonly isFirst: boolean;
  readonly isTainted: boolean;
  /** The cluster-level kubeadm patches. */
  readonly patches: readonly Patch[];
}

function readNode(draft: ConfigBuilder, { tree, isControlPlane }: KindNode, position: NodePosition): void {
  const node = new NodeDraft();
  if (isControlPlane) node.labels[controlPlaneRole] = "";
  if (isControlPlane && position.isTainted) node.taints.push({ key: controlPlaneRole, effect: "NoSchedule" });
  const mounts: FileMount[] = [];
  const patches = new PatchList(draft);
  draft.fields(tree, {
    role: ignoreField,
    image: (each) => readKubernetesVersion(draft, each),
    labels: (each) => Object.assign(node.labels, labelsOf(draft, each)),
    containerLabels: draft.noted("nodes are not containers"),
    extraMounts: (each) => mounts.push(...draft.items(each).flatMap((mount) => readMount(draft, mount) ?? [])),
    extraPortMappings: (each) => draft.items(each).forEach((item) => readPort(draft, item, position.number)),
    gpus: draft.refused("pods get no GPUs here: remove it to create the cluster"),
    ...patches.handlers,
  });
  const target = { node, isFirst: position.isFirst, mounts };
  for (const patch of position.patches) applyPatch(draft, patch, target);
  for (const patch of patches.all) {
    if (applyPatch(draft, patch, target)) continue;
    const who = position.isFirst ? "the first control plane" : "any node but the first control plane";
    draft.note(patch.fields, `as in kind, ${who} reads no ${patch.kind}`);
  }
  for (const { tree, isRead, ...mount } of mounts) {
    // Skip a mount that only supplied a component's file, which is copied into the cluster's directory.
    if (isRead && mount.nodePath.startsWith("/etc/kubernetes/")) continue;
    node.mount(draft, tree, mount);
    if (!isRead) noteSystemMount(draft, tree, mount);
  }
  draft.nodes.push(node.finish());
}

function readPort(draft: ConfigBuilder, tree: DocumentNode, number: number): void {
  readPortMapping(draft, tree, "containerPort", `worker-${number}`);
  if (draft.textOf(tree, "listenAddress") !== "") return;
  draft.noteOnce(
    tree,
    "ports listen on 127.0.0.1, where kind takes 0.0.0.0: listenAddress: 0.0.0.0 lets other machines in",
  );
}

function readMount(draft: ConfigBuilder, tree: DocumentNode): FileMount | null {
  const mount: { hostPath?: string | undefined; nodePath?: string | undefined; readOnly: boolean } = {
    readOnly: false,
  };
  const problems = draft.problems.length;
  draft.fields(tree, {
    hostPath: (each) => mount.hostPath = draft.value(each, path),
    containerPath: (each) => mount.nodePath = draft.value(each, nodePath),
    readOnly: (each) => mount.readOnly = draft.isTrue(each),
    selinuxRelabel: draft.noted("the host's files keep their labels"),
    propagation: draft.only(
      /^(None|HostToContainer)$/,
      draft.noted("a pod's own mountPropagation decides what reaches the host"),
    ),
  });
  if (mount.hostPath !== undefined && mount.nodePath !== undefined) {
    return { tree, hostPath: mount.hostPath, nodePath: mount.nodePath, readOnly: mount.readOnly };
  }
  if (draft.problems.length === problems) draft.refuse(tree, "a mount has a hostPath and a containerPath");
  return null;
}

function readNetworking(draft: ConfigBuilder, tree: DocumentNode): void {
  draft.fields(tree, {
    ipFamily: draft.only(/^ipv4$/i, draft.refused(ipv4OnlyMessage)),
    apiServerPort(each) {
      // In kind, 0 and -1 mean any free port.
      if (!["0", "-1"].includes(draft.text(each))) draft.say("port", each);
    },
    apiServerAddress: (each) => readListenAddress(draft, each),
    podSubnet: (each) => readSubnet(draft, "podCidr", each),
    serviceSubnet: (each) => readSubnet(draft, "serviceCidr", each),
    disableDefaultCNI: draft.noted("pods have a network from the start, and need no plug-in for it"),
    kubeProxyMode: draft.only(/^iptables$/, draft.noted("Services are served by the cluster's own proxies")),
    dnsSearch: draft.noted("nodes use this machine's resolver"),
  });
}
