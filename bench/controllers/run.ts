import type { Deployment } from "../../api/gen/types.ts";
import { deployments, namespaces } from "../../api/resources.ts";
import { createInformer } from "../../client/mod.ts";
import { startLiveCluster } from "../live_cluster.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { profileCluster } from "../profile.ts";
import { controllerSteps } from "./names.ts";
import { deleteNamespaceAndWait, type StepContext, steps } from "./steps.ts";

export interface ControllersOptions {
  readonly only: readonly (keyof typeof steps)[] | undefined;
  readonly runs: number;
  /** Scales the number of nodes and each step's count, in percent. */
  readonly percent: number;
  readonly controlPlanes: number;
  readonly profile: string | undefined;
  readonly log: (line: string) => void;
}

export interface Figure {
  readonly step: string;
  readonly input: string;
  readonly unit: string;
  /** One value per run, in run order. */
  readonly values: number[];
  /** The CPU time of the cluster's processes, including set-up. It is the figure least affected by a busy machine. */
  readonly cpuSeconds: number[];
}

export interface ControllersResult {
  readonly benchmark: "controllers";
  readonly input: { readonly hollowNodes: number; readonly controlPlanes: number };
  readonly machine: Machine;
  readonly figures: readonly Figure[];
}

export async function benchControllers(options: ControllersOptions): Promise<ControllersResult> {
  const { only = controllerSteps, runs, percent, controlPlanes, profile, log } = options;
  const machine = await describeMachine();
  const input = { hollowNodes: percent, controlPlanes };
  await using cluster = await startLiveCluster({ ...input, ...(profile === undefined ? {} : { profile }), log });
  const stopProfiles = profile === undefined ? null : await profileCluster(cluster, profile);
  const figures: Figure[] = [];
  let previous: StepContext | undefined;
  for (const step of new Set(only)) {
    const { unit, of, measure } = steps[step];
    const count = Math.ceil(steps[step].count * percent / 100);
    const figure: Figure = { step, input: `${count} ${of}`, unit, values: [], cpuSeconds: [] };
    figures.push(figure);
    for (let run = 1; run <= runs; run++) {
      if (previous !== undefined) await deleteNamespaceAndWait(previous);
      const namespace = `${step}-${run}`;
      await cluster.direct.create(namespaces, { metadata: { name: namespace } });
      const informer = createInformer<Deployment>(cluster.direct, deployments, { namespace }, cluster.platform);
      previous = { cluster, namespace, watched: informer };
      informer.start();
      const before = await cluster.cpu();
      figure.values.push(tenths(await measure(previous, count).finally(() => informer.stop())));
      const cpuUsage = [...await cluster.cpu()].map(([name, seconds]) => ({
        name,
        seconds: Math.max(0, seconds - (before.get(name) ?? 0)),
      }));
      figure.cpuSeconds.push(tenths(cpuUsage.reduce((sum, { seconds }) => sum + seconds, 0)));
      const busiest = cpuUsage.sort((a, b) => b.seconds - a.seconds).slice(0, 6).map(({ name, seconds }) =>
        `${name} ${tenths(seconds)}`
      );
      log(`${namespace}: ${figure.values.at(-1)} ${unit}; CPU seconds: ${busiest.join(", ")}`);
    }
  }
  await stopProfiles?.();
  return { benchmark: "controllers", input, machine, figures };
}

function tenths(value: number): number {
  return Math.round(value * 10) / 10;
}
