/** Finds and lists the cluster of a kubeconfig. */
import { ApiError, createRestClient, createTransport, TransportError } from "../../client/mod.ts";
import { CredentialPluginError, KubeconfigError, openKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { failedError, mayExist, readUserFileIfPresent, usageError } from "../../cluster/system/mod.ts";
import { kubeconfigHost } from "../../platform/node/mod.ts";
import { listCluster, type ListedCluster, type ListOptions } from "./live_cluster.ts";

/** Finds a cluster as kubectl does. @throws CliError */
export async function accessFor(
  path: string | undefined,
  context: string | undefined,
): ReturnType<typeof openKubeconfig> {
  if (path && !await mayExist(path)) throw usageError(`There is no file ${path}`);
  const host = { ...kubeconfigHost, readFile: readUserFileIfPresent };
  try {
    return await openKubeconfig(host, { ...path && { paths: [path] }, ...context && { context } });
  } catch (cause) {
    if (cause instanceof CredentialPluginError) throw failedError(cause.message, { cause });
    throw cause instanceof KubeconfigError ? usageError(cause.message, { hint: cause.hint, cause }) : cause;
  }
}

/** @throws CliError if the cluster does not respond, or refuses its nodes or pods */
export async function listKubeconfig(
  path: string | undefined,
  context: string | undefined,
  options: ListOptions = {},
): Promise<ListedCluster> {
  const access = await accessFor(path, context);
  const transport = createTransport(access, cliPlatform());
  try {
    return await listCluster(createRestClient(transport, { encoding: "json", userAgent: "sauropod-reader" }), options);
  } catch (cause) {
    throw readFailure(`the cluster at ${access.endpoints[0]}`, cause);
  } finally {
    transport.close();
  }
}

/** Turns what a cluster, its link or its credentials can cause into a CliError. Any other error is returned as it is. */
export function readFailure(what: string, cause: unknown): unknown {
  const isExpected = cause instanceof ApiError || cause instanceof TransportError ||
    cause instanceof CredentialPluginError || cause instanceof KubeconfigError;
  if (!isExpected) return cause;
  const hint = cause instanceof ApiError && cause.code === 401
    ? "the server does not accept the kubeconfig's credentials; you may have to log in again"
    : undefined;
  return failedError(`Cannot read ${what}: ${cause.message}`, { hint, cause });
}
