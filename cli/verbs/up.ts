import { configurableFlags, type UpFlags } from "../../cluster/options/mod.ts";
import { printNote } from "../output.ts";
import { fileFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const up = defineVerb({
  name: "up",
  summary: "create a cluster and wait until every node is Ready",
  flags: { file: fileFlag, ...configurableFlags },
  flagGroups: {
    "Common": [
      "name",
      "file",
      "workers",
      "controlPlanes",
      "zones",
      "timers",
      "kubernetesVersion",
      "addons",
      "allInOne",
    ],
    "Nodes": [
      "nodeCpus",
      "nodeMemory",
      "nodePods",
      "nodeResources",
      "hollowNodes",
      "minWorkers",
      "maxWorkers",
      "cloud",
      "isolateNodes",
      "evictionHard",
      "runtime",
      "criSocket",
    ],
    "Network": [
      "port",
      "registry",
      "proxyMode",
      "podCidr",
      "serviceCidr",
      "allocateNodeCidrs",
      "cniConfDir",
      "cniBinDir",
      "listen",
      "tlsSan",
      "virtualIp",
    ],
    "Control plane": [
      "timerOverrides",
      "clientRateLimits",
      "scheduler",
      "schedulerConfig",
      "controllers",
      "featureGates",
      "enableAdmissionPlugins",
      "disableAdmissionPlugins",
      "eventTtl",
      "traceSampling",
    ],
    "Store": [
      "store",
      "storeCacert",
      "storeCert",
      "storeKey",
      "autoCompactionMode",
      "autoCompactionRetention",
      "quotaBackendBytes",
      "corruptCheckTime",
      "leaseCheckpoints",
    ],
    "Security": [
      "encryptSecrets",
      "encryptionProviderConfig",
      "auditPolicy",
      "authenticationConfig",
      "tokenAuthFile",
      "authenticationTokenWebhookConfigFile",
      "oidcIssuerUrl",
      "oidcClientId",
      "oidcCaFile",
      "oidcUsernameClaim",
      "oidcUsernamePrefix",
      "oidcGroupsClaim",
      "oidcGroupsPrefix",
    ],
  },
  examples: [
    "deno task cluster up",
    "deno task cluster up --all-in-one --workers 1",
    "deno task cluster up --zones 3 --timers upstream",
    "deno task cluster up --name demo --workers 5",
    "deno task cluster up -f examples/cluster.yaml --workers 2",
  ],
  notes:
    "Flags override environment variables (SAUROPOD_WORKERS), which override the file. `config view` shows the result.",
  async run({ file, ...flags }, sources) {
    const [{ resolveWithFile, saveConfigurationRecord }, { up }, { upRequestOf }] = await Promise.all([
      import("../config.ts"),
      import("../up.ts"),
      import("../../cluster/request/mod.ts"),
    ]);
    const record = await resolveWithFile({ given: flags, sources }, file);
    // The cast is safe, because each value came from its flag's parser.
    const given = record.values as UpFlags;
    await up({
      ...await upRequestOf(record, printNote),
      waitMs: given.wait,
      output: given.output,
      retain: given.retain,
      // The JSON lists every component, and scripts expect them to be ready.
      defersStandbys: given.output === "text",
      extras: record.extras,
      seed: () => saveConfigurationRecord(given.name, record),
    });
  },
});
