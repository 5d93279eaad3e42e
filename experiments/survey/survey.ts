/** Tries every single loss on an application in virtual time, ranks the outages and names their causes. */
import { relative, resolve } from "node:path";
import { stringify } from "yaml";
import { must } from "../../base/assert.ts";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { experimentFormat } from "../engine/file/fields.ts";
import { type Assumption, objectText, standardInput } from "../engine/input/mod.ts";
import type { Setup } from "../engine/recording/rows.ts";
import { type Check, checksOf, simpleCauses, type Weakness } from "./diagnose.ts";
import { readSurveyInput } from "./manifests.ts";
import {
  type Application,
  applicationOf,
  losesQuorum,
  type Loss,
  lossesOf,
  lossSteps,
  type Topology,
} from "./losses.ts";
import { runTrials, type TrafficFigures, type Trial, type TrialOptions } from "./trials.ts";

export interface SurveyOptions extends Topology, TrialOptions {
  /** Files, directories, kustomizations and charts, or `-` for standard input. */
  readonly paths: readonly string[];
  readonly timers: string;
  /** The names of the losses to try. By default all are. */
  readonly only?: readonly string[] | undefined;
  /** The directory that the findings' files will be in, to which their paths are relative. */
  readonly out: string;
}

export interface Outage extends Omit<TrafficFigures, "name"> {
  readonly loss: string;
  readonly traffic: string;
  /** The causes in the manifests. Without any, only the requests to a lost pod failed, until its node was NotReady. */
  readonly causes: readonly string[];
}

export interface Finding extends Omit<Weakness, "workload"> {
  /** The losses that show it, with the worst single one first. */
  readonly losses: readonly string[];
  /** The outage of that first loss, or null if it has no traffic. */
  readonly outage: Outage | null;
  /** The experiment that repeats it, and the name of its file. */
  readonly experiment: { readonly name: string; readonly text: string };
}

export interface SurveyReport {
  readonly clock: "virtual";
  readonly files: readonly string[];
  readonly version: string;
  readonly seed: number;
  readonly setup: Setup | null;
  readonly losses: number;
  /** The number of simulations. Equivalent losses share one, and a loss that takes no pod needs none. */
  readonly runs: number;
  /** The workloads that a simple loss takes down, and that were therefore not tried with a loss in a rollout. */
  readonly notTriedInRollouts: readonly string[];
  readonly interrupted: boolean;
  /** Whether every loss was tried, and none showed a weakness. */
  readonly green: boolean;
  readonly findings: readonly Finding[];
  /** Every weakness that the survey looks for, whether or not it found it. */
  readonly checks: readonly Check[];
  /** How the traffic treated the Services, and which of their settings it did not test. */
  readonly notes: readonly string[];
  /** Every loss in which a request failed, for each Service, with the worst first. */
  readonly outages: readonly Outage[];
  /** The workloads and Services that got no traffic, which needs a Service with a TCP port that selects a workload. */
  readonly unmeasured: readonly string[];
  /** The kinds of objects that were not applied, because they need an operator. */
  readonly skippedKinds: readonly string[];
  /** Every stand-in, omission and ignored field of the input. */
  readonly assumptions: readonly Assumption[];
}

export interface SurveyResult extends SurveyReport {
  /** The files by name that the findings' experiments need beside them. */
  readonly inputFiles: Readonly<Record<string, string>>;
}

/** The findings' experiments read a copy of standard input under this name. */
const pipedCopy = "piped-manifests.yaml";

/** @throws CliError if the manifests are invalid, have no Service, or do not become ready */
export async function survey(options: SurveyOptions): Promise<SurveyResult> {
  const { paths, seed, signal } = options;
  const { cluster, skippedKinds, piped } = await readSurveyInput(paths, clusterFieldsOf(options));
  const { objects, assumptions } = cluster;
  const application = applicationOf(objects);
  const { services, workloads } = application;
  if (services.length === 0) {
    throw usageError(`A survey needs a Service that selects a workload's pods, and ${paths.join(", ")} has none`);
  }
  // Node pools may have added workers.
  const topology = { ...options, workers: cluster.request.workers };
  const wanted = lossesOf(topology, application).filter(({ name }) => options.only?.includes(name) ?? true);
  const { setup, trials, losses, runs, notTriedInRollouts } = await runTrials(application, cluster, wanted, options);
  const findings = findingsOf(trials, application, options);
  return {
    clock: "virtual",
    files: paths,
    version: ownVersion(),
    seed,
    setup,
    losses,
    runs,
    notTriedInRollouts,
    interrupted: signal.aborted,
    green: findings.length === 0 && !signal.aborted,
    findings,
    checks: checksOf(application),
    notes: [...new Set(trials.flatMap(({ notes }) => notes))],
    outages: trials.flatMap((each) => outagesOf(each, options)).filter(({ failed }) => failed > 0).sort(worseFirst),
    unmeasured: [
      ...workloads.filter((each) => !services.some((service) => service.workloads.includes(each))).map(({ name }) =>
        name
      ),
      ...objects.filter(({ object }) => object.kind === "Service").map(({ object }) =>
        objectText("service", object.metadata)
      )
        .filter((name) => !services.some((service) => service.name === name)),
    ],
    skippedKinds,
    assumptions,
    inputFiles: piped === null || findings.length === 0 ? {} : { [pipedCopy]: piped },
  };
}

function outagesOf({ loss, weaknesses, traffic }: Trial, topology: Topology): Outage[] {
  return traffic.map(({ name, ...figures }) => {
    const causes = [...new Set(weaknesses.filter((each) => each.traffic === name).map(({ cause }) => cause))];
    const reasons = losesQuorum(loss, topology) ? [...causes, "the control plane is lost too"] : causes;
    return { loss: loss.name, traffic: name, ...figures, causes: reasons };
  });
}

function clusterFieldsOf({ controlPlanes, workers, zones, timers }: SurveyOptions): object {
  return { controlPlanes, workers, zones, timers };
}

/** Whole seconds without any response count first, and then the number of failed requests. */
function worseFirst(a: Outage | null, b: Outage | null): number {
  const downS = (outage: Outage | null) => Math.floor((outage?.gapMs ?? 0) / 1_000);
  return downS(b) - downS(a) || (b?.failed ?? 0) - (a?.failed ?? 0);
}

function findingsOf(trials: readonly Trial[], application: Application, options: SurveyOptions): Finding[] {
  const all = trials.flatMap((trial) => {
    const outages = outagesOf(trial, options);
    return trial.weaknesses.map((weakness) => ({
      loss: trial.loss,
      weakness,
      outage: outages.find(({ traffic }) => traffic === weakness.traffic) ?? null,
    }));
  });
  // A loss in a rollout that leaves no pod only repeats a simpler finding, if there is one.
  const explained = new Set(
    all.filter(({ weakness }) => simpleCauses.includes(weakness.cause)).map(({ weakness }) => weakness.object),
  );
  const distinct = all.filter(({ weakness }) =>
    weakness.cause !== "no replica left" || !explained.has(weakness.object)
  );
  const complexity = ({ kind, isInRollout }: Loss) =>
    kind === "rollout" ? 0 : (isInRollout ? 2 : 0) + (kind === "zone" ? 1 : 0);
  return [...Map.groupBy(distinct, ({ weakness }) => `${weakness.object} ${weakness.cause}`).values()].map((cases) => {
    // A rollout shows a missing probe or hook by itself, whereas a lost node fails requests in any case.
    const rank = ({ loss, weakness }: typeof cases[number]) =>
      loss.kind === "rollout" && isPartial(weakness) ? -1 : complexity(loss);
    const sorted = cases.toSorted((a, b) => rank(a) - rank(b) || worseFirst(a.outage, b.outage));
    const { loss, weakness: { workload, ...weakness }, outage } = must(sorted[0], "a group has a member");
    const name = `${weakness.object} ${weakness.cause}`.toLowerCase().replace(/[^a-z\d.]+/g, "-") + ".yaml";
    const text = repeatingFile({ ...weakness, workload }, loss, application, options);
    return {
      ...weakness,
      losses: [...new Set(sorted.map((each) => each.loss.name))],
      outage,
      experiment: { name, text },
    };
  }).sort((a, b) => worseFirst(a.outage, b.outage));
}

/** Returns the file that repeats a loss. A live cluster places its pods anew, so the target follows the workload. */
function repeatingFile(
  weakness: Weakness,
  loss: Loss,
  { services, workloads }: Application,
  options: SurveyOptions,
): string {
  const follows = weakness.workload !== "" && loss.kind !== "control plane";
  const target = follows ? `${loss.kind === "zone" ? "zone" : "node"}-of/${weakness.workload}` : loss.place;
  // `chaos run` completes the manifests as the survey did, so the file needs no copy of them.
  const manifests = [...new Set(options.paths)].map((path) =>
    path === standardInput.path ? pipedCopy : relative(resolve(options.out), resolve(path)) || "."
  );
  const fields = {
    ...experimentFormat,
    cluster: { ...clusterFieldsOf(options), manifests },
    traffic: services.filter(({ name }) => name === weakness.traffic).map(({ traffic }) => ({
      ...traffic,
      rate: "100rps",
    })),
    steps: lossSteps(loss, target, workloads.filter(({ name }) => name === weakness.workload)),
    seed: options.seed,
    ...weakness.traffic !== "" && { expect: brokenExpectation(weakness, loss) },
  };
  return `# ${weakness.object}: ${weakness.cause}. This file fails until that is mended.\n`.replace(/\n(?!$)/g, " ") +
    stringify(fields);
}

/** Returns the expectation that the weakness breaks, and that a sound application meets under the same loss. */
function brokenExpectation(weakness: Weakness, { kind }: Loss): object {
  if (kind !== "node" && kind !== "zone") return isPartial(weakness) ? { failed: "0%" } : { gap: "1500ms" };
  // A sound Service drops a lost pod when its node is NotReady, which takes Kubernetes about a minute.
  return weakness.cause === "unready pods published" ? { outage: "2m" } : { gap: "1500ms" };
}

/** Whether the weakness fails some requests while the Service still has pods. */
function isPartial({ cause }: Pick<Weakness, "cause">): boolean {
  return cause === "no readiness probe" || cause === "no preStop" || cause === "unready pods published";
}
