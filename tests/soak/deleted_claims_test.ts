/**
 * Each seed draws a chart with claims and StatefulSets, and a next version that keeps, drops, renames, moves or shrinks
 * each of them. Somebody may orphan a workload's pods in between. Helm installs and upgrades it in Kubernetes, whose
 * controllers and garbage collector decide which claims go. From the dump before the upgrade, `bench` and the survey
 * must name those claims and no others, and the verdict must not contradict what runs afterwards. A survey of the dump
 * alone must name each claim that somebody has deleted already.
 */
import assert from "node:assert/strict";
import type { PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import { getPath, items } from "../../api/json_value.ts";
import { isBeingDeleted, type KubeObject } from "../../api/meta.ts";
import { controllerOf } from "../../api/pods.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { must } from "../../base/assert.ts";
import type { BenchOptions } from "../../experiments/bench/setup.ts";
import { runBench } from "../../experiments/bench_command.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import type { CapacityAnswer } from "../../experiments/model/answer_types.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { manifestText, node, objectOf } from "../kit/objects.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { chartOf } from "../long/capacity/added_verdict.ts";
import { type ClaimsCase, claimsCaseOf, storageClass } from "../long/capacity/random_claims.ts";
import { releaseName } from "../long/capacity/random_release.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { helmCommand, putHelmOnPath } from "../long/capacity/real_helm.ts";
import { upstreamPrograms } from "../long/upstream.ts";
import { surveyOf } from "../sim/survey/manifests.ts";

const seeds = seedsOfVariable("DELETED_CLAIMS", 40, numberVariable("DELETED_CLAIMS_SEED", 1));

interface Outcome {
  /** The cluster's objects before the upgrades. */
  readonly dump: readonly KubeObject[];
  /** The UIDs of the claims that remain afterwards, and are not terminating. */
  readonly remaining: ReadonlySet<string | undefined>;
  /** The namespaces in which a workload of the next version lacks a ready pod or a claim. */
  readonly broken: ReadonlySet<string>;
}

/** A busy controller may write nothing for a while, so a quiet cluster is not enough. */
async function areControllersDone(cluster: RealCluster): Promise<boolean> {
  const objects: KubeObject[] =
    JSON.parse(await cluster.kubectl("get", "sts,deploy,rs,pods,pvc,cm", "-A", "-o=json")).items;
  const uids = new Set(objects.map(({ metadata }) => metadata?.uid));
  const isGarbage = (object: KubeObject) =>
    !isBeingDeleted(object) && object.metadata?.ownerReferences?.every(({ uid }) => !uids.has(uid));
  const podsByOwner = Map.groupBy(
    objects.filter(({ kind }) => kind === "Pod"),
    (pod) => controllerOf(pod.metadata)?.uid,
  );
  function isBusy(object: KubeObject): boolean {
    const status = (field: string) => getPath(object, "status", field);
    if (object.kind === "Pod") {
      return isBeingDeleted(object) || status("phase") === "Pending" && Boolean(getPath(object, "spec", "nodeName"));
    }
    if (object.kind === "ConfigMap" || object.kind === "PersistentVolumeClaim") return false;
    const running = podsByOwner.get(object.metadata?.uid)?.filter((pod) =>
      getPath(pod, "status", "phase") === "Running"
    );
    const isCounted = object.kind === "Deployment" || (status("readyReplicas") ?? 0) === (running?.length ?? 0);
    return !isCounted || status("observedGeneration") !== object.metadata?.generation;
  }
  return !objects.some((each) => isGarbage(each) || isBusy(each));
}

async function runInKubernetes(cases: readonly ClaimsCase[], scratch: Scratch): Promise<Outcome> {
  await using cluster = await RealCluster.start({ admits: true });
  const helm = async (verb: string, namespace: string, objects: readonly KubeObject[]) => {
    const args = [verb, releaseName, scratch.write(chartOf(objects)), `--namespace=${namespace}`];
    const { success, stderr } = await helmCommand(scratch.root, cluster.kubeconfig, args).output();
    assert.ok(success, `${namespace}: ${new TextDecoder().decode(stderr)}`);
  };
  const settle = () =>
    until(async () => {
      await cluster.settle({ quietMs: 3_000 });
      return await areControllersDone(cluster);
    }, { description: "the controllers have seen every change", timeoutMs: 600_000 });
  await cluster.create([storageClass]);
  for (const { namespace } of cases) await cluster.create([objectOf("v1", "Namespace", namespace), node(namespace)]);
  await mapLimit(cases, 2, ({ namespace, installed }) => helm("install", namespace, installed));
  await settle();
  await mapLimit(cases, 2, async ({ namespace, edit }) => {
    await edit((...args) => cluster.kubectl(...args, `--namespace=${namespace}`));
  });
  await settle();
  const dump: KubeObject[] = JSON.parse(await cluster.dump("json")).items;
  await mapLimit(cases, 2, async ({ namespace, upgraded, moved }) => {
    if (moved.length > 0) await cluster.kubectl("apply", "-f", scratch.write(manifestText(moved)), "-n", namespace);
    await helm("upgrade", namespace, upgraded);
  });
  await settle();
  const after: KubeObject[] = JSON.parse(await cluster.kubectl("get", "sts,deploy,pvc", "-A", "-o=json")).items;
  const claims = after.filter((each) => each.kind === "PersistentVolumeClaim" && !isBeingDeleted(each));
  const broken = cases.filter(({ namespace, upgraded }) => {
    const isOwn = ({ metadata }: KubeObject) => metadata?.namespace === namespace;
    return !upgraded.every((each) => isWorking(each, after.filter(isOwn), namesOf(claims.filter(isOwn))));
  });
  return {
    dump,
    remaining: new Set(claims.map(({ metadata }) => metadata?.uid)),
    broken: new Set(broken.map(({ namespace }) => namespace)),
  };
}

function isWorking(object: KubeObject, after: readonly KubeObject[], claims: ReadonlySet<string>): boolean {
  if (object.kind === "PersistentVolumeClaim" || object.metadata?.annotations?.["helm.sh/hook"]) return true;
  const actual = after.find(({ kind, metadata }) => kind === object.kind && metadata?.name === object.metadata?.name);
  const volumes = items(getPath(object, "spec", "template", "spec", "volumes"));
  return (getPath(actual, "status", "readyReplicas") ?? 0) === getPath(object, "spec", "replicas") &&
    volumes.every((each) => claims.has(`${getPath(each, "persistentVolumeClaim", "claimName")}`));
}

function namesOf(objects: readonly KubeObject[]): Set<string> {
  return new Set(objects.map(({ metadata }) => metadata?.name ?? ""));
}

function partOf(dump: readonly KubeObject[], own: string): KubeObject[] {
  const claims = dump.filter((each): each is PersistentVolumeClaim => each.kind === "PersistentVolumeClaim");
  const volumes = new Set(claims.flatMap(({ metadata, spec }) => metadata?.namespace === own ? spec?.volumeName : []));
  return dump.filter(({ kind, metadata: { name, namespace = own } = {} }) =>
    kind === "PersistentVolume"
      ? volumes.has(name)
      : [own, "default", "kube-system"].includes((kind === "Node" || kind === "Namespace" ? name : namespace) ?? "")
  );
}

function releaseOf({ namespace }: ClaimsCase) {
  return { releaseName, namespace, resetValues: true };
}

function claimsIn(objects: readonly string[]): Set<string> {
  return new Set(objects.map((name) => name.split("/").at(-1) ?? ""));
}

async function ask(question: BenchOptions, dump: readonly KubeObject[], scratch: Scratch): Promise<CapacityAnswer> {
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  const options = { virtual: true, input: scratch.write(manifestText(dump)), ...question };
  return must((await runBench(options, hooks)).capacity[0], "it has an answer");
}

/** Returns the paths of the next version. A claim that was copied from Helm's output still has Helm's comment. */
function pathsOf({ upgraded, moved }: ClaimsCase, scratch: Scratch): string[] {
  const copies = moved.map((each) => scratch.write(`# Source: app/templates/all.yaml\n${manifestText([each])}`));
  return [...copies, scratch.write(chartOf(upgraded))];
}

function askBench(each: ClaimsCase, dump: readonly KubeObject[], scratch: Scratch): Promise<CapacityAnswer> {
  return ask({ add: pathsOf(each, scratch), ...releaseOf(each) }, dump, scratch);
}

async function askWithOutputOfHelm(
  each: ClaimsCase,
  dump: readonly KubeObject[],
  scratch: Scratch,
): Promise<CapacityAnswer> {
  const { namespace, upgraded, moved } = each;
  const args = ["template", releaseName, scratch.write(chartOf(upgraded)), `--namespace=${namespace}`];
  const { success, stdout, stderr } = await helmCommand(scratch.root, "/dev/null", args).output();
  assert.ok(success, `${namespace}: ${new TextDecoder().decode(stderr)}`);
  const output = new TextDecoder().decode(stdout);
  const comment = each.isCopied ? "# Source: app/templates/all.yaml\n" : "";
  const files = new Map([["output.yaml", output], ["claims.yaml", comment + manifestText(moved)]]);
  return await ask({ add: [scratch.write(moved.length > 0 ? files : output)], namespace }, dump, scratch);
}

/** @param excused the claims that stay, but that an answer may doubt */
function claimsNamedIn(
  { remarks }: CapacityAnswer,
  lost: ReadonlySet<string>,
  excused: ReadonlySet<string>,
): Set<string> {
  const namedBy = (...codes: string[]) =>
    claimsIn(remarks.filter(({ code }) => codes.includes(code)).flatMap(({ objects }) => objects));
  return namedBy("claim-deleted", "hook-claim-deleted", "claim-scaled-away", "claim-made-again")
    .union(namedBy("claim-outside-chart", "claim-may-lose-policy").difference(excused))
    // An answer that has not recognized the release also names claims that stay.
    .union(namedBy("release-unrecognized").intersection(lost));
}

/** Returns the claims of whose loss the survey warns, or null if it ends without a report because pods do not start. */
async function askSurvey(each: ClaimsCase, dump: readonly KubeObject[], scratch: Scratch): Promise<Set<string> | null> {
  const options = { dump, paths: pathsOf(each, scratch), only: ["installation"], ...releaseOf(each) };
  try {
    const { findings, overview } = await surveyOf([], options);
    return claimsIn(findings.filter((one) => overview.risks.get(one) === "lost data").map(({ object }) => object));
  } catch (error) {
    assert.match(`${error}`, /The application does not start/, each.namespace);
    return null;
  }
}

testWith([...upstreamPrograms(), "kubectl"], "an answer names the claims that an upgrade deletes", async () => {
  const cases = seeds.map(claimsCaseOf);
  using scratch = new Scratch();
  using _helm = await putHelmOnPath(scratch.root);
  const { dump, remaining, broken } = await runInKubernetes(cases, scratch);
  const counts = { kept: 0, deletedWithoutOwner: 0, deletedWithOwner: 0, terminating: 0 };
  const outcomes = new Map<string, number>();
  const codes = new Set<string>();
  let withoutReport = 0;
  const wrong: string[] = [];
  for (const each of cases) {
    const own = partOf(dump, each.namespace);
    const claims = own.filter(({ kind }) => kind === "PersistentVolumeClaim");
    const lost = namesOf(claims.filter(({ metadata }) => !remaining.has(metadata?.uid)));
    const terminating = namesOf(claims.filter(isBeingDeleted));
    const complain = (text: string, names: ReadonlySet<string>) => {
      if (names.size > 0) wrong.push(`${each.namespace} (${each.description}): ${text} ${[...names]}`);
    };
    const answer = await askBench(each, own, scratch);
    const { verdict } = answer;
    const ofSurvey = await askSurvey(each, own, scratch);
    if (ofSurvey === null) withoutReport++;
    if (ofSurvey === null && verdict === "fits") complain("the survey", new Set(["has no report"]));
    const ofOutput = await askWithOutputOfHelm(each, own, scratch);
    // A dump does not show what becomes of a claim in its own file, so an answer may doubt one that stays.
    const movedAndKept = namesOf(each.moved).difference(lost);
    const warnings = {
      bench: claimsNamedIn(answer, lost, movedAndKept),
      "bench with the output of Helm": claimsNamedIn(ofOutput, lost, movedAndKept),
      ...ofSurvey && { survey: ofSurvey.difference(movedAndKept) },
    };
    for (const { code } of answer.remarks) codes.add(code);
    const outcome = `${broken.has(each.namespace) ? "fails" : "runs"} in Kubernetes: ${verdict}`;
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    if (verdict === (broken.has(each.namespace) ? "fits" : "does not fit")) complain("it", new Set([outcome]));
    for (const [command, named] of Object.entries(warnings)) {
      complain(`${command} misses`, lost.difference(each.undecided).difference(named));
      complain(`${command} wrongly names`, named.difference(lost).difference(each.undecided));
    }
    // A dump that lacks a kind may hide the loss of a mounted claim, and the answer must then name that kind.
    const mounted = claimsIn(own.filter((one): one is Pod => one.kind === "Pod").flatMap(claimKeysOf));
    const hidden = lost.intersection(mounted).difference(terminating).difference(each.undecided);
    for (const kind of hidden.size > 0 ? ["PersistentVolume", "PersistentVolumeClaim", "StatefulSet"] : []) {
      const partial = await askBench(each, own.filter((one) => one.kind !== kind), scratch);
      const isNamed = partial.remarks.some(({ code, objects }) =>
        code === "volumes-partly-known" && objects.includes(kind)
      );
      // The volumes do not decide which claims go, so their absence excuses nothing.
      const missed = kind === "PersistentVolume"
        ? lost.difference(each.undecided)
        : isNamed
        ? new Set<string>()
        : hidden;
      complain(`without any ${kind}, bench misses`, missed.difference(claimsNamedIn(partial, lost, movedAndKept)));
    }
    const { findings } = await surveyOf([], { dump: own, only: ["installation"] });
    const errors = findings.filter(({ cause, severity }) => cause === "data not persistent" && severity === "error");
    const reported = namesOf(
      claims.filter(({ metadata }) => errors.some((one) => one.explanation.includes(`${metadata?.name}`))),
    );
    complain("the survey of the dump differs on", reported.symmetricDifference(terminating));
    counts.kept += claims.length - lost.size;
    counts.terminating += terminating.size;
    const deleted = lost.difference(terminating).difference(each.undecided);
    const owned = namesOf(claims.filter(({ metadata }) => metadata?.ownerReferences !== undefined));
    counts.deletedWithoutOwner += deleted.difference(owned).size;
    counts.deletedWithOwner += deleted.intersection(owned).size;
  }
  console.log(`Claims in Kubernetes: ${JSON.stringify(counts)}. Surveys without a report: ${withoutReport}`);
  for (const [outcome, count] of [...outcomes].sort()) console.log(`${outcome}: ${count}`);
  assert.deepEqual(wrong, [], "DELETED_CLAIMS_SEED=N DELETED_CLAIMS=1 repeats case-N");
  // Other seeds may lack a rare kind by chance.
  if (cases.length < 40 || seeds[0] !== 1) return;
  assert.ok(Object.values(counts).every((count) => count > 0), "each fate of a claim occurs");
  for (const code of ["hook-claim-deleted", "claim-scaled-away", "orphan-may-be-adopted"]) {
    assert.ok(codes.has(code), code);
  }
  assert.ok(outcomes.has("runs in Kubernetes: fits") && broken.size > 0, "some upgrades fit, and some fail");
});
