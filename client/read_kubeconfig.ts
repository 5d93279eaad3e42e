/** Converts kubeconfigs to `createTransport` options. Kept separate so that components load no YAML parser. */
import type { KubeconfigHost } from "../platform/kubeconfig_host.ts";
import {
  type Credentials,
  decodeInlinePem,
  httpOverridesOf,
  inlineToken,
  type KubeconfigEntry,
  KubeconfigError,
  parseKubeconfig,
  selectContext,
} from "./config/context.ts";
import { type LoadedContext, openContext } from "./config/credentials.ts";
import type { TransportOptions } from "./transport.ts";

export { CredentialPluginError, KubeconfigError } from "./config/mod.ts";

type Access = Pick<TransportOptions, "endpoints" | "tls" | "token" | "overrides" | "remote" | "disablesCompression">;

/**
 * Finds the cluster as kubectl does: it merges the files of `KUBECONFIG`, reads the files that they name, and runs
 * `exec` plug-ins. Credentials are renewed when they expire or the server refuses them.
 *
 * By default `paths` are those of `KUBECONFIG`, or else ~/.kube/config, and `context` is the current context. The
 * namespace is that of the context, or else `default`.
 * @example
 * ```ts
 * import { kubeconfigHost } from "sauropod/node";
 * const { endpoints, namespace } = await openKubeconfig(kubeconfigHost, { context: "staging" });
 * ```
 * @throws {KubeconfigError | CredentialPluginError}
 */
export async function openKubeconfig(
  host: KubeconfigHost,
  { paths = host.defaultPaths(), context }: { readonly paths?: readonly string[]; readonly context?: string } = {},
): Promise<TransportOptions & { readonly namespace: string }> {
  const opened = await openContext(host, paths, context);
  const { namespace, credentials, expire } = opened;
  const first = await credentials();
  async function currentIdentity(): Promise<Pick<Credentials, "cert" | "key"> | undefined> {
    const { cert, key } = await credentials();
    return cert === first.cert ? undefined : { cert, key };
  }
  return {
    ...accessOf(opened, first),
    currentToken: async () => (await credentials()).token || undefined,
    ...first.cert !== "" && { currentIdentity },
    onUnauthorized: (token) => expire(token ?? ""),
    namespace: namespace || "default",
  };
}

/**
 * Like `openKubeconfig`, but for the text of one self-contained file (`kubectl config view --raw --flatten`).
 * @param context defaults to the current context
 * @throws {KubeconfigError}
 * @example
 * ```ts
 * import { readFileSync } from "node:fs";
 * const { endpoints, tls } = readKubeconfig(readFileSync("admin.kubeconfig", "utf8"));
 * ```
 */
export function readKubeconfig(content: string, context?: string): Access {
  const selected = selectContext([parseKubeconfig(content, "the kubeconfig")], context);
  const { server, cluster, user } = selected;
  const ca = pem(cluster, "certificate-authority");
  const cert = pem(user, "client-certificate");
  const key = pem(user, "client-key");
  const token = inlineToken(selected);
  const external = ["exec", "tokenFile"].find((field) => user.fields[field]);
  if (external !== undefined && token === "" && !(cert && key)) {
    throw new KubeconfigError(
      `Context "${selected.name}" uses ${external}, which is not supported`,
      "use openKubeconfig()",
    );
  }
  const disablesCompression = cluster.fields["disable-compression"] === true;
  return accessOf({ server, ca, overrides: httpOverridesOf(selected), disablesCompression }, { cert, key, token });
}

function accessOf(
  { server, ca, overrides, disablesCompression }: Pick<
    LoadedContext,
    "server" | "ca" | "overrides" | "disablesCompression"
  >,
  { cert, key, token }: Credentials,
): Access {
  return {
    endpoints: [server],
    tls: { ...ca ? { ca } : {}, ...cert && key ? { cert, key } : {} },
    ...token ? { token } : {},
    ...overrides && { overrides },
    remote: true,
    ...disablesCompression && { disablesCompression },
  };
}

function pem(entry: KubeconfigEntry, field: string): string {
  const data = decodeInlinePem(entry, field);
  if (data !== "" || !entry.fields[field]) return data;
  throw new KubeconfigError(
    `The kubeconfig names a file as its ${field}: use openKubeconfig(), or kubectl config view --raw --flatten`,
  );
}
