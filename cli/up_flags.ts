import { omitUndefined } from "../base/objects.ts";
import { type AddOn, addOns } from "../cluster/model/mod.ts";
import { clusterOptions, parseAddOnNames } from "../cluster/options/mod.ts";
import {
  duration,
  nameFlag,
  names,
  outputFlag,
  path,
  pickStoreFlags,
  storeFlags,
  waitFlag,
  withEnvVariables,
} from "./flags.ts";
import type { UpRequest } from "../cluster/operations/lifecycle/mod.ts";
import type { ParsedInput } from "./verb.ts";

/** The flags of `up` that a configuration file can also set, under the same names. */
export const configurableFlags = withEnvVariables({
  name: nameFlag,
  ...clusterOptions,
  // The following flags differ in name or type from the corresponding request fields.
  addons: {
    value: "<names>",
    help: `comma-separated add-ons to enable besides the defaults: ${addOns.join(", ")}; none disables the defaults`,
    parse: parseAddOnNames,
    defaultText: "storage, and dns with --runtime container",
  },
  proxyMode: {
    value: "<mode>",
    help: "how Service traffic is forwarded: by nftables in the kernel, or by a userspace proxy",
    choices: ["auto", "nft", "userspace"],
    default: "auto",
  },

  store: { value: "<url>", help: "use an external etcd instead of the built-in store: etcd://host:port,host:port" },
  storeCacert: { value: "<file>", help: "CA certificate of the external etcd; enables TLS", parse: path },
  storeCert: { value: "<file>", help: "client certificate for the external etcd", parse: path },
  storeKey: { value: "<file>", help: "private key of the client certificate for the external etcd", parse: path },
  ...storeFlags,

  encryptSecrets: { help: "encrypt Secrets at rest with AES-GCM and a generated key" },
  encryptionProviderConfig: {
    value: "<file>",
    help: "EncryptionConfiguration file for encryption at rest",
    parse: path,
  },
  auditPolicy: {
    value: "<file>",
    help: "audit Policy file; logs go to logs/audit-apiserver-N.log in the cluster's directory",
    parse: path,
  },
  authenticationConfig: {
    value: "<file>",
    help: "AuthenticationConfiguration file: JWT issuers and anonymous access",
    parse: path,
  },
  oidcIssuerUrl: { value: "<url>", help: "URL of the OIDC issuer" },
  oidcClientId: { value: "<id>", help: "OIDC client ID, which tokens must have as their audience" },
  oidcCaFile: { value: "<file>", help: "CA certificate of the OIDC issuer", parse: path },
  oidcUsernameClaim: { value: "<claim>", help: "OIDC claim to use as the user name (default: sub)" },
  oidcUsernamePrefix: {
    value: "<prefix>",
    help: "prefix for OIDC user names; - for none (default: the issuer URL and #)",
  },
  oidcGroupsClaim: { value: "<claim>", help: "OIDC claim to use as the user's groups (default: none)" },
  oidcGroupsPrefix: { value: "<prefix>", help: "prefix for OIDC group names" },
  tokenAuthFile: {
    value: "<file>",
    help: 'static token file for testing, with lines of token,user,uid,"groups"',
    parse: path,
  },
  authenticationTokenWebhookConfigFile: {
    value: "<file>",
    help: "kubeconfig of the webhook that handles TokenReviews",
    parse: path,
  },
  enableAdmissionPlugins: {
    value: "<names>",
    help: "comma-separated admission plug-ins to enable besides the defaults, such as AlwaysPullImages",
    parse: names,
  },
  disableAdmissionPlugins: { value: "<names>", help: "comma-separated admission plug-ins to disable", parse: names },
  eventTtl: { value: "<duration>", help: "how long Events are kept (default: 1h)", parse: duration },

  schedulerConfig: {
    value: "<file>",
    help: "KubeSchedulerConfiguration file with profiles, weights and plug-in arguments",
    parse: path,
  },
  wait: waitFlag,
  output: outputFlag,
  retain: { help: "keep the cluster's files and processes on failure, for debugging" },
});

export type UpFlags = ParsedInput<typeof configurableFlags, Record<never, never>>;

export function addOnRequest(names: readonly (AddOn | "none")[] | undefined): Pick<UpRequest, "addOns" | "moreAddOns"> {
  return { addOns: names?.includes("none") ? [] : undefined, moreAddOns: names?.filter((name) => name !== "none") };
}

export function upRequestFromFlags({ store, ...given }: UpFlags): UpRequest {
  return {
    ...given,
    controlPlanes: given.controlPlanes ?? (given.allInOne ? 1 : 3),
    ...addOnRequest(given.addons),
    proxyMode: given.proxyMode === "auto" ? undefined : given.proxyMode,
    ...(store === undefined
      ? {}
      : { store: { url: store, caFile: given.storeCacert, certFile: given.storeCert, keyFile: given.storeKey } }),
    storeOptions: pickStoreFlags(given),
    apiServer: omitUndefined({
      encryptSecrets: given.encryptSecrets,
      encryptionConfigFile: given.encryptionProviderConfig,
      auditPolicyFile: given.auditPolicy,
      authenticationConfigFile: given.authenticationConfig,
      tokenAuthFile: given.tokenAuthFile,
      tokenWebhookFile: given.authenticationTokenWebhookConfigFile,
      enableAdmissionPlugins: given.enableAdmissionPlugins,
      disableAdmissionPlugins: given.disableAdmissionPlugins,
      eventTtlMs: given.eventTtl,
      oidc: given.oidcIssuerUrl === undefined ? undefined : omitUndefined({
        issuerUrl: given.oidcIssuerUrl,
        clientId: given.oidcClientId ?? "",
        caFile: given.oidcCaFile,
        usernameClaim: given.oidcUsernameClaim,
        usernamePrefix: given.oidcUsernamePrefix,
        groupsClaim: given.oidcGroupsClaim,
        groupsPrefix: given.oidcGroupsPrefix,
      }),
    }),
  };
}
