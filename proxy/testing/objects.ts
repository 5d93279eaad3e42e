import type { Endpoint, EndpointSlice, Service, ServiceSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import { errorFromBody } from "../../api/status.ts";
import { createRestClient } from "../../client/mod.ts";
import type { RestClient, WatchChange, WatchOptions } from "../../client/types.ts";

/** As much of an API as informers need, without a wire. Objects are taken as they are: nothing is defaulted or selected. */
export class Objects {
  readonly #log: { readonly info: ResourceInfo; readonly type: "MODIFIED" | "DELETED"; readonly object: KubeObject }[] =
    [];
  readonly #current = new Map<ResourceInfo, Map<string, KubeObject>>();
  /** Lists of these are refused. */
  readonly forbidden: Set<ResourceInfo> = new Set();
  #grown = Promise.withResolvers<void>();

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
        items: [...this.#current.get(info)?.values() ?? []] as T[], // what was put under this resource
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
    this.#grown.resolve();
    this.#grown = Promise.withResolvers();
  }

  async *#watch<T>(info: ResourceInfo, { resourceVersion, signal }: WatchOptions): AsyncIterable<WatchChange<T>> {
    signal?.addEventListener("abort", () => this.#wake());
    for (let at = Number(resourceVersion); signal?.aborted !== true;) {
      const entry = this.#log[at];
      if (entry === undefined) {
        await this.#grown.promise;
        continue;
      }
      at++;
      if (entry.info === info) yield { type: entry.type, object: entry.object as T }; // as above
    }
  }
}

/** Port 80, by TCP and UDP. */
export function serviceAt(clusterIP: string, spec: ServiceSpec = {}, nodePort = 0): Service {
  const ports = ["TCP", "UDP"].map((protocol) => ({ name: protocol, protocol, port: 80, nodePort }));
  return { metadata: { name: clusterIP, namespace: "default" }, spec: { clusterIP, ports, ...spec } };
}

/** For {@linkcode serviceAt}, to port 8080. */
export function sliceAt(clusterIP: string, endpoints: Endpoint[]): EndpointSlice {
  return {
    metadata: { name: clusterIP, namespace: "default", labels: { "kubernetes.io/service-name": clusterIP } },
    addressType: "IPv4",
    ports: ["TCP", "UDP"].map((protocol) => ({ name: protocol, protocol, port: 8080 })),
    endpoints,
  };
}
