/** Tries every single loss on an application in virtual time, ranks the outages and names their causes. */
import { relative, resolve } from "node:path";
import { stringify } from "yaml";
import { must } from "../../base/assert.ts";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { resultOf, type TrafficResult } from "../engine/analysis/run_result.ts";
import { runAllVirtually } from "../engine/driver/virtual_runs.ts";
import { experimentFormat } from "../engine/file/fields.ts";
import { readExperiment } from "../engine/file/read.ts";
import { type Assumption, objectText, standardInput } from "../engine/input/mod.ts";
import * as limits from "../engine/limits.ts";
import { groupsOf } from "../engine/plan/runs.ts";
import type { Setup } from "../engine/recording/rows.ts";
import { requireSound } from "../engine/pipeline.ts";
import { type Check, checksOf, diagnose, type Weakness } from "./diagnose.ts";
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

export interface SurveyOptions extends Topology {
  /** Files, directories, kustomizations and charts, or `-` for standard input. */
  readonly paths: readonly string[];
  readonly timers: string;
  readonly seed: number;
  /** The names of the losses to try. By default all are. */
  readonly only?: readonly string[] | undefined;
  /** The directory that the findings' files will be in, to which their paths are relative. */
  readonly out: string;
  readonly signal: AbortSignal;
  readonly onProgress: (done: number, all: number) => void;
}

export interface Outage extends Pick<TrafficResult, "requests" | "failed" | "outageMs" | "gapMs" | "hasRecovered"> {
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

interface Trial {
  readonly loss: Loss;
  readonly weaknesses: readonly Weakness[];
  readonly outages: readonly Outage[];
  readonly notes: readonly string[];
}

/** @throws CliError if the manifests are invalid, have no Service, or do not become ready */
export async function survey(options: SurveyOptions): Promise<SurveyResult> {
  const { paths, seed, signal } = options;
  const { cluster, skippedKinds, piped } = await readSurveyInput(paths, clusterFieldsOf(options));
  const { objects, assumptions } = cluster;
  const application = applicationOf(objects);
  const { services, workloads } = application;
  if (services.length === 0 || services.length > limits.maxTraffic) {
    throw usageError(
      `A survey needs 1 to ${limits.maxTraffic} Services that select a workload's pods; ${
        paths.join(", ")
      } has ${services.length}`,
    );
  }
  // Node pools may have added workers.
  const topology = { ...options, workers: cluster.request.workers };
  const losses = lossesOf(topology, application).filter(({ name }) => options.only?.includes(name) ?? true);
  const fields = {
    ...experimentFormat,
    traffic: services.map(({ traffic }) => traffic),
    vary: { steps: losses.map(({ steps }) => steps) },
  };
  const read = await readExperiment(JSON.stringify(fields), "the survey");
  const experiment = { ...read, variants: read.variants.map((variant) => ({ ...variant, cluster })) };
  await requireSound(experiment, groupsOf(experiment, ["virtual"]));
  const trials: Trial[] = [];
  let setup: Setup | null = null;
  const jobs = experiment.variants.map((variant, i) => {
    const loss = must(losses[i], "a variant for each loss");
    // Further control planes triple the cost of a run, and matter only if one is lost.
    const controlPlanes = loss.kind === "zone" || loss.kind === "control plane" ? options.controlPlanes : 1;
    // The losses of one kind share a seed and a cluster, and so meet the same placement of the pods.
    return {
      loss,
      seed,
      variant: { ...variant, cluster: { ...cluster, request: { ...cluster.request, controlPlanes } } },
    };
  });
  await runAllVirtually(jobs, signal, ({ loss }, recording) => {
    if (signal.aborted) return;
    if (recording.durationMs === 0) {
      throw usageError(`The application does not start: ${recording.problems[0]?.replace(/^[^:]*: /, "")}`);
    }
    const weaknesses = diagnose(application, loss, recording);
    const { traffic, notes } = resultOf({ run: 0, variant: "", seed }, recording);
    const outages = traffic.map(
      ({ name, requests, failed, outageMs, gapMs, hasRecovered }) => {
        const causes = [...new Set(weaknesses.filter(({ traffic }) => traffic === name).map(({ cause }) => cause))];
        const reasons = losesQuorum(loss, options) ? [...causes, "the control plane is lost too"] : causes;
        return { loss: loss.name, traffic: name, requests, failed, outageMs, gapMs, hasRecovered, causes: reasons };
      },
    );
    setup = { ...recording.setup, controlPlanes: options.controlPlanes };
    options.onProgress(trials.push({ loss, weaknesses, outages, notes }), losses.length);
  });
  // Threads finish in any order, and the report must not depend on it.
  trials.sort((a, b) => losses.indexOf(a.loss) - losses.indexOf(b.loss));
  const findings = findingsOf(trials, application, options);
  return {
    clock: "virtual",
    files: paths,
    version: ownVersion(),
    seed,
    setup,
    losses: trials.length,
    interrupted: signal.aborted,
    green: findings.length === 0 && !signal.aborted,
    findings,
    checks: checksOf(application),
    notes: [...new Set(trials.flatMap(({ notes }) => notes))],
    outages: trials.flatMap(({ outages }) => outages).filter(({ failed }) => failed > 0).sort(worseFirst),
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

function clusterFieldsOf({ controlPlanes, workers, zones, timers }: SurveyOptions): object {
  return { controlPlanes, workers, zones, timers };
}

/** Whole seconds without any response count first, and then the number of failed requests. */
function worseFirst(a: Outage | null, b: Outage | null): number {
  const downS = (outage: Outage | null) => Math.floor((outage?.gapMs ?? 0) / 1_000);
  return downS(b) - downS(a) || (b?.failed ?? 0) - (a?.failed ?? 0);
}

function findingsOf(trials: readonly Trial[], application: Application, options: SurveyOptions): Finding[] {
  const all = trials.flatMap(({ loss, weaknesses, outages }) =>
    weaknesses.map((weakness) => ({
      loss,
      weakness,
      outage: outages.find(({ traffic }) => traffic === weakness.traffic) ?? null,
    }))
  );
  // A loss in a rollout that leaves no pod only repeats a simpler finding, if there is one.
  const simpler: readonly string[] = [
    "single replica",
    "replicas on one node",
    "replicas in one zone",
    "rollout stops all replicas",
  ];
  const explained = new Set(
    all.filter(({ weakness }) => simpler.includes(weakness.cause)).map(({ weakness }) => weakness.object),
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
    ...weakness.traffic !== "" &&
      {
        expect: isPartial(weakness) && loss.kind !== "node" && loss.kind !== "zone"
          ? { failed: "0%" }
          : { gap: "1500ms" },
      },
  };
  return `# ${weakness.object}: ${weakness.cause}. This file fails until that is mended.\n`.replace(/\n(?!$)/g, " ") +
    stringify(fields);
}

/** Whether the weakness fails some requests while the Service still has pods. */
function isPartial({ cause }: Pick<Weakness, "cause">): boolean {
  return cause === "no readiness probe" || cause === "no preStop";
}
