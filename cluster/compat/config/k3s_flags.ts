/** Reads the flags of k3s in a k3d file. */
import { normalizeToAscii } from "../../../base/values/mod.ts";
import { domainHandler, readSans, readSubnet, unsupportedFieldMessage } from "./cluster_fields.ts";
import { type FileMount, readApiServerFlag, readComponentFlag } from "./component_flags.ts";
import { type DocumentNode, scalarAt } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { readKubeletSetting } from "./kubelet_settings.ts";
import type { NodeDraft } from "./node_fields.ts";

export interface K3sTarget {
  readonly nodes: readonly NodeDraft[];
  readonly mounts: readonly FileMount[];
  /** Collects the packaged components of k3s that are switched off. */
  readonly disabled: Set<string>;
}

const components = {
  "kube-controller-manager-arg": "controller manager",
  "kube-controller-arg": "controller manager",
  "kube-scheduler-arg": "scheduler",
  "kube-proxy-arg": "proxy",
  "etcd-arg": "store",
} as const;

const harmlessFlags: readonly (readonly [RegExp, string])[] = [
  [
    /^(flannel-.*|disable-network-policy|disable-kube-proxy|cluster-dns|egress-selector-mode)$/,
    "the cluster has its own pod network, proxies and DNS",
  ],
  [/^(debug|v|vmodule|log|alsologtostderr)$/, "logs are written to the cluster's directory, at a fixed level"],
  [
    /^(snapshotter|cluster-init|write-kubeconfig-mode|prefer-bundled-bin|etcd-expose-metrics|bind-address|advertise-address|node-ip|node-external-ip|resolv-conf|pause-image)$/,
    "nodes are not containers of k3s",
  ],
];

/** Splits `--name=value`, `--name value` or `name=value`. */
function split(draft: ConfigBuilder, tree: DocumentNode): readonly [string, DocumentNode] {
  const [, name = "", value = ""] = /^-{0,2}([^= ]*)[= ]?(.*)$/s.exec(normalizeToAscii(draft.text(tree))) ?? [];
  return [name, scalarAt(tree, value.replace(/^(["'])(.*)\1$/s, "$2"))];
}

export function readK3sFlag(draft: ConfigBuilder, tree: DocumentNode, { nodes, mounts, disabled }: K3sTarget): void {
  const [name, value] = split(draft, tree);
  const onNodes = (name: string, value: DocumentNode) =>
    nodes.forEach((node) => readKubeletSetting(draft, node, name, value));
  const [, component] = Object.entries(components).find(([flag]) => flag === name) ?? [];
  if (component !== undefined) return readComponentFlag(draft, component, split(draft, value), [mounts]);
  switch (name) {
    case "node-label":
      return onNodes("node-labels", value);
    case "node-taint":
      return onNodes("register-with-taints", value);
    case "kubelet-arg":
      return onNodes(...split(draft, value));
    case "kube-apiserver-arg":
      return readApiServerFlag(draft, ...split(draft, value), [mounts]);
    case "service-node-port-range":
      return readApiServerFlag(draft, name, value, []);
    case "tls-san":
      return readSans(draft, value);
    case "cluster-cidr":
      return readSubnet(draft, "podCidr", value);
    case "service-cidr":
      return readSubnet(draft, "serviceCidr", value);
    case "cluster-domain":
      return domainHandler(draft)(value);
    case "secrets-encryption":
      return draft.say("encryptSecrets", scalarAt(value, draft.text(value) || "true"));
    case "disable-scheduler":
      if (draft.isTrue(scalarAt(value, draft.text(value) || "true"))) draft.set("scheduler", "none", value);
      return;
    case "disable-cloud-controller":
    case "disable-helm-controller":
      return; // These parts of k3s do not exist here anyway.
    case "disable":
    case "no-deploy":
      for (const part of draft.text(value).split(",").map((each) => each.trim())) {
        disabled.add(part);
        if (part === "coredns" || part === "local-storage") {
          draft.note(value, `SAUROPOD_ADDONS=none leaves out what stands for ${part} here`);
        } else if (part === "servicelb") {
          draft.note(value, "a LoadBalancer Service gets an address anyway, unless it has a loadBalancerClass");
        }
      }
      return;
  }
  const [, why] = harmlessFlags.find(([pattern]) => pattern.test(name)) ?? [];
  if (why === undefined) draft.refuse(value, `k3s's flag ${name} ${unsupportedFieldMessage}`);
  else draft.note(value, `${name}: ${why}`);
}
