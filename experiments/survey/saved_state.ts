/** Installs the application once, so that every loss can begin from the same pods on the same nodes. */
import type { Pod, PriorityClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { usageError } from "../../cluster/system/portable.ts";
import { driveRun } from "../engine/driver/run.ts";
import type { ClusterDescription } from "../engine/file/types.ts";
import { listCluster, nameOf, namespaceOf } from "../engine/input/portable.ts";
import { ofKind } from "../engine/input/objects.ts";
import { restoredCluster } from "../engine/input/restored_cluster.ts";
import type { RunRecording, Setup } from "../engine/recording/rows.ts";
import { virtualSubject } from "../engine/subjects/virtual.ts";
import { applicationOf, inNamespaces, owns, type Workload } from "./application.ts";
import { diagnoseStart, diskSharersOf, movingSteps } from "./diagnose/start.ts";
import { type Group, independentGroups } from "./groups.ts";
import type { Subject } from "./input.ts";
import { type Amounts, requestsOf, type SurveyNode, surveyNodesOf } from "./nodes.ts";
import { variantOf } from "./variant.ts";
import type { Weakness } from "./weakness.ts";

/** The classes of the system are in every cluster, and above any other. */
const systemPriority = 2_000_000_000;

export interface Installation {
  readonly state: SavedState;
  /** It is null for a cluster that is running, since nothing is installed then. */
  readonly setup: Setup | null;
  /** The weaknesses that kept workloads from starting. The state lacks those workloads. */
  readonly weaknesses: readonly Weakness[];
}

/** The objects of a cluster in which the application runs, in the form in which a run restores them. */
export class SavedState {
  readonly cluster: ClusterDescription;
  readonly nodes: readonly SurveyNode[];
  readonly groups: readonly Group[];
  /** The components that lead, such as `store-1`. Elections precede the application, so the seed decides them. */
  readonly leaders: readonly string[];
  readonly pods: readonly Pod[];
  /** The pods that no workload of the cluster would replace, such as those of Jobs and operators. */
  readonly foreignPods: ReadonlySet<KubeObject>;
  readonly #nodes: ReadonlyMap<string, SurveyNode>;
  readonly #podsByNode: ReadonlyMap<string, readonly Pod[]>;
  readonly #podsByWorkload: ReadonlyMap<string, readonly Pod[]>;
  readonly #groupsByName: ReadonlyMap<string, Group>;
  /** The value of each PriorityClass by its name, and that of the default class by "". */
  readonly #priorities: ReadonlyMap<string, number>;
  readonly #taken = new Map<string, Amounts>();

  constructor(cluster: ClusterDescription, leaders: readonly string[]) {
    const objects = cluster.restored.map(({ object }) => object);
    this.cluster = cluster;
    this.leaders = leaders;
    this.nodes = surveyNodesOf(cluster);
    this.groups = independentGroups(objects);
    this.pods = ofKind<Pod>(objects, "Pod");
    this.#nodes = new Map(this.nodes.map((node) => [node.name, node]));
    this.#podsByNode = Map.groupBy(this.pods, ({ spec }) => spec?.nodeName ?? "");
    this.#groupsByName = new Map(this.groups.flatMap((group) => group.objects.map((each) => [nameOf(each), group])));
    this.#priorities = new Map(
      ofKind<PriorityClass>(objects, "PriorityClass").flatMap(({ metadata, value = 0, globalDefault }) =>
        [metadata?.name ?? "", ...globalDefault ? [""] : []].map((name) => [name, value] as const)
      ),
    );
    const workloads = inNamespaces(applicationOf(cluster.restored).workloads);
    // A restored pod keeps a reference only to an owner that does not run here.
    const ownerOf = (pod: Pod) =>
      pod.metadata?.ownerReferences?.length
        ? undefined
        : workloads(namespaceOf(pod)).find((each) => owns(each, pod.metadata));
    this.#podsByWorkload = Map.groupBy(this.pods, (pod) => ownerOf(pod)?.name ?? "");
    this.foreignPods = new Set(this.#podsByWorkload.get(""));
  }

  /** Returns the pods of a workload that have a node. */
  podsOf({ name }: Workload): Pod[] {
    return this.#podsByWorkload.get(name)?.filter(({ spec }) => spec?.nodeName) ?? [];
  }

  readyPodsOf(workload: Workload): Pod[] {
    return this.podsOf(workload).filter(({ metadata }) => !metadata?.annotations?.["sauropod.dev/never-ready"]);
  }

  podsOn(node: string): readonly Pod[] {
    return this.#podsByNode.get(node) ?? [];
  }

  takenOn(node: string): Amounts {
    return this.#taken.getOrInsertComputed(node, () => requestsOf(this.podsOn(node)));
  }

  priorityOf({ spec }: Pick<Pod, "spec">): number {
    const name = spec?.priorityClassName ?? "";
    return this.#priorities.get(name) ?? (name.startsWith("system-") ? systemPriority : 0);
  }

  nodeOf({ spec }: Pod): SurveyNode | undefined {
    return this.#nodes.get(spec?.nodeName ?? "");
  }

  /** @param name such as `deployment/web` */
  groupOf(name: string): Group | undefined {
    return this.#groupsByName.get(name);
  }
}

/** @returns null if the signal ends it @throws CliError if a workload does not start, and the survey knows no cause */
export async function install(
  subject: Subject,
  options: { readonly seed: number; readonly signal: AbortSignal },
): Promise<Installation | null> {
  let { cluster } = subject;
  if (cluster.objects.length === 0) return { state: new SavedState(cluster, []), setup: null, weaknesses: [] };
  const weaknesses: Weakness[] = [];
  const variant = variantOf([], []);
  for (;;) {
    await using simulation = await virtualSubject(cluster.request, [], options.seed, { isAbridged: true });
    const recording = await driveRun(simulation, { ...variant, cluster }, options);
    if (options.signal.aborted) return null;
    const { objects } = await simulation.drive(() => listCluster(simulation.client));
    const states = await simulation.cluster.states({ withLeases: true });
    let failures = recording.durationMs === 0 ? diagnoseStart(subject, objects) : [];
    // Pods that share a disk have started only if they happen to be on one node, so one of them is moved.
    const sharers = recording.durationMs === 0 ? [] : diskSharersOf(subject, objects);
    if (sharers.length > 0) {
      const moving = variantOf([], movingSteps(sharers));
      await driveRun(simulation, { ...moving, cluster: { ...cluster, objects: [], restored: [] } }, options);
      if (options.signal.aborted) return null;
      failures = diagnoseStart(subject, (await simulation.drive(() => listCluster(simulation.client))).objects);
    }
    const failed = new Set(failures.map(({ workload }) => workload));
    const kept = cluster.objects.filter(({ object }) => !failed.has(nameOf(object)));
    if (kept.length < cluster.objects.length) {
      weaknesses.push(...failures);
      cluster = { ...cluster, objects: kept };
      continue;
    }
    requireStarted(recording);
    const dump = { objects: objects.map((object) => ({ object, file: "the saved state" })), assumptions: [] };
    const leaders = states.filter(({ role }) => role === "leader").map(({ name }) => name);
    return {
      state: new SavedState({ ...cluster, objects: [], restored: restoredCluster(dump).objects }, leaders),
      setup: { ...recording.setup, simulation: "abridged" },
      weaknesses,
    };
  }
}

/** @throws CliError if the run ended before its first step */
function requireStarted({ durationMs, problems }: RunRecording): void {
  if (durationMs === 0) throw usageError(`The application does not start: ${problems[0]?.replace(/^[^:]*: /, "")}`);
}
