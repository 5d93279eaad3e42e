/**
 * The apiserver's registry, admission chain and CRDs over a store in memory, for dry runs. It has no network, and so
 * cannot call a webhook. HTTP and a new cluster's objects are left out, since they would double the cost of a start.
 */
import { clone } from "../../../api/json_value.ts";
import { kindsOf } from "../../../api/kinds/gated.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf } from "../../../api/resources.ts";
import { ApiError, type Status } from "../../../api/status.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { loopbackUser } from "../../../apiserver/authn/user.ts";
import type { ServerConfig } from "../../../apiserver/config.ts";
import { CrdController } from "../../../apiserver/crd/definitions.ts";
import { IdleEvictingCache } from "../../../apiserver/idle_cache.ts";
import { limits } from "../../../apiserver/limits.ts";
import { createComponents, type ServerComponents, withEncryption } from "../../../apiserver/parts.ts";
import type { WriteContext, WriteResult } from "../../../apiserver/registry/context.ts";
import { create } from "../../../apiserver/registry/create.ts";
import type { Strategy } from "../../../apiserver/registry/strategy.ts";
import { runUpdate } from "../../../apiserver/registry/update.ts";
import { bytesToStore } from "../../../apiserver/registry/write.ts";
import { strategiesOf } from "../../../apiserver/strategies.ts";
import { parseObject } from "../../../apiserver/watchcache/splice.ts";
import { must } from "../../../base/assert.ts";
import { utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { prng } from "../../../base/prng.ts";
import { createLog } from "../../../platform/log.ts";
import { createMetrics } from "../../../platform/metrics.ts";
import type { Timers } from "../../../platform/mod.ts";
import { createSimRandom } from "../../../platform/sim/world.ts";
import { createLocalStore, type LocalStore } from "../../../store/local.ts";
import { infoOfObject, nameOf, namespaceOf } from "../../objects/objects.ts";
import type { Mention } from "../remark.ts";

/** An answer has neither `stored` nor `refusal` if the name is taken, or if the request is among the failures. */
export interface DryRun {
  /** Returns the object as the API would store it. */
  readonly stored?: () => KubeObject;
  readonly refusal?: Status;
  /** The name of the ValidatingAdmissionPolicyBinding from which the refusal comes, if it comes from one. */
  readonly deniedBy?: string | undefined;
}

/** No dry run depends on time, so it stands still, and a request that would wait for it fails instead. */
const clock = { now: () => Date.UTC(2026, 0, 1), monotonic: () => 0 };
const timers: Timers = {
  schedule: () => ({ cancel() {} }),
  sleep: () => Promise.reject(new Error("the request would have to wait")),
};

const settings = {
  name: "dry-run",
  serviceAccount: { privateKeyPem: "", publicKeyPem: "", issuer: "https://kubernetes.default.svc" },
  // A dump does not show the cluster's IP families, so the server has both.
  serviceCidr: "10.96.0.0/12,fd00:10:96::/108",
  allowLoopbackEndpoints: true,
  advertise: { address: "192.0.2.1", port: 6443 },
  // This is the default of kube-apiserver, whose flags a dump does not show.
  timers: { podTolerationSeconds: 300 },
  allowsEverything: true,
  admissionPlugins: {
    // A namespace's annotation shows that the cluster runs this plug-in, which does nothing otherwise.
    enable: ["PodNodeSelector"],
    // The model charges quotas itself, because it must give them back and undo that.
    disable: ["ResourceQuota", "MutatingAdmissionWebhook", "ValidatingAdmissionWebhook", "MutatingAdmissionPolicy"],
  },
} satisfies ServerConfig;

export class InMemoryApiServer implements AsyncDisposable {
  /** The objects for which the server gave an error that is no refusal. Nothing is known about them. */
  readonly failures: Mention[] = [];
  /** Returns an object as its client would send it for creation. */
  sentFormOf: (object: KubeObject) => KubeObject = (object) => object;
  readonly #store: LocalStore;
  readonly #parts: ServerComponents;
  readonly #definitions: CrdController;
  /** The objects that `hold` has stored, by their keys in the store. */
  readonly #held = new Map<string, KubeObject>();

  static async start(features: Features): Promise<InMemoryApiServer> {
    const started = new InMemoryApiServer(features);
    await started.#parts.feed.start();
    await started.#definitions.start();
    return started;
  }

  private constructor(features: Features) {
    const deps = { clock, timers, random: createSimRandom(prng(1)) };
    // The server only logs a stored object that it cannot read, and admission would then miss that object.
    const sink = (line: string) => void this.failures.push({ object: "the input", reason: line });
    const log = createLog({ component: "apiserver", level: "error", now: clock.now, sink });
    this.#store = createLocalStore(deps, { quotaBytes: Number.MAX_SAFE_INTEGER });
    const config = { ...settings, features };
    const strategies = strategiesOf(kindsOf(features), { clock, config, features });
    const serverDeps = withEncryption(config, { ...deps, store: this.#store, log, metrics: createMetrics() });
    this.#parts = createComponents(config, serverDeps, { strategies, features });
    const schemas = new IdleEvictingCache(timers, { idleMs: limits.idleMs, max: limits.idleValues });
    this.#definitions = new CrdController(this.#parts, schemas);
  }

  /** Stores built-in objects without any check, because a cluster holds objects that today's rules would refuse. */
  async hold(objects: Iterable<KubeObject>): Promise<void> {
    for (const object of objects) {
      const key = this.#keyOf(object);
      if (this.#held.get(key) !== object) await this.#put(key, object);
    }
    // This waits for the caches of all kinds too.
    await this.#definitions.caughtUp();
  }

  /** Like {@linkcode hold}, and removes all other objects that it has stored. */
  async holdOnly(objects: readonly KubeObject[]): Promise<void> {
    const byKey = new Map(objects.map((each) => [this.#keyOf(each), each]));
    for (const key of [...this.#held.keys()]) if (!byKey.has(key)) await this.#put(key, undefined);
    await this.hold(byKey.values());
  }

  create(object: KubeObject): Promise<DryRun> {
    return this.#dryRun(
      this.sentFormOf(object),
      (context, strategy, decoded) => create(this.#parts, context, strategy, namespaceFor(strategy, object), decoded),
    );
  }

  /** Replaces `before` by the object, whichever version the server holds otherwise. */
  async update(object: KubeObject, before: KubeObject): Promise<DryRun> {
    const key = this.#keyOf(before);
    const held = this.#held.get(key);
    const answer = await this.#dryRun(object, async (context, strategy, decoded) => {
      await this.hold([before]);
      const { name = "" } = object.metadata ?? {};
      const target = { strategy, namespace: namespaceFor(strategy, object), name, subresource: "" };
      return await runUpdate(this.#parts, context, target, ({ metadata }) => {
        const { uid = "", resourceVersion = "" } = metadata ?? {};
        return { ...clone(decoded), metadata: { ...decoded.metadata, uid, resourceVersion } };
      });
    });
    await this.#put(key, held);
    await this.#definitions.caughtUp();
    return answer;
  }

  async #dryRun(
    object: KubeObject,
    send: (context: WriteContext, strategy: Strategy, decoded: KubeObject) => Promise<WriteResult>,
  ): Promise<DryRun> {
    try {
      const strategy = this.#strategyOf(object);
      if (strategy === undefined) throw new Error(`it does not serve ${object.apiVersion} ${object.kind}`);
      await strategy.prepare?.();
      const decoded = strategy.codec.decodeValue(object, "Warn");
      const { bytes } = await send({ user: loopbackUser, dryRun: true, warnings: [] }, strategy, decoded.object);
      // The cast is safe, because the server has encoded an object.
      return { stored: () => parseObject(bytes) as KubeObject };
    } catch (error) {
      if (error instanceof ApiError && isRefusal(error.status)) {
        return { refusal: error.status, deniedBy: denyingBindingOf(error.status) };
      }
      // The name is looked up only after admission and validation have accepted the object.
      const isTaken = error instanceof ApiError && error.reason === "AlreadyExists";
      if (!isTaken) this.failures.push({ object: nameOf(object), reason: errorMessage(error) });
      return {};
    }
  }

  #strategyOf({ apiVersion, kind }: KubeObject): Strategy | undefined {
    const { catalog } = this.#parts;
    const info = catalog.resources.find((each) => each.kind === kind && apiVersionOf(each) === apiVersion);
    return info && catalog.strategy(info);
  }

  /** An old dump may have a version that is no longer served, which is then stored as the present one. */
  #storageOf(object: KubeObject): Strategy {
    return this.#strategyOf(object) ??
      this.#parts.strategy(must(infoOfObject(object), "only built-in objects are held"));
  }

  #keyOf(object: KubeObject): string {
    const strategy = this.#storageOf(object);
    return strategy.cache.keyOf(namespaceFor(strategy, object), object.metadata?.name ?? "");
  }

  /** @param object undefined to delete the key */
  async #put(key: string, object: KubeObject | undefined): Promise<void> {
    const operation = object === undefined
      ? { kind: "delete", key: utf8(key) } as const
      : { kind: "put", key: utf8(key), value: await this.#bytesOf(object) } as const;
    await this.#store.txn({ compare: [], success: [operation], failure: [] });
    if (object === undefined) this.#held.delete(key);
    else this.#held.set(key, object);
  }

  /** A stand-in lacks the defaults and the UID of a stored object. The server tells two CRDs of one name by the UID. */
  async #bytesOf(given: KubeObject): Promise<Uint8Array> {
    const strategy = this.#storageOf(given);
    const object = clone(given);
    object.metadata = { ...object.metadata, uid: given.metadata?.uid ?? this.#parts.random.uuid() };
    strategy.setDefaults(object);
    return (await bytesToStore(strategy.cache.resource, object)).slice();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#definitions.stop();
    this.#parts.feed.stop();
    this.#store.close();
  }
}

function namespaceFor({ info }: Strategy, object: KubeObject): string {
  return info.namespaced ? namespaceOf(object) : "";
}

/** A Status has no field for the binding, which it names only at the start of its cause. */
function denyingBindingOf({ details }: Status): string | undefined {
  return /^ValidatingAdmissionPolicy '[^']+' with binding '([^']+)'/.exec(details?.causes?.[0]?.message ?? "")?.[1];
}

/** As upstream, some plug-ins refuse with a 500 that has no reason. A server's own errors have one. */
function isRefusal({ code = 0, reason }: Status): boolean {
  return [400, 401, 403, 413, 422].includes(code) || code === 500 && reason === undefined;
}
