/** Reads the kubeconfig of --authentication-token-webhook-config-file. */
import { asRecord, getPath, items, type Json, text } from "../../api/json_value.ts";
import { decodeBase64, encodeBase64 } from "../../base/base64.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { TokenWebhook } from "./webhook.ts";

/** Returns the entries of the current context. Without one, the first cluster is called anonymously. */
function currentEntries(kubeconfig: unknown): { readonly cluster: Json; readonly user: Json } {
  const find = (kind: string, name: unknown) =>
    getPath(items(getPath(kubeconfig, `${kind}s`)).find((entry) => text(getPath(entry, "name")) === text(name)), kind);
  const context = asRecord(find("context", getPath(kubeconfig, "current-context")));
  const cluster = find("cluster", context.cluster);
  if (cluster !== undefined) return { cluster: asRecord(cluster), user: asRecord(find("user", context.user)) };
  return { cluster: asRecord(getPath(items(getPath(kubeconfig, "clusters"))[0], "cluster")), user: {} };
}

function inlinePem(entry: Json, field: string): string {
  const bytes = decodeBase64(text(entry[`${field}-data`]).replace(/\s/g, ""));
  if (bytes === undefined) throw new Error(`${field}-data is not base64`);
  return fromUtf8(bytes);
}

function authorizationOf({ token, username, password }: Json): string {
  if (token) return `Bearer ${text(token).trim()}`;
  return username ? `Basic ${encodeBase64(utf8(`${text(username)}:${text(password)}`))}` : "";
}

/** Reads the webhook's URL, CA and inline credentials from a decoded kubeconfig. @throws Error */
export function parseTokenWebhook(kubeconfig: unknown): TokenWebhook {
  const { cluster, user } = currentEntries(kubeconfig);
  const url = text(cluster.server);
  if (URL.parse(url)?.protocol !== "https:") throw new Error(`cluster.server: "${url}" is not https`);
  const cert = inlinePem(user, "client-certificate");
  const key = inlinePem(user, "client-key");
  const authorization = authorizationOf(user);
  return {
    url,
    ca: inlinePem(cluster, "certificate-authority") || undefined,
    ...cert !== "" && key !== "" && { identity: { cert, key } },
    ...authorization !== "" && { authorization },
  };
}

/**
 * Replaces the current context's file names by their contents, in place, so that a copy of the kubeconfig works on any
 * machine. Returns a warning for each credential that cannot be used.
 */
export async function embedTokenWebhookFiles(
  kubeconfig: unknown,
  read: (path: string) => Promise<string>,
): Promise<string[]> {
  const { cluster, user } = currentEntries(kubeconfig);
  const pemFields = [[cluster, "certificate-authority"], [user, "client-certificate"], [user, "client-key"]] as const;
  for (const [entry, field] of pemFields.filter(([entry, field]) => entry[field])) {
    entry[`${field}-data`] ||= encodeBase64(utf8(await read(text(entry[field]))));
    delete entry[field];
  }
  if (user.tokenFile) {
    user.token = (await read(text(user.tokenFile))).trim();
    delete user.tokenFile;
  }
  return ["exec", "auth-provider"].filter((field) => user[field])
    .map((field) => `The token webhook's ${field} is ignored: give its user a token or a client certificate`);
}
