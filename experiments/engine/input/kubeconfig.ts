/** Finds and lists the cluster of a kubeconfig. */
import { ApiError, createRestClient, createTransport, TransportError } from "../../../client/mod.ts";
import { CredentialPluginError, KubeconfigError, openKubeconfig } from "../../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../../cluster/host/access/mod.ts";
import { failedError, mayExist, readUserFileIfPresent, usageError } from "../../../cluster/system/mod.ts";
import { kubeconfigHost } from "../../../platform/node/mod.ts";
import { listCluster, type ListedCluster } from "./live_cluster.ts";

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
export async function listKubeconfig(path: string | undefined, context: string | undefined): Promise<ListedCluster> {
  const access = await accessFor(path, context);
  const transport = createTransport(access, cliPlatform());
  try {
    return await listCluster(createRestClient(transport, { encoding: "json", userAgent: "sauropod-reader" }));
  } catch (cause) {
    if (!(cause instanceof ApiError || cause instanceof TransportError)) throw cause;
    throw failedError(`Cannot read the cluster at ${access.endpoints[0]}: ${cause.message}`, { cause });
  } finally {
    transport.close();
  }
}
