import { featureGates } from "../../api/feature_gates.ts";
import {
  duration,
  fileFlag,
  nameFlag,
  names,
  outputFlag,
  path,
  port as portNumber,
  said,
  storeFlags,
  storeRequest,
  waitFlag,
  wholeNumber,
  withVariables,
} from "../flags.ts";
import { unwrapped } from "../../base/values/mod.ts";
import { maxControlPlanes, maxHollowNodes, maxWorkers } from "../../cluster/model/addresses.ts";
import type { UpRequest } from "../../cluster/lifecycle/provision.ts";
import { addOns } from "../../cluster/model/spec.ts";
import { addOnNames, gateNames } from "../../cluster/value_types.ts";
import { type Given, verb } from "../verb.ts";
import { workerRuntimes } from "../../cluster/model/runtimes.ts";

/** Every flag that a configuration may say too, by the same name. */
export const configurable = withVariables({
  name: nameFlag,
  controlPlanes: {
    value: "<n>",
    help: "number of control planes (odd), each with a store member, apiserver, controller manager and scheduler",
    parse: wholeNumber,
    max: maxControlPlanes,
    defaultText: "3; with --all-in-one 1",
  },
  allInOne: { help: "run all components in one process, which uses less memory" },
  workers: {
    value: "<n>",
    help: "number of worker nodes, each with a kubelet and a proxy",
    parse: wholeNumber,
    max: maxWorkers,
    default: 3,
  },
  maxWorkers: {
    value: "<n>",
    help: "autoscale up to this many workers: add them for Pending pods, remove idle ones",
    parse: wholeNumber,
    max: maxWorkers,
  },
  minWorkers: {
    value: "<n>",
    help: "minimum number of workers when autoscaling with --max-workers",
    parse: wholeNumber,
    max: maxWorkers,
    defaultText: "1",
  },
  cloud: {
    value: "<name>",
    help: "simulate a cloud provider of this name: nodes get provider IDs and three zones",
    parse: unwrapped,
  },
  allocateNodeCidrs: { help: "allocate a podCIDR to Nodes that you create yourself" },
  runtime: {
    value: "<runtime>",
    help: "container runtime of the workers",
    choices: ["auto", ...workerRuntimes],
    default: "auto",
  },
  criSocket: {
    value: "<path>",
    help: "socket of containerd or CRI-O, for --runtime cri (default: the standard paths)",
    parse: path,
  },
  cniConfDir: {
    value: "<directory>",
    help: "connect pods with CNI plug-ins, configured by the first file in this directory, e.g. /etc/cni/net.d",
    parse: path,
  },
  cniBinDir: {
    value: "<directory>",
    help: "directory of the CNI plug-in binaries (default: the standard paths)",
    parse: path,
  },
  addons: {
    value: "<names>",
    help: `comma-separated add-ons to enable besides the defaults: ${addOns.join(", ")}; none disables the defaults`,
    parse: addOnNames,
    defaultText: "storage, and dns with --runtime container",
  },
  podCidr: {
    value: "<range>",
    help: "/16 range for node and pod IPs, such as 10.244.0.0/16 (default: one that this machine does not route)",
    parse: unwrapped,
  },
  serviceCidr: {
    value: "<range>",
    help: "range for Service IPs, such as 10.96.0.0/16 (default: the last /20 of the pod range)",
    parse: unwrapped,
  },
  proxyMode: {
    value: "<mode>",
    help: "how Service traffic is forwarded: by nftables in the kernel, or by a userspace proxy",
    choices: ["auto", "nft", "userspace"],
    default: "auto",
  },
  isolateNodes: { help: "give each worker its own network namespace for hostNetwork, and its own root for hostPath" },
  hollowNodes: {
    value: "<n>",
    help: "number of simulated (hollow) nodes",
    parse: wholeNumber,
    max: maxHollowNodes,
    default: 0,
  },
  timers: {
    value: "<profile>",
    help: "timer profile for elections, heartbeats and evictions (docs/timers.md)",
    choices: ["fast", "upstream"],
    default: "fast",
  },
  port: { value: "<port>", help: "port of the API on 127.0.0.1 (default: a free port)", parse: portNumber },
  listen: {
    value: "<address>",
    help: "also serve the API on this address of the host, so that other machines can join",
    parse: unwrapped,
  },
  registry: {
    value: "<port>",
    help: "run an image registry on this port; pods can run what you push to localhost:<port>",
    parse: portNumber,
  },

  store: { value: "<url>", help: "use an external etcd instead of the built-in store: etcd://host:port,host:port" },
  storeCacert: { value: "<file>", help: "CA certificate of the external etcd; enables TLS", parse: path },
  storeCert: { value: "<file>", help: "client certificate for the external etcd", parse: path },
  storeKey: { value: "<file>", help: "private key of the client certificate for the external etcd", parse: path },
  leaseCheckpoints: { help: "preserve the remaining TTL of the store's long leases across leader changes" },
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
    help: "comma-separated admission plug-ins to enable besides the defaults: DenyServiceExternalIPs",
    parse: names,
  },
  disableAdmissionPlugins: { value: "<names>", help: "comma-separated admission plug-ins to disable", parse: names },
  eventTtl: { value: "<duration>", help: "how long Events are kept (default: 1h)", parse: duration },

  featureGates: {
    value: "<names>",
    help: `comma-separated feature gates to enable: ${featureGates.join(", ")}`,
    parse: gateNames,
  },
  schedulerConfig: {
    value: "<file>",
    help: "KubeSchedulerConfiguration file with profiles, weights and plug-in arguments",
    parse: path,
  },
  traceSampling: {
    value: "<n>",
    help: "requests per million to trace; spans go to logs/traces-COMPONENT.jsonl (OTLP)",
    parse: wholeNumber,
    max: 1_000_000,
  },
  evictionHard: {
    value: "<thresholds>",
    help: "hard eviction thresholds, e.g. memory.available<500Mi,nodefs.available<5%; 0% disables one",
  },
  wait: waitFlag,
  output: outputFlag,
  retain: { help: "keep the cluster's files and processes on failure, for debugging" },
});

export const up = verb({
  name: "up",
  summary: "create a cluster and wait until every node is Ready",
  flags: { file: fileFlag, ...configurable },
  examples: [
    "deno task cluster up --name demo --workers 5 --timers upstream",
    "deno task cluster up -f examples/cluster.yaml --workers 2",
  ],
  notes:
    "Flags override environment variables (SAUROPOD_WORKERS), which override the file. cluster config view shows the result.",
  async run({ file, ...flags }, sources) {
    const [{ configured, keepRecord }, { up }] = await Promise.all([import("../config.ts"), import("../up.ts")]);
    const record = await configured(configurable, flags, sources, file);
    // Each value was made by the reader of its flag.
    const given = record.values as typeof flags;
    await up({
      ...requestOf(given),
      schedulerProfiles: given.schedulerConfig === undefined
        ? undefined
        : await (await import("../scheduler_config.ts")).readProfiles(given.schedulerConfig),
      waitMs: given.wait,
      output: given.output,
      retain: given.retain,
      furnishing: record.furnishing,
      seed: () => keepRecord(given.name, record),
    });
  },
});

type Flags = Given<typeof configurable, Record<never, never>>;

function requestOf(given: Flags): UpRequest {
  const { name, allInOne, workers, runtime, criSocket, hollowNodes, timers, port, leaseCheckpoints, traceSampling } =
    given;
  return {
    name,
    controlPlanes: given.controlPlanes ?? (allInOne ? 1 : 3),
    allInOne,
    isolateNodes: given.isolateNodes,
    workers,
    minWorkers: given.minWorkers,
    maxWorkers: given.maxWorkers,
    cloud: given.cloud,
    featureGates: given.featureGates,
    allocateNodeCidrs: given.allocateNodeCidrs,
    runtime,
    criSocket,
    cniConfDir: given.cniConfDir,
    cniBinDir: given.cniBinDir,
    addOns: given.addons?.includes("none") ? [] : undefined,
    moreAddOns: given.addons?.filter((name) => name !== "none"),
    proxyMode: given.proxyMode === "auto" ? undefined : given.proxyMode,
    podCidr: given.podCidr,
    serviceCidr: given.serviceCidr,
    hollowNodes,
    timers,
    port,
    listen: given.listen,
    registry: given.registry,
    ...(given.store === undefined ? {} : {
      store: {
        url: given.store,
        caFile: given.storeCacert,
        certFile: given.storeCert,
        keyFile: given.storeKey,
      },
    }),
    leaseCheckpoints,
    storeOptions: storeRequest(given),
    traceSampling,
    evictionHard: given.evictionHard,
    apiServer: {
      encryptSecrets: given.encryptSecrets,
      ...said({
        encryptionConfigFile: given.encryptionProviderConfig,
        auditPolicyFile: given.auditPolicy,
        authenticationConfigFile: given.authenticationConfig,
        tokenAuthFile: given.tokenAuthFile,
        tokenWebhookFile: given.authenticationTokenWebhookConfigFile,
        enableAdmissionPlugins: given.enableAdmissionPlugins,
        disableAdmissionPlugins: given.disableAdmissionPlugins,
        eventTtlMs: given.eventTtl,
      }),
      ...(given.oidcIssuerUrl === undefined ? {} : {
        oidc: {
          issuerUrl: given.oidcIssuerUrl,
          clientId: given.oidcClientId ?? "",
          ...said({
            caFile: given.oidcCaFile,
            usernameClaim: given.oidcUsernameClaim,
            usernamePrefix: given.oidcUsernamePrefix,
            groupsClaim: given.oidcGroupsClaim,
            groupsPrefix: given.oidcGroupsPrefix,
          }),
        },
      }),
    },
  };
}
