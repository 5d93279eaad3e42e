import assert from "node:assert/strict";
import type { Deployment, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isPodTerminal } from "../../api/pods.ts";
import * as resources from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { prng } from "../../base/prng.ts";
import { keyOf, splitKey } from "../../client/mod.ts";
import type { BenchOptions } from "../../experiments/bench/setup.ts";
import { runBench } from "../../experiments/bench_command.ts";
import type { CapacityAnswer } from "../../experiments/model/answer_types.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import * as generated from "../long/capacity/random_cluster.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { diskDriver } from "../long/capacity/real_storage.ts";
import { upstreamPrograms } from "../long/upstream.ts";

/**
 * Kubernetes's own controllers and scheduler fill a random cluster. `bench` answers each question from kubectl's dump,
 * and then the same is done to the cluster. The same workloads must have pods without a node, and `--add` must
 * preempt the same ones. The real scheduler breaks ties at random and its controllers race, so an outcome that `bench` gives with
 * another seed counts as a tie. With several preemptors, the outcome also depends on when each victim ends, so
 * it counts as a race if the verdict is the same, and either the preempted workloads or those without a node are the same.
 * An answer of `unknown` claims nothing, so any outcome agrees with it.
 */

/** Kubernetes races, so the default is two clusters whose outcomes have not depended on that. */
const seeds = seedsOfVariable("CAPACITY_SEEDS", 2, numberVariable("CAPACITY_SEED", 12));
/** A directory of files named NAMESPACE.NAME.yaml, such as rendered charts, which every cluster gets too. */
const manifests = Deno.env.get("CAPACITY_MANIFESTS");
const seedsForTies = [5, 15, 60, 220];

type Agreement = "same" | "tie" | "race" | "unknown" | "different";

async function ask(options: BenchOptions): Promise<readonly CapacityAnswer[]> {
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  return (await runBench({ virtual: true, kubernetesVersion: "1.34", ...options }, hooks)).capacity;
}

function workloadOf({ metadata }: Pod): string {
  const name = metadata?.ownerReferences?.[0]?.name ?? metadata?.name;
  return `${metadata?.namespace}/${name?.replace(`-${metadata?.labels?.["pod-template-hash"]}`, "")}`;
}

function outcomeText(unfit: readonly string[], preempted: readonly string[]): string {
  const list = (names: readonly string[]) => [...new Set(names)].sort().join(" ") || "none";
  return `without a node: ${list(unfit)}; preempted: ${list(preempted)}`;
}

function ourOutcome({ workloads, preemptions }: CapacityAnswer): string {
  const unfit = workloads.filter(({ pods }) => pods.unfit + pods.pending > 0);
  return outcomeText(
    unfit.map(({ namespace, name }) => `${namespace}/${name}`),
    preemptions.map(({ workload }) => withoutKind(workload)),
  );
}

function withoutKind(name: string): string {
  return name.replace(/^\w+\//, "");
}

/** @param staying the pods that only preemption can have removed */
function realOutcome(staying: readonly Pod[], after: readonly Pod[]): string {
  const uids = new Set(after.map(({ metadata }) => metadata?.uid));
  return outcomeText(
    after.filter(({ spec }) => !spec?.nodeName).map(workloadOf),
    staying.filter(({ metadata, spec }) => spec?.nodeName && !uids.has(metadata?.uid)).map(workloadOf),
  );
}

class Comparison {
  readonly results: { question: string; agreement: Agreement; isTrivial: boolean }[] = [];
  readonly #cluster: RealCluster;
  readonly #directory: string;
  readonly #input: string;
  #seed = 0;

  constructor(cluster: RealCluster, directory: string) {
    this.#cluster = cluster;
    this.#directory = directory;
    this.#input = `${directory}/cluster.yaml`;
  }

  /** @param installed the workloads that every cluster has besides the generated ones */
  async run(seed: number, installed: readonly KubeObject[]): Promise<void> {
    const cluster = this.#cluster;
    const random = prng(seed);
    this.#seed = seed;
    await cluster.create(generated.randomNodes(random, installed.length > 0 ? 4 : 0));
    await cluster.create([...installed, ...generated.randomWorkloads(random)]);
    await cluster.settle();
    await this.#replay();
    await this.#add(generated.randomApplication(random));
    await this.#withoutNodes(generated.randomLoss(random));
    await this.#fewestNodes();
    await cluster.clear();
  }

  /** Dumps the cluster, again if a late controller has changed a pod meanwhile, and returns its pods. */
  async #dump(): Promise<readonly Pod[]> {
    const versionsOf = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata?.resourceVersion).sort().join();
    for (let pods = await this.#cluster.settle({ quietMs: 0 });; pods = await this.#cluster.settle()) {
      await Deno.writeTextFile(this.#input, await this.#cluster.dump());
      if (versionsOf(pods) === versionsOf(await this.#cluster.pods())) return pods.filter((pod) => !isPodTerminal(pod));
    }
  }

  async #replay(): Promise<void> {
    const pods = await this.#dump();
    const out = `${this.#directory}/replay`;
    await ask({ input: this.#input, out });
    const rows = (await Deno.readTextFile(`${out}/pods.csv`)).trim().split("\n").slice(1).map((row) => row.split(","));
    assert.deepEqual(
      rows.map((cells) => `${cells[1]} ${cells[5]}`).sort(),
      pods.map((pod) => `${keyOf(pod)} ${pod.spec?.nodeName ?? ""}`).sort(),
      `seed ${this.#seed}: the dump reproduces itself`,
    );
  }

  async #add(application: readonly KubeObject[]): Promise<void> {
    const file = `${this.#directory}/app.json`;
    await Deno.writeTextFile(file, JSON.stringify({ apiVersion: "v1", kind: "List", items: application }));
    const before = await this.#cluster.pods();
    await this.#cluster.create(application);
    await this.#compare("--add", { add: [file] }, before);
  }

  async #withoutNodes(selector: string): Promise<void> {
    await this.#dump();
    await this.#cluster.removeNodes(selector);
    await this.#compare("--without-nodes", { withoutNodes: [selector] }, []);
  }

  /** @param staying the pods whose preemption is compared */
  async #compare(question: string, options: BenchOptions, staying: readonly Pod[]): Promise<void> {
    const outcomeOf = (answer: CapacityAnswer) =>
      ourOutcome(staying.length > 0 ? answer : { ...answer, preemptions: [] });
    const first = must((await ask({ input: this.#input, ...options }))[0], "there is an answer");
    const ours = outcomeOf(first);
    const outcomes = new Set([ours]);
    let real = realOutcome(staying, await this.#cluster.settle());
    let seed = 2;
    for (const repeat of seedsForTies) {
      if (outcomes.has(real) || first.verdict === "unknown") break;
      for (const each of await ask({ input: this.#input, ...options, seed, repeat })) {
        outcomes.add(outcomeOf(each));
      }
      seed += repeat;
      // On a busy machine the scheduler may retry a pod later than `settle` waits.
      real = realOutcome(staying, await this.#cluster.settle({ quietMs: 100 }));
    }
    const fits = (outcome: string) => outcome.startsWith("without a node: none;");
    const haveRaced = new Set(first.preemptions.map(({ by }) => by)).size > 1 && fits(ours) === fits(real) &&
      outcomes.values().some((each) => each.split(";").some((half, i) => half === real.split(";")[i]));
    const otherwise = first.verdict === "unknown" ? "unknown" : haveRaced ? "race" : "different";
    await this.#record(question, ours, real, outcomes.has(real) ? "tie" : otherwise);
  }

  /** Builds the cluster that `bench` proposes, and scales its workloads up again in the order that `bench` used. */
  async #fewestNodes(): Promise<void> {
    const cluster = this.#cluster;
    await this.#dump();
    const out = `${this.#directory}/fewest`;
    const answer = must((await ask({ input: this.#input, fewestNodes: true, out }))[0], "there is an answer");
    const order = (await Deno.readTextFile(`${out}/pods.csv`)).split("\n").map((row) => row.split(",")[1]);
    const firstRows = new Map<string, number>();
    const podsByKey = new Map((await cluster.pods()).map((pod) => [keyOf(pod), pod]));
    order.forEach((key, row) => firstRows.getOrInsert(workloadOf(podsByKey.get(key ?? "") ?? {}), row));
    const scalable = [];
    for (const info of [resources.deployments, resources.statefulSets]) {
      for (const item of (await cluster.client.list<Deployment>(info)).items) {
        const replicas = [...podsByKey.values()].filter((pod) => workloadOf(pod) === keyOf(item)).length;
        scalable.push({ info, item, replicas, row: firstRows.get(keyOf(item)) ?? 0 });
      }
    }
    await Promise.all(scalable.map(({ info, item }) => cluster.scale(info, item, 0)));
    await cluster.removeNodes(generated.poolLabel);
    await cluster.create(answer.nodes.map(({ name, pool, zone }) => generated.nodeOf(name, pool, zone)));
    await cluster.settle({ quietMs: 300 });
    for (const { info, item, replicas } of scalable.sort((a, b) => a.row - b.row)) {
      await cluster.scale(info, item, replicas);
      await cluster.settle({ quietMs: 100 });
    }
    const ours = ourOutcome(answer);
    const real = realOutcome([], await cluster.settle());
    // The search stops at the edge of what fits. A pod may be left over there if the report says that the order matters.
    const dependsOnTies = answer.fewestNodes?.nodesInRandomOrder !== answer.fewestNodes?.nodes;
    await this.#record(
      "--fewest-nodes",
      ours,
      real,
      dependsOnTies ? "tie" : answer.verdict === "unknown" ? "unknown" : "different",
    );
  }

  /** @param otherwise what it counts as if the outcomes are not the same */
  async #record(question: string, ours: string, real: string, otherwise: Agreement): Promise<void> {
    const agreement = real === ours ? "same" : otherwise;
    this.results.push({ question, agreement, isTrivial: real === outcomeText([], []) });
    if (agreement === "same") return;
    console.log(`seed ${this.#seed}, ${question}: ${agreement}\n  bench:      ${ours}\n  Kubernetes: ${real}`);
    const kept = Deno.env.get("CAPACITY_KEEP");
    if (kept === undefined) return;
    await Deno.copyFile(this.#input, `${kept}/${this.#seed}${question}.yaml`);
    await Deno.copyFile(`${this.#directory}/app.json`, `${kept}/${this.#seed}-app.json`);
    await Deno.writeTextFile(`${kept}/${this.#seed}${question}-after.yaml`, await this.#cluster.dump());
  }
}

/** Applies the files, and returns their workloads and budgets as they can be created again in each empty cluster. */
async function install(cluster: RealCluster, files: readonly string[]): Promise<KubeObject[]> {
  for (const file of files) {
    await cluster.kubectl("create", "--validate=false", "-n", file.split(".")[0] ?? "", "-f", `${manifests}/${file}`);
  }
  const { items }: { items: Deployment[] } = JSON.parse(
    await cluster.kubectl("get", "deploy,sts,ds,pdb", "-A", "-o=json"),
  );
  await cluster.clear();
  return items.map(({ status: _status, ...object }) => ({ ...object, metadata: splitKey(keyOf(object)) }));
}

testWith(
  [...upstreamPrograms(), "kubectl"],
  "the answers of bench on a dump are what Kubernetes then does",
  async () => {
    await using stack = new AsyncDisposableStack();
    const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
    const cluster = stack.use(await RealCluster.start());
    const files = manifests === undefined
      ? []
      : (await Array.fromAsync(Deno.readDir(manifests))).map(({ name }) => name).sort();
    const namespaces = new Set([...generated.namespaces, ...files.map((file) => file.split(".")[0] ?? "")]);
    const classesAndNamespaces = [
      ...[...namespaces].filter((name) => name !== "kube-system").map((name) => ({
        apiVersion: "v1",
        kind: "Namespace",
        metadata: { name },
      })),
      ...Object.entries(generated.priorities).map(([name, value]) => (
        { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value }
      )),
      {
        apiVersion: "storage.k8s.io/v1",
        kind: "StorageClass",
        metadata: { name: "disk", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
        provisioner: diskDriver,
        volumeBindingMode: "WaitForFirstConsumer",
      },
    ];
    await cluster.create(classesAndNamespaces);
    const installed = await install(cluster, files);
    const comparison = new Comparison(cluster, directory);
    for (const seed of seeds) {
      await comparison.run(seed, installed);
      console.log(`seed ${seed}: ${comparison.results.slice(-3).map(({ agreement }) => agreement).join(", ")}`);
    }
    for (const [question, own] of Map.groupBy(comparison.results, ({ question }) => question)) {
      const count = (agreement: Agreement) => own.filter((each) => each.agreement === agreement).length;
      const telling = own.filter(({ isTrivial }) => !isTrivial).length;
      console.log(
        `${question}: ${count("same")} same, ${count("tie")} ties, ` +
          `${count("race")} races of several preemptors, ${count("unknown")} unknown, ${
            count("different")
          } different; ` +
          `in ${telling}, some pod had no node or was preempted`,
      );
    }
    assert.deepEqual(comparison.results.filter(({ agreement }) => agreement === "different"), []);
  },
);
