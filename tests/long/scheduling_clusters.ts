/** Gives one pod at a time to a scheduler, through an apiserver or in virtual time, and returns what it decided. */
import type { Node, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { podCondition } from "../../api/pods.ts";
import * as resources from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import type { Features } from "../../api/versions/mod.ts";
import { createApiServer } from "../../apiserver/mod.ts";
import { must } from "../../base/assert.ts";
import { createInformer, createRestClient, type Informer, type RestClient, type Transport } from "../../client/mod.ts";
import { createSigningKey } from "../../cluster/host/authority/mod.ts";
import { copiesOf, resourceOfKind, type WorkloadOperation } from "../../experiments/bench/input/workload.ts";
import { runVirtually } from "../../experiments/bench/virtual/run.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { createUserModules } from "../../platform/deno/user_modules.ts";
import { type ProfileSettings, type Scheduler, startScheduler } from "../../scheduler/mod.ts";
import { createLocalStore } from "../../store/mod.ts";

export interface Outcome {
  /** The node that the pod was bound or nominated to, or null if it is unschedulable. */
  readonly node: string | null;
  /** The names of the preempted pods, sorted. */
  readonly victims: readonly string[];
}

/** Neither apiserver has a controller beside it that would create ServiceAccounts, or untaint a ready node. */
export const disabledAdmission = ["ServiceAccount", "TaintNodesByCondition"];
/** Every pod has its own name as the value of this label. */
export const nameLabel = "example.com/name";

/** The first decision includes the scheduler's start, on a machine that may be busy. */
const decisionMs = 120_000;
const platform = createDenoPlatform({ component: "test", logLevel: "error" });

/** Creates the objects, each with its status. */
export async function createAll(client: RestClient, objects: readonly KubeObject[]): Promise<void> {
  for (const object of objects) {
    const resource = must(resourceOfKind(object.kind), "the kind is built in");
    const created = await client.create(resource, object);
    if (object.kind !== "PodDisruptionBudget" || !("status" in object)) continue;
    const budget = { ...created, status: object.status };
    await client.update(resource, budget, "status");
  }
}

/** Starts our apiserver in this process, creates the objects, and then starts our scheduler. */
export async function startOurs(
  objects: readonly KubeObject[],
  profile: ProfileSettings,
  features: Features,
): Promise<AsyncDisposable & { readonly client: RestClient; readonly scheduler: Scheduler }> {
  await using stack = new AsyncDisposableStack();
  const { privateKey, publicKey } = await createSigningKey();
  const store = stack.adopt(createLocalStore(platform), (opened) => opened.close());
  const server = createApiServer({
    name: "test",
    features,
    serviceAccount: { privateKeyPem: privateKey, publicKeyPem: publicKey, issuer: "https://test" },
    serviceCidr: "10.0.0.0/24",
    allowLoopbackEndpoints: true,
    advertise: { address: "127.0.0.1", port: 6443 },
    timers: {},
    admissionPlugins: { disable: disabledAdmission },
  }, { ...platform, store });
  stack.defer(() => server.stop());
  await server.ready;
  const transport: Transport = (path, { method, headers, body, signal = null }) =>
    server.handle(new Request(`https://test${path}`, { method, headers, body: body ? body.slice() : null, signal }), {
      peer: { commonName: "admin", organizations: ["system:masters"] },
      remoteAddress: "127.0.0.1",
      upgradeWebSocket: () => {
        throw new Error("nothing is upgraded here");
      },
    });
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-test" });
  await createAll(client, objects);
  const timers = { leaseDurationMs: 600_000, renewDeadlineMs: 300_000, retryPeriodMs: 1_000 };
  const config = { identity: "test", schedulerName: profile.schedulerName, profiles: [profile], features, seed: 1 };
  const scheduler = startScheduler({ ...config, timers }, { ...platform, client });
  stack.defer(() => scheduler.stop());
  const running = stack.move();
  return { client, scheduler, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

/** Creates pods in a cluster without kubelets, and watches what its scheduler does with each. */
export class PodSubmitter implements Disposable {
  readonly #client: RestClient;
  readonly #preemptionEnd: "bound" | "nominated";
  readonly #pods: Informer<Pod>;
  readonly #firstNominations = new Map<string, string>();
  /** The namespaces of the pods that were deleted since the last one was submitted, by name. */
  readonly #victims = new Map<string, string>();
  #count = 0;

  /**
   * @param preemptionEnd says how long a preempting pod is left to the scheduler. With `nominated`, the victims must be
   * deleted before the nomination, and they keep terminating until this class removes them and binds the pod.
   */
  constructor(client: RestClient, preemptionEnd: "bound" | "nominated") {
    this.#client = client;
    this.#preemptionEnd = preemptionEnd;
    this.#pods = createInformer<Pod>(client, resources.pods, {}, platform);
    const noteVictim = ({ metadata }: Readonly<Pod>) => {
      this.#victims.set(metadata?.name ?? "", metadata?.namespace ?? "");
    };
    this.#pods.subscribe({
      updated: (_old, pod) => {
        const { metadata, status } = pod;
        if (metadata?.deletionTimestamp !== undefined) noteVictim(pod);
        if (status?.nominatedNodeName) {
          this.#firstNominations.getOrInsert(metadata?.name ?? "", status.nominatedNodeName);
        }
      },
      deleted: noteVictim,
    });
    this.#pods.start();
  }

  /** Leaves no pod waiting, so that the next decision is the only one. @returns also the pod as it was admitted */
  async submit(given: Pod): Promise<{ readonly outcome: Outcome; readonly admitted: Pod }> {
    const { name = "", namespace = "" } = given.metadata ?? {};
    const awaitsBinding = this.#preemptionEnd === "bound";
    const spec = { containers: [], ...given.spec, terminationGracePeriodSeconds: awaitsBinding ? 0 : 30 };
    const current = () => this.#pods.get(`${namespace}/${name}`) ?? {};
    const isTried = () => podCondition(current(), "PodScheduled") !== undefined;
    const isPreempting = () => this.#firstNominations.has(name) && !current().spec?.nodeName;
    await this.#pods.synced;
    this.#victims.clear();
    const admitted = await this.#client.create<Pod>(resources.pods, { ...given, spec });
    await until(() => isTried() && !(awaitsBinding && isPreempting()), {
      description: () => `the decision on ${name}, which has ${JSON.stringify(current().status)}`,
      timeoutMs: decisionMs,
    });
    const boundTo = current().spec?.nodeName;
    const node = this.#firstNominations.get(name) ?? boundTo ?? null;
    const outcome = { node, victims: [...this.#victims.keys()].sort() };
    // A scheduler that has seen only some victims go may bind the pod elsewhere in their zone. That race is undone too.
    if (boundTo !== node) await this.#remove(name, namespace);
    if (node === null) return { outcome, admitted };
    for (const [victim, itsNamespace] of [...this.#victims]) await this.#remove(victim, itsNamespace);
    if (boundTo !== node) {
      await this.#client.create<Pod>(resources.pods, { ...given, spec: { ...spec, nodeName: node } });
    }
    // The start time decides between otherwise equal victims, so no two pods get the same.
    const status = { startTime: formatTime(Date.UTC(2026, 0, 1) + 1_000 * this.#count++) };
    await this.#client.patch(resources.pods, { name, namespace, subresource: "status" }, "merge", { status });
    return { outcome, admitted };
  }

  async #remove(name: string, namespace: string): Promise<void> {
    const isGone = () => this.#pods.get(`${namespace}/${name}`) === undefined;
    if (isGone()) return;
    await this.#client.delete(resources.pods, name, namespace, { gracePeriodSeconds: 0 });
    await until(isGone, { description: `the deletion of ${name}`, timeoutMs: decisionMs });
  }

  [Symbol.dispose](): void {
    this.#pods.stop();
  }
}

/**
 * Runs the pods in `bench --virtual`, one a second.
 * @param steps a pod with `isWithdrawn` is deleted after its attempt, as an unschedulable one is from a live cluster
 */
export async function decideVirtually(
  objects: readonly KubeObject[],
  steps: readonly { readonly pod: Pod; readonly isWithdrawn: boolean }[],
  profile: ProfileSettings,
  features: Features,
): Promise<Outcome[]> {
  const nodes = objects.filter((object): object is Node => object.kind === "Node");
  const operations: WorkloadOperation[] = [{
    opcode: "createNodes",
    count: nodes.length,
    template: (i) => nodes[i] ?? {},
  }];
  for (const { pod, isWithdrawn } of steps) {
    const { name = "", namespace = "" } = pod.metadata ?? {};
    operations.push({ opcode: "createPods", namespace, pods: copiesOf(pod, 1), skipWaitToCompletion: true });
    if (isWithdrawn) {
      const labels = { [nameLabel]: name };
      operations.push({ opcode: "deletePods", namespace, labels, perSecond: 0, skipWaitToCompletion: false });
    }
    operations.push({ opcode: "sleep", ms: 1_000 });
  }
  const { log } = await runVirtually(
    { name: "random", operations, context: objects },
    { name: "ours", profiles: [profile] },
    1,
    {
      features,
      modules: createUserModules(),
      clock: platform.clock,
      signal: new AbortController().signal,
      pause: () => Promise.resolve(),
    },
  );
  return log.arrivedMs.map((atMs, row) => ({
    node: log.nodes[row] || null,
    victims: [...log.preempted].filter((victim) => log.endedMs[victim] === atMs).map((victim) =>
      log.names[victim] ?? ""
    ).sort(),
  }));
}
