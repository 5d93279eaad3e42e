import { parseYaml } from "../../api/codec/yaml.ts";
import { asRecord, asStrings, getPath, items, type Json, text } from "../../api/json_value.ts";
import { utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { HttpOverrides } from "../../platform/mod.ts";

/**
 * @example
 * ```ts
 * import { openKubeconfig } from "sauropod/kubeconfig";
 * import { kubeconfigHost } from "sauropod/node";
 * await openKubeconfig(kubeconfigHost, { context: "staging" }).catch((error) => {
 *   if (error instanceof KubeconfigError) console.error(error.message, error.hint ?? "");
 * });
 * ```
 */
export class KubeconfigError extends Error {
  override readonly name = "KubeconfigError";
  /** Advice on how to fix the problem. */
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

/** A kubeconfig, or its entry for a cluster or a user. */
export interface KubeconfigEntry {
  readonly fields: Json;
  /** The file that the entry came from. Relative paths are resolved against its directory. */
  readonly file: string;
}

/** A user's credentials. Missing ones are "". */
export interface Credentials {
  readonly cert: string;
  readonly key: string;
  readonly token: string;
}

/** `expiresAt` is in milliseconds since the epoch, or NaN if it is not known. */
export type ExpiringCredentials = Credentials & { readonly expiresAt: number };

export interface Context {
  readonly name: string;
  readonly namespace: string;
  readonly server: string;
  readonly cluster: KubeconfigEntry;
  readonly user: KubeconfigEntry;
}

export function parseKubeconfig(content: string, file: string): KubeconfigEntry {
  try {
    return { fields: asRecord(parseYaml(content).value), file };
  } catch (error) {
    throw new KubeconfigError(`Cannot read ${file}: ${errorMessage(error)}`);
  }
}

/** Selects the context `wanted`, or else the current one. As in kubectl, the first file with a name wins. */
export function selectContext(files: readonly KubeconfigEntry[], wanted: string | undefined): Context {
  const name = wanted ?? files.map(({ fields }) => text(fields["current-context"])).find(Boolean) ?? "";
  const context = findEntry(files, "context", name).fields;
  const cluster = findEntry(files, "cluster", text(context.cluster));
  const given = text(cluster.fields.server).trim();
  // kubectl takes a bare host and port for plain HTTP.
  const isBare = !given.includes("://");
  const url = URL.parse(isBare ? `http://${given}` : given);
  if (url === null || !/^https?:$/.test(url.protocol)) throw new KubeconfigError(`Context "${name}" has no server URL`);
  const server = isBare || url.username || url.search || url.hash || !given.startsWith(url.protocol)
    ? url.origin + url.pathname
    : given;
  const login = url.username ? { username: unescapeUrl(url.username), password: unescapeUrl(url.password) } : {};
  // As in kubectl, a user who is not named or not defined is anonymous.
  const named = entriesOf(files, "user").find((each) => each.name === text(context.user));
  const entry = named !== undefined && Object.keys(named.fields).length > 0
    ? named
    : { fields: login, file: cluster.file };
  const user = url.protocol === "https:" ? entry : withoutCredentials(entry);
  return { name, namespace: text(context.namespace), server: server.replace(/\/$/, ""), cluster, user };
}

/** Keeps only impersonation, which is all of a user that kubectl sends without TLS. */
function withoutCredentials({ fields, file }: KubeconfigEntry): KubeconfigEntry {
  return { fields: Object.fromEntries(Object.entries(fields).filter(([name]) => /^as(-|$)/.test(name))), file };
}

function unescapeUrl(value: string): string {
  return new URLSearchParams(`v=${value.replace(/[+&]/g, encodeURIComponent)}`).get("v") ?? "";
}

function entriesOf(files: readonly KubeconfigEntry[], kind: string): (KubeconfigEntry & { readonly name: unknown })[] {
  return files.flatMap(({ fields, file }) =>
    items(fields[`${kind}s`]).map((each) => ({
      name: getPath(each, "name"),
      fields: asRecord(getPath(each, kind)),
      file,
    }))
  );
}

export function findEntry(
  files: readonly KubeconfigEntry[],
  kind: "context" | "cluster" | "user",
  name: string,
): KubeconfigEntry {
  const all = entriesOf(files, kind);
  const found = all.find((each) => each.name === name);
  if (found !== undefined) return found;
  throw new KubeconfigError(
    `The kubeconfig has no ${name === "" ? `current ${kind}` : `${kind} "${name}"`}`,
    `it has: ${all.map((each) => each.name).join(", ") || "none"}`,
  );
}

/** Returns the context's TLS, proxy, basic auth and impersonation settings, or undefined if it has none. */
export function httpOverridesOf({ name, server, cluster, user }: Context): HttpOverrides | undefined {
  const serverName = text(cluster.fields["tls-server-name"]);
  const proxyUrl = text(cluster.fields["proxy-url"]);
  if (proxyUrl !== "" && !/^(https?|socks5):$/.test(URL.parse(proxyUrl)?.protocol ?? "")) {
    throw new KubeconfigError(`The proxy-url of context "${name}" must begin with http://, https:// or socks5://`);
  }
  const { username, password, as, "as-uid": uid, "as-groups": groups, "as-user-extra": extra } = user.fields;
  const headers = Object.entries({
    authorization: username ? `Basic ${btoa(latin1(`${text(username)}:${text(password)}`))}` : [],
    "impersonate-user": as ? latin1(text(as)) : [],
    "impersonate-uid": uid ? latin1(text(uid)) : [],
    "impersonate-group": asStrings(groups).map(latin1),
    ...Object.fromEntries(
      Object.entries(asRecord(extra)).map((
        [key, values],
      ) => [`impersonate-extra-${encodeURIComponent(key)}`, asStrings(values).map(latin1)]),
    ),
  }).filter(([, value]) => value.length > 0);
  const overrides = omitUndefined({
    serverName: serverName === "" || serverName === URL.parse(server)?.hostname ? undefined : serverName,
    skipVerify: cluster.fields["insecure-skip-tls-verify"] === true || undefined,
    proxyUrl: proxyUrl || undefined,
    headers: headers.length > 0 ? Object.fromEntries(headers) : undefined,
  });
  return Object.keys(overrides).length > 0 ? overrides : undefined;
}

/** The UTF-8 bytes of `value`, one character each, which is how header values are sent. */
function latin1(value: string): string {
  return Array.from(utf8(value), (byte) => String.fromCharCode(byte)).join("");
}

/** Returns the user entry's inline token, or "". As in kubectl, `oidc` is the only auth provider. */
export function inlineToken({ name, user: { fields } }: Context): string {
  const provider = fields["auth-provider"];
  if (!provider || fields.token) return checkedToken(text(fields.token));
  const token = getPath(provider, "name") === "oidc" ? text(getPath(provider, "config", "id-token")) : "";
  if (token !== "") return checkedToken(token);
  throw new KubeconfigError(
    `Context "${name}" uses an auth-provider without an OIDC id-token, which is not supported`,
    "use an exec plug-in",
  );
}

export function isHeaderText(value: string): boolean {
  return /^[\t -~\xa0-\xff]*$/.test(value);
}

/** Trims a token and checks it here, because the error of `Headers` would print it. @throws {KubeconfigError} */
export function checkedToken(token: string): string {
  if (isHeaderText(token.trim())) return token.trim();
  throw new KubeconfigError(
    "The kubeconfig's token has a character that no HTTP header can carry, such as a line break",
  );
}

/** The PEM text in `FIELD-data`, or "". */
export function decodeInlinePem({ fields }: KubeconfigEntry, field: string): string {
  try {
    return atob(text(fields[`${field}-data`]));
  } catch {
    throw new KubeconfigError(
      `The kubeconfig's ${field}-data is not base64`,
      "kubectl config view leaves it out unless it is given --raw",
    );
  }
}
