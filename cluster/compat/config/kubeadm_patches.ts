/** Reads kind's patches of kubeadm's configuration. */
import {
  domainHandler,
  readKubernetesVersion,
  readSans,
  readSubnet,
  unsupportedFieldMessage,
} from "./cluster_fields.ts";
import { type FileMount, readApiServerFlag, readComponentFlag } from "./component_flags.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";
import { DocumentError, readDocuments } from "./document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { readKubeletSetting } from "./kubelet_settings.ts";
import { type NodeDraft, taintOf } from "./node_fields.ts";
import { type FieldHandler, ignoreField } from "../../../base/validation/reader.ts";

export interface Patch {
  readonly kind: string;
  readonly fields: DocumentNode;
}

export interface PatchTarget {
  readonly node: NodeDraft;
  /** True for the node on which kubeadm would run `init`. The others would run `join`. */
  readonly isFirst: boolean;
  readonly mounts: readonly FileMount[];
}

const head = { apiVersion: ignoreField, kind: ignoreField, metadata: ignoreField };

/** Reads the list `kubeadmConfigPatches`. */
export function mergePatchesOf(draft: ConfigBuilder, tree: DocumentNode): Patch[] {
  return draft.items(tree).flatMap((item) => documentsOf(draft, item)).map((fields) => ({
    kind: draft.textOf(fields, "kind"),
    fields,
  }));
}

/** Reads the list `kubeadmConfigPatchesJSON6902`, with each operation as the merge patch that has its effect. */
export function jsonPatchesOf(draft: ConfigBuilder, tree: DocumentNode): Patch[] {
  return draft.items(tree).flatMap((item) => {
    let operations: readonly DocumentNode[] = [];
    draft.fields(item, {
      group: ignoreField,
      version: ignoreField,
      kind: ignoreField,
      name: ignoreField,
      patch: (each) => operations = documentsOf(draft, each).flatMap((document) => draft.items(document)),
    });
    return operations.flatMap((operation) => {
      const value = operation.kind === "mapping" ? operation.entries.get("value") : undefined;
      const names = draft.textOf(operation, "path").split("/").slice(1);
      if (
        value === undefined || !["add", "replace"].includes(draft.textOf(operation, "op")) ||
        names.length > maxPatchDepth
      ) {
        draft.refuse(operation, "only add and replace, with a value, can be read: remove it to create the cluster");
        return [];
      }
      const { line, path } = value;
      const fields = names.reduceRight(
        (inner: DocumentNode, name): DocumentNode =>
          /^(-|\d+)$/.test(name) ? { kind: "listing", items: [inner], line, path } : {
            kind: "mapping",
            entries: new Map([[name.replaceAll("~1", "/").replaceAll("~0", "~"), inner]]),
            line,
            path,
          },
        value,
      );
      return { kind: draft.textOf(item, "kind"), fields };
    });
  });
}

const maxPatchDepth = 16;

/** Applies a patch to a node. @returns false if kubeadm would not read that kind of document on this node */
export function applyPatch(draft: ConfigBuilder, { kind, fields }: Patch, target: PatchTarget): boolean {
  const each = (read: (name: string, value: DocumentNode) => void) => {
    if (fields.kind !== "mapping") return draft.refuse(fields, "must have fields");
    for (const [name, value] of fields.entries) if (!Object.hasOwn(head, name)) read(name, value);
  };
  if (kind === "KubeletConfiguration") each((name, value) => readKubeletSetting(draft, target.node, name, value));
  else if (kind === "KubeProxyConfiguration") each((name, value) => readComponentFlag(draft, "proxy", [name, value]));
  else if (!["InitConfiguration", "JoinConfiguration", "ClusterConfiguration"].includes(kind)) {
    draft.refuse(fields, `"${kind}" is not a kubeadm configuration kind`);
  } else if ((kind === "JoinConfiguration") === target.isFirst) return false;
  else if (kind === "ClusterConfiguration") readCluster(draft, fields, target.mounts);
  else readRegistration(draft, fields, target.node);
  return true;
}

function documentsOf(draft: ConfigBuilder, patch: DocumentNode): readonly DocumentNode[] {
  if (patch.kind !== "scalar") return [patch];
  try {
    return readDocuments(patch.text, patch);
  } catch (error) {
    if (!(error instanceof DocumentError)) throw error;
    draft.problems.push(`${error.message} (in ${patch.path})`);
    return [];
  }
}

function readRegistration(draft: ConfigBuilder, tree: DocumentNode, node: NodeDraft): void {
  const noKubeadm = draft.noted("nodes start without kubeadm");
  draft.fields(tree, {
    ...head,
    nodeRegistration(registration) {
      let flags: (readonly [string, DocumentNode])[] = [];
      draft.fields(registration, {
        kubeletExtraArgs: (each) => flags = argumentsOf(draft, each),
        taints: (each) => node.taints = draft.items(each).flatMap((taint) => taintOf(draft, taint) ?? []),
      }, draft.noted("nodes are registered by themselves"));
      for (const [name, value] of flags) readKubeletSetting(draft, node, name, value);
    },
    skipPhases: noKubeadm,
    timeouts: noKubeadm,
    localAPIEndpoint: noKubeadm,
    bootstrapTokens: noKubeadm,
    discovery: noKubeadm,
    controlPlane: noKubeadm,
  }, draft.refused(unsupportedFieldMessage));
}

function readCluster(draft: ConfigBuilder, tree: DocumentNode, mounts: readonly FileMount[]): void {
  const component =
    (read: (flag: readonly [string, DocumentNode], volumes: readonly FileMount[]) => void, more = {}): FieldHandler =>
    (tree) => {
      const volumes: FileMount[] = [];
      let flags: (readonly [string, DocumentNode])[] = [];
      draft.fields(tree, {
        extraArgs: (each) => flags = argumentsOf(draft, each),
        extraVolumes: (each) => draft.items(each).forEach((volume) => volumes.push(readVolume(draft, volume))),
        ...more,
      }, draft.noted("the component is not a pod of kubeadm's"));
      for (const flag of flags) read(flag, volumes);
      for (const { tree, isRead } of volumes) {
        if (!isRead) draft.note(tree, "the component reads and writes nothing there");
      }
    };
  const noImages = draft.noted("the components are parts of this program, and not images");
  draft.fields(tree, {
    ...head,
    apiServer: component(([name, value], volumes) => readApiServerFlag(draft, name, value, [volumes, mounts]), {
      certSANs: (each: DocumentNode) => readSans(draft, each),
    }),
    controllerManager: component((flag) => readComponentFlag(draft, "controller manager", flag)),
    scheduler: component((flag, volumes) => readComponentFlag(draft, "scheduler", flag, [volumes, mounts])),
    etcd: (each) =>
      draft.fields(each, {
        local: component((flag) => readComponentFlag(draft, "store", flag)),
        external: draft.refused(
          "remove it, and set SAUROPOD_STORE=etcd://HOST:PORT, with SAUROPOD_STORE_CACERT, _CERT and _KEY for TLS",
        ),
      }),
    networking: (each) =>
      draft.fields(each, {
        podSubnet: (subnet) => readSubnet(draft, "podCidr", subnet),
        serviceSubnet: (subnet) => readSubnet(draft, "serviceCidr", subnet),
        dnsDomain: domainHandler(draft),
      }),
    kubernetesVersion: (each) => readKubernetesVersion(draft, each),
    imageRepository: noImages,
    dns: noImages,
    proxy: noImages,
    featureGates: draft.noted("these gates are kubeadm's own, and there is no kubeadm"),
    clusterName: draft.noted("the cluster is named by the file's name field"),
    controlPlaneEndpoint: draft.noted("the kubeconfig says 127.0.0.1"),
  }, draft.refused(unsupportedFieldMessage));
}

function readVolume(draft: ConfigBuilder, tree: DocumentNode): FileMount {
  return { tree, hostPath: draft.textOf(tree, "hostPath"), nodePath: draft.textOf(tree, "mountPath"), readOnly: true };
}

/** Reads kubeadm's extraArgs, which are a mapping in v1beta3 and a list of `{ name, value }` in v1beta4. */
function argumentsOf(draft: ConfigBuilder, tree: DocumentNode): (readonly [string, DocumentNode])[] {
  if (tree.kind === "mapping") return [...tree.entries];
  return draft.items(tree).flatMap((item) => {
    const [name, value] = item.kind === "mapping" ? [item.entries.get("name"), item.entries.get("value")] : [];
    if (name !== undefined && value !== undefined) return [[draft.text(name), value] as const];
    draft.refuse(item, "an argument has a name and a value");
    return [];
  });
}
