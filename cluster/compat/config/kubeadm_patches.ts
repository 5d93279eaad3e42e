import { DocumentError, readDocuments, type Tree } from "./document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { labelsOfText, taintOf } from "./node_fields.ts";
import { ignored } from "./reading.ts";
import { refuseRestriction } from "./restrictions.ts";
import type { Taint } from "../../model/mod.ts";

/** A host directory that kind mounts into a node, possibly at a different path. */
export interface NodeMount {
  readonly tree: Tree;
  readonly hostPath: string;
  readonly containerPath: string;
  readonly readOnly?: boolean;
  /** Set once an apiserver file flag has been resolved to a host path through this mount. */
  isRead?: true;
}

interface PatchedNode {
  readonly labels: Readonly<Record<string, string>>;
  /** Null if the patch does not set taints. */
  readonly taints: readonly Taint[] | null;
}

/** Maps kube-apiserver flags to the corresponding flags of `up`. */
const apiServerTexts: Readonly<Record<string, string>> = {
  "enable-admission-plugins": "enableAdmissionPlugins",
  "disable-admission-plugins": "disableAdmissionPlugins",
  "event-ttl": "eventTtl",
  "oidc-issuer-url": "oidcIssuerUrl",
  "oidc-client-id": "oidcClientId",
  "oidc-username-claim": "oidcUsernameClaim",
  "oidc-username-prefix": "oidcUsernamePrefix",
  "oidc-groups-claim": "oidcGroupsClaim",
  "oidc-groups-prefix": "oidcGroupsPrefix",
};
const apiServerFiles: Readonly<Record<string, string>> = {
  "audit-policy-file": "auditPolicy",
  "authentication-config": "authenticationConfig",
  "authentication-token-webhook-config-file": "authenticationTokenWebhookConfigFile",
  "encryption-provider-config": "encryptionProviderConfig",
  "oidc-ca-file": "oidcCaFile",
  "token-auth-file": "tokenAuthFile",
};

export const unsupportedText = "has no counterpart here: remove it to create the cluster";

/**
 * Reads the supported parts of kind's kubeadm patches: node labels, taints and apiserver flags.
 * @param position `isFirst` selects InitConfiguration rather than JoinConfiguration. `seen` holds the patches already
 * read, so that a cluster-level patch is reported only once.
 */
export function readKubeadmPatches(
  draft: ConfigBuilder,
  patch: Tree,
  position: { readonly isFirst: boolean; readonly mounts: readonly NodeMount[]; readonly seen: Set<Tree> },
): PatchedNode {
  let node: PatchedNode = { labels: {}, taints: null };
  for (const document of documentsOf(draft, patch)) {
    const kind = draft.textOf(document, "kind");
    const isOwn = kind === (position.isFirst ? "InitConfiguration" : "JoinConfiguration");
    if (kind === "InitConfiguration" || kind === "JoinConfiguration") {
      if (!isOwn) continue;
      draft.fields(document, {
        apiVersion: ignored,
        kind: ignored,
        nodeRegistration: (each) => node = readRegistration(draft, each),
      }, draft.refused(unsupportedText));
    } else if (kind === "ClusterConfiguration") {
      if (!position.isFirst) continue;
      draft.fields(document, {
        apiVersion: ignored,
        kind: ignored,
        metadata: ignored,
        apiServer: (each) => readApiServer(draft, each, position.mounts),
      }, draft.refused(unsupportedText));
    } else if (["KubeletConfiguration", "KubeProxyConfiguration"].includes(kind)) {
      if (!position.seen.has(patch)) readComponentConfiguration(draft, document, kind);
    } else draft.refuse(document, `"${kind}" is not a kubeadm configuration kind`);
  }
  position.seen.add(patch);
  return node;
}

function readComponentConfiguration(draft: ConfigBuilder, document: Tree, kind: string): void {
  draft.note(document, `a ${kind} is not read`);
  if (document.kind !== "mapping") return;
  for (const [name, value] of document.entries) refuseRestriction(draft, name, value);
}

function documentsOf(draft: ConfigBuilder, patch: Tree): readonly Tree[] {
  if (patch.kind !== "scalar") return [patch];
  try {
    return readDocuments(patch.text, patch);
  } catch (error) {
    if (!(error instanceof DocumentError)) throw error;
    draft.problems.push(`${error.message} (in ${patch.path})`);
    return [];
  }
}

function readRegistration(draft: ConfigBuilder, tree: Tree): PatchedNode {
  let labels: Record<string, string> = {};
  let taints: Taint[] | null = null;
  draft.fields(tree, {
    kubeletExtraArgs(each) {
      for (const [name, value] of argumentsOf(draft, each)) {
        if (name === "node-labels") labels = labelsOfText(draft, value);
        else readKubeletFlag(draft, name, value);
      }
    },
    taints: (each) => taints = draft.items(each).flatMap((taint) => taintOf(draft, taint) ?? []),
  }, draft.noted("nodes are registered by themselves"));
  return { labels, taints };
}

function readApiServer(draft: ConfigBuilder, tree: Tree, mounts: readonly NodeMount[]): void {
  const volumes: NodeMount[] = [];
  const args: (readonly [string, Tree])[] = [];
  draft.fields(tree, {
    extraArgs: (each) => args.push(...argumentsOf(draft, each)),
    extraVolumes: (each) => draft.items(each).forEach((volume) => volumes.push(readVolume(draft, volume))),
    certSANs: draft.noted("the API listens on 127.0.0.1 alone, and is certified for it"),
  }, draft.refused(unsupportedText));
  for (const [name, value] of args) readApiServerFlag(draft, name, value, [volumes, mounts]);
}

export const featureGatesHint = "set the supported feature gates with --feature-gates";
const gates = /^(feature-gates|runtime-config)$/;

export function readKubeletFlag(draft: ConfigBuilder, name: string, value: Tree): void {
  if (refuseRestriction(draft, name, value)) return;
  draft.note(value, gates.test(name) ? featureGatesHint : `kubelets here have no flag ${name}`);
}

/** Translates one kube-apiserver flag. @param layers the mounts that resolve file paths, innermost first */
export function readApiServerFlag(
  draft: ConfigBuilder,
  name: string,
  value: Tree,
  layers: readonly (readonly NodeMount[])[],
): void {
  const [text, file] = [apiServerTexts[name], apiServerFiles[name]];
  if (text !== undefined) draft.say(text, value);
  else if (file !== undefined) setFileFlag(draft, file, value, layers);
  else if (gates.test(name)) {
    if (!refuseRestriction(draft, name, value)) draft.note(value, featureGatesHint);
  } else if (/^(v|audit-log-.*)$/.test(name)) draft.note(value, "logs are written to the cluster's directory");
  else if (name !== "authorization-mode" || draft.text(value) !== "Node,RBAC") {
    draft.refuse(value, `kube-apiserver's flag ${name} ${unsupportedText}`);
  }
}

/**
 * Sets a file flag, mapping its path in the apiserver pod to a host path through the pod's volumes and node's mounts.
 */
function setFileFlag(draft: ConfigBuilder, flag: string, tree: Tree, layers: readonly (readonly NodeMount[])[]): void {
  let path = draft.text(tree);
  for (const mounts of layers) {
    const [directory, hostDirectory] = [
      (each: NodeMount) => trimTrailingSlashes(each.containerPath),
      (each: NodeMount) => trimTrailingSlashes(each.hostPath),
    ];
    const mount = mounts.find((each) => `${path}/`.startsWith(`${directory(each)}/`));
    if (mount === undefined) continue;
    path = hostDirectory(mount) + path.slice(directory(mount).length);
    mount.isRead = true;
  }
  draft.say(flag, { kind: "scalar", text: path, line: tree.line, path: tree.path });
}

function trimTrailingSlashes(directory: string): string {
  return directory.replace(/\/+$/, "");
}

function readVolume(draft: ConfigBuilder, tree: Tree): NodeMount {
  let [hostPath, containerPath] = ["", ""];
  draft.fields(tree, {
    hostPath: (each) => hostPath = draft.text(each),
    mountPath: (each) => containerPath = draft.text(each),
  }, () => {});
  return { tree, hostPath, containerPath };
}

/** Reads kubeadm's extraArgs, which are a mapping in v1beta3 and a list of `{ name, value }` in v1beta4. */
function argumentsOf(draft: ConfigBuilder, tree: Tree): (readonly [string, Tree])[] {
  if (tree.kind === "mapping") return [...tree.entries];
  return draft.items(tree).flatMap((item) => {
    const [name, value] = item.kind === "mapping" ? [item.entries.get("name"), item.entries.get("value")] : [];
    if (name !== undefined && value !== undefined) return [[draft.text(name), value] as const];
    draft.refuse(item, "an argument has a name and a value");
    return [];
  });
}
