import type { RestClient } from "../../../client/types.ts";
import { adminClient, cliPlatform } from "../../host/access/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { createCluster, removeCluster } from "./bring_up.ts";
import type { UpRequest } from "./provision.ts";
import type { Progress } from "./wait_ready.ts";
import { balancerUrl } from "../../model/mod.ts";

export interface ClusterOptions extends Partial<Omit<UpRequest, "name" | "port">> {
  /** Defaults to a unique name. */
  readonly name?: string;
  /** The timeout for all nodes to become Ready, in milliseconds. Defaults to 60,000. */
  readonly waitMs?: number;
  readonly onProgress?: (progress: Progress) => void;
}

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
  const { waitMs = 60_000, onProgress = () => {}, ...rest } = options;
  const spec = await createCluster(
    {
      name: `sdk-${platform.random.uuid().slice(0, 8)}`,
      controlPlanes: 3,
      workers: 3,
      runtime: "auto",
      hollowNodes: 0,
      timers: "fast",
      port: undefined,
      ...rest,
    },
    { waitMs, onProgress, retain: false, mergeKubeconfig: false },
    platform,
  );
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
