/** The cluster of a kubeconfig context, on which `chaos run` and `bench` are guests. */
import type { Node, PodSpec, PriorityClass, SecurityContext } from "../../../api/gen/types.ts";
import { serverInstanceHeader } from "../../../api/instance.ts";
import * as resources from "../../../api/resources.ts";
import {
  type ClosableTransport,
  createRestClient,
  createTransport,
  type RestClient,
  type TransportOptions,
} from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { accessFor, readFailure } from "../../input/kubeconfig.ts";
import type { GuestRules } from "../clients/guest_rules.ts";
import { findKilledRuns, type KilledRun, removeRunObjects, runLabel, runMetadata } from "./run_objects.ts";

const userAgent = "sauropod-experiment";

/** Disposal removes all objects with the metadata of {@linkcode GuestRules}. */
export interface ExistingCluster extends GuestRules, AsyncDisposable {
  readonly transport: ClosableTransport;
  readonly client: RestClient;
  readonly version: { readonly major: string; readonly minor: string; readonly gitVersion: string };
  /** The cluster's own nodes when it was opened. */
  readonly nodes: readonly Node[];
  /** Returns a transport for measuring, with a connection of its own. Unlike kubectl, it repeats no failed request. */
  connect(options?: Partial<TransportOptions>): ClosableTransport;
}

/** @param listed the kinds that the caller will list in all namespaces @throws CliError if the cluster cannot be read */
export async function openExistingCluster(
  context: string,
  listed: readonly resources.ResourceInfo[],
  platform: Platform,
): Promise<ExistingCluster> {
  await using stack = new AsyncDisposableStack();
  const { access, client } = stack.use(await connectTo(context, platform));
  const read = async () => {
    for (const info of [resources.namespaces, ...listed]) await client.list(info, { limit: 1 });
    const response = await client.raw("/version");
    const { items: nodes } = await client.list<Node>(resources.nodes, { labelSelector: `!${runLabel}` });
    const { items: classes } = await client.list<PriorityClass>(resources.priorityClasses);
    const idlePod = { ...idlePodOf(response.headers.has(serverInstanceHeader)), ...lowestPriorityOf(classes) };
    return { nodes, idlePod, version: await response.json() };
  };
  const { nodes, idlePod, version } = await read().catch((cause) => {
    throw readFailure(`the cluster of context "${context}"`, cause);
  });
  const id = platform.random.uuid().slice(0, 8);
  stack.defer(() => removeRunObjects(id, client, platform));
  // With `overrides`, even empty ones, certificates and proxies are treated as kubectl treats them.
  const connect = (options: Partial<TransportOptions> = {}) =>
    createTransport({ overrides: {}, ...access, remote: false, ...options }, platform);
  const transport = stack.adopt(connect(), ({ close }) => close());
  const cleanUp = stack.move();
  return {
    transport,
    client: createRestClient(transport, { encoding: "json", userAgent }),
    version,
    nodes,
    metadata: runMetadata(id),
    idlePod,
    connect,
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

/** @param confirm is asked once if killed runs have left objects @returns those runs, unless they were removed */
export async function cleanUpKilledRuns(
  context: string,
  confirm: (runs: readonly KilledRun[]) => boolean,
  platform: Platform,
): Promise<readonly KilledRun[]> {
  using connection = await connectTo(context, platform);
  const runs = await findKilledRuns(connection.client, platform).catch((cause) => {
    throw readFailure(`the cluster of context "${context}"`, cause);
  });
  if (runs.length === 0 || !confirm(runs)) return runs;
  await Promise.all(runs.map(({ id }) => removeRunObjects(id, connection.client, platform)));
  return [];
}

async function connectTo(context: string, platform: Platform) {
  const access = await accessFor(undefined, context);
  const transport = createTransport(access, platform);
  const client = createRestClient(transport, { encoding: "json", userAgent });
  return { access, client, [Symbol.dispose]: () => transport.close() };
}

/** On a full cluster, a pod of the default priority would preempt the pods of a lower class. */
function lowestPriorityOf(classes: readonly PriorityClass[]): Pick<PodSpec, "priorityClassName"> {
  const byDefault = classes.find(({ globalDefault }) => globalDefault)?.value ?? 0;
  const [lowest] = classes.filter(({ value = 0 }) => value < byDefault).sort((a, b) => (a.value ?? 0) - (b.value ?? 0));
  return lowest === undefined ? {} : { priorityClassName: lowest.metadata?.name ?? "" };
}

/** Nodes of Kubernetes mostly have its pause image already. The pod meets the Pod Security Standard `restricted`. */
function idlePodOf(isSauropod: boolean): PodSpec {
  const common = { automountServiceAccountToken: false, terminationGracePeriodSeconds: 0 };
  if (isSauropod) return { ...common, containers: [{ name: "pause", image: "sauropod.dev/pause:1" }] };
  const securityContext: SecurityContext = {
    runAsNonRoot: true,
    runAsUser: 65_535,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  };
  return { ...common, containers: [{ name: "pause", image: "registry.k8s.io/pause:3.10", securityContext }] };
}
