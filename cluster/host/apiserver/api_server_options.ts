import { dirname, join, resolve } from "node:path";
import { parseYaml } from "../../../api/codec/mod.ts";
import { equalJson } from "../../../api/json_value.ts";
import { encodeBase64 } from "../../../base/base64.ts";
import {
  AdmissionPluginError,
  type AuditPolicy,
  checkAuthenticationConfiguration,
  configurationOfFlags,
  embedTokenWebhookFiles,
  enabledPlugins,
  type EncryptionRule,
  parseAuditPolicy,
  parseAuthenticationConfiguration,
  parseEncryptionConfiguration,
  parseTokenFile,
  parseTokenWebhook,
  type ServerConfig,
} from "../../../apiserver/mod.ts";
import { errorMessage } from "../../../base/errors.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { cleanPastedYaml } from "../../../base/values/mod.ts";
import { decodeTextFile } from "../../../base/text_file.ts";
import { readUserFile, usageError } from "../../system/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import type { ApiServerOptions } from "../../model/mod.ts";
import type { OptionValues } from "../../options/mod.ts";

export interface OptionsWithFiles {
  readonly options: ApiServerOptions;
  /** The file contents, keyed by their name in `config/`. */
  readonly files: ReadonlyMap<string, string>;
  readonly warnings?: readonly string[];
}

const yearMs = 8_760 * 3_600_000;

const files = {
  encryption: "encryption.yaml",
  audit: "audit-policy.yaml",
  authentication: "authentication.yaml",
  tokens: "tokens.csv",
  tokenWebhook: "token-webhook.yaml",
} as const;

export async function readApiServerUpFlags(request: OptionValues): Promise<OptionsWithFiles> {
  const configFiles = new Map<string, string>();
  if (request.encryptSecrets === true && request.encryptionProviderConfig !== undefined) {
    throw usageError("--encrypt-secrets and --encryption-provider-config cannot be used together");
  }
  if (request.encryptSecrets === true) configFiles.set(files.encryption, newEncryptionConfig());
  if (request.encryptionProviderConfig !== undefined) {
    configFiles.set(
      files.encryption,
      await readChecked(request.encryptionProviderConfig, parseEncryptionConfiguration),
    );
  }
  if (request.auditPolicy !== undefined) {
    configFiles.set(files.audit, await readChecked(request.auditPolicy, parseAuditPolicy));
  }
  const warnings = await addAuthenticationFile(request, configFiles);
  const plugins = admissionPlugins(request);
  const { eventTtl: eventTtlMs } = request;
  if (eventTtlMs !== undefined && !(eventTtlMs >= 1_000 && eventTtlMs <= yearMs)) {
    throw usageError("--event-ttl must be between 1s and 8760h");
  }
  const present = Object.entries(files).filter(([, file]) => configFiles.has(file)).map(([option]) => [option, true]);
  return {
    options: {
      ...omitUndefined({ eventTtlMs, admissionPlugins: plugins ?? undefined }),
      ...Object.fromEntries(present),
    },
    files: configFiles,
    warnings,
  };
}

/** Returns the warnings about the files. */
async function addAuthenticationFile(request: OptionValues, kept: Map<string, string>): Promise<string[]> {
  const warnings: string[] = [];
  const {
    authenticationConfig,
    oidcIssuerUrl: issuerUrl,
    oidcCaFile,
    tokenAuthFile,
    authenticationTokenWebhookConfigFile: tokenWebhookFile,
  } = request;
  if (authenticationConfig !== undefined && issuerUrl !== undefined) {
    throw usageError("--authentication-config cannot be used with the --oidc flags");
  }
  if (authenticationConfig !== undefined) {
    const text = await readChecked(authenticationConfig, async (value) => {
      parseAuthenticationConfiguration(value);
      warnings.push(...await checkAuthenticationConfiguration(value));
    });
    kept.set(files.authentication, text);
  }
  if (issuerUrl !== undefined) {
    const configuration = configurationOfFlags(omitUndefined({
      issuerUrl,
      clientId: request.oidcClientId ?? "",
      ca: oidcCaFile === undefined ? undefined : await readUserFile(oidcCaFile),
      usernameClaim: request.oidcUsernameClaim,
      usernamePrefix: request.oidcUsernamePrefix,
      groupsClaim: request.oidcGroupsClaim,
      groupsPrefix: request.oidcGroupsPrefix,
    }));
    await checked("--oidc-issuer-url", () => parseAuthenticationConfiguration(configuration));
    kept.set(files.authentication, JSON.stringify(configuration, null, 2) + "\n");
  }
  if (tokenAuthFile !== undefined) {
    const text = await readUserFile(tokenAuthFile);
    await checked(tokenAuthFile, () => parseTokenFile(text));
    kept.set(files.tokens, text);
  }
  if (tokenWebhookFile !== undefined) {
    const text = await readChecked(tokenWebhookFile, parseTokenWebhook);
    const { value } = parseYaml(text);
    const readBeside = (path: string) => readUserFile(resolve(dirname(tokenWebhookFile), path));
    warnings.push(...await embedTokenWebhookFiles(value, readBeside));
    const isUnchanged = equalJson(value, parseYaml(text).value);
    kept.set(files.tokenWebhook, isUnchanged ? text : JSON.stringify(value, null, 2) + "\n");
  }
  return warnings;
}

function admissionPlugins(
  { enableAdmissionPlugins: enable = [], disableAdmissionPlugins: disable = [] }: OptionValues,
): Required<ApiServerOptions>["admissionPlugins"] | null {
  if (enable.length + disable.length === 0) return null;
  try {
    enabledPlugins({ enable, disable });
  } catch (cause) {
    if (!(cause instanceof AdmissionPluginError)) throw cause;
    throw usageError(cause.message, { cause });
  }
  return { enable, disable };
}

async function readChecked(path: string, check: (value: unknown) => unknown): Promise<string> {
  const text = asYaml(await readUserFile(path));
  await checked(path, () => {
    const { value } = parseYaml(text);
    if (value === null || value === undefined) throw new Error("it says nothing");
    return check(value);
  });
  return text;
}

/** Returns the text unchanged if it parses as YAML, and otherwise with copy-and-paste damage repaired. */
function asYaml(text: string): string {
  const cleaned = cleanPastedYaml(text);
  if (cleaned === text) return text;
  try {
    parseYaml(text);
    return text;
  } catch {
    return cleaned;
  }
}

async function checked(what: string, check: () => unknown): Promise<void> {
  try {
    await check();
  } catch (cause) {
    throw usageError(`Cannot use ${what}: ${errorMessage(cause)}`, { cause });
  }
}

export function configPaths(options: ApiServerOptions): string[] {
  return Object.entries(files).filter(([option]) => option in options).map(([, file]) =>
    `${clusterPaths.config}/${file}`
  );
}

function newEncryptionConfig(): string {
  const secret = encodeBase64(crypto.getRandomValues(new Uint8Array(32)));
  return `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aesgcm:
          keys:
            - name: key1
              secret: ${secret}
      # What was written before: read, and encrypted when it is next written.
      - identity: {}
`;
}

/** The options of a starting apiserver, loaded from the files as they are now. */
export interface LoadedOptions {
  readonly encryption?: EncryptionRule[];
  readonly auditPolicy?: AuditPolicy;
  readonly authentication: Required<ServerConfig>["authentication"];
}

/** @param root the cluster's directory */
export function loadApiServerOptions(options: ApiServerOptions, root = "."): LoadedOptions {
  const load = <T>(file: string, parse: (value: unknown) => T) =>
    loadText(root, file, (text) => parse(parseYaml(text).value));
  return {
    ...(options.encryption === true ? { encryption: load(files.encryption, parseEncryptionConfiguration) } : {}),
    ...(options.audit === true ? { auditPolicy: load(files.audit, parseAuditPolicy) } : {}),
    authentication: {
      ...(options.authentication === true ? load(files.authentication, parseAuthenticationConfiguration) : {}),
      ...(options.tokens === true ? { tokens: loadText(root, files.tokens, parseTokenFile) } : {}),
      ...(options.tokenWebhook === true ? { webhook: load(files.tokenWebhook, parseTokenWebhook) } : {}),
    },
  };
}

/** Returns an error message for each file that would keep an apiserver from starting. */
export function configProblems(options: ApiServerOptions, root: string): string[] {
  return Object.keys(files).filter((option) => option in options).flatMap((option) => {
    try {
      loadApiServerOptions({ [option]: true }, root);
      return [];
    } catch (error) {
      return [errorMessage(error)];
    }
  });
}

export function auditLogPath(component: string): string {
  return `${clusterPaths.logs}/audit-${component}.log`;
}

function loadText<T>(root: string, file: string, parse: (text: string) => T): T {
  const path = join(root, clusterPaths.config, file);
  try {
    return parse(decodeTextFile(Deno.readFileSync(path)));
  } catch (cause) {
    throw new Error(`Cannot use ${path}: ${errorMessage(cause)}`, { cause });
  }
}
