/** The same scenarios under Kubernetes's controller manager and scheduler, and under ours. */
import type { Json } from "../../../api/json_value.ts";
import { nodes } from "../../../api/resources.ts";
import { featuresOf } from "../../../api/versions/mod.ts";
import type { Difference } from "../compare.ts";
import { type Server, startSauropod } from "../servers.ts";
import type { Result, SuiteOptions } from "../suite.ts";
import { startOurCluster, startTheirCluster } from "./cluster.ts";
import { sharedNodes } from "./manifests.ts";
import { play, replayNamespace, until } from "./play.ts";
import { scenarioFor } from "./scenario.ts";
import { accounts, certificates } from "./scenarios/accounts.ts";
import { autoscalers } from "./scenarios/autoscalers.ts";
import { cronJobs } from "./scenarios/cron_jobs.ts";
import { daemonSets } from "./scenarios/daemon_sets.ts";
import { deployments } from "./scenarios/deployments.ts";
import { devices } from "./scenarios/devices.ts";
import { endpoints, serviceRanges } from "./scenarios/endpoints.ts";
import { garbage } from "./scenarios/garbage.ts";
import { jobs } from "./scenarios/jobs.ts";
import { budgets, quotas } from "./scenarios/limits.ts";
import { nodeLifecycle } from "./scenarios/nodes.ts";
import { replicaSets } from "./scenarios/replica_sets.ts";
import { scheduling } from "./scenarios/scheduling.ts";
import { statefulSets } from "./scenarios/stateful_sets.ts";
import { volumes } from "./scenarios/volumes.ts";
import type { Target } from "../target.ts";

/** Scenarios mostly wait. With many more at once, the queues of a busy machine would use up their patience. */
const concurrency = 40;

/** The scenarios of a wave run side by side. The second adds nodes, which the first one's messages would count. */
const waves = [
  {
    Deployment: deployments,
    ReplicaSet: replicaSets,
    StatefulSet: statefulSets,
    Job: jobs,
    CronJob: cronJobs,
    autoscalers,
    endpoints,
    budgets,
    quotas,
    garbage,
    accounts,
    certificates,
    volumes,
    devices,
    scheduling,
  },
  { DaemonSet: daemonSets, nodes: nodeLifecycle, ServiceCIDR: serviceRanges },
];

/**
 * Starts apiservers of its own: the other suites' must stay without controllers.
 * @param startOurServer what our controllers run against
 */
export async function compareControllers(
  { only, slice, target }: Pick<SuiteOptions, "only" | "slice" | "target">,
  startOurServer: (target: Target) => Promise<Server> = startSauropod,
  patienceMs = 120_000,
): Promise<Result[]> {
  const features = featuresOf(target);
  let serial = 0;
  const chosen = waves.map((wave) =>
    Object.entries(wave)
      .flatMap(([group, scenarios]) => scenarios.map((scenario) => ({ group, scenario, namespace: `s${++serial}` })))
      .filter(({ group, scenario }) => only.test(`${group}: ${scenario.name}`) && (!slice || scenario.slice))
      .flatMap((each) => {
        const scenario = scenarioFor(features, each.scenario);
        return scenario === null ? [] : { ...each, scenario };
      })
  );
  if (chosen.flat().length === 0) return [];
  await using stack = new AsyncDisposableStack();
  const theirs = await startTheirCluster(target, stack);
  const ours = await startOurCluster(stack.use(await startOurServer(target)), features, stack);
  const clusters = [theirs, ours] as const;
  const shared: Json[] = sharedNodes(chosen.flat().flatMap(({ namespace }) => [namespace, replayNamespace(namespace)]));
  for (const { client } of clusters) for (const node of shared) await client.create(nodes, node);
  // Admission taints new nodes. Until the taints are gone, pods would fail to be scheduled on one side only.
  const isTainted = async ({ client }: typeof theirs) => JSON.stringify(await client.list(nodes)).includes("not-ready");
  if (!await until(async () => !await isTainted(theirs) && !await isTainted(ours), patienceMs)) {
    throw new Error("A controller manager does not take the taints off new nodes");
  }
  const results: Result[] = [];
  for (const wave of chosen) {
    const waiting = wave.entries();
    const first = results.length;
    await Promise.all(Array.from({ length: concurrency }, async () => {
      for (const [i, each] of waiting) results[first + i] = await play({ ...each, clusters, patienceMs });
    }));
  }
  const differences = [...ours.audit.faults].map((detail): Difference => ({ category: "refused", detail }));
  return [...results, { group: "writes", name: "are valid and change something", refused: false, differences }];
}
