import { asRecord, asStrings, getPath, items, text } from "../../api/json_value.ts";
import { errorMessage } from "../../base/errors.ts";
import type { KubeconfigHost } from "../../platform/kubeconfig_host.ts";
import type { HttpOverrides } from "../../platform/mod.ts";
import {
  type Context,
  decodeInlinePem,
  httpOverridesOf,
  inlineToken,
  type KubeconfigEntry,
  KubeconfigError,
  parseKubeconfig,
  selectContext,
} from "./context.ts";

/** A user's credentials. Missing ones are "". */
export interface Credentials {
  readonly cert: string;
  readonly key: string;
  readonly token: string;
}

export interface LoadedContext extends Pick<Context, "name" | "namespace" | "server"> {
  /** The PEM CA bundle, or "" to use the system's CAs. */
  readonly ca: string;
  readonly overrides: HttpOverrides | undefined;
  /** Returns the cached credentials. Once they expire, rereads the files or reruns the credential plug-in. */
  credentials(): Promise<Credentials>;
}

/**
 * @example
 * ```ts
 * import { openKubeconfig } from "sauropod/kubeconfig";
 * import { kubeconfigHost } from "sauropod/node";
 * await openKubeconfig(kubeconfigHost).catch((error) => {
 *   if (error instanceof CredentialPluginError) console.error(`Log in again: ${error.message}`);
 * });
 * ```
 */
export class CredentialPluginError extends Error {
  override readonly name = "CredentialPluginError";
}

/** How long credentials without an expiry are cached. */
const rereadMs = 60_000;
const expiryMarginMs = 10_000;

/** Loads the kubeconfigs at `paths`, skipping missing ones, and opens a context. @throws {KubeconfigError} */
export async function openContext(
  host: KubeconfigHost,
  paths: readonly string[],
  wanted: string | undefined,
): Promise<LoadedContext> {
  const files: KubeconfigEntry[] = [];
  for (const path of paths) {
    const content = await host.readFile(path);
    if (content !== null) files.push(parseKubeconfig(content, path));
  }
  if (files.length === 0) throw new KubeconfigError(`There is no kubeconfig at ${paths.join(", ")}`);
  const context = selectContext(files, wanted);
  const token = inlineToken(context);
  const { name, namespace, server, cluster, user } = context;
  const ca = await pem(host, cluster, "certificate-authority");

  let current: Promise<Credentials> | undefined;
  let renewAt = Infinity;
  async function renew(): Promise<Credentials> {
    // Concurrent requests share this renewal.
    renewAt = Infinity;
    const pending = user.fields.exec ? runPlugin(host, user, { server, ca }) : readFiles(host, user, token);
    const { expiresAt, ...credentials } = await pending.finally(() => renewAt = 0);
    renewAt = Number.isNaN(expiresAt) ? host.now() + rereadMs : expiresAt - expiryMarginMs;
    return credentials;
  }
  const credentials = () => current = current === undefined || host.now() >= renewAt ? renew() : current;
  return { name, namespace, server, ca, overrides: httpOverridesOf(context), credentials };
}

/** `expiresAt` is in milliseconds since the epoch, or NaN. */
type ExpiringCredentials = Credentials & { readonly expiresAt: number };

async function namedFile(host: KubeconfigHost, { fields, file }: KubeconfigEntry, field: string): Promise<string> {
  if (!fields[field]) return "";
  const path = host.resolve(file, text(fields[field]));
  const content = await host.readFile(path);
  if (content === null) throw new KubeconfigError(`Cannot read the kubeconfig's ${field}: there is no ${path}`);
  return content;
}

async function pem(host: KubeconfigHost, entry: KubeconfigEntry, field: string): Promise<string> {
  return decodeInlinePem(entry, field) || await namedFile(host, entry, field);
}

async function readFiles(host: KubeconfigHost, user: KubeconfigEntry, token: string): Promise<ExpiringCredentials> {
  return {
    cert: await pem(host, user, "client-certificate"),
    key: await pem(host, user, "client-key"),
    token: (await namedFile(host, user, "tokenFile")).trim() || token,
    expiresAt: NaN,
  };
}

/** Runs a credential plug-in (client.authentication.k8s.io), not interactively. */
async function runPlugin(
  host: KubeconfigHost,
  { fields, file }: KubeconfigEntry,
  { server, ca }: { server: string; ca: string },
): Promise<ExpiringCredentials> {
  const { command, args, env, apiVersion, provideClusterInfo, installHint } = asRecord(fields.exec);
  const cluster = provideClusterInfo ? { server, "certificate-authority-data": btoa(ca) } : undefined;
  const info = { apiVersion, kind: "ExecCredential", spec: { interactive: false, cluster } };
  const variables = items(env).map((each) => [text(getPath(each, "name")), text(getPath(each, "value"))]);
  const program = text(command);
  try {
    const output = await host.run(program.includes("/") ? host.resolve(file, program) : program, asStrings(args), {
      ...Object.fromEntries(variables),
      KUBERNETES_EXEC_INFO: JSON.stringify(info),
    });
    const status = asRecord(getPath(JSON.parse(output), "status"));
    return {
      cert: text(status.clientCertificateData),
      key: text(status.clientKeyData),
      token: text(status.token),
      expiresAt: Date.parse(text(status.expirationTimestamp)),
    };
  } catch (error) {
    // A SyntaxError quotes the output, which may be a secret.
    const reason = error instanceof SyntaxError ? "it printed no JSON" : errorMessage(error);
    throw new CredentialPluginError(`The credential plugin ${program} failed: ${reason}\n${text(installHint)}`.trim());
  }
}
