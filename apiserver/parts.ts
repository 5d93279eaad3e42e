import { createNamespace } from "./bootstrap/objects.ts";
import { invariant } from "../base/assert.ts";
import { flowSchemas, pods, priorityLevelConfigurations, type ResourceInfo } from "../api/resources.ts";
import { kindsOf } from "../api/kinds/gated.ts";
import { defaultFeatures, type Features } from "../api/versions/mod.ts";
import { type AdmissionChain, createAdmissionChain } from "./admission/admit.ts";
import { enabledPlugins } from "./admission/plugins.ts";
import { bootstrapTokenAuthenticator } from "./authn/bootstrap_tokens.ts";
import { serviceAccountAuthenticator } from "./authn/review.ts";
import { jwtAuthenticator } from "./authn/jwt.ts";
import { staticTokenAuthenticator } from "./authn/static_tokens.ts";
import { webhookAuthenticator } from "./authn/webhook.ts";
import { onlyForAudience, type TokenAuthenticator, unionAuthenticator } from "./authn/token_authenticator.ts";
import { ServiceAccountTokenIssuer } from "./authn/service_account_tokens.ts";
import { Authorizer } from "./authz/authorizer.ts";
import { ResourceCatalog } from "./catalog.ts";
import { ExpressionCache } from "../api/cel/expressions.ts";
import type { ServerConfig, ServerDeps } from "./config.ts";
import { createEncryptingStore } from "./encryption/store.ts";
import { FlowControl } from "./flowcontrol/control.ts";
import { limits } from "./limits.ts";
import { PodTimer } from "./pod_timer.ts";
import { QuorumCheck } from "./quorum_check.ts";
import { parseServiceRanges } from "./registry/cidr.ts";
import { EventLeases } from "./registry/event_leases.ts";
import type { Strategy } from "./registry/strategy.ts";
import { WriterQueue } from "./registry/turns.ts";
import { findObject } from "./registry/write.ts";
import { StoreAccess } from "./store_access.ts";
import { recordTokenLastUsed } from "./token_use.ts";
import { StoreFeed } from "./watchcache/feed.ts";
import { WatchPacers } from "./watchcache/pacer.ts";
import { probeKey, RevisionReadBatcher } from "./watchcache/read_gate.ts";
import type { ReviewDeps } from "./reviews/handle.ts";
import type { ResourceDeps } from "./resource_handler.ts";
import type { SubresourceDeps } from "./subresources/handle.ts";
import type { RemoteCallDeps } from "./aggregation/call.ts";
import type { AdmissionDeps } from "./admission/plugin.ts";

/** All components of a server. Each consumer declares the subset that it needs as an interface. */
export type ServerComponents =
  & ResourceDeps
  & SubresourceDeps
  & ReviewDeps
  & RemoteCallDeps
  & Omit<AdmissionDeps, "podTolerationSeconds" | "createNamespace">
  & { readonly flowControl: FlowControl; readonly quorum: QuorumCheck };

export function createComponents(
  config: ServerConfig,
  deps: ReturnType<typeof withEncryption>,
  { strategies: builtin, features }: { readonly strategies: readonly Strategy[]; readonly features: Features },
): ServerComponents {
  const quorum: QuorumCheck = new QuorumCheck(() => store.range({ key: probeKey, countOnly: true }), deps);
  const store = new StoreAccess(deps.store, { ...deps, onWriteAnswered: (startedAt) => quorum.confirm(startedAt) });
  const catalog = new ResourceCatalog(builtin, features);
  const strategy = (info: ResourceInfo) => {
    const found = catalog.strategy(info);
    invariant(found !== undefined, `no strategy for ${info.resource}`);
    return found;
  };
  const feed = new StoreFeed(builtin.map(({ cache }) => cache), deps);
  const tokens = new ServiceAccountTokenIssuer(config.serviceAccount);
  const { clock } = deps;
  const parts: Omit<ServerComponents, "admission"> = {
    config,
    features,
    catalog,
    store,
    feed,
    gate: new RevisionReadBatcher(store),
    quorum,
    pacers: new WatchPacers(deps, config.timers.watchFlushMs ?? limits.watchFlushMs),
    podTimer: new PodTimer(() => strategy(pods).cache, deps.timers, deps.preciseNow ?? (() => clock.now())),
    clock: deps.clock,
    timers: deps.timers,
    random: deps.random,
    objectRandom: deps.objectRandom,
    log: deps.log,
    cidrs: parseServiceRanges(config.serviceCidr),
    eventLeases: new EventLeases(store, deps.clock, config.timers.eventTtlMs),
    turns: new WriterQueue(deps.timers),
    tokens,
    authenticateToken: unionAuthenticator([
      onlyForAudience(tokens.issuer, bootstrapTokenAuthenticator({ strategy, clock })),
      serviceAccountAuthenticator({
        tokens,
        clock,
        find: (info, namespace, name) => findObject({ strategy, store }, info, namespace, name),
        noteUse: (secret) => recordTokenLastUsed(parts, secret, clock.now()),
      }),
      ...configuredTokens(config, tokens.issuer, deps),
    ]),
    counts: { historic: 0, longRunning: 0 },
    postHttps: deps.postHttps,
    certificates: deps.certificates,
    callHttps: deps.callHttps,
    upgradeHttps: deps.upgradeHttps,
    expressions: new ExpressionCache(features),
    webhookSeconds: deps.metrics.histogram(
      "apiserver_admission_webhook_admission_duration_seconds",
      "Time to a webhook's answer, in seconds.",
      [0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25],
    ),
    flowControl: new FlowControl({
      schemas: strategy(flowSchemas).cache,
      levels: strategy(priorityLevelConfigurations).cache,
      timers: deps.timers,
      total: (config.maxInFlight?.readOnly ?? limits.readsInFlight) +
        (config.maxInFlight?.mutating ?? limits.mutationsInFlight),
    }),
    authorizer: new Authorizer({
      cacheOf: (info) => strategy(info).cache,
      features,
      synced: () => feed.synced,
      timers: deps.timers,
      allowsEverything: config.allowsEverything,
      isHub: config.isHub,
    }),
    strategy,
  };
  const podTolerationSeconds = config.timers.podTolerationSeconds ?? 0;
  const plugins = enabledPlugins(config.admissionPlugins ?? {});
  const admission: AdmissionChain = createAdmissionChain(plugins, {
    ...parts,
    podTolerationSeconds,
    createNamespace: (name) => createNamespace({ ...parts, admission }, name),
  });
  return { ...parts, admission };
}

export function withEncryption(
  config: ServerConfig,
  deps: ServerDeps,
): ServerDeps & { isStale: StoreAccess["isStale"] } {
  const { encryption } = config;
  if (encryption === undefined) return { ...deps, isStale: () => false };
  const { ciphers } = deps;
  invariant(ciphers !== undefined, "encryption at rest is configured, and nothing encrypts");
  const kinds = config.kinds ?? kindsOf(config.features ?? defaultFeatures);
  const store = createEncryptingStore(deps.store, encryption, { ...deps, ciphers, kinds });
  return { ...deps, store, isStale: store.isStale };
}

function configuredTokens(
  { authentication = {}, features = defaultFeatures }: ServerConfig,
  apiAudience: string,
  deps: ServerDeps,
): TokenAuthenticator[] {
  const { jwt = [], webhook, tokens = [] } = authentication;
  const { clock, timers, dialHttps, postHttps } = deps;
  invariant(jwt.length === 0 || dialHttps !== undefined, "issuers are configured, and there is no way to them");
  invariant(
    webhook === undefined || postHttps !== undefined,
    "a token webhook is configured, and there is no way to it",
  );
  return [
    ...(tokens.length === 0 ? [] : [onlyForAudience(apiAudience, staticTokenAuthenticator(tokens))]),
    ...(dialHttps === undefined
      ? []
      : jwt.map((issuer) =>
        onlyForAudience(apiAudience, jwtAuthenticator(issuer, { clock, timers, features, dial: dialHttps }))
      )),
    ...(webhook === undefined || postHttps === undefined
      ? []
      : [webhookAuthenticator(webhook, apiAudience, { clock, timers, post: postHttps })]),
  ];
}
