/** A cluster of processes on this machine: one that exists, or a temporary one. */
import { closeSync, openSync } from "node:fs";
import { clusterPaths, dataDirectory, denoRunCommand, ownProgram, readSpec } from "../../../cluster/directory/mod.ts";
import { adminClient, adminTls, adminTransport } from "../../../cluster/host/access/mod.ts";
import { dialPod } from "../../../cluster/host/rootless/mod.ts";
import {
  balancerUrl,
  type ClusterSpec,
  hasPodNetwork,
  isRootless,
  runtimeOf,
  simulatedRange,
} from "../../../cluster/model/mod.ts";
import { liveFaultableCluster, requestFaultChange } from "../../../cluster/operations/control/mod.ts";
import {
  createCluster,
  type CreateOptions,
  removeCluster,
  type UpRequest,
} from "../../../cluster/operations/lifecycle/mod.ts";
import { hostEnvironment, syncFileSystem } from "../../../cluster/system/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { cidrMatcher, lowPortOffset } from "../../../proxy/mod.ts";
import { apiUsers, reachableApiUrls } from "../clients/api_users.ts";
import { connectMembers } from "../clients/live_members.ts";
import { storeUsers } from "../clients/store_users.ts";
import type { ClusterDescription } from "../experiment_file/types.ts";
import { runIfKilled } from "../run_if_killed.ts";
import { withOwnFaultTable } from "./earlier_release.ts";
import { HttpClient } from "./http_client.ts";
import { liveBalancer } from "./live_balancer.ts";
import { readMemberLogEvents } from "./member_log.ts";
import { readPodPeers } from "./pod_peers.ts";
import type { CommandAccess, Dial, Subject } from "./subject.ts";

export async function existingSubject(spec: ClusterSpec, platform: Platform): Promise<Subject> {
  const { isOfEarlierRelease } = await requestFaultChange(spec.name, null, platform);
  const subject = liveSubject(spec, platform);
  return isOfEarlierRelease ? withOwnFaultTable(subject) : subject;
}

export function liveSubject(spec: ClusterSpec, platform: Platform): Subject {
  const isHollow = runtimeOf(spec).images === "none" || spec.workers === 0;
  const { simulatedCidr } = simulatedRange(spec);
  const directory = openSync(dataDirectory(spec.name), "r");
  const dial = isHollow ? null : dialOf(spec, directory, platform);
  return {
    system: "live",
    title: spec.storeOnly ? `the store alone${spec.bug === undefined ? "" : `, with the bug ${spec.bug}`}` : undefined,
    isShared: true,
    platform,
    client: adminClient(spec, platform),
    transport: adminTransport(spec, platform),
    cluster: liveFaultableCluster(spec, platform),
    dial,
    httpClient: (traffic) => dial && new HttpClient(traffic, dial, platform.timers),
    directory: dataDirectory(spec.name),
    podPeers: (node) => readPodPeers(dataDirectory(spec.name), node, platform.disk),
    access: accessOf(spec, platform),
    isSimulated: isHollow ? () => true : cidrMatcher(simulatedCidr === undefined ? [] : [simulatedCidr]),
    changeFaults: (change) => requestFaultChange(spec.name, change, platform),
    registers: (kind) =>
      kind === "api"
        ? apiUsers(reachableApiUrls(spec), adminTls(spec), platform)
        : storeUsers(connectMembers(spec, platform), platform),
    balancer: async () => liveBalancer(spec, platform),
    connectStore: () => connectMembers(spec, platform),
    memberLog: (sinceWallMs) => readMemberLogEvents(spec, sinceWallMs),
    drive: (work) => work(),
    [Symbol.asyncDispose]: async () => closeSync(directory),
  };
}

function accessOf(spec: ClusterSpec, { network }: Platform): CommandAccess {
  return {
    kubeconfig: `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`,
    environment: hostEnvironment,
    runIfKilled,
    connect() {
      const http = network.http.client({ tls: adminTls(spec), http2: false, direct: true });
      const server = balancerUrl(spec).replace(/^https/, "wss");
      return {
        webSocket: (path, protocols) => http.webSocket(server + path, { protocols }),
        [Symbol.dispose]: () => http.close(),
      };
    },
  };
}

/** @param directory a file descriptor of the cluster's directory */
function dialOf(spec: ClusterSpec, directory: number, { network: { streams } }: Platform): Dial {
  if (isRootless(spec)) {
    // The path of a Unix socket holds 107 bytes, so the directory is named by a link in /proc.
    const socket = `/proc/self/fd/${directory}/${clusterPaths.podsSocket}`;
    return (host, port, signal) => dialPod(socket, { host, port }, streams, signal);
  }
  return async (host, port, signal) => {
    const dial = (to: number) => streams.dial(`tcp:${host}:${to}`, { signal });
    // On loopback, a process without the right to low ports listens on a higher one.
    if (hasPodNetwork(spec) || port >= 1_024) return await dial(port);
    return await dial(port).catch(() => dial(port + lowPortOffset));
  };
}

export async function temporarySubject(
  { request, waitMs }: Pick<ClusterDescription, "request" | "waitMs">,
  name: string,
  platform: Platform,
): Promise<Subject> {
  await using stack = new AsyncDisposableStack();
  const { spec } = stack.use(await temporaryCluster({ ...request, name }, { waitMs }, platform));
  const subject = stack.use(liveSubject(spec, platform));
  const cleanUp = stack.move();
  return { ...subject, isShared: false, [Symbol.asyncDispose]: () => cleanUp.disposeAsync() };
}

/** Creates a cluster, which is removed at disposal, or by a second process if this one is killed. */
export async function temporaryCluster(
  request: UpRequest,
  options: Pick<CreateOptions, "waitMs" | "defersStandbys">,
  platform: Platform,
): Promise<AsyncDisposable & { readonly spec: ClusterSpec }> {
  const { name } = request;
  await using stack = new AsyncDisposableStack();
  const down = denoRunCommand(ownProgram, [], ownProgram.file("cluster/main.ts"), "down", "--name", name);
  await using whileCreating = new AsyncDisposableStack();
  const spec = await createCluster(request, {
    ...options,
    retain: false,
    mergeKubeconfig: false,
    bootstrap: { nodes: request.nodes ?? [], objects: [] },
    onProgress: () => {},
    onClaimed: () => void whileCreating.use(runIfKilled(down)),
  }, platform);
  // Someone may remove the cluster and create another of its name during the run, so both removals check its ID.
  const ifOurs = ["-c", 'grep -qsF -- "$0" "$1" && shift && exec "$@"', spec.clusterId];
  const specFile = `${dataDirectory(name)}/${clusterPaths.spec}`;
  stack.use(runIfKilled({ program: "/bin/sh", args: [...ifOurs, specFile, down.program, ...down.args] }));
  stack.defer(async () => {
    if ((await readSpec(name))?.clusterId === spec.clusterId) await removeCluster(name, platform);
  });
  // The kernel would otherwise write the new files back during a measurement, and hold up the store's syncs.
  await syncFileSystem(dataDirectory(name));
  const cleanUp = stack.move();
  return { spec, [Symbol.asyncDispose]: () => cleanUp.disposeAsync() };
}
