/**
 * Each seed draws a chart with claims and StatefulSets, and a next version that keeps, drops, renames or shrinks each
 * of them. Helm installs and upgrades it in Kubernetes, whose controllers and garbage collector decide which claims
 * go. From the dump before the upgrade, `bench` and the survey must name those claims and no others. A survey of the
 * dump alone must name each claim that somebody has deleted already.
 */
import assert from "node:assert/strict";
import type { PersistentVolumeClaim } from "../../api/gen/types.ts";
import { getPath } from "../../api/json_value.ts";
import { isBeingDeleted, type KubeObject } from "../../api/meta.ts";
import { persistentVolumeClaims } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { runBench } from "../../experiments/bench_command.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { manifestText, node, objectOf } from "../kit/objects.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { chartOf } from "../long/capacity/added_verdict.ts";
import { type ClaimsCase, claimsCaseOf, storageClass } from "../long/capacity/random_claims.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { helmCommand, putHelmOnPath } from "../long/capacity/real_helm.ts";
import { upstreamPrograms } from "../long/upstream.ts";
import { surveyOf } from "../sim/survey/manifests.ts";

const seeds = seedsOfVariable("DELETED_CLAIMS", 40, numberVariable("DELETED_CLAIMS_SEED", 1));
const releaseName = "shop";
const claimNames = /persistentvolumeclaim\/[^/\s]+\/([\w-]+)/g;

interface Outcome {
  /** The cluster's objects before the upgrades. */
  readonly dump: readonly KubeObject[];
  /** The UIDs of the claims that remain afterwards, and are not terminating. */
  readonly remaining: ReadonlySet<string | undefined>;
}

/** A busy controller may write nothing for a while, so a quiet cluster is not enough. */
async function areControllersDone(cluster: RealCluster): Promise<boolean> {
  const objects: KubeObject[] =
    JSON.parse(await cluster.kubectl("get", "sts,deploy,rs,pods,pvc,cm", "-A", "-o=json")).items;
  const uids = new Set(objects.map(({ metadata }) => metadata?.uid));
  const isGarbage = (object: KubeObject) =>
    !isBeingDeleted(object) && object.metadata?.ownerReferences?.every(({ uid }) => !uids.has(uid));
  const isUnseen = (object: KubeObject) =>
    object.kind === "StatefulSet" && getPath(object, "status", "observedGeneration") !== object.metadata?.generation;
  return !objects.some((each) => isGarbage(each) || isUnseen(each));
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
  await mapLimit(cases, 2, ({ namespace, upgraded }) => helm("upgrade", namespace, upgraded));
  await settle();
  const { items } = await cluster.client.list(persistentVolumeClaims);
  return {
    dump,
    remaining: new Set(items.filter((each) => !isBeingDeleted(each)).map(({ metadata }) => metadata?.uid)),
  };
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

/** Returns the names of the claims of whose loss each command warns. */
async function warningsOf(
  { namespace, upgraded }: ClaimsCase,
  dump: readonly KubeObject[],
  scratch: Scratch,
): Promise<Record<string, Set<string>>> {
  const chart = scratch.write(chartOf(upgraded));
  const release = { releaseName, namespace, resetValues: true };
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  const options = { virtual: true, input: scratch.write(manifestText(dump)), add: [chart], ...release };
  const { remarks } = must((await runBench(options, hooks)).capacity[0], "there is an answer");
  const { findings, overview } = await surveyOf([], { dump, paths: [chart], only: ["installation"], ...release });
  const namesIn = (texts: readonly string[]) =>
    new Set(texts.join(" ").matchAll(claimNames).map(([, name = ""]) => name));
  const ofBench = remarks.filter(({ code }) => code === "claim-deleted" || code === "claim-made-again");
  const ofSurvey = findings.filter((each) => overview.risks.get(each) === "lost data");
  return {
    bench: namesIn(ofBench.flatMap(({ objects }) => objects)),
    survey: namesIn(ofSurvey.map(({ object }) => object.replace(/^([^/]+)\/([^/]+)$/, `$1/${namespace}/$2`))),
  };
}

testWith([...upstreamPrograms(), "kubectl"], "an answer names the claims that an upgrade deletes", async () => {
  const cases = seeds.map(claimsCaseOf);
  using scratch = new Scratch();
  using _helm = await putHelmOnPath(scratch.root);
  const { dump, remaining } = await runInKubernetes(cases, scratch);
  const counts = { kept: 0, deletedByHelm: 0, deletedWithOwner: 0, terminating: 0, scaledAway: 0 };
  const wrong: string[] = [];
  for (const each of cases) {
    const own = partOf(dump, each.namespace);
    const claims = own.filter(({ kind }) => kind === "PersistentVolumeClaim");
    const lost = namesOf(claims.filter(({ metadata }) => !remaining.has(metadata?.uid)));
    const terminating = namesOf(claims.filter(isBeingDeleted));
    const complain = (text: string, names: ReadonlySet<string>) => {
      if (names.size > 0) wrong.push(`${each.namespace} (${each.description}): ${text} ${[...names]}`);
    };
    for (const [command, named] of Object.entries(await warningsOf(each, own, scratch))) {
      complain(`${command} misses`, lost.difference(each.scaledAway).difference(each.undecided).difference(named));
      complain(`${command} wrongly names`, named.difference(lost).difference(each.undecided));
    }
    const { findings } = await surveyOf([], { dump: own, only: ["installation"] });
    const errors = findings.filter(({ cause, severity }) => cause === "data not persistent" && severity === "error");
    const reported = namesOf(
      claims.filter(({ metadata }) => errors.some((one) => one.explanation.includes(`${metadata?.name}`))),
    );
    complain("the survey of the dump differs on", reported.symmetricDifference(terminating));
    counts.kept += claims.length - lost.size;
    counts.terminating += terminating.size;
    counts.scaledAway += lost.intersection(each.scaledAway).size;
    const deleted = lost.difference(terminating).difference(each.scaledAway).difference(each.undecided);
    const owned = namesOf(claims.filter(({ metadata }) => metadata?.ownerReferences !== undefined));
    counts.deletedByHelm += deleted.difference(owned).size;
    counts.deletedWithOwner += deleted.intersection(owned).size;
  }
  console.log(`Claims in Kubernetes: ${JSON.stringify(counts)}`);
  assert.deepEqual(wrong, [], "DELETED_CLAIMS_SEED=N DELETED_CLAIMS=1 repeats case-N");
  if (cases.length >= 40) assert.ok(Object.values(counts).every((count) => count > 0), "each outcome occurs");
});
