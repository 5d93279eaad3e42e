/** Returns a live cluster to the state in which a step of a tour starts. */
import type { Pod } from "../../api/gen/types.ts";
import * as resources from "../../api/resources.ts";
import { isNotFound } from "../../client/mod.ts";
import { isReady } from "../../cluster/model/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import type { ObjectName } from "../engine/experiment_file/types.ts";
import type { ClusterView } from "../engine/observers/cluster_view.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import type { Story } from "./story.ts";

/** A cluster that has not recovered by then gets its step anyway, and the step's summary says what it lacks. */
const recoveryMs = 30_000;
const pollMs = 250;

export function isDisturbed({ view }: Story): boolean {
  return view.faults.faults.length > 0 ||
    view.nodes.list().some((node) => node.spec?.unschedulable || !isReady(node)) ||
    deploymentsOf(view).some((each) => surplusPodOf(view, each) !== undefined);
}

/** Ends all faults, and waits until the API has accepted a write. */
export async function healAll(subject: Subject, story: Story, signal: AbortSignal): Promise<void> {
  const { platform } = subject;
  if (story.view.faults.faults.length === 0 && story.traffic.probe.last?.isOk !== false) return;
  story.view.faults = (await subject.changeFaults({ kind: "heal", owner: null })).table;
  const healedAtMs = platform.clock.monotonic();
  await poll(platform, { timeoutMs: recoveryMs, intervalMs: pollMs, signal }, () => {
    const { last } = story.traffic.probe;
    return last !== null && last.isOk && last.sentAtMs > healedAtMs;
  });
}

/** Uncordons the nodes, and replaces pods until each Deployment is spread over the zones. Kubernetes moves none back. */
export async function spreadPods(subject: Subject, view: ClusterView, signal: AbortSignal): Promise<void> {
  const { client, platform } = subject;
  const until = (check: () => boolean) => poll(platform, { timeoutMs: recoveryMs, intervalMs: pollMs, signal }, check);
  for (const { metadata, spec } of view.nodes.list()) {
    if (!spec?.unschedulable) continue;
    await client.patch(resources.nodes, { name: metadata?.name ?? "" }, "merge", { spec: { unschedulable: null } });
  }
  const isKubernetesTaint = ({ key }: { key: string }) => key.startsWith("node.kubernetes.io/");
  await until(() => view.nodes.list().every((node) => isReady(node) && !node.spec?.taints?.some(isKubernetesTaint)));
  await Promise.all(
    deploymentsOf(view).map(async (deployment) => {
      const isWhole = () => view.podsOf(deployment).filter(isReady).length >= view.replicasOf(deployment);
      for (let left = view.replicasOf(deployment); left > 0; left--) {
        const { name, namespace } = surplusPodOf(view, deployment)?.metadata ?? {};
        if (name === undefined || !await until(isWhole)) return;
        const skew = skewOf(view, deployment);
        await client.delete(resources.pods, name, namespace).catch((error) =>
          isNotFound(error) || Promise.reject(error)
        );
        await until(() => !view.podsOf(deployment).some(({ metadata }) => metadata?.name === name) && isWhole());
        // The workload's own constraints may keep it where it is.
        if (skewOf(view, deployment) >= skew) return;
      }
    }),
  );
}

function deploymentsOf(view: ClusterView): ObjectName[] {
  return view.workloads().filter(({ resource, namespace }) =>
    resource === "deployments" && !namespace.startsWith("kube-")
  );
}

/** Returns the pods of a Deployment in each zone, the fullest zone first. */
function podsByZone(view: ClusterView, deployment: ObjectName): Readonly<Pod>[][] {
  const zones = new Set(view.nodes.list().map(({ metadata }) => view.zoneOf(metadata?.name ?? "")));
  const placed = view.podsOf(deployment).filter(({ spec }) => spec?.nodeName);
  return [...zones].map((zone) => placed.filter(({ spec }) => view.zoneOf(spec?.nodeName ?? "") === zone))
    .sort((a, b) => b.length - a.length);
}

/** The sum of squares falls with every move from a fuller zone to an emptier one. */
function skewOf(view: ClusterView, deployment: ObjectName): number {
  return podsByZone(view, deployment).reduce((sum, { length }) => sum + length ** 2, 0);
}

function surplusPodOf(view: ClusterView, deployment: ObjectName): Readonly<Pod> | undefined {
  const zones = podsByZone(view, deployment);
  const [fullest = []] = zones;
  return fullest.length - (zones.at(-1)?.length ?? 0) > 1 ? fullest[0] : undefined;
}
