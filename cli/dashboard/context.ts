import type { Credentials, DashboardOptions } from "../../addons/dashboard/mod.ts";
import { CredentialPluginError, KubeconfigError, openContext as open } from "../../client/config/mod.ts";
import { failedError, usageError } from "../../cluster/errors.ts";
import { readUserFileIfPresent } from "../../cluster/user_file.ts";
import type { HttpClient, Platform } from "../../platform/mod.ts";
import { kubeconfigHost } from "../../platform/node/mod.ts";

/** The cluster and the credentials of a kubeconfig's context, for the dashboard. @throws {CliError} */
export async function openContext(
  paths: readonly string[],
  wanted: string | undefined,
  { network, clock }: Pick<Platform, "network" | "clock">,
): Promise<{ cluster: DashboardOptions["cluster"]; owner: NonNullable<DashboardOptions["owner"]> }> {
  const host = { ...kubeconfigHost, readFile: readUserFileIfPresent, now: () => clock.now() };
  const context = await open(host, paths, wanted).catch(throwCliError);
  const { name, server, ca, namespace, overrides } = context;
  // Logs and terminals use WebSockets, which would ignore these settings and so act as another user.
  if (overrides !== undefined) {
    const fields = "as, username, proxy-url, tls-server-name or insecure-skip-tls-verify";
    throw usageError(`The dashboard does not support context "${name}", which uses ${fields}`);
  }
  let last: { cert: string; client: HttpClient } | undefined;
  async function credentials(): Promise<Credentials> {
    const { cert, key, token } = await context.credentials().catch(throwCliError);
    if (last?.cert !== cert) {
      last?.client.close();
      last = { cert, client: network.http.client({ tls: { ...ca ? { ca } : {}, ...cert ? { cert, key } : {} } }) };
    }
    return { client: last.client, token: token || undefined };
  }
  return { cluster: { name, server, ca: ca || undefined }, owner: { namespace, credentials } };
}

function throwCliError(error: unknown): never {
  if (error instanceof CredentialPluginError) throw failedError(error.message);
  if (!(error instanceof KubeconfigError)) throw error;
  throw usageError(error.message, { hint: error.hint });
}
