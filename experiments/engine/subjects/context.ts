/** The subject `context/NAME`: a cluster that somebody else runs. It has only an API, and the user's commands break it. */
import { delimiter, resolve } from "node:path";
import * as resources from "../../../api/resources.ts";
import { type FaultableCluster, noFaults } from "../../../cluster/host/faults/mod.ts";
import { objectListers } from "../../../cluster/operations/control/mod.ts";
import { hostEnvironment, notReadyError, usageError } from "../../../cluster/system/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { kubeconfigHost } from "../../../platform/node/mod.ts";
import { guestUsers } from "../clients/api_users.ts";
import { passiveTimeouts } from "../clients/connections.ts";
import { takesPods } from "../clients/pod_probes.ts";
import { openExistingCluster } from "../context/existing_cluster.ts";
import type { Variant } from "../experiment_file/types.ts";
import { runIfKilled } from "../run_if_killed.ts";
import { makeScratchDirectory } from "../scratch_directory.ts";
import type { Subject } from "./subject.ts";

/** The kinds that a run's view follows. */
const followed = [
  ...[resources.pods, resources.services, resources.endpointSlices, resources.ingresses, resources.leases],
  ...[resources.deployments, resources.statefulSets, resources.daemonSets, resources.replicaSets],
];

/** @throws CliError if the cluster cannot be read, or has no node for the probes' pods */
export async function contextSubject(
  context: string,
  { spec }: Pick<FaultableCluster, "spec">,
  { traffic }: Variant,
  platform: Platform,
): Promise<Subject> {
  await using stack = new AsyncDisposableStack();
  const existing = stack.use(await openExistingCluster(context, followed, platform));
  const { client, transport, nodes, version: { major, minor } } = existing;
  const needsNode = traffic.some((each) => each.kind === "api" && (each.probesControlPlane || each.probe === "bind"));
  if (needsNode && !nodes.some(takesPods)) {
    throw notReadyError(`No node of context "${context}" is ready and takes pods, so none can be scheduled`, {
      hint: "traffic with api measures the API alone",
    });
  }
  const { path: directory } = stack.use(await makeScratchDirectory({ prefix: "sauropod-context-" }));
  // The first file of KUBECONFIG decides the current context, so the user's commands get it without a copy of a credential.
  const selection = { apiVersion: "v1", kind: "Config", "current-context": context };
  await Deno.writeTextFile(`${directory}/kubeconfig`, JSON.stringify(selection));
  const paths = [`${directory}/kubeconfig`, ...kubeconfigHost.defaultPaths().map((path) => resolve(path))];
  const title = `context/${context}`;
  const cleanUp = stack.move();
  return {
    system: "context",
    title,
    isShared: true,
    platform,
    client,
    transport,
    guest: existing,
    registers: () => guestUsers(existing.connect, existing, platform),
    balancer: async () => ({
      connect: () => existing.connect(passiveTimeouts),
      history: async () => ({ changes: [], caveats: [] }),
      [Symbol.dispose]() {},
    }),
    access: { kubeconfig: paths.join(delimiter), environment: hostEnvironment, runIfKilled },
    dial: null,
    isSimulated: () => true,
    cluster: {
      spec: Object.assign({}, spec, {
        // A command of a `run` step gets this name, which no cluster of Sauropod's can have.
        name: title,
        controlPlanes: 0,
        workers: nodes.length,
        kubernetesVersion: `${major}.${parseInt(minor)}`,
      }),
      instances: [],
      states: async () => [],
      ...objectListers(client),
    },
    async changeFaults(change) {
      if (change?.kind === "add") throw usageError(`${title} takes no faults but your own run steps`);
      return { table: noFaults, silent: [] };
    },
    drive: (work) => work(),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}
