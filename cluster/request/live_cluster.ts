import type { RestClient } from "../../client/types.ts";
import { clusterPaths, dataDirectory } from "../directory/mod.ts";
import { adminClient, cliPlatform } from "../host/access/mod.ts";
import { balancerUrl } from "../model/mod.ts";
import { createCluster, removeCluster } from "../operations/lifecycle/mod.ts";
import { type ClusterOptions, readClusterOptions } from "./cluster_options.ts";

/** A running cluster; disposing of it ends every process and removes every file. */
export interface LiveCluster extends AsyncDisposable {
  readonly name: string;
  /** The apiserver's URL, or the balancer's. */
  readonly url: string;
  /** The path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  /** The administrator's client. */
  readonly client: RestClient;
  /** Disposes of the cluster, for code that cannot use `await using`. */
  stop(): Promise<void>;
}

export async function startLiveCluster(options: ClusterOptions = {}): Promise<LiveCluster> {
  const platform = cliPlatform();
  const { request, ...creation } = await readClusterOptions(options, `sdk-${platform.random.uuid().slice(0, 8)}`);
  const bootstrap = { nodes: request.nodes ?? [], objects: [] };
  const spec = await createCluster(request, { ...creation, bootstrap, mergeKubeconfig: false }, platform);
  let removed: Promise<unknown> | undefined;
  const stop = async () => void await (removed ??= removeCluster(spec.name, platform));
  return {
    name: spec.name,
    url: balancerUrl(spec),
    kubeconfig: `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`,
    client: adminClient(spec, platform),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
