import type { EndpointSlice, Service } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { endpointSlices, nodes, services } from "../api/resources.ts";
import { createInformer } from "../client/mod.ts";
import type { Informer } from "../client/types.ts";
import { serviceOf } from "./core/table.ts";
import * as limits from "./limits.ts";
import type { ProxyMetrics } from "./metrics.ts";
import { onChange, slimMetadata, type ViewDeps } from "./watching.ts";

export interface ServiceChange {
  /** `namespace/name` */
  readonly key: string;
  /** Undefined if the Service was deleted. */
  readonly service: Readonly<Service> | undefined;
  readonly slices: readonly Readonly<EndpointSlice>[];
}

const triggerTimeAnnotation = "endpoints.kubernetes.io/last-change-trigger-time";
const zoneLabel = "topology.kubernetes.io/zone";

/** Watches Services and their slices and tracks which changed, so that a sync's cost is independent of cluster size. */
export class ServiceView {
  readonly #services: Informer<Service & KubeObject>;
  readonly #slices: Informer<EndpointSlice & KubeObject>;
  /** Started only when the first zone hint is seen. */
  readonly #nodes: Informer<KubeObject>;
  readonly #deps: ViewDeps;
  readonly #changed = new Set<string>();
  readonly #admitted = new Set<string>();
  /** The Services beyond the limit, which wait until others are removed. */
  readonly #waiting = new Set<string>();
  #watchesNodes = false;

  constructor(changed: () => void, shown: ProxyMetrics, deps: ViewDeps) {
    const { client } = deps;
    this.#deps = deps;
    this.#services = createInformer(client, services, {}, deps);
    const indexers = { service: (slice: Readonly<EndpointSlice>) => [serviceOf(slice)] };
    this.#slices = createInformer<EndpointSlice & KubeObject>(client, endpointSlices, { indexers }, deps);
    const transform = ({ metadata }: KubeObject): KubeObject => ({ metadata: slimMetadata(metadata) });
    this.#nodes = createInformer(client, nodes, { transform }, deps);
    const counting = (count: () => void) => ({ added: count, updated: count, deleted: count });
    this.#services.subscribe(counting(shown.serviceChanged));
    this.#slices.subscribe(counting(shown.endpointsChanged));
    const noteTrigger = (slice: Readonly<EndpointSlice>, old?: Readonly<EndpointSlice>) => {
      const [time, before] = [slice, old].map((each) => each?.metadata?.annotations?.[triggerTimeAnnotation]);
      if (time !== undefined && time !== before) shown.triggered(Date.parse(time));
    };
    this.#slices.subscribe({ added: noteTrigger, updated: (old, slice) => noteTrigger(slice, old), deleted() {} });
    onChange(this.#services, ({ metadata }) => {
      this.#changed.add(`${metadata?.namespace}/${metadata?.name}`);
      changed();
    });
    onChange(this.#slices, (slice) => {
      this.#changed.add(serviceOf(slice));
      if (!this.#watchesNodes && slice.endpoints?.some((endpoint) => endpoint?.hints?.forZones !== undefined)) {
        this.#watchesNodes = true;
        this.#nodes.start();
      }
      changed();
    });
    onChange(this.#nodes, changed, ({ metadata }) => metadata?.labels?.[zoneLabel]);
  }

  async start(): Promise<void> {
    this.#services.start();
    this.#slices.start();
    await Promise.all([this.#services.synced, this.#slices.synced]);
  }

  stop(): void {
    for (const informer of [this.#services, this.#slices, this.#nodes]) informer.stop();
  }

  /** Returns a node's zone, or "" if it has none or nodes are not being watched yet. */
  zoneOf(node: string): string {
    return this.#nodes.get(node)?.metadata?.labels?.[zoneLabel] ?? "";
  }

  /** Returns the Services that changed since the last call. @param all include the unchanged ones too */
  take({ all }: { readonly all: boolean }): ServiceChange[] {
    const keys = new Set(all ? this.#admitted : []);
    const waited = this.#waiting.size;
    for (const key of this.#changed) {
      if (this.#admitted.has(key)) keys.add(key);
      else this.#waiting.add(key);
      if (this.#services.get(key) !== undefined) continue;
      this.#admitted.delete(key);
      this.#waiting.delete(key);
    }
    this.#changed.clear();
    for (const key of this.#waiting) {
      if (this.#admitted.size >= limits.maxServices) break;
      this.#waiting.delete(key);
      this.#admitted.add(key);
      keys.add(key);
    }
    if (this.#waiting.size > waited) {
      this.#deps.log.warn("too many services", { leftOut: this.#waiting.size, bound: limits.maxServices });
    }
    return Array.from(
      keys,
      (key) => ({ key, service: this.#services.get(key), slices: this.#slices.byIndex("service", key) }),
    );
  }
}
