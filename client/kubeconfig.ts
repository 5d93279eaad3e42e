import { asRecord } from "../base/json.ts";

/** A context of a kubeconfig with its cluster and user. Certificates and the key are PEM text. */
export interface KubeContext {
  readonly name: string;
  /** The server URL, `https://host:port`. */
  readonly server: string;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly namespace?: string;
}

type Fields = Record<string, unknown>;

/**
 * Returns the kubeconfig with `context` and its same-named cluster and user added or replaced, and made current. Other
 * entries keep their order.
 * @param config the parsed file, or null if there is none
 * @example
 * ```ts
 * declare const ca: string, cert: string, key: string; // PEM
 * const kubeconfig = mergeContext(null, { name: "dev", server: "https://127.0.0.1:6443", ca, cert, key });
 * ```
 */
export function mergeContext(config: unknown, context: KubeContext): Fields {
  const { name, server, namespace } = context;
  const base = asRecord(config);
  return {
    ...base,
    apiVersion: base["apiVersion"] ?? "v1",
    kind: base["kind"] ?? "Config",
    preferences: base["preferences"] ?? {},
    clusters: put(base["clusters"], {
      name,
      cluster: { server, "certificate-authority-data": base64(context.ca) },
    }),
    users: put(base["users"], {
      name,
      user: { "client-certificate-data": base64(context.cert), "client-key-data": base64(context.key) },
    }),
    contexts: put(base["contexts"], { name, context: { cluster: name, user: name, ...namespace && { namespace } } }),
    "current-context": name,
  };
}

function put(list: unknown, entry: { name: string } & Fields): Fields[] {
  const entries = named(list);
  const at = entries.findIndex((each) => each["name"] === entry.name);
  if (at === -1) return [...entries, entry];
  return entries.with(at, entry);
}

function named(list: unknown): Fields[] {
  return Array.isArray(list) ? list.map(asRecord) : [];
}

function base64(pem: string): string {
  // PEM is ASCII, so btoa can encode it directly.
  return btoa(pem);
}
