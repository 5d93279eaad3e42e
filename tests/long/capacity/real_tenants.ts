/** Runs many small clusters on one real control plane, with a sidecar injector and a stand-in operator. */
import type { Pod, PodDisruptionBudget, ResourceQuota } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { ApiError } from "../../../api/status.ts";
import { keyOf } from "../../../client/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { brokenImage, type DisruptionDraft, sidecarLabel, type Stage } from "./disruption_draft.ts";
import { priorities } from "./random_cluster.ts";
import { selects, serves } from "./ready_pods.ts";
import type { RealCluster, SettleOptions } from "./real_cluster.ts";
import { diskDriver } from "./real_storage.ts";

/** The sidecar injector is a MutatingAdmissionPolicy, which these flags enable. */
export const apiServerFlags = [
  "--feature-gates=MutatingAdmissionPolicy=true",
  "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
];

const priorityClass = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", value: priorities.high };
const injector = { apiVersion: "admissionregistration.k8s.io/v1beta1", metadata: { name: "sidecar" } };
const expression = `[JSONPatch{op: "add", path: "/spec/containers/-", value: {
  "name": dyn("proxy"), "image": dyn("example.com/proxy:1"),
  "resources": dyn({"requests": {"cpu": object.metadata.labels["${sidecarLabel}"]}})}}]`;

const sharedObjects = [
  { ...priorityClass, metadata: { name: "high" } },
  { ...priorityClass, metadata: { name: "not-preempting" }, preemptionPolicy: "Never" },
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "disk" },
    provisioner: diskDriver,
    volumeBindingMode: "WaitForFirstConsumer",
  },
  {
    ...injector,
    kind: "MutatingAdmissionPolicy",
    spec: {
      matchConstraints: {
        objectSelector: { matchExpressions: [{ key: sidecarLabel, operator: "Exists" }] },
        resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
      },
      reinvocationPolicy: "Never",
      mutations: [{ patchType: "JSONPatch", jsonPatch: { expression } }],
    },
  },
  { ...injector, kind: "MutatingAdmissionPolicyBinding", spec: { policyName: "sidecar" } },
];

export class RealTenants {
  readonly #cluster: RealCluster;
  readonly #operated: Pod[] = [];

  constructor(cluster: RealCluster) {
    this.#cluster = cluster;
  }

  async install(drafts: readonly DisruptionDraft[]): Promise<void> {
    const cluster = this.#cluster;
    const file = `${cluster.kubeconfig}.shared.json`;
    await Deno.writeTextFile(file, JSON.stringify({ apiVersion: "v1", kind: "List", items: sharedObjects }));
    await cluster.kubectl("create", "--validate=false", "-f", file);
    await cluster.create(
      drafts.map(({ namespace: name }) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
    );
    await until(async () => {
      const accounts = (await cluster.client.list(resources.serviceAccounts)).items.map(keyOf);
      return [...drafts, { namespace: "default" }].every(({ namespace }) => accounts.includes(`${namespace}/default`));
    }, { description: "each namespace has its ServiceAccount", timeoutMs: 60_000, intervalMs: 200 });
    await this.#addStage(drafts.flatMap(({ nodes }) => nodes.slice(0, 1)), drafts.map(({ early }) => early));
    await this.#awaitInjector();
    await this.#addStage(drafts.flatMap(({ nodes }) => nodes.slice(1)), drafts.map(({ late }) => late));
    await cluster.create(drafts.flatMap(({ rules }) => rules));
    await Promise.all(drafts.flatMap(({ changes }) => changes).map((change) => change(cluster)));
    const pods = Map.groupBy(await cluster.pods(), ({ metadata }) => metadata?.namespace);
    await Promise.all(drafts.map((draft) => this.#degrade(draft, pods.get(draft.namespace) ?? [])));
    await this.settle({ quietMs: 500 });
  }

  /** Waits until the pods are quiet, and the budgets and quotas have their status. */
  async settle(options: SettleOptions = {}): Promise<void> {
    const { client } = this.#cluster;
    const stateOf = (pod: Pod) => {
      const state = options.stateOf?.(pod) ?? "ready";
      return state === "ready" && pod.spec?.containers[0]?.image === brokenImage ? "unready" : state;
    };
    let stale: PodDisruptionBudget[] = [];
    await until(async () => {
      const pods = await this.#cluster.settle({ ...options, stateOf, reconcile: (pods) => this.#operate(pods) });
      const budgets = await client.list<PodDisruptionBudget>(resources.podDisruptionBudgets);
      const quotas = await client.list<ResourceQuota>(resources.resourceQuotas);
      stale = budgets.items.filter((each) => !isUpToDate(each, pods));
      // The controller counts only one of a pod's budgets again when that pod changes.
      for (const { metadata: { name = "", namespace = "", resourceVersion } = {} } of stale) {
        const metadata = { annotations: { "example.com/recount": resourceVersion } };
        await client.patch(resources.podDisruptionBudgets, { name, namespace }, "merge", { metadata });
      }
      return stale.length === 0 && quotas.items.every(({ status }) => status?.used);
    }, {
      description: () => `the quotas and these budgets are up to date: ${JSON.stringify(stale)}`,
      timeoutMs: 240_000,
    });
  }

  async #awaitInjector(): Promise<void> {
    const trial = ["run", "trial", "--image=app", `--labels=${sidecarLabel}=1`, "--dry-run=server", "-o=json"];
    let output = "";
    await until(async () => {
      output = await this.#cluster.kubectl(...trial).catch(String);
      return output.includes('"name": "proxy"');
    }, { description: () => `a pod gets the sidecar: ${output}`, timeoutMs: 30_000, intervalMs: 300 });
  }

  async #addStage(nodes: readonly KubeObject[], stages: readonly Stage[]): Promise<void> {
    await this.#cluster.create(nodes);
    await this.#cluster.create(stages.flatMap(({ objects }) => objects));
    const operated = stages.flatMap(({ operated }) => operated);
    await this.#cluster.create(operated);
    this.#operated.push(...operated);
    await this.settle({ quietMs: 700 });
  }

  /** The operator creates each of its pods again, under the same name, once the old one is gone. */
  async #operate(pods: readonly Pod[]): Promise<void> {
    const present = new Set(pods.map(keyOf));
    for (const pod of this.#operated.filter((each) => !present.has(keyOf(each)))) {
      await this.#cluster.create([pod]).catch((error) => {
        if (!(error instanceof ApiError && error.status.reason === "AlreadyExists")) throw error;
      });
    }
  }

  /** Makes pods and nodes unready, in the place of the kubelets and the node lifecycle controller. */
  async #degrade(draft: DisruptionDraft, pods: readonly Pod[]): Promise<void> {
    const { client } = this.#cluster;
    const { namespace, lastNode, target } = draft;
    const name = draft.nodeName(draft.nodes.length - 1);
    const readiness = (status: string) => ({ status: { conditions: [{ type: "Ready", status }] } });
    const unready = draft.unreadyPods.flatMap(({ app, isOnTarget }) => {
      const own = pods.filter((pod) => serves(pod) && pod.metadata?.labels?.["app"] === app);
      return own.find(({ spec }) => (spec?.nodeName === target) === isOnTarget) ?? own.slice(0, 1);
    });
    if (lastNode === "cordoned") await this.cordon(name);
    if (lastNode === "unready") {
      const taints = ["NoSchedule", "NoExecute"].map((effect) => ({ key: "node.kubernetes.io/unreachable", effect }));
      await client.patch(resources.nodes, { name }, "merge", { spec: { taints } });
      await client.patch(resources.nodes, { name, subresource: "status" }, "strategic", readiness("Unknown"));
      unready.push(...pods.filter((pod) => serves(pod) && pod.spec?.nodeName === name));
    }
    for (const { metadata: { name = "" } = {} } of unready) {
      await client.patch(resources.pods, { name, namespace, subresource: "status" }, "strategic", readiness("False"));
    }
  }

  /** Also adds the taint, because the node lifecycle controller does not run. */
  async cordon(name: string): Promise<void> {
    const spec = { unschedulable: true, taints: [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }] };
    await this.#cluster.client.patch(resources.nodes, { name }, "merge", { spec });
  }
}

function isUpToDate(budget: PodDisruptionBudget, pods: readonly Pod[]): boolean {
  const { conditions = [], currentHealthy } = budget.status ?? {};
  const healthy = pods.filter((pod) => selects(budget, pod) && serves(pod)).length;
  return conditions.some(({ reason }) => reason === "SyncFailed" || currentHealthy === healthy);
}
