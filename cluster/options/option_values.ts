/**
 * The parsed value of each option of `options.ts`, which checks that the two agree. They are written out, because the
 * package's declarations are made file by file, without type inference. Those that the spec stores as they are come
 * from `StoredOptions`.
 */
import type { AddOn, StoredOptions, TimerProfile, WorkerRuntime } from "../model/mod.ts";

type Each<Name extends string, Value> = { readonly [Key in Name]?: Value | undefined };

export type StoreOptionName =
  | "autoCompactionMode"
  | "autoCompactionRetention"
  | "quotaBackendBytes"
  | "corruptCheckTime";

/** Durations are milliseconds. */
type Amount =
  | "controlPlanes"
  | "workers"
  | "maxWorkers"
  | "minWorkers"
  | "hollowNodes"
  | "port"
  | "registry"
  | "traceSampling"
  | "eventTtl";

type List =
  | "featureGates"
  | "enableAdmissionPlugins"
  | "disableAdmissionPlugins";

type Text =
  | StoreOptionName
  | "kubernetesVersion"
  | "cloud"
  | "criSocket"
  | "cniConfDir"
  | "cniBinDir"
  | "podCidr"
  | "serviceCidr"
  | "store"
  | "storeCacert"
  | "storeCert"
  | "storeKey"
  | "schedulerConfig"
  | "encryptionProviderConfig"
  | "auditPolicy"
  | "authenticationConfig"
  | "tokenAuthFile"
  | "authenticationTokenWebhookConfigFile"
  | `oidc${"IssuerUrl" | "ClientId" | "CaFile" | "UsernameClaim" | "UsernamePrefix" | "GroupsClaim" | "GroupsPrefix"}`;

export type OptionValues =
  & { readonly [Name in keyof StoredOptions]?: StoredOptions[Name] | undefined }
  & Each<"encryptSecrets", boolean>
  & Each<Amount, number>
  & Each<List, readonly string[]>
  & Each<Text, string>
  & {
    readonly runtime?: "auto" | WorkerRuntime | undefined;
    readonly timers?: TimerProfile | undefined;
    readonly proxyMode?: "auto" | "nft" | "userspace" | undefined;
    readonly addons?: readonly (AddOn | "none")[] | undefined;
  };
