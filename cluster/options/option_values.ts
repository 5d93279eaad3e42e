/**
 * The parsed value of each option of `options.ts`, which checks that the two agree. They are written out, because the
 * package's declarations are made file by file, without type inference.
 */
import type { AddOn, TimerProfile, WorkerRuntime } from "../model/mod.ts";

type Each<Name extends string, Value> = { readonly [Key in Name]?: Value | undefined };

export type StoreOptionName =
  | "autoCompactionMode"
  | "autoCompactionRetention"
  | "quotaBackendBytes"
  | "corruptCheckTime";

type Switch = "allInOne" | "allocateNodeCidrs" | "isolateNodes" | "leaseCheckpoints" | "encryptSecrets";

/** Sizes are bytes, CPUs are millicores, and durations are milliseconds. */
type Amount =
  | "controlPlanes"
  | "workers"
  | "maxWorkers"
  | "minWorkers"
  | "zones"
  | "hollowNodes"
  | "nodeCpus"
  | "nodeMemory"
  | "nodePods"
  | "port"
  | "registry"
  | "traceSampling"
  | "eventTtl";

type List =
  | "timerOverrides"
  | "nodeResources"
  | "tlsSan"
  | "controllers"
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
  | "listen"
  | "virtualIp"
  | "evictionHard"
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
  & Each<Switch, boolean>
  & Each<Amount, number>
  & Each<List, readonly string[]>
  & Each<Text, string>
  & {
    readonly runtime?: "auto" | WorkerRuntime | undefined;
    readonly timers?: TimerProfile | undefined;
    readonly proxyMode?: "auto" | "nft" | "userspace" | undefined;
    readonly scheduler?: "built-in" | "none" | undefined;
    readonly addons?: readonly (AddOn | "none")[] | undefined;
  };
