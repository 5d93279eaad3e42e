import { text } from "../../api/json_value.ts";
import type { KubeconfigHost } from "../../platform/kubeconfig_host.ts";
import type { HttpOverrides } from "../../platform/mod.ts";
import {
  checkedToken,
  type Context,
  type Credentials,
  decodeInlinePem,
  type ExpiringCredentials,
  httpOverridesOf,
  inlineToken,
  type KubeconfigEntry,
  KubeconfigError,
  parseKubeconfig,
  selectContext,
} from "./context.ts";
import { runPlugin } from "./exec_plugin.ts";

export interface LoadedContext extends Pick<Context, "name" | "namespace" | "server"> {
  /** The PEM CA bundle, or "" to use the system's CAs. */
  readonly ca: string;
  readonly overrides: HttpOverrides | undefined;
  /** Returns the cached credentials. Once they expire, rereads the files or reruns the credential plug-in. */
  credentials(): Promise<Credentials>;
  /** Lets the credentials expire if they have this token, which the server has refused. */
  expire(token: string): void;
  readonly disablesCompression: boolean;
}

/** How long credentials without an expiry are cached. */
const rereadMs = 60_000;
const expiryMarginMs = 10_000;
const ownCredentialFields = ["token", "tokenFile", "username", "client-certificate", "client-certificate-data"];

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

  // As in client-go, any other credential of the user takes the place of a plug-in.
  const usesPlugin = Boolean(user.fields.exec) && !ownCredentialFields.some((field) => user.fields[field]);

  let current: Promise<Credentials> | undefined;
  let currentToken: string | undefined;
  let renewAt = Infinity;
  async function renew(): Promise<Credentials> {
    // Concurrent requests share this renewal.
    renewAt = Infinity;
    currentToken = undefined;
    const pending = usesPlugin ? runPlugin(host, context, ca) : readFiles(host, user, token);
    const { expiresAt, ...credentials } = await pending.finally(() => renewAt = 0);
    // The margin is at most half of the lifetime, so that a short-lived token does not run the plug-in for each request.
    const marginMs = Math.min(expiryMarginMs, (expiresAt - host.now()) / 2);
    renewAt = Number.isNaN(expiresAt) ? host.now() + rereadMs : expiresAt - Math.max(0, marginMs);
    currentToken = credentials.token;
    return credentials;
  }
  return {
    name,
    namespace,
    server,
    ca,
    overrides: httpOverridesOf(context),
    disablesCompression: cluster.fields["disable-compression"] === true,
    credentials: () => current = current === undefined || host.now() >= renewAt ? renew() : current,
    expire(refused) {
      if (refused === currentToken) renewAt = -Infinity;
    },
  };
}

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
  const cert = await pem(host, user, "client-certificate");
  const key = cert === "" ? "" : await pem(host, user, "client-key");
  if (cert !== "" && key === "") {
    throw new KubeconfigError("The kubeconfig has a client-certificate, but no client-key");
  }
  // As in client-go, the file is preferred, and the inline token serves while the file cannot be read.
  const fromFile = await namedFile(host, user, "tokenFile").catch((error) => token ? "" : Promise.reject(error));
  return { cert, key, token: checkedToken(fromFile) || token, expiresAt: NaN };
}
