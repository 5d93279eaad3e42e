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
    help: "stores, apiservers, controller managers, schedulers: n of each (odd)",
    parse: wholeNumber,
    max: maxControlPlanes,
    defaultText: "3; with --all-in-one 1",
  },
  allInOne: { help: "every component in one process: less memory, one event loop" },
  workers: {
    value: "<n>",
    help: "nodes with a kubelet and a proxy process each",
    parse: wholeNumber,
    max: maxWorkers,
    default: 3,
  },
  maxWorkers: {
    value: "<n>",
    help: "add workers for Pending pods, up to n, and remove idle ones",
    parse: wholeNumber,
    max: maxWorkers,
  },
  minWorkers: {
    value: "<n>",
    help: "with --max-workers: down to n",
    parse: wholeNumber,
    max: maxWorkers,
    defaultText: "1",
  },
  cloud: { value: "<name>", help: "nodes get provider ids and three zones of a cloud of that name", parse: unwrapped },
  allocateNodeCidrs: { help: "Nodes that you create get a podCIDR" },
  runtime: {
    value: "<runtime>",
    help: "what runs containers on the workers",
    choices: ["auto", ...workerRuntimes],
    default: "auto",
  },
  criSocket: {
    value: "<path>",
    help: "of containerd or CRI-O, for --runtime cri (default: the usual places)",
    parse: path,
  },
  cniConfDir: {
    value: "<directory>",
    help: "CNI plug-ins make pods' networks, as its first file says: /etc/cni/net.d",
    parse: path,
  },
  cniBinDir: { value: "<directory>", help: "where those plug-ins are (default: the usual places)", parse: path },
  addons: {
    value: "<names>",
    help: `by commas, beside the usual ones: ${addOns.join(", ")}; none leaves the usual ones out`,
    parse: addOnNames,
    defaultText: "storage, and dns with --runtime container",
  },
  podCidr: {
    value: "<range>",
    help: "the /16 of nodes and pods, such as 10.244.0.0/16 (default: one that this machine does not route)",
    parse: unwrapped,
  },
  serviceCidr: {
    value: "<range>",
    help: "of Services, such as 10.96.0.0/16 (default: the last /20 of the pods' range)",
    parse: unwrapped,
  },
  proxyMode: {
    value: "<mode>",
    help: "what carries connections to Services: the kernel, or the proxies themselves",
    choices: ["auto", "nft", "userspace"],
    default: "auto",
  },
  isolateNodes: { help: "give each worker its own network for hostNetwork, and its own files for hostPath" },
  hollowNodes: { value: "<n>", help: "simulated nodes besides", parse: wholeNumber, max: maxHollowNodes, default: 0 },
  timers: { value: "<profile>", help: "see docs/timers.md", choices: ["fast", "upstream"], default: "fast" },
  port: { value: "<port>", help: "of the API on 127.0.0.1 (default: a free one)", parse: portNumber },
  listen: {
    value: "<address>",
    help: "of this machine, at which the API answers others, too: they can join",
    parse: unwrapped,
  },
  registry: {
    value: "<port>",
    help: "a registry for your images: docker push localhost:<port>/app:1, and pods run it",
    parse: portNumber,
  },

  store: { value: "<url>", help: "a real etcd in the place of our own: etcd://host:port,host:port" },
  storeCacert: { value: "<file>", help: "TLS to it, and the authority it is known by", parse: path },
  storeCert: { value: "<file>", help: "our certificate for it", parse: path },
  storeKey: { value: "<file>", help: "and its key", parse: path },
  leaseCheckpoints: { help: "what is left of long leases of the store survives a change of its leader" },
  ...storeFlags,

  encryptSecrets: { help: "Secrets at rest by AES-GCM, with a key of this cluster's own" },
  encryptionProviderConfig: {
    value: "<file>",
    help: "an EncryptionConfiguration: what is encrypted at rest, and how",
    parse: path,
  },
  auditPolicy: {
    value: "<file>",
    help: "an audit Policy: each apiserver's log is logs/audit-apiserver-N.log of the cluster",
    parse: path,
  },
  authenticationConfig: {
    value: "<file>",
    help: "an AuthenticationConfiguration: issuers of tokens, who may be anonymous",
    parse: path,
  },
  oidcIssuerUrl: { value: "<url>", help: "one issuer of ID tokens, the classic way" },
  oidcClientId: { value: "<id>", help: "the audience of its tokens" },
  oidcCaFile: { value: "<file>", help: "the authority it is known by", parse: path },
  oidcUsernameClaim: { value: "<claim>", help: "sub unless said otherwise" },
  oidcUsernamePrefix: { value: "<prefix>", help: "the issuer's URL and # unless said otherwise; - for none" },
  oidcGroupsClaim: { value: "<claim>", help: "none unless said" },
  oidcGroupsPrefix: { value: "<prefix>", help: "before each group" },
  tokenAuthFile: { value: "<file>", help: 'lines of token,user,uid,"groups": for trying things out', parse: path },
  authenticationTokenWebhookConfigFile: {
    value: "<file>",
    help: "a kubeconfig whose first cluster answers TokenReviews",
    parse: path,
  },
  enableAdmissionPlugins: {
    value: "<names>",
    help: "by commas, beside the default ones: DenyServiceExternalIPs",
    parse: names,
  },
  disableAdmissionPlugins: { value: "<names>", help: "by commas", parse: names },
  eventTtl: { value: "<duration>", help: "how long Events are kept (default: 1h)", parse: duration },

  featureGates: { value: "<names>", help: `by commas, of ${featureGates.join(", ")}`, parse: gateNames },
  schedulerConfig: { value: "<file>", help: "a KubeSchedulerConfiguration: profiles, weights, arguments", parse: path },
  traceSampling: {
    value: "<n>",
    help: "of a million requests n begin a trace: logs/traces-COMPONENT.jsonl (OTLP)",
    parse: wholeNumber,
    max: 1_000_000,
  },
  evictionHard: {
    value: "<thresholds>",
    help: "evict pods below: memory.available<500Mi,nodefs.available<5%; 0% for never",
  },
  wait: waitFlag,
  output: outputFlag,
  retain: { help: "when it fails, keep what was made" },
});

export const up = verb({
  name: "up",
  summary: "make a cluster and wait until every node is Ready",
  flags: { file: fileFlag, ...configurable },
  examples: [
    "deno task cluster up --name demo --workers 5 --timers upstream",
    "deno task cluster up -f examples/cluster.yaml --workers 2",
  ],
  notes: "Flags win over variables (SAUROPOD_WORKERS), those over the file: cluster config view says what is in force.",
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
