import assert from "node:assert/strict";
import type { DaemonSet, Pod, ValidatingAdmissionPolicy } from "../../api/gen/types.ts";
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { resources } from "../../api/resources.ts";
import { bindingAnnotations } from "../../api/volume_binding.ts";
import { must } from "../../base/assert.ts";
import { nullIfNotFound } from "../../client/mod.ts";
import type { BenchOptions } from "../../experiments/bench/setup.ts";
import { runBench } from "../../experiments/bench_command.ts";
import { dumpText, nameOf } from "../../experiments/input/mod.ts";
import type { CapacityAnswer } from "../../experiments/model/answer_types.ts";
import { ofKind } from "../../experiments/objects/objects.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { batchesOf, numberVariable, seedRange } from "../kit/seeds.ts";
import {
  defaultPriorityClass,
  firstAdmissionSeed,
  firstImplicitSeed,
  firstUnevaluatedSeed,
  randomAdmission,
} from "../long/capacity/random_admission.ts";
import { firstDiskSeed, randomDisks } from "../long/capacity/random_disks.ts";
import { type Installation, newVersion, randomInstallation } from "../long/capacity/random_installation.ts";
import { firstNamedVolumeSeed, randomNamedVolume } from "../long/capacity/random_named_volumes.ts";
import { definitionOf, isRelease, randomRelease } from "../long/capacity/random_release.ts";
import { firstStaticVolumeSeed, randomStaticVolume } from "../long/capacity/random_static_volumes.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { RealHelm } from "../long/capacity/real_helm.ts";
import { hostDrivers } from "../long/capacity/real_storage.ts";
import { defaultClassName } from "../long/capacity/upgrade_features.ts";
import { upstreamPrograms } from "../long/upstream.ts";

/**
 * Each seed draws an application and a namespace with quotas, limits, storage and perhaps an earlier version. `bench
 * --add` answers from kubectl's dump, and then `kubectl apply` installs the application in real Kubernetes. It fits if
 * kubectl succeeds and every pod gets a node. `unknown` is never wrong. If it does not fit, no user may be told that it does, whichever kind that
 * user may not list. Some seeds instead remove nodes under the earlier version, whose pods must then get nodes again.
 * Every third seed is a chart, which Helm installs or upgrades, or every seed with `INSTALLATION_CHART_PERIOD=1`.
 * `INSTALLATION_HELM=3` takes Helm 3 instead of 4. The seeds from 10,001 on try the apiserver's admission plug-ins and
 * rules one by one, those from 15,001 on policies that `bench` does not evaluate, those from 17,001 on policies on added
 * fields, ordinals and later requests, those from 35,001 on pods that
 * share a disk, those from 37,001 on claims that name their volume, and those from 39,001 on static volumes that are
 * new, equal or get another zone, and on claims with a selected node.
 * Without `INSTALLATION_SEED`, between a tenth and a half as many of each range follow the others.
 */

const seeds = numberVariable("INSTALLATION_SEEDS", 20);
const firstSeed = numberVariable("INSTALLATION_SEED", 1);
const chartPeriod = numberVariable("INSTALLATION_CHART_PERIOD", 3);
/** The cases of one batch share a control plane. */
const batchSize = 40;
/** Quotas and refused pods are retried with a back-off, so a case that differs gets this long to catch up. */
const retryMs = 6_000;

/** A dump may lack these kinds without a gap. The summary must then name the objects that depend on them. */
const optionalKinds: Readonly<Record<string, { readonly resource: string; readonly named: RegExp }>> = {
  ClusterRole: { resource: "clusterroles", named: /clusterrole\/case-/ },
  CustomResourceDefinition: { resource: "crd", named: /definition\/widgets/ },
  ValidatingAdmissionPolicy: { resource: "validatingadmissionpolicies", named: /admission policies/ },
};

const defaultClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: defaultClassName, annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner: hostDrivers.unlimited,
  volumeBindingMode: "WaitForFirstConsumer",
};

function listOf(items: readonly KubeObject[]): string {
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

function infoOf({ kind }: KubeObject) {
  return must(resources.find((each) => each.kind === kind), "it is built in");
}

class Batch {
  readonly #cluster: RealCluster;
  readonly #helm: RealHelm;
  readonly #directory: string;
  #podsBefore: readonly Pod[] = [];

  constructor(cluster: RealCluster, helm: RealHelm, directory: string) {
    this.#helm = helm;
    this.#cluster = cluster;
    this.#directory = directory;
  }

  async #write(name: string, text: string): Promise<string> {
    await Deno.writeTextFile(`${this.#directory}/${name}`, text);
    return `${this.#directory}/${name}`;
  }

  /** Returns kubectl's error, or null. */
  async #apply(objects: readonly KubeObject[]): Promise<string | null> {
    const file = await this.#write("applied.json", listOf(objects));
    return await this.#cluster.kubectl("apply", "--validate=false", "-f", file).then(() => null, String);
  }

  async prepare(cases: readonly Installation[]): Promise<void> {
    const cluster = this.#cluster;
    const driver = { metadata: { name: hostDrivers.limited }, spec: { storageCapacity: true, attachRequired: false } };
    const present = [
      definitionOf("example.com", false),
      { apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", ...driver },
      defaultClass,
      ...cases.some(isAdmissionCase) ? [defaultPriorityClass] : [],
      ...cases.flatMap(({ nodes, present }) => [...nodes, ...present]),
    ];
    for (const each of present) await cluster.client.create(infoOf(each), each);
    await cluster.settle();
    // An earlier version may be refused too, and then the cluster has a part of it.
    const earlier = cases.flatMap((each) => isRelease(each) ? [] : each.earlier);
    await Promise.all([
      earlier.length > 0 && this.#apply(earlier),
      ...cases.filter(isRelease).map((each) => this.#helm.installEarlier(each)),
    ]);
    await cluster.settle();
    const rules = cases.flatMap((each) => each.rules);
    if (rules.length > 0) assert.equal(await this.#apply(rules), null);
    const upgrades = cases.flatMap(({ loss }) => loss?.applied ?? []);
    if (upgrades.length > 0) await this.#apply(upgrades);
    for (const each of cases.flatMap(({ loss }) => loss?.deleted ?? [])) {
      await cluster.client.delete(infoOf(each), each.metadata?.name ?? "", each.metadata?.namespace);
    }
    for (const { namespace } of cases.filter((each) => each.isNamespaceDeleted)) {
      await cluster.client.delete(infoOf({ kind: "Namespace" }), namespace);
    }
    await cluster.settle();
  }

  /** Returns why the application does not run, or null if it does. */
  async #failureOf(
    { namespace, application, rules, loss }: Installation,
    pods: readonly Pod[],
  ): Promise<string | null> {
    // The quota controller may overwrite a quota's status from a stale cache. The API then admits a pod too many.
    const [had = 0, has = 0] = [this.#podsBefore, pods]
      .map((all) => all.filter(({ metadata }) => metadata?.namespace === namespace).length);
    const limits = rules.flatMap((rule) => getPath(rule, "spec", "hard", "count/pods") ?? []).map(Number);
    if (has > had && limits.some((limit) => has > limit)) return `the namespace has ${has} pods, more than its quota`;
    if (loss !== undefined) {
      const countIn = (all: readonly Pod[]) =>
        all.filter(({ metadata, spec }) => metadata?.namespace === namespace && spec?.nodeName).length;
      const before = countIn(this.#podsBefore);
      return countIn(pods) >= before ? null : `${countIn(pods)} of ${before} pods have a node again`;
    }
    const given = must(application.at(-1), "the workload comes last");
    const workload = await this.#cluster.client.get<DaemonSet>(infoOf(given), given.metadata?.name ?? "", namespace)
      .catch(nullIfNotFound);
    const wanted = getPath(workload, "spec", "replicas") ?? getPath(workload, "spec", "parallelism") ??
      workload?.status?.desiredNumberScheduled ?? 1;
    const autoscaler = application.find(({ kind }) => kind === "HorizontalPodAutoscaler");
    const minimum = Number(getPath(autoscaler, "spec", "minReplicas") ?? 0);
    if (wanted !== 0 && Number(wanted) < minimum) return `the autoscaler has not raised the replicas to ${minimum}`;
    const running = pods.filter(({ metadata, spec }) =>
      metadata?.namespace === namespace && metadata.annotations?.[newVersion] && spec?.nodeName
    );
    for (const pod of running) {
      if (await this.#cluster.awaitsAttachment(pod)) return "a pod's volume is not attached to its node";
      if (!await this.#cluster.hasConfiguration(pod)) return "a Secret or ConfigMap of the pods is absent";
      const claim = pod.spec?.volumes?.[0]?.persistentVolumeClaim?.claimName;
      const needed = { ServiceAccount: pod.spec?.serviceAccountName, PersistentVolumeClaim: claim };
      for (const [kind, name] of Object.entries(needed)) {
        // A pod that was created just before Helm deleted these runs on, but its successor would not.
        const found = name && await this.#cluster.client.get(infoOf({ kind }), name, namespace).catch(nullIfNotFound);
        if (found === null || getPath(found, "metadata", "deletionTimestamp")) return `the pods' ${kind} is deleted`;
      }
    }
    return running.length === wanted ? null : `${running.length} of ${wanted} pods have a node`;
  }

  /** Returns a text for each wrong answer, and the numbers of the cases that fit and that are unknown. */
  async judge(cases: readonly Installation[]): Promise<{ wrong: string[]; fitting: number; unknown: number }> {
    const further = Object.values(optionalKinds).map(({ resource }) => resource);
    const dump = await this.#cluster.dump("json", ...further, "cronjobs", "validatingadmissionpolicybindings");
    const dumped: readonly KubeObject[] = JSON.parse(dump).items;
    const errors: (string | null)[] = [];
    this.#podsBefore = await this.#cluster.pods();
    const startCharts = async () => {
      // Dozens of Helms that start at once would starve the apiserver.
      for (const each of cases.filter(isRelease)) await this.#helm.start(each);
    };
    const changeOthers = async () => {
      for (const each of cases) {
        if (each.loss !== undefined) await this.#cluster.removeNodes(each.loss.selector);
        errors.push(each.loss === undefined && !isRelease(each) ? await this.#apply(each.application) : null);
      }
    };
    await Promise.all([startCharts(), changeOthers()]);
    const mayStick = new Set(
      cases.filter((each) => mayDenyUpdates(each) || hasStuckClaim(each) || dropsStorageClass(each))
        .map(({ namespace }) => namespace),
    );
    let pods = await this.#cluster.settle({ mayStick });
    let hasWaited = false;
    const wrong: string[] = [];
    let fitting = 0;
    let unknown = 0;
    for (const [i, each] of cases.entries()) {
      const objects = objectsAbout(each, dumped);
      const question = each.loss === undefined
        ? { add: [await this.#write("application.json", listOf(each.application))] }
        : { withoutNodes: [each.loss.selector] };
      const answerFor = async (text: string, isPartial = false) => {
        const input = await this.#write("dump.yaml", text);
        const askWith = (options: BenchOptions) => ask({ input, ...options });
        return await (isRelease(each) ? this.#helm.ask(each, askWith, isPartial) : askWith(question));
      };
      const answer = await answerFor(listOf(objects));
      const failureNow = async () => errors[i] ?? this.#helm.failureOf(each) ?? await this.#failureOf(each, pods);
      let failure = await failureNow();
      const isRight = () => answer.verdict === "unknown" || answer.verdict === verdictFor(failure);
      if (!isRight() && !hasWaited) {
        pods = await this.#cluster.settle({ quietMs: retryMs, mayStick });
        hasWaited = true;
        failure = await failureNow();
      }
      const report = (what: string, { verdict, summary, workloads }: CapacityAnswer) =>
        wrong.push(
          `${each.namespace}${what}\n  bench: ${verdict}. ${summary} ${workloads.map(({ reason }) => reason ?? "")}` +
            `\n  Kubernetes: ${failure ?? "it fits"}`,
        );
      if (!isRight()) report("", answer);
      if (failure === null) fitting++;
      if (answer.verdict === "unknown") unknown++;
      if (failure === null || answer.verdict === "fits" || each.loss !== undefined) continue;
      for (const { kind, resource } of hiddenResourcesOf(each, objects)) {
        const named = optionalKinds[kind]?.named;
        const gaps = named === undefined ? [{ text: `No ${resource}.`, resource, isForbidden: true }] : [];
        const partial = await answerFor(
          dumpText(objects.filter((one) => one.kind !== kind), { gaps, isListed: true }),
          true,
        );
        if (partial.verdict === "fits" && !named?.test(partial.summary)) {
          report(`, for a user who may not list ${resource}`, partial);
        }
      }
    }
    return { wrong, fitting, unknown };
  }
}

/** A controller whose update is denied retries it, and leaves no condition that would show that. */
function mayDenyUpdates({ rules }: Installation): boolean {
  return ofKind<ValidatingAdmissionPolicy>(rules, "ValidatingAdmissionPolicy")
    .flatMap(({ spec }) => spec?.matchConstraints?.resourceRules ?? [])
    .some(({ operations = [] }) => operations.includes("UPDATE") || operations.includes("*"));
}

/** The scheduler waits ten minutes for the provisioner of a claim with a selected node, and leaves its pod undecided. */
function hasStuckClaim({ present }: Installation): boolean {
  return present.some(({ metadata }) => metadata?.annotations?.[bindingAnnotations.selectedNode] !== undefined);
}

/** A claim is stuck too if the scheduler selects its node just before Helm deletes its class. */
function dropsStorageClass({ earlier, application }: Installation): boolean {
  const remaining = new Set(application.map(nameOf));
  return ofKind(earlier, "StorageClass").some((each) =>
    !remaining.has(nameOf(each)) && each.metadata?.annotations?.["helm.sh/resource-policy"] !== "keep"
  );
}

function verdictFor(failure: string | null): CapacityAnswer["verdict"] {
  return failure === null ? "fits" : "does not fit";
}

/** Leaves out the objects of the other cases, each of which has its namespace in its name. Some stay, to show that their kinds were listed. */
function objectsAbout({ namespace }: Installation, all: readonly KubeObject[]): KubeObject[] {
  const isOwn = (each: KubeObject) => {
    const found = /case-\d+/.exec(JSON.stringify(each))?.[0];
    return found === undefined ? each.kind !== "ClusterRole" : found === namespace;
  };
  const others = ["StorageClass", "PersistentVolumeClaim", "Pod"].flatMap((kind) =>
    all.find((each) => each.kind === kind && !isOwn(each) && (kind !== "Pod" || getPath(each, "spec", "nodeName"))) ??
      []
  );
  return [...all.filter(isOwn), ...others];
}

/** Returns the resources of the objects that a user can do without. */
function hiddenResourcesOf(installation: Installation, objects: readonly KubeObject[]) {
  // Helm's output cannot stand in for a chart with a directory of CRDs, and rendering it for every kind would be slow.
  const isSlow = isRelease(installation) && installation.hasCrdDirectory;
  const relevant = objects.filter((each) =>
    (each.kind ?? "") in optionalKinds ? nameOf(each).includes(installation.namespace) : !isSlow
  );
  // Nothing in a dump hints at a policy whose binding it lacks, and the manual says so.
  const kept = ["Node", "Pod", "ValidatingAdmissionPolicyBinding"];
  return [...new Set(relevant.map(infoOf))].filter(({ kind }) => !kept.includes(kind));
}

function isAdmissionCase({ namespace }: Installation): boolean {
  const seed = Number(namespace.slice("case-".length));
  return seed >= firstAdmissionSeed && seed < firstDiskSeed;
}

function caseOf(seed: number): Installation {
  if (seed >= firstStaticVolumeSeed) return randomStaticVolume(seed);
  if (seed >= firstNamedVolumeSeed) return randomNamedVolume(seed);
  if (seed >= firstDiskSeed) return randomDisks(seed);
  if (seed >= firstAdmissionSeed) return randomAdmission(seed);
  return seed % chartPeriod === 0 ? randomRelease(seed) : randomInstallation(seed);
}

async function ask(options: BenchOptions): Promise<CapacityAnswer> {
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  const { capacity } = await runBench({ virtual: true, kubernetesVersion: "1.34", ...options }, hooks);
  return must(capacity[0], "there is an answer");
}

testWith(
  [...upstreamPrograms(), "kubectl", "mkfifo"],
  "no firm verdict on an application contradicts what Kubernetes does",
  async () => {
    const wrong: string[] = [];
    let fitting = 0;
    let unknown = 0;
    const admission = { count: 0, fitting: 0 };
    const furtherRanges = Deno.env.get("INSTALLATION_SEED") ? [] : [
      seedRange(firstAdmissionSeed, Math.floor(seeds / 2)),
      seedRange(firstUnevaluatedSeed, Math.floor(seeds / 5)),
      seedRange(firstImplicitSeed, Math.floor(seeds / 5)),
      seedRange(firstDiskSeed, Math.floor(seeds / 10)),
      seedRange(firstNamedVolumeSeed, Math.floor(seeds / 10)),
      seedRange(firstStaticVolumeSeed, Math.floor(seeds / 10)),
    ];
    const batches = [seedRange(firstSeed, seeds), ...furtherRanges].flatMap((each) => batchesOf(each, batchSize));
    const count = batches.flat().length;
    assert.ok(count > 0, "INSTALLATION_SEEDS selects a case");
    for (const batchSeeds of batches) {
      await using stack = new AsyncDisposableStack();
      const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
      const attaches = batchSeeds.some((seed) => seed >= firstDiskSeed);
      const cluster = stack.use(await RealCluster.start({ admits: true, attaches }));
      const batch = new Batch(cluster, stack.use(await RealHelm.create(cluster, directory)), directory);
      const cases = batchSeeds.map(caseOf);
      await batch.prepare(cases);
      const result = await batch.judge(cases);
      for (const text of result.wrong) console.log(text);
      wrong.push(...result.wrong);
      fitting += result.fitting;
      unknown += result.unknown;
      if (cases.every(isAdmissionCase)) {
        admission.count += cases.length;
        admission.fitting += result.fitting;
      }
    }
    console.log(`${count} applications, of which ${fitting} fit. Unknown: ${unknown}. Wrong answers: ${wrong.length}`);
    assert.equal(wrong.length, 0, "INSTALLATION_SEED=N INSTALLATION_SEEDS=1 repeats case-N");
    assert.ok(count < 10 || unknown < count, "some verdicts are firm");
    assert.ok(count < 10 || fitting > 0 && fitting < count, "both answers occur");
    assert.ok(
      admission.count < 10 || admission.fitting > 0 && admission.fitting < admission.count,
      "both answers occur among the seeds that try admission",
    );
  },
);
