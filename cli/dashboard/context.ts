import type { Credentials, DashboardOptions } from "../../addons/dashboard/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import type { HttpClient, Platform } from "../../platform/mod.ts";
import { openUserContext } from "../user_context.ts";

/** Loads the cluster and credentials of a kubeconfig context for the dashboard. @throws {CliError} */
export async function loadKubeconfigContext(
  paths: readonly string[],
  wanted: string | undefined,
  { network, clock }: Pick<Platform, "network" | "clock">,
): Promise<{ cluster: DashboardOptions["cluster"]; owner: NonNullable<DashboardOptions["owner"]> }> {
  const context = await openUserContext(paths, wanted, clock);
  const { name, server, ca, namespace, overrides } = context;
  // Logs and terminals use WebSockets, which would ignore these settings and so act as another user.
  if (overrides !== undefined) {
    const fields = "as, username, proxy-url, tls-server-name or insecure-skip-tls-verify";
    throw usageError(`The dashboard does not support context "${name}", which uses ${fields}`);
  }
  let last: { cert: string; client: HttpClient } | undefined;
  async function credentials(): Promise<Credentials> {
    const { cert, key, token } = await context.credentials();
    if (last?.cert !== cert) {
      last?.client.close();
      last = { cert, client: network.http.client({ tls: { ...ca ? { ca } : {}, ...cert ? { cert, key } : {} } }) };
    }
    return { client: last.client, token: token || undefined };
  }
  return { cluster: { name, server, ca: ca || undefined }, owner: { namespace, credentials } };
}
