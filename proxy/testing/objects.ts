import type { Endpoint, EndpointSlice, Service, ServiceSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import { errorFromBody } from "../../api/status.ts";
import { createRestClient } from "../../client/mod.ts";
import type { RestClient, WatchChange, WatchOptions } from "../../client/types.ts";

/** An in-memory API with just enough for informers. It applies no defaults and no selectors. */
export class Objects {
  readonly #log: { readonly info: ResourceInfo; readonly type: "MODIFIED" | "DELETED"; readonly object: KubeObject }[] =
    [];
  readonly #current = new Map<ResourceInfo, Map<string, KubeObject>>();
  /** Listing these resources fails with 403. */
  readonly forbidden: Set<ResourceInfo> = new Set();
  #logChanged = Promise.withResolvers<void>();

  readonly client: RestClient = {
    ...createRestClient(() => Promise.reject(new Error("Only lists and watches are served")), {
      encoding: "json",
      userAgent: "test",
    }),
    list: async <T>(info: ResourceInfo) => {
      if (this.forbidden.has(info)) {
        throw errorFromBody(403, { kind: "Status", code: 403, reason: "Forbidden", message: "forbidden" });
      }
      return {
        items: [...this.#current.get(info)?.values() ?? []] as T[], // the objects stored under `info` have type T
        metadata: { resourceVersion: String(this.#log.length) },
      };
    },
    watch: (info, options) => this.#watch(info, options),
  };

  put(info: ResourceInfo, ...objects: readonly KubeObject[]): void {
    for (const object of objects) this.#write(info, "MODIFIED", object);
  }

  clear(info: ResourceInfo): void {
    for (const object of this.#current.get(info)?.values() ?? []) this.#write(info, "DELETED", object);
  }

  #write(info: ResourceInfo, type: "MODIFIED" | "DELETED", given: KubeObject): void {
    const object = { ...given, metadata: { ...given.metadata, resourceVersion: String(this.#log.length + 1) } };
    const key = `${object.metadata.namespace}/${object.metadata.name}`;
    const all = this.#current.getOrInsert(info, new Map());
    if (type === "DELETED") all.delete(key);
    else all.set(key, object);
    this.#log.push({ info, type, object });
    this.#wake();
  }

  #wake(): void {
    this.#logChanged.resolve();
    this.#logChanged = Promise.withResolvers();
  }

  async *#watch<T>(info: ResourceInfo, { resourceVersion, signal }: WatchOptions): AsyncIterable<WatchChange<T>> {
    signal?.addEventListener("abort", () => this.#wake());
    for (let at = Number(resourceVersion); signal?.aborted !== true;) {
      const entry = this.#log[at];
      if (entry === undefined) {
        await this.#logChanged.promise;
        continue;
      }
      at++;
      if (entry.info === info) yield { type: entry.type, object: entry.object as T }; // the cast is safe, as in `list`
    }
  }
}

export function serviceAt(clusterIP: string, spec: ServiceSpec = {}, nodePort = 0): Service {
  const ports = ["TCP", "UDP"].map((protocol) => ({ name: protocol, protocol, port: 80, nodePort }));
  return { metadata: { name: clusterIP, namespace: "default" }, spec: { clusterIP, ports, ...spec } };
}

/** Builds the EndpointSlice for {@linkcode serviceAt}, with target port 8080. */
export function sliceAt(clusterIP: string, endpoints: Endpoint[]): EndpointSlice {
  return {
    metadata: { name: clusterIP, namespace: "default", labels: { "kubernetes.io/service-name": clusterIP } },
    addressType: "IPv4",
    ports: ["TCP", "UDP"].map((protocol) => ({ name: protocol, protocol, port: 8080 })),
    endpoints,
  };
}
