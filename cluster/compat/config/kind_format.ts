import type { Tree } from "./document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { path } from "../../options/mod.ts";
import { featureGatesHint, type NodeMount, readKubeadmPatches } from "./kubeadm_patches.ts";
import { controlPlaneRole, labelsOf, portMappingOf, readListen } from "./node_fields.ts";
import { type Handler, ignored } from "./reading.ts";
import { refuseRestriction } from "./restrictions.ts";
import type { Taint } from "../../model/mod.ts";

/** kind's configuration: https://kind.sigs.k8s.io/docs/user/configuration, pkg/apis/config/v1alpha4. */
export const kindFormat = { apiVersion: "kind.x-k8s.io/v1alpha4", kind: "Cluster" } as const;

interface KindNode {
  readonly tree: Tree;
  readonly isControlPlane: boolean;
}

const containerdNote = "this machine pulls images itself: docs/images.md says how mirrors are named";

export function readKind(draft: ConfigBuilder, tree: Tree): void {
  let nodes: KindNode[] = [];
  let patches: Tree | null = null;
  draft.fields(tree, {
    apiVersion: ignored,
    kind: ignored,
    name: (each) => draft.say("name", each),
    nodes: (each) =>
      nodes = draft.items(each).map((node) => ({ tree: node, isControlPlane: isControlPlane(draft, node) })),
    networking: (each) => readNetworking(draft, each),
    featureGates: draft.noted(featureGatesHint),
    runtimeConfig(each) {
      if (!refuseRestriction(draft, "runtimeConfig", each)) {
        draft.noted("the APIs that are served are always the same")(each);
      }
    },
    kubeadmConfigPatches: (each) => patches = each,
    kubeadmConfigPatchesJSON6902: draft.refused("there is no kubeadm whose configuration could be patched"),
    containerdConfigPatches: draft.noted(containerdNote),
    containerdConfigPatchesJSON6902: draft.noted(containerdNote),
  });
  if (nodes.length === 0) {
    nodes = [{ tree: { kind: "mapping", entries: new Map(), line: tree.line, path: "nodes" }, isControlPlane: true }];
  }
  const controlPlanes = nodes.filter((node) => node.isControlPlane).length;
  if (controlPlanes % 2 === 0) {
    draft.refuse(
      tree,
      `nodes: ${controlPlanes} control planes: an odd number is needed; an even one tolerates no more failures`,
    );
  }
  draft.set("controlPlanes", controlPlanes, tree);
  // As with kubeadm, control-plane nodes run pods only if there are no workers.
  const isTainted = controlPlanes < nodes.length;
  const first = nodes.findIndex((node) => node.isControlPlane);
  const seen = new Set<Tree>();
  nodes.forEach((node, i) => readNode(draft, node, { number: i + 1, isFirst: i === first, isTainted, patches, seen }));
}

function isControlPlane(draft: ConfigBuilder, node: Tree): boolean {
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
  readonly patches: Tree | null;
  /** The patches that an earlier node has read. */
  readonly seen: Set<Tree>;
}

function readNode(draft: ConfigBuilder, { tree, isControlPlane }: KindNode, position: NodePosition): void {
  let labels: Record<string, string> = {};
  let taints: readonly Taint[] = isControlPlane && position.isTainted
    ? [{ key: controlPlaneRole, effect: "NoSchedule" }]
    : [];
  const mounts: NodeMount[] = [];
  const patches = position.patches === null ? [] : [...draft.items(position.patches)];
  draft.fields(tree, {
    role: ignored,
    image: noteOnce(draft, "image", "the Kubernetes version is fixed by this program"),
    labels: (each) => labels = labelsOf(draft, each),
    containerLabels: draft.noted("nodes are not containers"),
    extraMounts: (each) => draft.items(each).forEach((mount) => mounts.push(readMount(draft, mount))),
    extraPortMappings: (each) =>
      draft.items(each).forEach((item) => portMappingOf(draft, item, "containerPort", `worker-${position.number}`)),
    gpus: draft.refused("pods get no GPUs here"),
    kubeadmConfigPatches: (each) => patches.push(...draft.items(each)),
    kubeadmConfigPatchesJSON6902: draft.refused("there is no kubeadm whose configuration could be patched"),
  });
  for (const patch of patches) {
    const said = readKubeadmPatches(draft, patch, { ...position, mounts });
    labels = { ...labels, ...said.labels };
    taints = said.taints ?? taints;
  }
  for (const mount of mounts) requireSamePath(draft, mount);
  if (isControlPlane) labels = { [controlPlaneRole]: "", ...labels };
  draft.nodes.push({ isHollow: false, labels, taints });
}

/** Returns a handler that adds its note only once, even if several nodes set the field. */
function noteOnce(draft: ConfigBuilder, field: string, why: string): Handler {
  return (tree) => {
    if (!draft.notes.some((note) => note.endsWith(why))) draft.noted(why)({ ...tree, path: field });
  };
}

function readMount(draft: ConfigBuilder, tree: Tree): NodeMount {
  let [hostPath, containerPath, readOnly] = ["", "", false];
  draft.fields(tree, {
    hostPath: (each) => hostPath = draft.value(each, path) ?? "",
    containerPath: (each) => containerPath = draft.text(each),
    readOnly: (each) => readOnly = draft.isTrue(each),
    selinuxRelabel: ignored,
    propagation: ignored,
  });
  return { tree, hostPath, containerPath, readOnly };
}

/** Accepts a node mount only if its host and container paths are equal, because nodes use the host's filesystem. */
export function requireSamePath(
  draft: ConfigBuilder,
  { tree, hostPath, containerPath, readOnly, isRead }: NodeMount,
): void {
  if (isRead === true) return;
  if (readOnly === true) {
    const hint = "remove that, and set readOnly in the pods' volumeMounts";
    return draft.refuse(tree, `a node's mount cannot be readOnly (:ro), so pods could change ${hostPath}: ${hint}`);
  }
  // Disable node isolation, which would hide the host path.
  if (hostPath === containerPath) return draft.set("isolateNodes", false, tree);
  const way = `pods see this machine's own files: name ${hostPath} in their hostPath volumes, and leave this out`;
  draft.refuse(tree, way);
}

function readNetworking(draft: ConfigBuilder, tree: Tree): void {
  const addressesNote = "clusters choose their addresses themselves, so that they never collide";
  draft.fields(tree, {
    ipFamily: draft.only(/^ipv4$/i, draft.refused("clusters speak IPv4 alone")),
    apiServerPort(each) {
      // In kind, 0 and -1 mean any free port.
      if (!["0", "-1"].includes(draft.text(each))) draft.say("port", each);
    },
    apiServerAddress: (each) => readListen(draft, each),
    podSubnet: draft.noted(addressesNote),
    serviceSubnet: draft.noted(addressesNote),
    disableDefaultCNI: draft.noted("pods have a network from the start, and need no plug-in for it"),
    kubeProxyMode: draft.only(
      /^(iptables|nftables|ipvs)$/,
      draft.noted("Services are served by the cluster's own proxies"),
    ),
    dnsSearch: draft.noted("nodes use this machine's resolver"),
  });
}
