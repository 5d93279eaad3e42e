/** These settings of a whole cluster are common to the files of kind and k3d. */
import { cidrText, clearHostBits, parseCidr } from "../../../base/ip.ts";
import { parseBoolean, ValueError } from "../../../base/values/mod.ts";
import type { NodeMount } from "../../model/mod.ts";
import { checkRanges } from "../../host/network/mod.ts";
import { parseHostNames, versionNamedBy } from "../../options/mod.ts";
import { CliError } from "../../system/mod.ts";
import { type DocumentNode, scalarAt } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { type FieldHandler, isEmptyOrFalse } from "../../../base/validation/reader.ts";
import { rejectIfUnenforceable } from "./restrictions.ts";

export const unsupportedFieldMessage = "has no counterpart here: remove it to create the cluster";

/** Reads a mapping, or a flag's `a=b,c=d`. */
export function entriesOf(
  draft: ConfigBuilder,
  tree: DocumentNode,
  separator = "=",
): (readonly [string, DocumentNode])[] {
  if (tree.kind === "mapping") return [...tree.entries];
  return draft.text(tree).split(",").filter((each) => each.trim() !== "").map((each) => {
    const [name = "", ...value] = each.split(separator);
    return [name.trim(), scalarAt(tree, value.join(separator).trim())];
  });
}

/** Sets the number of control planes, rounding an even count down to odd. All nodes are still created. */
export function setControlPlanes(draft: ConfigBuilder, tree: DocumentNode, count: number): void {
  if (count === 0) return draft.refuse(tree, "a cluster needs a control plane");
  draft.set("controlPlanes", count % 2 === 0 ? count - 1 : count, tree);
  if (count % 2 === 1) return;
  draft.note(
    tree,
    `all ${count} nodes are made, with ${count - 1} of the control planes: an even number tolerates no more failures`,
  );
}

/** Reads feature gates. A gate that is set for any component is set for all of them. */
export function readFeatureGates(draft: ConfigBuilder, tree: DocumentNode): void {
  for (const [name, value] of entriesOf(draft, tree)) {
    const isOn = draft.value(value, parseBoolean) ?? true;
    const gate = isOn ? name : `${name}=false`;
    draft.extend("featureGates", [gate], tree);
    draft.gateLines.set(gate, value.line);
  }
  draft.areGatesOptional = true;
}

/** Reads the version from a node image or a version field. The first one in the file applies to all nodes. */
export function readKubernetesVersion(draft: ConfigBuilder, tree: DocumentNode): void {
  if (isEmptyOrFalse(tree)) return;
  const text = draft.text(tree);
  const before = draft.get("kubernetesVersion");
  const version = versionNamedBy(text);
  if (version === null) draft.noteOnce(tree, `${text} names no version of Kubernetes: --kubernetes-version does`);
  else if (before === undefined) draft.set("kubernetesVersion", version, tree);
  else if (before !== version) draft.noteOnce(tree, `all nodes get the file's first version, ${before}`);
}

export function readRuntimeConfig(draft: ConfigBuilder, tree: DocumentNode): void {
  if (rejectIfUnenforceable(draft, "runtimeConfig", tree)) return;
  draft.noted("an alpha or beta API is served only with its feature gate (docs/versions.md)")(tree);
}

export function readSans(draft: ConfigBuilder, tree: DocumentNode): void {
  for (const item of draft.items(tree)) {
    for (const name of draft.text(item).split(",")) {
      try {
        draft.extend("tlsSan", name.trim() === "" ? [] : parseHostNames(name), tree);
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        draft.note(item, `${error.message}, so the API's certificate lacks it`);
      }
    }
  }
}

/** Reads a subnet. If it is larger than the cluster can use, only its first part is used. */
export function readSubnet(draft: ConfigBuilder, name: "podCidr" | "serviceCidr", tree: DocumentNode): void {
  const text = draft.text(tree);
  if (text === "") return;
  const given = text.split(",").map((each) => parseCidr(each.trim()));
  if (given.includes(undefined)) return draft.refuse(tree, `"${text}" is not a range such as 10.244.0.0/16`);
  const range = given.find((each) => each?.address.width === 32);
  if (range === undefined || given.length > 1) return draft.refuse(tree, ipv4OnlyMessage);
  const taken = cidrText(
    clearHostBits({ ...clearHostBits(range), prefix: Math.max(range.prefix, name === "podCidr" ? 16 : 12) }),
  );
  try {
    checkRanges({ ...draft.ranges, [name]: taken });
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return draft.note(
      tree,
      `the cluster chooses another range than ${text}: ${
        error.message.replace(/^Invalid [^:]*: /, "").replaceAll(/--(pod|service)-cidr/g, "the $1 range")
      }`,
    );
  }
  if (taken !== cidrText(clearHostBits(range))) draft.note(tree, `only ${taken} of it is used`);
  draft.set(name, taken, tree);
  draft.areRangesOptional = true;
}

export const ipv4OnlyMessage = "clusters speak IPv4 alone: remove it to create one without IPv6";

export function domainHandler(draft: ConfigBuilder): FieldHandler {
  return draft.only(
    /^cluster\.local\.?$/,
    draft.refused("the domain is always cluster.local: remove it to create the cluster"),
  );
}

/** Paths that system software uses on kind and k3d nodes but not on ours, each with a note for the user. */
const systemPaths: readonly (readonly [RegExp, string])[] = [
  [
    /^\/(etc\/containerd|etc\/rancher\/k3s\/registries|var\/lib\/kubelet\/config\.json|etc\/ssl\/certs|usr\/(local\/)?share\/ca-certificates)/,
    "pulls use this machine's credentials, mirrors and CAs (docs/images.md)",
  ],
  [
    /^\/(var\/local-path-provisioner|var\/lib\/rancher\/k3s\/storage)(\/|$)/,
    "volumes of the default class are in the cluster's directory",
  ],
  [/^\/(opt|etc)\/cni(\/|$)/, "the node runs no CNI plug-in from there"],
  [
    /^\/(var\/lib\/(containerd|etcd|rancher)|var\/log|var\/lib\/kubelet$)(\/|$)/,
    "the node keeps its images, data and logs in the cluster's directory",
  ],
  [/^\/etc\/(kubernetes|rancher)(\/|$)/, "the node reads no configuration or static pod from there"],
];

/** Notes a mount that is meant for the node's own programs. */
export function noteSystemMount(draft: ConfigBuilder, tree: DocumentNode, { nodePath }: NodeMount): void {
  const [, why] = systemPaths.find(([pattern]) => pattern.test(nodePath)) ?? [];
  if (why !== undefined) draft.noteOnce(tree, `only pods see ${nodePath}: ${why}`);
}
