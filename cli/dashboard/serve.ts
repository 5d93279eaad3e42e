import { type ClusterSpec, isWorkerOnly } from "../../cluster/model/mod.ts";
import { startDashboard, UserApiClient } from "../../addons/dashboard/mod.ts";
import { notReadyError, onSignals, usageError } from "../../cluster/system/mod.ts";
import { releaseStartupMemory } from "../../platform/deno/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { buildPage } from "../../cluster/host/addons/mod.ts";
import { clusterPaths, dataDirectory, requireSpec } from "../../cluster/directory/mod.ts";
import { kubeconfigPaths } from "../../cluster/host/kubeconfig/mod.ts";
import { requireRunning } from "../../cluster/operations/control/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { startBrowser } from "../open.ts";
import { print, printNote } from "../output.ts";
import { loadKubeconfigContext } from "./context.ts";
import { listenOnLoopback } from "./listen.ts";
import { LocalControlPlane } from "./plane.ts";

export interface DashboardFlags {
  readonly name: string;
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly port: number | undefined;
  readonly url: boolean;
}

export async function serveDashboard({ name, kubeconfig, context, port, url }: DashboardFlags): Promise<void> {
  const platform = cliPlatform();
  const spec = kubeconfig === undefined && context === undefined ? await runningCluster(name, platform) : null;
  const path = spec === null ? kubeconfig : `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`;
  const { cluster, owner } = await loadKubeconfigContext(
    path === undefined ? kubeconfigPaths() : [path],
    context,
    platform,
  );
  const user = await new UserApiClient(cluster.server, owner.credentials, platform.timers).user().catch(
    (error: Error) => {
      throw notReadyError(`Cannot sign in to ${cluster.name}: ${error.message}`);
    },
  );
  await using plane = spec === null ? null : new LocalControlPlane(spec, platform);
  const options = { cluster, owner, plane, files: await buildPage() };
  const dashboard = await listenOnLoopback((address) => startDashboard({ ...options, address }, platform), port);
  const ended = new Promise<void>((resolve) => onSignals(resolve, ["SIGINT", "SIGTERM", "SIGHUP"]));
  print(await dashboard.link("always"));
  printNote(`${cluster.name} as ${user}, until Ctrl-C`);
  // The link is single-use, because other local users can read the browser's command line.
  if (!url) startBrowser(await dashboard.link("once"));
  releaseStartupMemory(platform.timers);
  await ended;
  await dashboard.stop();
}

async function runningCluster(name: string, platform: Platform): Promise<ClusterSpec> {
  const spec = await requireSpec(name);
  if (spec.joined !== undefined && isWorkerOnly(spec)) {
    throw usageError(`Cluster "${name}" lives on ${spec.joined.server}`, {
      hint: "run this there, or give its kubeconfig with --kubeconfig",
    });
  }
  await requireRunning(name, platform);
  return spec;
}
