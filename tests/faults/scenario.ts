/** One seed of the probe test: random faults, random changes to the cluster beneath them, and probes of every pair. */
import type { Pod, Service } from "../../api/gen/types.ts";
import { pods, services } from "../../api/resources.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { must } from "../../base/assert.ts";
import { isAlreadyExists, nullIfNotFound } from "../../client/mod.ts";
import { addition, connectionConditionOf, type Fault, planFaults } from "../../cluster/host/faults/mod.ts";
import { apiServerHost, hasOwnPodNetwork, podFacingHost, workersOf } from "../../cluster/model/mod.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { poll } from "../../platform/async/mod.ts";
import { pick } from "../kit/random.ts";
import {
  controlPlanes,
  FaultModel,
  type ModelFault,
  type ModelPod,
  nameOf,
  outside,
  type Party,
  zones,
} from "./model.ts";

export interface ProbedPod {
  readonly uid: string;
  readonly address: string;
}

/** The state of the cluster at the moment of the probes. */
export interface ProbeContext {
  readonly model: FaultModel;
  readonly pods: ReadonlyMap<string, ProbedPod>;
  /** The nodes that have been without power or have just been added, and have not reached the API since. */
  readonly unstarted: ReadonlySet<string>;
  /** Whether pods have been replaced or restarted in this seed, so that a proxy without the API has stale endpoints. */
  readonly hasChanged: boolean;
}

export interface ProbeResult {
  readonly description: string;
  readonly expected: boolean;
  readonly reached: boolean;
}

/** The part of the test that differs between a live cluster and the simulator. */
export interface Prober {
  readonly subject: Subject;
  podSpec(): NonNullable<Pod["spec"]>;
  /** Returns the address that a pod has now, or null if it does not run. */
  addressOf(uid: string, name: string): Promise<string | null>;
  probe(context: ProbeContext): Promise<ProbeResult[]>;
  /** Is called before a pod is created or restarts. @returns a check of what it reached in its first moment */
  watchStart?(pod: ModelPod, context: ProbeContext): Promise<(uid: string) => Promise<ProbeResult[]>>;
  scaleWorkers?(count: number): Promise<void>;
}

/** Each of these undoes a rule of the product in the faults that are injected, and the probes have to notice. */
export const plantedFaults = {
  "a fault keeps its first addresses": ({ intent: _, ...fault }: Fault): Fault => fault,
  "pods reach the apiservers across a partition": ({ intent: _, ...fault }: Fault): Fault => {
    const withoutApi = (ranges: readonly string[] | null) =>
      ranges?.filter((cidr) => !/\.239\.\d+\/32$/.test(cidr)) ?? null;
    const packets = fault.packets?.map((each) => ({ ...each, from: withoutApi(each.from), to: withoutApi(each.to) }));
    return { ...fault, packets: packets ?? [] };
  },
} as const;

export interface ScenarioCounts {
  faults: number;
  changes: number;
  /** The probes that had to succeed, and those that had to fail. */
  open: number;
  cut: number;
}

const settleMs = 90_000;
const podNames = ["a", "b", "c", "d"];
export const probePort = 8080;

export class Scenario {
  readonly counts: ScenarioCounts = { faults: 0, changes: 0, open: 0, cut: 0 };
  /** The steps of the present seed, for the message of a failure. */
  steps: string[] = [];
  readonly #prober: Prober;
  readonly #plant: ((fault: Fault) => Fault) | undefined;
  readonly #model = new FaultModel();
  readonly #pods = new Map<string, ProbedPod>();
  readonly #unstarted = new Set<string>();
  #hasChanged = false;

  constructor(prober: Prober, plant?: (fault: Fault) => Fault) {
    this.#prober = prober;
    this.#plant = plant;
  }

  /** @throws Error with the first pair that contradicts the model */
  async run(seed: number): Promise<void> {
    const random = prng(seed);
    this.steps = [];
    await this.#reset();
    for (let count = 1 + random.int(3); count > 0; count--) await this.#inject(random);
    for (let count = 1 + random.int(2); count > 0; count--) await this.#change(random);
    await this.#check();
    if (random.int(2) === 0) await this.#inject(random);
    else if (this.#model.faults.length > 0) await this.#heal(pick(random, this.#model.faults));
    await this.#check();
  }

  /** Returns the cluster to the state in which every seed begins, so that a seed can be replayed by itself. */
  async #reset(): Promise<void> {
    const model = this.#model;
    for (const fault of [...model.faults]) await this.#heal(fault);
    const wanted = podNames.map((name, i) => ({
      name,
      node: `worker-${i % 3 + 1}`,
      app: i % 2 === 0 ? "even" : "odd",
    }));
    await this.#locatePods();
    for (const pod of wanted) {
      const present = model.pods.find(({ name }) => name === pod.name);
      if (present === undefined) await this.#createService(pod.name);
      if (present?.node !== pod.node || present.app !== pod.app) await this.#replace(pod);
    }
    if (model.nodes.length > 3) {
      await this.#prober.scaleWorkers?.(3);
      model.nodes.pop();
    }
    await this.#check();
    this.#hasChanged = false;
    this.steps = [];
  }

  async #inject(random: Prng): Promise<void> {
    const { subject } = this.#prober;
    const fault = randomFault(random, this.#model, `probe-${this.counts.faults}`);
    const targets = fault.sides.map((side) => side.join(","));
    const needsApi = targets.some((side) => /pod\/|app=/.test(side));
    if (needsApi && !this.#model.hasApi(outside)) return;
    // A pod that has not started again since its node's reboot would be selected at its former address.
    await this.#locatePods();
    const request = { verb: fault.verb, targets, options: { oneWay: fault.oneWay, share: 1 } };
    const planned = await this.#retried(
      `plan ${targets.join(" ")}`,
      () =>
        planFaults(request, fault.owner, subject.cluster).catch((error) => {
          if (/is on two sides|matches app=|do not talk to each other/.test(String(error))) return null;
          throw error;
        }),
    );
    if (planned === null) return;
    this.steps.push(describe(fault));
    await subject.changeFaults(addition(planned.map(this.#plant ?? ((each) => each))));
    this.#model.faults.push(fault);
    this.counts.faults++;
    for (const name of this.#model.nodes) if (this.#model.isOff({ kind: "node", name })) this.#unstarted.add(name);
  }

  async #heal(fault: ModelFault): Promise<void> {
    this.steps.push(`heal ${describe(fault)}`);
    await this.#prober.subject.changeFaults({ kind: "heal", owner: fault.owner });
    this.#model.faults = this.#model.faults.filter((each) => each !== fault);
    this.#hasChanged ||= fault.verb === "kill";
  }

  async #change(random: Prng): Promise<void> {
    const model = this.#model;
    const usable = model.nodesWithApi();
    const movable = model.pods.filter(({ node }) => usable.includes(node));
    if (!model.hasApi(outside) || movable.length === 0) return;
    await this.#locatePods();
    const pod = pick(random, movable);
    const choice = random.int(10);
    this.counts.changes++;
    if (choice < 5) await this.#replace({ ...pod, node: pick(random, usable) });
    else if (choice < 7) await this.#relabel(pod);
    else if (choice < 9 || this.#prober.scaleWorkers === undefined || model.nodes.length > 3) {
      await this.#reboot(pod.node);
    } else await this.#addNode();
  }

  async #replace(pod: ModelPod): Promise<void> {
    const { client } = this.#prober.subject;
    const { name, node, app } = pod;
    this.steps.push(`replace ${nameOf({ kind: "pod", pod })}`);
    await this.#retried(`delete ${name}`, async () => {
      await client.delete(pods, name, "default").catch(nullIfNotFound);
      if (await client.get(pods, name, "default").catch(nullIfNotFound) !== null) throw new Error("it still exists");
    });
    this.#model.pods = [...this.#model.pods.filter((each) => each.name !== name), pod]
      .sort((a, b) => a.name.localeCompare(b.name));
    this.#hasChanged = true;
    const checkStart = await this.#prober.watchStart?.(pod, this.#context());
    const spec = { ...this.#prober.podSpec(), nodeName: node, tolerations: [{ operator: "Exists" as const }] };
    const object: Pod = { metadata: { name, namespace: "default", labels: { app, name } }, spec };
    const created = await this.#retried(`create ${name}`, () =>
      client.create(pods, object).catch((error) => {
        if (isAlreadyExists(error)) return client.get<Pod>(pods, name, "default");
        throw error;
      }));
    const uid = created.metadata?.uid ?? "";
    this.#pods.set(name, { uid, address: "" });
    await this.#locatePods();
    if (checkStart !== undefined) this.#judge(await this.#retried(`the start of ${name}`, () => checkStart(uid)));
  }

  async #relabel(pod: ModelPod): Promise<void> {
    pod.app = pod.app === "even" ? "odd" : "even";
    this.steps.push(`relabel ${nameOf({ kind: "pod", pod })}`);
    const { client } = this.#prober.subject;
    const patch = { metadata: { labels: { app: pod.app } } };
    await this.#retried("relabel", () => client.patch(pods, { name: pod.name, namespace: "default" }, "merge", patch));
    // A label takes effect when the supervisor hears of it.
    await this.#compareFunction();
  }

  async #reboot(node: string): Promise<void> {
    const { subject } = this.#prober;
    this.steps.push(`reboot ${node}`);
    await subject.changeFaults(
      addition(await planFaults({ verb: "kill", targets: [node], options: {} }, "reboot", subject.cluster)),
    );
    await subject.changeFaults({ kind: "heal", owner: "reboot" });
    this.#unstarted.add(node);
    this.#hasChanged = true;
  }

  async #addNode(): Promise<void> {
    this.steps.push("add worker-4");
    await this.#retried("add a node", async () => await this.#prober.scaleWorkers?.(4));
    this.#model.nodes.push("worker-4");
    this.#unstarted.add("worker-4");
  }

  async #createService(name: string): Promise<void> {
    const service: Service = {
      metadata: { name, namespace: "default" },
      spec: {
        type: "NodePort",
        selector: { name },
        publishNotReadyAddresses: true,
        ports: [{ name: "tcp", port: probePort }, { name: "udp", port: probePort, protocol: "UDP" }],
      },
    };
    await this.#prober.subject.client.create(services, service);
  }

  /** Waits for each pod that can run, and notes its address. */
  async #locatePods(): Promise<void> {
    for (const node of this.#model.nodesWithApi()) this.#unstarted.delete(node);
    for (const { name, node } of this.#model.pods) {
      const { uid, address: before } = must(this.#pods.get(name), "every pod of the model was created");
      if (this.#unstarted.has(node) || !this.#model.nodesWithApi().includes(node) && before !== "") continue;
      const address = await this.#retried(
        `the start of ${name}`,
        async () => must(await this.#prober.addressOf(uid, name) ?? undefined, "it runs"),
      );
      this.#pods.set(name, { uid, address });
    }
  }

  /** Probes until everything that should connect has. A probe that should fail must fail in every round. */
  async #check(): Promise<void> {
    await this.#locatePods();
    await this.#compareFunction();
    const results = await this.#retried("the probes", async () => {
      const results = await this.#prober.probe(this.#context());
      const missing = results.filter(({ expected, reached }) => expected && !reached);
      if (missing.length === 0 || results.some(({ expected, reached }) => reached && !expected)) return results;
      throw new Error(`no connection: ${missing.map(({ description }) => description).join("; ")}`);
    });
    this.#judge(results);
  }

  #judge(results: readonly ProbeResult[]): void {
    const crossed = results.filter(({ expected, reached }) => reached && !expected);
    if (crossed.length > 0) {
      throw new Error(`crossed a fault: ${crossed.map(({ description }) => description).join("; ")}`);
    }
    for (const { expected } of results) this.counts[expected ? "open" : "cut"]++;
  }

  /** Compares the product's own function with the model, for every pair. A planted fault is left to the probes. */
  async #compareFunction(): Promise<void> {
    if (this.#plant !== undefined) return;
    await this.#retried("the function of reachability", async () => {
      const conditionOf = connectionConditionOf((await this.#prober.subject.changeFaults(null)).table);
      for (const [a, b, names] of this.#pairs()) {
        if (this.#model.isOff(a) || this.#model.isOff(b)) continue;
        const isCut = conditionOf(...names)?.cut === true;
        if (isCut === this.#model.reaches(a, b)) throw new Error(`${nameOf(a)} to ${nameOf(b)}: cut is ${isCut}`);
      }
    });
  }

  /** Yields each pair of parties, with the names by which the product knows the two. */
  *#pairs(): Generator<[Party, Party, [string | null, string]]> {
    const { spec } = this.#prober.subject.cluster;
    const running = this.#model.pods.filter(({ node }) => !this.#unstarted.has(node));
    const podParties = running.map((
      pod,
    ): [Party, string] => [{ kind: "pod", pod }, this.#pods.get(pod.name)?.address ?? ""]);
    const nodeParties = hasOwnPodNetwork(spec)
      ? workersOf(spec).map(({ node, address }): [Party, string] => [{ kind: "node", name: node }, address])
      : [];
    const apiParties = (hasOwnPodNetwork(spec) ? controlPlanes : [])
      .map((
        number,
      ): [Party, string] => [{ kind: "apiserver", number }, podFacingHost(spec, apiServerHost(spec, number))]);
    for (const [a, from] of podParties) {
      yield [outside, a, [null, from]];
      for (const [b, to] of [...podParties, ...nodeParties, ...apiParties]) yield [a, b, [from, to]];
    }
    for (const number of controlPlanes) {
      const apiserver: Party = { kind: "apiserver", number };
      for (const name of this.#model.nodes) {
        yield [{ kind: "node", name }, apiserver, [`kubelet-${name}`, `apiserver-${number}`]];
      }
      for (const other of controlPlanes) {
        yield [apiserver, { kind: "store", number: other }, [`apiserver-${number}`, `store-${other}`]];
      }
    }
  }

  #context(): ProbeContext {
    return { model: this.#model, pods: this.#pods, unstarted: this.#unstarted, hasChanged: this.#hasChanged };
  }

  /** Repeats `attempt` until it succeeds, since leaders and proxies need time to follow a fault. */
  async #retried<T>(what: string, attempt: () => Promise<T>): Promise<T> {
    let failure: unknown;
    const result = await poll(
      this.#prober.subject.platform,
      { timeoutMs: settleMs, intervalMs: 100 },
      () => attempt().then((value) => ({ value }), (error) => void (failure = error)),
    );
    if (result === undefined) throw new Error(`${what}: ${failure}`, { cause: failure });
    return result.value;
  }
}

function describe({ verb, sides, oneWay }: ModelFault): string {
  return `${verb} ${sides.map((side) => side.join(",")).join(" ")}${oneWay ? " --one-way" : ""}`;
}

function randomFault(random: Prng, model: FaultModel, owner: string): ModelFault {
  const zoneWords = zones.map((zone) => `zone=${zone}`);
  const machine = () =>
    pick(random, pick(random, [zoneWords, zoneWords, model.nodes, controlPlanes.map((i) => `control-plane-${i}`)]));
  const pod = () => pick(random, pick(random, [podNames.map((name) => `pod/${name}`), ["app=even", "app=odd"]]));
  const any = () => random.int(2) === 0 ? machine() : pod();
  if (random.int(7) === 0) return { verb: "kill", sides: [[machine()]], oneWay: false, owner };
  const zone = pick(random, zoneWords);
  const sides = pick(random, [
    () => [[zone], zoneWords.filter((each) => each !== zone)],
    () => [[any()]],
    () => [[pod()]],
    () => [[machine(), pod()]],
    () => [[any()], [any()]],
    () => [[pod()], [any()]],
    () => [[pick(random, [pod(), ...model.nodes])], [pick(random, ["apiserver", `apiserver-${random.int(3)}`])]],
  ])();
  // The effect of a one-way fault of the control plane depends on who leads, which the model does not know.
  const oneWay = sides.flat().every((word) => /^(pod\/|app=)/.test(word)) && random.int(3) === 0;
  return { verb: random.int(6) === 0 ? "drop" : "partition", sides, oneWay, owner };
}
