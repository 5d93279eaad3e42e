import { parseYaml } from "../api/codec/yaml.ts";
import type { TransportOptions } from "./transport.ts";

/**
 * How to reach the cluster of a kubeconfig's current context, or of `context`, for {@linkcode createTransport}. A module of
 * its own: components read no YAML.
 * @throws {Error} for what is missing or not supported, and for files that it only names: `kubectl config view --raw --flatten` holds all
 */
export function readKubeconfig(
  text: string,
  context?: string,
): Pick<TransportOptions, "endpoints" | "tls" | "token"> {
  const config = fieldsOf(parseYaml(text).value);
  const wanted = context ?? stringOf(config, "current-context");
  if (wanted === undefined) throw new Error("The kubeconfig has no current context");
  const names = entry(config, "contexts", "context", wanted);
  const cluster = entry(config, "clusters", "cluster", stringOf(names, "cluster") ?? "");
  const user = entry(config, "users", "user", stringOf(names, "user") ?? "");
  const server = stringOf(cluster, "server");
  if (server === undefined) throw new Error(`The kubeconfig's context "${wanted}" has a cluster without a server`);
  const ca = pem(cluster, "certificate-authority");
  const cert = pem(user, "client-certificate");
  const key = pem(user, "client-key");
  const token = stringOf(user, "token");
  const unsupported = ["exec", "auth-provider", "tokenFile"].find((name) => user[name]);
  if (unsupported !== undefined && token === undefined && (cert === undefined || key === undefined)) {
    throw new Error(
      `The kubeconfig's user has ${unsupported}, which is not supported: use a token or a client certificate`,
    );
  }
  const serverName = stringOf(cluster, "tls-server-name");
  if (serverName !== undefined && serverName !== URL.parse(server)?.hostname) {
    throw new Error(
      "The kubeconfig's cluster has a tls-server-name, which is not supported: put that name into its server",
    );
  }
  return {
    endpoints: [server.replace(/\/$/, "")],
    tls: { ...ca === undefined ? {} : { ca }, ...cert === undefined || key === undefined ? {} : { cert, key } },
    ...token === undefined ? {} : { token },
  };
}

type Fields = Record<string, unknown>;

function entry(config: Fields, list: string, field: string, name: string): Fields {
  const entries = config[list];
  const found = Array.isArray(entries) ? entries.map(fieldsOf).find((each) => each["name"] === name) : undefined;
  if (found === undefined) throw new Error(`The kubeconfig has no "${name}" among its ${list}`);
  return fieldsOf(found[field]);
}

function pem(fields: Fields, name: string): string | undefined {
  const data = stringOf(fields, `${name}-data`);
  if (data !== undefined) return atob(data);
  if (stringOf(fields, name) === undefined) return undefined;
  throw new Error(
    `The kubeconfig names a file as its ${name}: kubectl config view --raw --flatten writes what is in it`,
  );
}

function stringOf(fields: Fields, name: string): string | undefined {
  const value = fields[name];
  return typeof value === "string" && value !== "" ? value : undefined;
}

function fieldsOf(value: unknown): Fields {
  // Narrowed by the check: an object that is no array has string keys.
  return typeof value === "object" && value !== null && !Array.isArray(value) ? value as Fields : {};
}
