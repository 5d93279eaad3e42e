import { errorMessage } from "../base/errors.ts";
import { isReview } from "../api/resources.ts";
import { kindsOf } from "../api/kinds/gated.ts";
import { batchPath } from "../api/batch.ts";
import { podTimingPath } from "../api/pod_timing.ts";
import { writeStreamPath } from "../api/write_stream.ts";
import { featuresOf } from "../api/versions/mod.ts";
import { ApiError, badRequest, methodNotServed } from "../api/status.ts";
import type { RequestContext } from "../platform/mod.ts";
import { withoutExpiredPeer } from "../platform/peer_expiry.ts";
import { FlowSchemaStatus } from "./flowcontrol/status.ts";
import { PolicyStatusController } from "./admission/policies/status.ts";
import { ApiServiceController } from "./aggregation/api_services.ts";
import { publishAuthConfigMap } from "./aggregation/authentication_config.ts";
import { proxyToRemote } from "./aggregation/proxy.ts";
import type { RemoteVersion } from "./aggregation/remote.ts";
import { audit, auditUnauthenticated } from "./audit/filter.ts";
import { handleIssuerDiscovery, isIssuerDiscovery } from "./authn/issuer_discovery.ts";
import { defaultProxyNames } from "./authn/request_headers.ts";
import { anonymous } from "./authn/user.ts";
import { isPublicPath } from "./authz/decide.ts";
import { EndpointReconciler } from "./bootstrap/endpoints.ts";
import { createBootstrapObjects } from "./bootstrap/objects.ts";
import { reconcileRoles } from "./bootstrap/roles.ts";
import { authenticate, type TokenReviewer } from "./chain/authenticate.ts";
import { authorize } from "./chain/authorize.ts";
import { readBody } from "./chain/body.ts";
import { chain } from "./chain/chain.ts";
import { compress } from "./chain/compress.ts";
import { measureChecks } from "../platform/health_metrics.ts";
import { recordRequestMetrics } from "./chain/metrics.ts";
import { reportInterruption } from "./chain/interrupted.ts";
import { recoverFromErrors } from "./chain/recover.ts";
import { impersonate } from "./chain/impersonate.ts";
import { refuseCrossSite } from "./chain/same_origin.ts";
import { trace, withTracing } from "./chain/trace.ts";
import { addInstanceHeader } from "./chain/instance.ts";
import { addResponseHeaders } from "./chain/request_id.ts";
import { carriesWrites, type ExchangeFactory, handleBatch } from "./batch.ts";
import { ResourceCatalog } from "./catalog.ts";
import { handleComponentStatuses } from "./component_statuses.ts";
import type { ServerConfig, ServerDeps } from "./config.ts";
import { CrdController } from "./crd/definitions.ts";
import { OpenApiDocuments } from "./discovery/openapi.ts";
import { InFlightRequestTracker } from "./drain.ts";
import { type Exchange, type Filter, type Handler, isReadOnly } from "./exchange.ts";
import { flowControlFilter } from "./flowcontrol/filter.ts";
import { registerGauges } from "./gauges.ts";
import { IdleEvictingCache } from "./idle_cache.ts";
import { limits } from "./limits.ts";
import { handleNonResource, type NonResourceDeps, respondToUnknownPath } from "./plain_handler.ts";
import { createComponents, type ServerComponents, withEncryption } from "./parts.ts";
import { checkTimeout } from "./query.ts";
import { strategiesOf } from "./strategies.ts";
import { podWhyPathPattern, requestInfo } from "./request_info.ts";
import { handleResource } from "./resource_handler.ts";
import { pageNotFound } from "./respond.ts";
import { handleReview } from "./reviews/handle.ts";
import { handleBinding } from "./subresources/binding.ts";
import { bindings, componentStatuses } from "./unstored_resources.ts";
import { handleSubresource, isSameKindSubresource } from "./subresources/handle.ts";
import type { ResourceCache } from "./watchcache/resource_cache.ts";
import { handleSchedulingExplanation } from "./why.ts";
import { WriteStreams } from "./write_streams.ts";

export interface ServerInternals {
  readonly parts: ServerComponents;
  readonly store: ServerDeps["store"];
  /** The watch caches of the built-in resources. */
  readonly caches: readonly ResourceCache[];
}

/** The apiserver's request handler and lifecycle, without a network listener. */
export interface ApiServer {
  handle(request: Request, context: RequestContext): Promise<Response>;
  /** The parts behind the handler, on which `abridged/` builds its shortcuts. */
  readonly internals: ServerInternals;
  /** Resolves when the watch cache is loaded and the bootstrap objects exist. */
  readonly ready: Promise<void>;
  stop(): Promise<void>;
}

export function createApiServer(config: ServerConfig, given: ServerDeps): ApiServer {
  const deps = withEncryption(config, given);
  const features = config.features ?? featuresOf();
  const strategies = strategiesOf(config.kinds ?? kindsOf(features), { clock: deps.clock, config, features });
  const caches = strategies.map(({ cache }) => cache);
  const parts = createComponents(config, deps, { strategies, features });
  const state = { ready: false, roles: false, stopping: false };
  const drain = new InFlightRequestTracker();
  const idleCache = new IdleEvictingCache(deps.timers, { idleMs: limits.idleMs, max: limits.idleValues });
  registerGauges(deps.metrics, { parts, drain, caches: () => [...caches, ...definitions.caches()] });
  const health = measureChecks(healthChecks(parts, state));
  const plainDeps: NonResourceDeps = {
    advertise: config.advertise,
    features,
    catalog: parts.catalog,
    openApi: new OpenApiDocuments(parts.catalog, idleCache, config.declarationOf),
    clock: deps.clock,
    metrics: () => deps.metrics.text(),
    slis: health.slis,
    health: health.checks,
    quorum: parts.quorum,
  };
  const routed = route(parts, deps, plainDeps);
  const inner: Handler = chain(filters(parts, deps), (exchange) => {
    const { pathname } = exchange.url;
    return (pathname === batchPath ? batch : pathname === writeStreamPath ? streams.open : routed)(exchange);
  });
  const handler = chain([addInstanceHeader(deps.random.uuid()), addResponseHeaders, compress(features)], inner);
  const innerExchangeOf: ExchangeFactory = (request, context, url) => exchangeOf(request, context, parts, url);
  const batch = handleBatch(inner, innerExchangeOf);
  const streams = new WriteStreams((exchange) => drain.run(false, false, () => inner(exchange)), innerExchangeOf);
  const definitions = new CrdController(parts, idleCache);
  const aggregation = new ApiServiceController(parts, deps.metrics);
  const policies = new PolicyStatusController(parts);
  const flows = new FlowSchemaStatus(parts);
  const bookmarks = startBookmarks(parts, () => [...caches, ...definitions.caches()]);
  // As upstream, watches end without a leader. Their clients would otherwise take the silence for a quiet cluster.
  parts.quorum.onOutage = () => {
    for (const cache of [...caches, ...definitions.caches()]) cache.endWatches();
  };
  const endpoints = new EndpointReconciler(parts);
  const ready = start(parts, { endpoints, definitions, aggregation, policies, flows }, state);
  // Avoid an unhandled rejection if the caller does not await `ready`.
  ready.catch(() => {});
  return {
    handle: (request, context) => {
      const exchange = exchangeOf(request, context, parts);
      const { info, url } = exchange;
      // Single checks, such as /readyz/shutdown, are also served during a shutdown.
      const exempt = info.kind === "plain" && isPublicPath(info.path.split("/", 2).join("/"));
      return drain.run(isReadOnly(request.method), exempt, () => {
        const mayBeNewApi = info.kind === "unserved" && info.problem === "notFound" &&
          url.pathname.startsWith("/apis/");
        if (!mayBeNewApi || carriesWrites(exchange)) return handler(exchange);
        // Catch up before returning 404, because another server may already have reported the CRD as established.
        return Promise.all([definitions.caughtUp(), aggregation.caughtUp()]).then(() =>
          handler(exchangeOf(request, context, parts))
        );
      });
    },
    internals: { parts, store: deps.store, caches },
    ready,
    stop: async () => {
      if (state.stopping) return;
      // Shutdown order: stop receiving new traffic, end watches, drain in-flight requests, then stop the rest.
      state.stopping = true;
      bookmarks.stop();
      await endpoints.stop();
      await policies.stop();
      await flows.stop();
      await aggregation.stop();
      const delayMs = config.timers.shutdownDelayMs ?? 0;
      if (delayMs > 0) await deps.timers.sleep(delayMs);
      streams.stop();
      const drained = drain.drain(deps.timers);
      const endWatches = () => {
        for (const cache of [...caches, ...definitions.caches()]) cache.close();
      };
      endWatches();
      parts.authorizer.stop();
      await drained;
      await definitions.stop();
      parts.feed.stop();
      parts.quorum.stop();
      parts.store.stop();
      endWatches();
      parts.pacers.stop();
      parts.podTimer.stop();
      idleCache.stop();
    },
  };
}

/** Returns the health checks, under upstream's names where there is a counterpart. */
function healthChecks({ feed, quorum }: ServerComponents, state: State): NonResourceDeps["health"] {
  const always = () => true;
  const started = {
    "poststarthook/start-system-namespaces-controller": () => state.ready,
    "poststarthook/rbac/bootstrap-roles": () => state.roles,
    "poststarthook/scheduling/bootstrap-system-priority-classes": () => state.roles,
    "poststarthook/priority-and-fairness-config-producer": () => state.roles,
    "poststarthook/bootstrap-controller": () => state.ready,
  };
  const etcd = () => quorum.hasQuorum;
  const common = { ping: always, log: always, etcd };
  return {
    healthz: common,
    // As with upstream, a probe that restarts the apiserver should ask for `/livez?exclude=etcd`.
    livez: common,
    readyz: {
      ...common,
      "etcd-readiness": etcd,
      "informer-sync": () => feed.synced,
      ...started,
      shutdown: () => !state.stopping,
    },
  };
}

interface State {
  ready: boolean;
  stopping: boolean;
  roles: boolean;
}

async function start(
  parts: ServerComponents,
  { endpoints, definitions, aggregation, policies, flows }: {
    endpoints: EndpointReconciler;
    definitions: CrdController;
    aggregation: ApiServiceController;
    policies: PolicyStatusController;
    flows: FlowSchemaStatus;
  },
  state: State,
): Promise<void> {
  await parts.feed.start();
  await Promise.all([
    retryStep(parts, state, () => createBootstrapObjects(parts).then(() => publishAuthConfigMap(parts))),
    startRoles(parts, state),
    definitions.start(),
  ]);
  aggregation.start();
  policies.start();
  flows.start();
  await endpoints.start();
  state.ready = true;
}

async function startRoles(parts: ServerComponents, state: State): Promise<void> {
  await retryStep(parts, state, () => reconcileRoles(parts, parts.config));
  parts.authorizer.setLoaded();
  state.roles = true;
}

/** Retries an idempotent startup step while the store is slow or leaderless, since a restart would not help. */
async function retryStep({ log, timers }: ServerComponents, state: State, step: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      return await step();
    } catch (error) {
      if (state.stopping || !(error instanceof ApiError && [429, 503, 504].includes(error.code))) throw error;
      log.warn("Cannot create the cluster's own objects yet", { error: errorMessage(error) });
      await timers.sleep(limits.bootstrapRetryMs);
    }
  }
}

function proxyNames({ config }: ServerComponents): readonly string[] {
  return config.frontProxy?.allowedNames ?? defaultProxyNames;
}

/** Returns a TokenReviewer that accepts only tokens for this API's audience. */
function reviewer({ authenticateToken, tokens, log }: ServerComponents): TokenReviewer {
  const audiences = [tokens.issuer];
  return async (token) => {
    try {
      return (await authenticateToken(token, audiences))?.user ?? null;
    } catch (error) {
      // Log the reason only; the client gets a plain 401.
      log.debug("A bearer token was refused", { error: errorMessage(error) });
      return null;
    }
  };
}

function filters(parts: ServerComponents, deps: ServerDeps) {
  const auditing = parts.config.audit && { ...parts.config.audit, clock: deps.clock };
  // Without an audit policy, no audit filters are installed.
  const [strangers, audited] = auditing === undefined
    ? [[], []]
    : [[auditUnauthenticated(auditing)], [audit(auditing)]];
  const tracing = deps.tracer === undefined
    ? []
    : [trace({ tracer: deps.tracer, random: deps.random, perMillion: parts.config.traceSamplingPerMillion ?? 0 })];
  return [
    recordRequestMetrics(deps.metrics, deps.clock),
    recoverFromErrors(deps.log),
    ...strangers,
    authenticate(reviewer(parts), proxyNames(parts), parts.config.authentication?.anonymous),
    ...tracing.map(forEachWrite),
    ...audited,
    forEachWrite(impersonate(parts.authorizer, parts.features)),
    forEachWrite(flowControlFilter(parts.flowControl, deps.clock)),
    refuseCrossSite,
    forEachWrite(authorize(parts.authorizer)),
    readBody(deps.timers),
    ...deps.filter === undefined ? [] : [forEachWrite(deps.filter)],
    reportInterruption,
  ];
}

/** Skips `filter` for a batch or a write stream itself. Each write that it carries still passes the whole chain. */
function forEachWrite(filter: Filter): Filter {
  return (exchange, next) => carriesWrites(exchange) ? next(exchange) : filter(exchange, next);
}

function route(own: ServerComponents, deps: ServerDeps, plain: NonResourceDeps): Handler {
  return async (exchange) => {
    const { info, span } = exchange;
    const parts = span === undefined ? own : withTracing(own, span);
    switch (info.kind) {
      case "remote":
      case "plain": {
        const remote = remoteOf(parts.catalog, exchange);
        if (remote !== undefined) return await proxyToRemote(parts, exchange, remote);
        if (info.kind === "remote") {
          return podWhyPathPattern.test(info.path)
            ? await handleSchedulingExplanation(parts.config, info)
            : pageNotFound();
        }
        if (info.path === podTimingPath) return parts.podTimer.handle(exchange);
        if (isIssuerDiscovery(info.path)) return await handleIssuerDiscovery(parts, exchange);
        return await handleNonResource(plain, exchange);
      }
      case "unserved":
        if (info.problem === "notFound") return respondToUnknownPath(parts.catalog, info.path);
        if (info.problem === "badPath") throw badRequest("the path is not valid");
        throw methodNotServed();
      case "resource":
        if (info.subresource !== "proxy") checkTimeout(info.query);
        if (isReview(info.info)) return await handleReview(parts, exchange, info);
        if (info.info === bindings) return await handleBinding(parts, exchange, info);
        if (info.info === componentStatuses) return await handleComponentStatuses(parts, exchange, info);
        if (info.subresource === "" || isSameKindSubresource(info.subresource)) {
          return await handleResource(parts, exchange, info);
        }
        return await handleSubresource(parts, deps, exchange, info);
    }
  };
}

/** Returns the remote group version that serves the request's path, if any. */
function remoteOf(catalog: ResourceCatalog, { info }: Exchange): RemoteVersion | undefined {
  if (info.kind === "remote") return catalog.remote(info.group, info.version);
  const [, group, version] = /^(?:\/openapi\/v3)?\/apis\/([^/]+)\/([^/]+)\/?$/.exec(info.path) ?? [];
  return group === undefined || version === undefined ? undefined : catalog.remote(group, version);
}

const noBody = new Uint8Array(0);

function exchangeOf(
  request: Request,
  given: RequestContext,
  parts: ServerComponents,
  url = new URL(request.url),
): Exchange {
  const info = requestInfo(request.method, url, parts.catalog);
  const auditId = givenAuditId(request) ?? parts.random.uuid();
  // A write stream outlives the check that the HTTP server made when it was opened.
  const context = withoutExpiredPeer(given, parts.clock.now());
  const arrivedAtMs = parts.podTimer.arrivalTime();
  return { request, context, url, info, auditId, arrivedAtMs, user: anonymous, body: noBody, warnings: [] };
}

/** Returns the Audit-ID sent by the client (such as an aggregator), if it is valid. */
function givenAuditId(request: Request): string | undefined {
  const given = request.headers.get("audit-id");
  return given !== null && given.length <= limits.auditIdLength && /^[\x21-\x7e]+$/.test(given) ? given : undefined;
}

/** Periodically sends bookmarks, so that idle watches can resume from a recent revision without relisting. */
function startBookmarks(parts: ServerComponents, caches: () => readonly ResourceCache[]): { stop(): void } {
  const periodMs = parts.config.timers.bookmarkMs ?? 60_000;
  const sentRevisions: number[] = [];
  const send = () => {
    // Watchers have been sent a later bookmark, so events up to this revision can be dropped.
    const evictUpToRevision = sentRevisions.push(parts.feed.revision) > limits.ringPeriods
      ? sentRevisions.shift() ?? 0
      : 0;
    for (const cache of caches()) {
      cache.bookmark(parts.feed.revision);
      cache.forgetUpTo(evictUpToRevision);
    }
    timer = parts.timers.schedule(periodMs, send);
  };
  let timer = parts.timers.schedule(periodMs, send);
  return { stop: () => timer.cancel() };
}
