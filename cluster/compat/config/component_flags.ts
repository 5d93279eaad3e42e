/** Translates the flags of kube-apiserver, kube-controller-manager, kube-scheduler, kube-proxy and etcd. */
import type { NodeMount } from "../../model/mod.ts";
import { readFeatureGates, readRuntimeConfig, readSubnet, unsupportedFieldMessage } from "./cluster_fields.ts";
import { type DocumentNode, scalarAt } from "../../../base/validation/document.ts";
import type { ConfigBuilder } from "./draft.ts";
import { rejectIfUnenforceable } from "./restrictions.ts";
import { readTimerFlag } from "./timer_flags.ts";

/** A mount of a node, or a volume of a component's pod. */
export interface FileMount extends NodeMount {
  readonly tree: DocumentNode;
  /** Set once a flag's file has been found through this mount. */
  isRead?: true;
}

/** The mounts through which a component sees files, innermost first. */
export type MountLayers = readonly (readonly FileMount[])[];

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

/** These flags affect only logs, addresses or capacity, and never authorization or responses. */
const harmlessFlags: readonly (readonly [RegExp, string])[] = [
  [/^(v|vmodule|logging-format|log-.*|audit-log-.*)$/, "logs are written to the cluster's directory, at a fixed level"],
  [
    /^(bind-address|advertise-address|secure-port|listen-metrics-urls|metrics-?bind-?address)$/i,
    "components have fixed addresses, at which pods reach their metrics (docs/metrics.md)",
  ],
  [
    /^(max-(mutating-)?requests-inflight|(min-)?request-timeout|(default-)?watch-cache.*|profiling|goaway-chance|enable-aggregator-routing|kubelet-preferred-address-types|etcd-compaction-interval|enable-priority-and-fairness)$/,
    "the apiserver is not tuned by this flag",
  ],
];

/** Flag values that match our apiserver's behavior. They come from kubeadm or older guides to projected tokens. */
const usualValues: Readonly<Record<string, RegExp>> = {
  "authorization-mode": /^(Node, ?RBAC|RBAC, ?Node)$/,
  "allow-privileged": /^true$/,
  "enable-bootstrap-token-auth": /^true$/,
  "service-node-port-range": /^30000-32767$/,
  "service-account-signing-key-file": /^\/etc\/kubernetes\/pki\/sa\.key$/,
  "service-account-key-file": /^\/etc\/kubernetes\/pki\/sa\.pub$/,
  "service-account-issuer": /^https:\/\/kubernetes\.default\.svc\.cluster\.local$/,
};

export function readApiServerFlag(draft: ConfigBuilder, name: string, value: DocumentNode, layers: MountLayers): void {
  const of = <T>(table: Readonly<Record<string, T>>) => Object.hasOwn(table, name) ? table[name] : undefined;
  const flag = of(apiServerTexts);
  const file = of(apiServerFiles);
  const text = draft.text(value);
  if (flag !== undefined) return draft.sayMore(flag, value);
  if (file !== undefined) return setFileFlag(draft, file, value, layers);
  if (of(usualValues)?.test(text) || readCommonFlag(draft, name, value)) return;
  if (readTimerFlag(draft, "apiserver", name, value)) return;
  if (name === "runtime-config") return readRuntimeConfig(draft, value);
  if (name === "service-cluster-ip-range") return readSubnet(draft, "serviceCidr", value);
  if (name === "etcd-servers" && /^http:\/\//.test(text)) {
    return draft.say("store", scalarAt(value, `etcd://${text.replaceAll("http://", "")}`));
  }
  if (name === "service-account-issuer" && /^(https:\/\/)?kubernetes\.default\.svc$/.test(text)) {
    return draft.note(value, "the issuer of tokens is https://kubernetes.default.svc.cluster.local");
  }
  if (name === "service-node-port-range") {
    return draft.refuse(
      value,
      "NodePorts are always from 30000 to 32767: remove it, and map the host's port to one of those",
    );
  }
  draft.refuse(value, `kube-apiserver's flag ${name} ${unsupportedFieldMessage}`);
}

/** Reads a flag of a component that enforces no access control, so most unknown flags only produce a note. */
export function readComponentFlag(
  draft: ConfigBuilder,
  component: "controller manager" | "scheduler" | "proxy" | "store",
  [name, value]: readonly [string, DocumentNode],
  layers: MountLayers = [],
): void {
  if (readCommonFlag(draft, name, value) || rejectIfUnenforceable(draft, name, value)) return;
  if (readTimerFlag(draft, component, name, value)) return;
  if (name === "pod-eviction-timeout") {
    return draft.note(
      value,
      "Kubernetes has removed it: the apiserver's default-unreachable-toleration-seconds decides",
    );
  }
  if (component === "scheduler" && name === "config") return setFileFlag(draft, "schedulerConfig", value, layers);
  if (component === "controller manager" && name === "controllers") return draft.sayMore("controllers", value);
  draft.note(value, `the ${component} here has no setting ${name}`);
}

/** @returns whether it is a flag that means the same for all components */
function readCommonFlag(draft: ConfigBuilder, name: string, value: DocumentNode): boolean {
  const [, why] = harmlessFlags.find(([pattern]) => pattern.test(name)) ?? [];
  if (why !== undefined) draft.note(value, why);
  else if (/^feature-?gates$/i.test(name)) readFeatureGates(draft, value);
  else return false;
  return true;
}

/** Sets a file flag, mapping its path in the component's pod to a host path. */
function setFileFlag(draft: ConfigBuilder, flag: string, tree: DocumentNode, layers: MountLayers): void {
  const trimmed = (directory: string) => directory.replace(/\/+$/, "");
  let path = draft.text(tree);
  for (const mounts of layers) {
    const [mount] = mounts.filter(({ nodePath }) => `${path}/`.startsWith(`${trimmed(nodePath)}/`))
      .sort((a, b) => b.nodePath.length - a.nodePath.length);
    if (mount === undefined) continue;
    path = trimmed(mount.hostPath) + path.slice(trimmed(mount.nodePath).length);
    mount.isRead = true;
  }
  draft.say(flag, scalarAt(tree, path));
}
