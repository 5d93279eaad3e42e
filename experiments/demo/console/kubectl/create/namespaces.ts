/** Creates a namespace, and the accounts and quotas that belong to one. */
import { namespaces, resourceQuotas, serviceAccounts } from "../../../../../api/resources.ts";
import { parseResources, unlessEmpty } from "../values.ts";
import { generatorCommand } from "./generator.ts";

export const createNamespace = generatorCommand({
  summary: "create a namespace",
  examples: ["create namespace team"],
  flags: {},
  info: namespaces,
  generate: () => ({ spec: {}, status: {} }),
});

export const createServiceAccount = generatorCommand({
  summary: "create an identity for pods",
  examples: ["create serviceaccount robot"],
  flags: {},
  info: serviceAccounts,
  failure: "failed to create serviceaccount: ",
  generate: () => ({}),
});

export const createQuota = generatorCommand({
  summary: "limit what a namespace may use",
  examples: ["create quota small --hard=pods=20"],
  flags: { hard: { value: "<resource=quantity,...>" }, scopes: { value: "<scope,...>" } },
  info: resourceQuotas,
  failure: "failed to create quota: ",
  generate: ({ given }) => ({
    spec: { hard: parseResources(given.text("hard")), scopes: unlessEmpty(given.list("scopes")) },
    status: {},
  }),
});
