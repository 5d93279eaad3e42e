/**
 * Counts the verdicts of `bench --add` on the applications that `soak:installation` generates, without Kubernetes. Each
 * dump is written from its case: an earlier version counts as rolled out, and a chart is given as Helm's output.
 */
import type { KubeObject } from "../../../api/meta.ts";
import { answerIn, benchOn } from "../../../experiments/bench/test_cluster.ts";
import { withMetadata } from "../../../experiments/model/helm/testing.ts";
import { nameOf, podPartOf } from "../../../experiments/objects/objects.ts";
import { seedsOfVariable } from "../../kit/seeds.ts";
import { type Installation, randomInstallation } from "./random_installation.ts";
import { isRelease, randomRelease, releaseName } from "./random_release.ts";

const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": releaseName };

function labelled(object: KubeObject): KubeObject {
  return withMetadata(object, { labels: { ...object.metadata?.labels, ...labels } });
}

function dumpOf(installation: Installation): KubeObject[] {
  const { namespace, nodes, present, earlier, rules } = installation;
  const owner = { "meta.helm.sh/release-name": releaseName, "meta.helm.sh/release-namespace": namespace };
  const installed = earlier.map((each) => {
    const annotations = { ...each.metadata?.annotations, ...owner };
    const own = isRelease(installation) ? withMetadata(labelled(each), { annotations }) : each;
    const status = { replicas: 1, updatedReplicas: 1, currentNumberScheduled: 1, updatedNumberScheduled: 1 };
    return podPartOf(each) === undefined || /^(Job|Pod)$/.test(each.kind ?? "") ? own : { ...own, status };
  });
  // A rule may be a part of a node or a namespace, which kubectl would merge.
  const byName = Map.groupBy([...nodes, ...present, ...installed, ...rules], nameOf);
  return [...byName.values()].map((parts) =>
    parts.reduce((whole, part) => ({ ...whole, ...part, metadata: { ...whole.metadata, ...part.metadata } }))
  );
}

const counts = new Map<string, number>();
for (const seed of seedsOfVariable("INSTALLATION_SEEDS", 400)) {
  const installation = seed % 3 === 0 ? randomRelease(seed) : randomInstallation(seed);
  if (installation.loss !== undefined) continue;
  const { application, earlier, namespace } = installation;
  const manifests = isRelease(installation) ? [...application, ...installation.hooks].map(labelled) : application;
  const options = (at: string) => ({ add: [`${at}/app.yaml`], namespace, kubernetesVersion: "1.34" });
  const verdict = await benchOn(dumpOf(installation), options, { "app.yaml": manifests })
    .then((outcome) => answerIn(outcome).verdict, () => "invalid input");
  for (const group of ["all", earlier.length > 0 ? "updates" : "first installations"]) {
    counts.set(`${group}: ${verdict}`, (counts.get(`${group}: ${verdict}`) ?? 0) + 1);
  }
}
for (const [name, count] of [...counts].sort()) console.log(`${name}: ${count}`);
