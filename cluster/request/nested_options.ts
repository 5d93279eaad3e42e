/** The options of `Cluster.up` that earlier releases took in another form than their flags. No new option belongs here. */
import type { AddOn } from "../model/mod.ts";
import { type ProgramOptions, storeOptionNames } from "../options/mod.ts";
import { usageError } from "../system/mod.ts";

const flagNames = {
  apiServer: {
    encryptSecrets: "encryptSecrets",
    encryptionConfigFile: "encryptionProviderConfig",
    auditPolicyFile: "auditPolicy",
    authenticationConfigFile: "authenticationConfig",
    tokenAuthFile: "tokenAuthFile",
    tokenWebhookFile: "authenticationTokenWebhookConfigFile",
    enableAdmissionPlugins: "enableAdmissionPlugins",
    disableAdmissionPlugins: "disableAdmissionPlugins",
    eventTtlMs: "eventTtl",
    oidc: {
      issuerUrl: "oidcIssuerUrl",
      clientId: "oidcClientId",
      caFile: "oidcCaFile",
      usernameClaim: "oidcUsernameClaim",
      usernamePrefix: "oidcUsernamePrefix",
      groupsClaim: "oidcGroupsClaim",
      groupsPrefix: "oidcGroupsPrefix",
    },
  },
  store: { url: "store", caFile: "storeCacert", certFile: "storeCert", keyFile: "storeKey" },
} as const;

interface Names {
  readonly [field: string]: string | Names;
}

type Nested<T> = {
  readonly [Field in keyof T]?: T[Field] extends keyof ProgramOptions ? ProgramOptions[T[Field]] : Nested<T[Field]>;
};

export interface NestedOptions {
  /** @deprecated Use `encryptSecrets`, `auditPolicy` and the other flags' names. */
  readonly apiServer?: Nested<typeof flagNames.apiServer>;
  /** The URL of an external etcd. The form of an object is deprecated: use `storeCacert`, `storeCert` and `storeKey`. */
  readonly store?: string | Nested<typeof flagNames.store> | undefined;
  /** @deprecated Give its fields as options. */
  readonly storeOptions?: Pick<ProgramOptions, typeof storeOptionNames[number]>;
  /** @deprecated Use `addons`, with `none` among them. */
  readonly addOns?: readonly AddOn[] | undefined;
  /** @deprecated Use `addons`. */
  readonly moreAddOns?: readonly AddOn[] | undefined;
}

/** Renames these options to their flags. An unknown field keeps its path, under which it is refused. @throws CliError */
export function withFlagNames(options: object): Record<string, unknown> {
  const { addOns, moreAddOns, ...others }: NestedOptions = options;
  const renamed = new Map<string, unknown>();
  function add(name: string, value: unknown): void {
    if (value === undefined) return;
    if (renamed.has(name)) throw usageError(`Invalid options of Cluster.up: ${name} is given under two names`);
    renamed.set(name, value);
  }
  function visit(fields: object, names: Names, prefix: string): void {
    for (const [field, value] of Object.entries(fields)) {
      const name = Object.hasOwn(names, field) ? names[field] : undefined;
      const isGroup = typeof name === "object" && typeof value === "object" && value !== null;
      if (isGroup) visit(value, name, `${prefix}${field}.`);
      else add(typeof name === "string" ? name : prefix + field, value);
    }
  }
  visit(others, { ...flagNames, storeOptions: Object.fromEntries(storeOptionNames.map((name) => [name, name])) }, "");
  if ((addOns ?? moreAddOns) !== undefined) add("addons", [addOns ? ["none", addOns] : [], moreAddOns ?? []].flat(2));
  return Object.fromEntries(renamed);
}
