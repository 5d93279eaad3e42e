/** Restarts the add-ons, after an upgrade or a rotation of keys. */
import type { ConfigMap, DaemonSet, Deployment } from "../../../api/gen/types.ts";
import { configMaps, daemonSets, deployments } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import type { ReconfigureContext } from "./reshaping.ts";

const namespace = "kube-system";
export const corefileHint = `kubectl -n ${namespace} edit configmap coredns`;

/** Returns why a rollout of the DNS would stall, if its Corefile is refused. */
export async function findCorefileProblem(client: RestClient): Promise<string | undefined> {
  const selection = { namespace, fieldSelector: "metadata.name=coredns" };
  const [deployment] = (await client.list<Deployment>(deployments, selection)).items;
  const [configMap] = (await client.list<ConfigMap>(configMaps, selection)).items;
  if (deployment === undefined || configMap === undefined) return undefined;
  return (await import("../../../addons/dns/mod.ts")).corefileProblem(deployment, configMap);
}

/** Restarts the add-ons, whose images are part of this program, as `kubectl rollout restart` does. It does not wait. */
export async function rollAddOns({ client, platform, report }: ReconfigureContext): Promise<void> {
  const { stalledRolloutPatch } = await import("../../../addons/dns/mod.ts");
  const annotations = { "kubectl.kubernetes.io/restartedAt": new Date(platform.clock.now()).toISOString() };
  for (const info of [deployments, daemonSets]) {
    for (const workload of (await client.list<Deployment | DaemonSet>(info, { namespace })).items) {
      const { metadata: { name = "" } = {}, spec } = workload;
      if (spec?.template.spec?.containers.some(({ image }) => image?.startsWith("sauropod.dev/")) !== true) continue;
      const changes = info === deployments ? stalledRolloutPatch(workload as Deployment) : undefined;
      const template = { ...changes?.template, metadata: { annotations } };
      await client.patch(info, { name, namespace }, "strategic", { spec: { ...changes, template } });
      report(`${info.kind.toLowerCase()}/${name} rolls out`);
    }
  }
  const problem = await findCorefileProblem(client);
  if (problem === undefined) return;
  report(`deployment/coredns keeps its old pods until you correct its Corefile (${corefileHint}): ${problem}`);
}
