/** One seed: invalid objects of every kind are put into the store of a simulated cluster, and must harm nothing else. */
import { startDns } from "../../../addons/dns/mod.ts";
import { controllerLocation, startIngress } from "../../../addons/ingress/mod.ts";
import type { Deployment, EndpointSlice } from "../../../api/gen/types.ts";
import { kindOf, kinds } from "../../../api/kinds/mod.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { start } from "../../../apiserver/testing.ts";
import { encodeForStorage } from "../../../apiserver/watchcache/splice.ts";
import { must } from "../../../base/assert.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { ApiError, createTransport, type RestClient, type Transport } from "../../../client/mod.ts";
import { apiServerUrls } from "../../../cluster/model/topology.ts";
import { SimulationDriver } from "../../../cluster/sim/driver.ts";
import { SimMachineSet } from "../../../cluster/sim/fleet.ts";
import type { Platform, TlsStreams } from "../../../platform/mod.ts";
import { createWorld, type World } from "../../../platform/sim/mod.ts";
import { badNamespace, type BadObject, drawObjects } from "./objects.ts";

export interface BadObjectsReport {
  readonly objects: number;
  /** Exceptions that a component confined to one object. */
  readonly confined: number;
}

export class BadObjectsFailure extends Error {
  override readonly name = "BadObjectsFailure";
}

const stepLimitMs = 120_000;
const restWritesMax = 100;
const canary = { name: "canary", namespace: "canary" };

/** @throws BadObjectsFailure with the command that replays the seed */
export async function runBadObjectsSeed(
  seed: number,
  { onLog }: { onLog?: (line: string) => void } = {},
): Promise<BadObjectsReport> {
  await loadModules();
  const problems = new Set<string>();
  let confined = 0;
  const logSink = (line: string) => {
    onLog?.(line);
    if (/cannot process an object|Cannot schedule a pod|Cannot read a /.test(line)) confined++;
    // Neither names one object: a key of many objects' has failed, or a whole component or request.
    else if (/cannot process a key|cannot list the keys|ended by itself|A request failed/.test(line)) {
      problems.add(line.trim());
    }
  };
  const world = createWorld({ seed, logSink, logLevel: "error" });
  const scene = new Scene(world, problems);
  const objects = drawObjects(world.random.fork(), Date.UTC(2026, 0, 1));
  try {
    await scene.play(objects);
  } catch (error) {
    problems.add(String(error));
  } finally {
    scene.end();
  }
  if (problems.size === 0) return { objects: objects.length, confined };
  throw new BadObjectsFailure(`${[...problems].join("\n")}\nreproduce: deno task sim --bad-objects --seed ${seed}`);
}

/** The first definition and the first policy load modules, which takes real time: before any clock runs. */
async function loadModules(): Promise<void> {
  await using server = await start();
  for (const info of [resources.customResourceDefinitions, resources.validatingAdmissionPolicies]) {
    await server.post(`${resources.pathOf(info)}?dryRun=All`, { metadata: { name: "a" }, ...kindOf(info).example });
  }
}

class Scene {
  readonly #world: World;
  readonly #problems: Set<string>;
  readonly #fleet: SimMachineSet;
  readonly #driver: SimulationDriver;
  readonly #admin: Platform;
  readonly #client: RestClient;
  readonly #transport: Transport;

  constructor(world: World, problems: Set<string>) {
    this.#world = world;
    this.#problems = problems;
    const capacity = { cpu: "64", memory: "64Gi", pods: "1000" };
    this.#fleet = new SimMachineSet(world, { controlPlanes: 1, workers: 1, timers: "fast", capacity });
    this.#driver = new SimulationDriver(world);
    this.#admin = world.host("admin").platform;
    const { first } = this.#fleet;
    this.#client = first.client("admin");
    this.#transport = createTransport(
      { endpoints: apiServerUrls(first.spec), tls: first.identity("admin") },
      this.#admin,
    );
  }

  async play(objects: readonly BadObject[]): Promise<void> {
    await this.#step("the cluster starts", async () => {
      this.#fleet.first.startAll();
      await this.#until(() => this.#fleet.ready);
      await this.#client.create(resources.namespaces, { metadata: { name: badNamespace } });
    });
    await this.#step("the objects are stored", () => this.#store(objects));
    await this.#step("the add-ons start", () => this.#startAddOns());
    await this.#driver.advance(3_000);
    await this.#step("the controllers come to rest", () => this.#checkRest());
    await this.#step("the canary rolls out", () => this.#createCanary());
    await this.#step("every kind is listed", () => this.#listAll());
    await this.#step("the cluster starts again", async () => {
      const restarted = this.#fleet.machines.filter(({ kind }) => kind !== "store");
      for (const machine of restarted) machine.powerOff({ keepDisk: true });
      for (const machine of restarted) machine.powerOn();
      await this.#until(() => this.#fleet.ready);
    });
    await this.#step("the canary rolls out again", () => this.#updateCanary());
    await this.#step("each object is changed and deleted", () => Promise.all(objects.map((it) => this.#repair(it))));
    await this.#driver.advance(1_000);
  }

  end(): void {
    this.#fleet.end();
    for (const name of ["admin", "add-ons"]) this.#world.host(name).crash();
  }

  async #step(what: string, work: () => Promise<unknown>): Promise<void> {
    await this.#driver.drive(work, stepLimitMs, what);
  }

  async #until(holds: () => boolean | Promise<boolean>): Promise<void> {
    while (!await holds()) await this.#admin.timers.sleep(100);
  }

  async #store(objects: readonly BadObject[]): Promise<void> {
    const { store } = must(this.#fleet.members()[0], "the store runs");
    for (const { kind: { prefix, info }, namespace, name, mutated } of objects) {
      const key = utf8(`${prefix}${namespace === undefined ? "" : `${namespace}/`}${name}`);
      await store.txn({
        compare: [],
        success: [{ kind: "put", key, value: encodeForStorage(info, mutated) }],
        failure: [],
      });
    }
  }

  /** A controller that fights with the apiserver or with itself over one object loads the whole cluster. */
  async #checkRest(): Promise<void> {
    const { store } = must(this.#fleet.members()[0], "the store runs");
    const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), keysOnly: true };
    const before = await store.range(all);
    await this.#admin.timers.sleep(500);
    const { revision, kvs } = await store.range(all);
    if (revision - before.revision < restWritesMax) return;
    const written = kvs.filter(({ modRevision }) => modRevision > before.revision).slice(0, 8);
    throw new Error(`${revision - before.revision} writes in 500 ms, to ${written.map(({ key }) => fromUtf8(key))}`);
  }

  async #startAddOns(): Promise<void> {
    const { platform } = this.#world.host("add-ons");
    const client = this.#fleet.first.client("admin", undefined, platform);
    await platform.disk.writeFileAtomic(
      "/Corefile",
      utf8(".:53 {\n kubernetes cluster.local {\n pods verified\n }\n}\n"),
    );
    const unavailable = () => {
      throw new Error("the simulator has no TLS streams");
    };
    const tls = new Proxy({}, { get: () => unavailable }) as TlsStreams;
    await Promise.all([
      startDns({ host: "add-ons", port: 53, ownAddress: "10.0.0.53", corefile: "/Corefile" }, { ...platform, client }),
      startIngress(
        { host: "add-ons", home: controllerLocation, identity: "ingress", skipsSimulated: true },
        { ...platform, client, tls, compile: (expression) => new RegExp(expression) },
      ),
    ].map(({ ready }) => ready));
  }

  async #createCanary(): Promise<void> {
    const labels = { a: "b" };
    // Invalid Nodes may look Ready, and have no kubelet.
    const nodeSelector = { "kubernetes.io/hostname": "worker-1" };
    const template = { metadata: { labels }, spec: { nodeSelector, containers: [{ name: "c", image: "first" }] } };
    const spec = { replicas: 2, selector: { matchLabels: labels }, template };
    await this.#client.create(resources.namespaces, { metadata: { name: canary.namespace, labels } });
    await this.#client.create<Deployment>(resources.deployments, { metadata: canary, spec });
    const service = { metadata: canary, spec: { selector: labels, ports: [{ port: 80 }] } };
    await this.#client.create(resources.services, service);
    await this.#rolledOut();
  }

  async #updateCanary(): Promise<void> {
    const spec = { template: { spec: { containers: [{ name: "c", image: "second" }] } } };
    await this.#client.patch(resources.deployments, canary, "merge", { spec });
    await this.#rolledOut();
  }

  #rolledOut(): Promise<void> {
    const { name, namespace } = canary;
    return this.#until(async () => {
      const { metadata, status = {} } = await this.#client.get<Deployment>(resources.deployments, name, namespace);
      const slices = await this.#client.list<EndpointSlice>(resources.endpointSlices, { namespace });
      const ready = slices.items.flatMap(({ endpoints }) => endpoints ?? []).filter((it) => it.conditions?.ready);
      return status.observedGeneration === metadata?.generation &&
        [status.replicas, status.updatedReplicas, status.availableReplicas, ready.length].every((count) => count === 2);
    });
  }

  async #listAll(): Promise<void> {
    const accepts = ["application/json;as=Table;v=v1;g=meta.k8s.io", "application/vnd.kubernetes.protobuf"];
    const lists = kinds.filter(({ info }) => !resources.isReview(info)).map(({ info }) => resources.pathOf(info));
    for (const path of [...lists, "/apis", "/openapi/v3"]) {
      for (const accept of lists.includes(path) ? accepts : ["application/json"]) {
        const response = await this.#transport(path, { method: "GET", headers: { accept } });
        const text = await response.text();
        if (!response.ok) this.#problems.add(`GET ${path} as ${accept}: ${response.status} ${text}`);
      }
    }
  }

  async #repair({ kind: { info }, name, namespace, original, mutated }: BadObject): Promise<void> {
    const client = this.#client;
    const target = { name, ...(namespace === undefined ? {} : { namespace }) };
    /** 404: the garbage collector or a controller may have deleted it. */
    const attempt = (what: string, allowed: readonly number[], call: Promise<unknown>) =>
      call.catch((error) => {
        if (error instanceof ApiError && [404, ...allowed].includes(error.code)) return;
        this.#problems.add(`${what} of ${info.kind} ${name}: ${error}\n  ${JSON.stringify(mutated)}`);
      });
    const refusals = [400, 403, 409, 422];
    const copy: KubeObject = { ...mutated, metadata: { ...mutated.metadata, name: "copy" } };
    await attempt("create", refusals, client.create(info, copy));
    await attempt("label", refusals, client.patch(info, target, "merge", { metadata: { labels: { seen: "yes" } } }));
    // Fields may be immutable, so a repair may be refused; it must not fail.
    await attempt("repair", refusals, client.patch(info, target, "merge", original));
    await attempt("delete", [409], client.delete(info, name, namespace, { gracePeriodSeconds: 0 }));
    // The last resort must work, whatever else is wrong with the object.
    await attempt("release", [], client.patch(info, target, "merge", { metadata: { finalizers: null } }));
  }
}
