import { errorMessage } from "../../base/errors.ts";
import { emptyBytes, fromUtf8 } from "../../base/bytes.ts";
import { internalServerError } from "../../api/status.ts";
import type { Ciphers, Log, Random } from "../../platform/mod.ts";
import type {
  KeyValue,
  Operation,
  OperationResponse,
  RangeRequest,
  RangeResponse,
  Store,
  StoreEvent,
  TxnRequest,
  TxnResponse,
  Watch,
  WatchRequest,
  WatchSink,
} from "../../store/types.ts";
import type { Kind } from "../../api/kinds/kind.ts";
import { type EncryptionRule, ruleFor } from "./configuration.ts";
import { type Transformer, transformerOf } from "./transform.ts";

export interface EncryptingStore extends Store {
  /** Returns whether the key was stored with an outdated provider, so even a no-op update must rewrite it. */
  isStale(key: Uint8Array): boolean;
}

/**
 * Wraps a store to encrypt values (not keys) at rest. Reading a single undecryptable value throws. Ranges and watches
 * return it as an empty value, which makes any list that contains it fail.
 */
export function createEncryptingStore(
  store: Store,
  rules: readonly EncryptionRule[],
  deps: {
    readonly ciphers: Ciphers;
    readonly random: Pick<Random, "bytes">;
    readonly log: Pick<Log, "error">;
    readonly kinds: readonly Kind[];
  },
): EncryptingStore {
  const transformer = transformersByKey(rules, deps);
  const staleKeys = new Set<string>();

  /** Decrypts a value. On failure, throws if `strict`, and otherwise logs the error and returns null. */
  function decrypt(kv: KeyValue, strict: boolean): KeyValue | null {
    const keyTransformer = kv.value.length === 0 ? undefined : transformer(kv.key);
    if (keyTransformer === undefined) return kv;
    const key = fromUtf8(kv.key);
    try {
      const decrypted = keyTransformer.open(kv.value, kv.key);
      if (decrypted.stale) staleKeys.add(key);
      else staleKeys.delete(key);
      return { ...kv, value: decrypted.plain };
    } catch (error) {
      const why = errorMessage(error);
      if (strict) throw internalServerError(`unable to transform key ${JSON.stringify(key)}: ${why}`);
      deps.log.error("A value at rest cannot be read", { key, error: why });
      return null;
    }
  }

  function decryptRange(request: RangeRequest, response: RangeResponse): RangeResponse {
    if (request.keysOnly === true || response.kvs.length === 0) return response;
    // Keep an undecryptable entry with an empty value, because pagination continues from the last key.
    const strict = request.rangeEnd === undefined;
    return { ...response, kvs: response.kvs.map((kv) => decrypt(kv, strict) ?? { ...kv, value: emptyBytes }) };
  }

  function encryptOperation(operation: Operation): Operation {
    if (operation.kind === "txn") return { kind: "txn", request: encryptTxn(operation.request) };
    if (operation.kind !== "put" || operation.ignoreValue === true) return operation;
    const by = transformer(operation.key);
    return by === undefined ? operation : { ...operation, value: by.seal(operation.value, operation.key) };
  }

  function encryptTxn({ compare, success, failure }: TxnRequest): TxnRequest {
    return { compare, success: success.map(encryptOperation), failure: failure.map(encryptOperation) };
  }

  function decryptTxn(request: TxnRequest, response: TxnResponse): TxnResponse {
    const executedOps = response.succeeded ? request.success : request.failure;
    const responses = response.responses.map((it, at) => decryptResponse(executedOps[at], it));
    return { ...response, responses };
  }

  function decryptResponse(operation: Operation | undefined, answer: OperationResponse): OperationResponse {
    switch (answer.kind) {
      case "range":
        if (operation?.kind !== "range") return answer;
        return { kind: "range", response: decryptRange(operation.request, answer.response) };
      case "put": {
        const prevKv = answer.prevKv === undefined ? null : decrypt(answer.prevKv, false);
        return { kind: "put", ...(prevKv === null ? {} : { prevKv }) };
      }
      case "delete":
        return { ...answer, prevKvs: answer.prevKvs.flatMap((kv) => decrypt(kv, false) ?? []) };
      case "txn":
        if (operation?.kind !== "txn") return answer;
        return { kind: "txn", response: decryptTxn(operation.request, answer.response) };
    }
  }

  function decryptEvent(event: StoreEvent): StoreEvent {
    if (event.type === "delete") staleKeys.delete(fromUtf8(event.kv.key));
    // Decrypt the previous value first, so that the current one determines whether the key is stale.
    const prevKv = event.prevKv === undefined ? null : decrypt(event.prevKv, false);
    const before = prevKv === null ? {} : { prevKv };
    const kv = event.type === "delete" ? event.kv : decrypt(event.kv, false);
    return { type: event.type, kv: kv ?? { ...event.kv, value: emptyBytes }, ...before };
  }

  return {
    isStale: (key) => staleKeys.has(fromUtf8(key)),
    range: async (request) => decryptRange(request, await store.range(request)),
    txn: async (request, trace) => decryptTxn(request, await store.txn(encryptTxn(request), trace)),
    watch: (request: WatchRequest, sink: WatchSink): Watch =>
      store.watch(request, {
        onCreated: (revision) => sink.onCreated?.(revision),
        onEvents: (events, revision) => sink.onEvents(events.map(decryptEvent), revision),
        onProgress: (revision) => sink.onProgress?.(revision),
        onClose: (error) => sink.onClose(error),
        congested: () => sink.congested?.() ?? false,
      }),
    leaseGrant: (ttlSeconds, id) => store.leaseGrant(ttlSeconds, id),
    leaseRevoke: (id) => store.leaseRevoke(id),
    leaseKeepAlive: (id) => store.leaseKeepAlive(id),
    leaseTimeToLive: (id, options) => store.leaseTimeToLive(id, options),
    leases: () => store.leases(),
    compact: (revision) => store.compact(revision),
    status: () => store.status(),
    defragment: () => store.defragment(),
    hashKv: (revision) => store.hashKv(revision),
    alarm: (request) => store.alarm(request),
    membership: store.membership,
    close: () => store.close(),
  };
}

/** Returns a function that finds the transformer for a storage key, or undefined if no rule covers the key. */
export function transformersByKey(
  rules: readonly EncryptionRule[],
  deps: { readonly ciphers: Ciphers; readonly random: Pick<Random, "bytes">; readonly kinds: readonly Kind[] },
): (key: Uint8Array) => Transformer | undefined {
  const transformers = new Map(rules.map((rule) => [rule, transformerOf(rule.providers, deps)]));
  const find = keyRules(rules, deps.kinds);
  return (key) => {
    const rule = find(fromUtf8(key));
    return rule === undefined ? undefined : transformers.get(rule);
  };
}

/** Returns a function that finds the encryption rule for a storage key, cached per resource. */
function keyRules(
  rules: readonly EncryptionRule[],
  kinds: readonly Kind[],
): (key: string) => EncryptionRule | undefined {
  const builtin = kinds.map(({ prefix, info }) => ({
    prefix,
    rule: ruleFor(rules, info.group, info.resource),
  }));
  const ruleCache = new Map<string, EncryptionRule | undefined>();
  return (key) => {
    // Keys look like `/registry/secrets/...`, `/registry/services/specs/...` or `/registry/GROUP/RESOURCE/...`.
    const [, , second = "", third = ""] = key.split("/", 4);
    const single = ruleCache.get(second);
    if (single !== undefined || ruleCache.has(second)) return single;
    const both = `${second}/${third}`;
    if (ruleCache.has(both)) return ruleCache.get(both);
    const found = builtin.find(({ prefix }) => key.startsWith(prefix));
    const isSingle = found !== undefined && found.prefix === `/registry/${second}/`;
    // A custom resource's group contains a dot. Any other key is internal and is not encrypted.
    const rule = found !== undefined ? found.rule : second.includes(".") ? ruleFor(rules, second, third) : undefined;
    ruleCache.set(isSingle ? second : both, rule);
    return rule;
  };
}
