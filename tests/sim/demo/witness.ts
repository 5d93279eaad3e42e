/** Records what a simulated cluster does with a client of its own, so that the demo's sentences can be checked. */
import type { ConfigMap, Deployment, EndpointSlice, Lease, Node, Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { createInformer } from "../../../client/mod.ts";
import type { Subject } from "../../../experiments/engine/subjects/subject.ts";

export interface Fact {
  readonly atMs: number;
  /** Such as `NotReady worker-1` or `evicted web`. */
  readonly what: string;
}

/** A state, and the time from which it held. */
interface Version<T> {
  readonly atMs: number;
  readonly value: T;
}

export class Witness {
  readonly facts: Fact[] = [];
  readonly #states = new Map<string, Version<readonly string[]>[]>();
  readonly #subject: Subject;

  constructor(subject: Subject) {
    this.#subject = subject;
    const isReady = ({ status }: Pod | Node) =>
      status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false;
    this.#follow<Node>(resources.nodes, (old, node) => {
      if (old && isReady(old) !== isReady(node)) this.#note(isReady(node) ? "Ready" : "NotReady", node.metadata?.name);
    });
    this.#follow<Lease>(resources.leases, (old, { metadata, spec }) => {
      // A heartbeat counts when it arrives, which after a partition is long after the time that it carries.
      const atMs = this.#nowMs - (old ? 0 : subject.platform.clock.now() - Date.parse(spec?.renewTime ?? ""));
      this.facts.push({ atMs, what: `heartbeat ${metadata?.name}` });
    });
    this.#follow<ConfigMap>(resources.configMaps, (_, { metadata }) => this.#note("written", metadata?.name));
    this.#follow<Pod>(resources.pods, (old, pod) => {
      const changes = {
        created: old === undefined,
        scheduled: !old?.spec?.nodeName && pod.spec?.nodeName,
        podReady: !(old && isReady(old)) && isReady(pod),
        unready: old && isReady(old) && !isReady(pod),
        unschedulable: pod.status?.conditions?.some(({ reason }) => reason === "Unschedulable"),
        terminating: !old?.metadata?.deletionTimestamp && pod.metadata?.deletionTimestamp,
        evicted: !old?.metadata?.deletionTimestamp && pod.metadata?.deletionTimestamp &&
          pod.status?.conditions?.some(({ type }) => type === "DisruptionTarget"),
      };
      for (const [change, holds] of Object.entries(changes)) {
        if (holds) this.#note(change, pod.metadata?.labels?.["app"]);
      }
      if (changes.evicted) this.#note("evicted from", pod.spec?.nodeName);
    });
    this.#follow<EndpointSlice>(resources.endpointSlices, (_, { metadata, endpoints }) => {
      const nodes = (endpoints ?? []).flatMap(({ conditions, nodeName }) => conditions?.ready ? nodeName ?? [] : []);
      this.#set(`endpoints ${metadata?.labels?.["kubernetes.io/service-name"]}`, nodes);
    });
    this.#follow<Deployment>(resources.deployments, (_, { metadata, spec, status }) => {
      this.#set(`replicas ${metadata?.name}`, [`${status?.readyReplicas ?? 0}/${spec?.replicas}`, `${spec?.replicas}`]);
    });
    void this.#sample();
  }

  get #nowMs(): number {
    return this.#subject.platform.clock.monotonic();
  }

  #follow<T extends KubeObject>(info: resources.ResourceInfo, onChange: (old: T | undefined, now: T) => void): void {
    const informer = createInformer<T>(this.#subject.client, info, {}, this.#subject.platform);
    informer.subscribe({ added: (object) => onChange(undefined, object), updated: onChange });
    informer.start();
  }

  async #sample(): Promise<void> {
    const { cluster, platform, changeFaults } = this.#subject;
    for (;; await platform.timers.sleep(100)) {
      const { table } = await changeFaults(null);
      this.#set(
        "faults",
        table.faults.map(({ verb, targets }) => `${verb} ${targets[0]?.replace(/^(zone=|node\/)/, "")}`),
      );
      const states = await cluster.states({ withLeases: false });
      const managers = states.filter(({ name, role }) => name.startsWith("controller-manager") && role === "leader")
        .map(({ name }) => name);
      for (
        const name of new Set(managers).difference(new Set(this.states("managers", this.#nowMs, this.#nowMs).flat()))
      ) {
        this.#note("controllers started", name);
      }
      this.#set("managers", managers);
      const members = states.filter(({ name }) => name.startsWith("store-"));
      const running = members.filter(({ detail }) => detail);
      this.#set("members", running.map(({ name }) => name));
      this.#set("leaders", running.filter(({ role }) => role === "leader").map(({ name }) => name));
      this.#set("votes", running.map(({ detail = "" }) => detail.replace(/, commit.*log \d+/, "")));
    }
  }

  #note(what: string, name: string | undefined): void {
    this.facts.push({ atMs: this.#nowMs, what: `${what} ${name}` });
  }

  #set(key: string, value: readonly string[]): void {
    const versions = this.#states.getOrInsert(key, []);
    if (`${versions.at(-1)?.value}` !== `${value}`) versions.push({ atMs: this.#nowMs, value });
  }

  /** Returns each value that a state had at some time within the interval. */
  states(key: string, fromMs: number, untilMs: number): (readonly string[])[] {
    const versions = this.#states.get(key) ?? [];
    const first = versions.findLast(({ atMs }) => atMs <= fromMs)?.value ?? [];
    return [first, ...versions.filter(({ atMs }) => atMs > fromMs && atMs <= untilMs).map(({ value }) => value)];
  }

  timesOf(what: string, fromMs = -Infinity, untilMs = Infinity): number[] {
    return this.facts.filter((each) => each.what === what && each.atMs >= fromMs && each.atMs <= untilMs)
      .map(({ atMs }) => atMs);
  }
}
