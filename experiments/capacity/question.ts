/** Answers questions about a cluster as it is: whether an application fits, what a loss of nodes leaves, how few will do. */
import { featuresOf } from "../../api/versions/mod.ts";
import { keyOf } from "../../client/cache.ts";
import { usageError } from "../../cluster/system/mod.ts";
import type { Evaluator } from "../../scheduler/core/profile.ts";
import { evaluatorOf } from "../../scheduler/replay/evaluator.ts";
import {
  type BenchWorkload,
  type Contender,
  onPluginFailure,
  PodLog,
  profilesFor,
  schedulerNameOf,
  type VirtualDeps,
} from "../bench/mod.ts";
import { maxNodes } from "../input/limits.ts";
import type { Assumption, Input } from "../input/mod.ts";
import type { CapacityAnswer } from "../model/answer_types.ts";
import { contentsOf } from "../model/contents.ts";
import { install, type Installation, type QuestionSetup } from "../model/installation/installation.ts";
import { type CapacityScenario, playScenario } from "../model/placement/scenario.ts";
import type { Simulation, SimulationDeps } from "../model/placement/simulation.ts";
import type { QuestionOptions } from "../model/question_options.ts";
import { withPodsOfTemplates } from "../model/writes/application.ts";
import { answerOf } from "./answer.ts";
import { findFewestNodes } from "./fewest_nodes.ts";
import { selectNodes } from "./node_selection.ts";

export interface AnsweredRun {
  readonly answer: CapacityAnswer;
  /** The rows of pods.csv and timeline.csv. */
  readonly log: PodLog;
  /** The failures of plug-ins. */
  readonly problems: readonly string[];
}

export interface Question {
  readonly assumptions: readonly Assumption[];
  /** @returns null if the run is interrupted @throws RangeError if a plug-in does not load */
  answer(contender: Contender, seed: number, deps: VirtualDeps): Promise<AnsweredRun | null>;
}

interface PreparedQuestion {
  readonly scenario: CapacityScenario;
  readonly options: QuestionOptions;
  readonly workload: BenchWorkload;
}

/** @throws CliError for bad input */
export async function readQuestion(
  name: string,
  cluster: Input,
  options: QuestionOptions,
  setup: QuestionSetup,
): Promise<Question> {
  const { add = [], withoutNodes = [], fewestNodes = false } = options;
  const present = withPodsOfTemplates(contentsOf(cluster), featuresOf(setup.version));
  if (present.nodes.length > maxNodes) throw usageError(`Too many nodes: the limit is ${maxNodes}`);
  const removedNodes = selectNodes(withoutNodes, present.nodes);
  const installation: Installation = add.length === 0
    ? {
      contents: present,
      applied: new Set<string>(),
      rollouts: { workloads: new Map(), earlier: [], successors: new Map() },
      remarks: [],
      decidingResources: new Set<string>(),
    }
    : await install(cluster, present, options, setup);
  const { contents } = installation;
  const scenario = {
    ...installation,
    added: new Set(contents.pods).difference(new Set(present.pods)),
    removedNodes,
    hasQuestion: add.length + withoutNodes.length > 0 || fewestNodes,
  };
  if (fewestNodes && contents.pods.length === 0) throw usageError(`Cannot use ${name}: it has no pod and no workload`);
  const pods = { count: contents.pods.length, podAt: (i: number) => contents.pods[i]?.pod ?? {} };
  // The log and the packing policies look at a sample of the pods, to see which resources matter.
  const workload: BenchWorkload = { name, operations: [{ opcode: "createPods", namespace: "", pods }] };
  return {
    assumptions: contents.assumptions,
    answer: (contender, seed, deps) => answerQuestion({ scenario, options, workload }, contender, seed, deps),
  };
}

async function answerQuestion(
  { scenario, options, workload }: PreparedQuestion,
  contender: Contender,
  seed: number,
  deps: VirtualDeps,
): Promise<AnsweredRun | null> {
  const problems = new Set<string>();
  const onFailure = onPluginFailure((text) => problems.add(text));
  const profiles = profilesFor(contender, workload);
  const simulationDeps: SimulationDeps = {
    features: deps.features,
    seed,
    schedulerName: schedulerNameOf(contender),
    evaluators: (): Promise<Evaluator[]> =>
      Promise.all(profiles.map((each) => evaluatorOf(each, deps.features, { ...deps, onFailure }))),
    async pause() {
      await deps.pause();
      deps.signal.throwIfAborted();
    },
  };
  try {
    const result = options.fewestNodes
      ? await findFewestNodes(scenario, options.nodeShape, simulationDeps)
      : await playScenario(scenario, simulationDeps);
    const answer = answerOf(scenario, result, options.accept);
    // A plug-in that has failed no longer filters, so pods may be where they must not.
    const verdict = problems.size > 0 && answer.verdict === "fits" ? "unknown" : answer.verdict;
    return { answer: { ...answer, verdict }, log: logOf(result.simulation, workload), problems: [...problems] };
  } catch (error) {
    if (deps.signal.aborted && error === deps.signal.reason) return null;
    throw error;
  }
}

/** Returns the rows of pods.csv. All happens in one instant, and a victim has a row before that of its replacement. */
function logOf(simulation: Simulation, workload: BenchWorkload): PodLog {
  const log = new PodLog(workload);
  for (const node of simulation.nodes.values()) log.addNode(node);
  for (const { victim: { source: { pod } }, node } of simulation.victims) {
    const row = log.arrive(keyOf(pod), pod, 0, false);
    log.bind(row, node, 0);
    log.end(row, 0, true);
  }
  for (const each of simulation.pods.filter(({ state }) => state !== "gone")) {
    const row = log.arrive(keyOf(each.source.pod), each.source.pod, 0, true);
    if (each.node !== null) log.bind(row, each.node, 0);
    else log.explain(row, simulation.explain(each) ?? "");
  }
  log.finish(0);
  return log;
}
