/** Writes objects of any kind that the cluster serves, while the scheduler's CRDs and webhooks may still be starting. */
import type { KubeObject } from "../../../api/meta.ts";
import { defineResource, type ResourceInfo } from "../../../api/resources.ts";
import { errorMessage } from "../../../base/errors.ts";
import { ApiError, isAlreadyExists, nullIfNotFound, TransportError } from "../../../client/mod.ts";
import { WorkloadError } from "./object_factory.ts";
import type { LiveTarget } from "./workload_run.ts";

type WriterDeps = Pick<LiveTarget, "client" | "platform" | "signal">;

const retryMs = 250;
/** A webhook may refuse an object until its cache has the queue that the object names, and a CRD takes a moment too. */
const refusalMs = 10_000;

export class ObjectWriter {
  readonly #deps: WriterDeps;
  readonly #timeoutMs: number;
  readonly #isStrict: boolean;
  readonly #resources = new Map<string, ResourceInfo>();

  /** @param timeoutMs how long a webhook or the API may be unreachable */
  constructor(deps: WriterDeps, timeoutMs: number, { isStrict = false } = {}) {
    this.#isStrict = isStrict;
    this.#deps = deps;
    this.#timeoutMs = timeoutMs;
  }

  /** @throws WorkloadError */
  resourceOf({ apiVersion = "", kind = "" }: KubeObject): Promise<ResourceInfo> {
    return this.#retrying(`cannot use ${kind}`, async () => {
      const known = this.#resources.get(`${apiVersion} ${kind}`);
      if (known !== undefined) return known;
      const [version = "", group = ""] = apiVersion.split("/").reverse();
      const response = await this.#deps.client.raw(`/${group ? "apis" : "api"}/${apiVersion}`).catch(nullIfNotFound);
      const list: { resources?: { name: string; kind: string; namespaced: boolean }[] } | undefined = await response
        ?.json().catch(() => undefined);
      const found = list?.resources?.find((each) => each.kind === kind && !each.name.includes("/"));
      if (found === undefined) throw new WorkloadError(`${apiVersion} has no such kind; is its CRD under install?`);
      return this.#resources.getOrInsert(
        `${apiVersion} ${kind}`,
        defineResource(group, version, kind, found.name, { namespaced: found.namespaced }),
      );
    });
  }

  /**
   * Creates an object, or merges it into the one that exists.
   * @returns a function that deletes it
   * @throws WorkloadError
   */
  async write(given: KubeObject, defaultNamespace: string): Promise<() => Promise<unknown>> {
    const { client } = this.#deps;
    const info = await this.resourceOf(given);
    const { name = "", namespace = defaultNamespace, ...metadata } = given.metadata ?? {};
    const target = { name, ...info.namespaced && { namespace } };
    const object = { ...given, metadata: { ...metadata, ...target } };
    await this.#retrying(
      `cannot create ${given.kind} ${name}`,
      () =>
        client.create(info, object, { isStrict: this.#isStrict }).catch((error) => {
          if (!isAlreadyExists(error)) throw error;
          return client.patch(info, target, "merge", object);
        }),
    );
    return () => client.delete(info, name, target.namespace, { propagationPolicy: "Background" }).catch(nullIfNotFound);
  }

  /** @throws WorkloadError that begins with `failure` */
  async #retrying<T>(failure: string, attempt: () => Promise<T>): Promise<T> {
    const { platform: { clock, timers }, signal } = this.#deps;
    let deadlineMs = clock.monotonic() + this.#timeoutMs;
    while (true) {
      try {
        return await attempt();
      } catch (cause) {
        const isUnreachable = cause instanceof TransportError || cause instanceof ApiError && cause.code >= 500;
        if (!(isUnreachable || cause instanceof ApiError || cause instanceof WorkloadError)) throw cause;
        if (!isUnreachable) deadlineMs = Math.min(deadlineMs, clock.monotonic() + refusalMs);
        if (signal?.aborted || clock.monotonic() > deadlineMs) {
          throw new WorkloadError(`${failure}: ${errorMessage(cause)}`, { cause });
        }
        await timers.sleep(retryMs);
      }
    }
  }
}
