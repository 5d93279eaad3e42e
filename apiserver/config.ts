import type { Kind } from "../api/kinds/kind.ts";
import type { Features } from "../api/versions/mod.ts";
import type {
  Address,
  CallHttps,
  Certificates,
  Ciphers,
  HttpClient,
  Platform,
  PostHttps,
  TlsIdentity,
  UpgradeHttps,
} from "../platform/mod.ts";
import type { Tracer } from "../platform/tracing/mod.ts";
import type { Store } from "../store/types.ts";
import type { AuditLog } from "./audit/log.ts";
import type { AuditPolicy } from "./audit/policy.ts";
import type { EncryptionRule } from "./encryption/configuration.ts";
import type { Filter } from "./exchange.ts";
import type { DeclarationOf } from "./discovery/descriptions.ts";
import type { AnonymousAuthConfig, JwtIssuer } from "./authn/configuration.ts";
import type { HttpsClientFactory } from "./authn/jwt.ts";
import type { StaticToken } from "./authn/static_tokens.ts";
import type { TokenWebhook } from "./authn/webhook.ts";
import type { ServiceAccountKeys } from "./authn/service_account_tokens.ts";

/** Timing options, in milliseconds unless named otherwise. Omitted ones use upstream's defaults. */
export interface ServerTimings {
  /** How often idle watches that asked for it get a bookmark. Default 60,000. */
  readonly bookmarkMs?: number;
  /** How long an Event is kept. Default: an hour. */
  readonly eventTtlMs?: number | undefined;
  /** The window in which a watch's events are batched; 0 flushes every event loop turn. Default in `limits`. */
  readonly watchFlushMs?: number;
  /** A watch without timeoutSeconds ends after one to two times this duration. Default 1,800,000. */
  readonly watchTimeoutMs?: number;
  /** How often this server renews its `kubernetes` endpoint, which expires after 1.5 periods. Default 10,000. */
  readonly endpointReconcileMs?: number;
  /** How long /readyz fails before shutdown proceeds (--shutdown-delay-duration). Default 0. */
  readonly shutdownDelayMs?: number;
  /** The default toleration for not-ready and unreachable nodes (300 upstream). If omitted, none is added. */
  readonly podTolerationSeconds?: number;
}

export interface ServerConfig {
  /** The version of Kubernetes and its feature gates. The default is 1.36 with its default gates. */
  readonly features?: Features;
  /** The built-in kinds to serve. The default is `kindsOf(features)`. */
  readonly kinds?: readonly Kind[];
  /** This apiserver's name, unique in the cluster. */
  readonly name: string;
  readonly serviceAccount: ServiceAccountKeys;
  /** The CIDR from which ClusterIPs are allocated, e.g. `10.96.0.0/16`, or one of each IP family with a comma. */
  readonly serviceCidr: string;
  /** The CIDRs of simulated pods, with commas. They are never dialed, because real hosts may own those addresses. */
  readonly simulatedCidr?: string;
  /** Accepts endpoint addresses in 127.0.0.0/8, for clusters that run on loopback. */
  readonly allowLoopbackEndpoints: boolean;
  /** The address that this server publishes as an endpoint of the `kubernetes` Service. */
  readonly advertise: { readonly address: string; readonly port: number };
  readonly timers: ServerTimings;
  /** The rules for encryption at rest, which need `ciphers`. If absent, nothing is encrypted. */
  readonly encryption?: readonly EncryptionRule[];
  /** Authenticators in addition to certificates, ServiceAccount tokens and bootstrap tokens. */
  readonly authentication?: {
    readonly jwt?: readonly JwtIssuer[];
    readonly webhook?: TokenWebhook;
    readonly tokens?: readonly StaticToken[];
    readonly anonymous?: AnonymousAuthConfig;
  };
  /** `--authorization-mode=AlwaysAllow`. Default: the Node authorizer and RBAC decide. */
  readonly allowsEverything?: boolean;
  /** Leaves out the default roles and flow schemas, for a server that allows everything and must start quickly. */
  readonly hasNoDefaultRoles?: boolean;
  /** Whether the cluster is a federation hub, which restricts access to member credentials and policies. */
  readonly isHub?: boolean;
  /** Admission plug-ins to enable or disable relative to the defaults, by their upstream names. */
  readonly admissionPlugins?: { readonly enable?: readonly string[]; readonly disable?: readonly string[] };
  /** The limits on concurrent requests. Their sum is the number of seats that priority levels share. */
  readonly maxInFlight?: { readonly readOnly: number; readonly mutating: number };
  /** Enables auditing. The caller is responsible for closing the log. */
  readonly audit?: { readonly policy: AuditPolicy; readonly log: AuditLog };
  /** The sampling rate for requests without a trusted `traceparent` (samplingRatePerMillion). Default 0. */
  readonly traceSamplingPerMillion?: number;
  /** This server's identity for calls to extension apiservers. If omitted, aggregation is unavailable. */
  readonly frontProxy?: FrontProxy;
  /** Fetches the schedulers' explanation for the pod `namespace/name`, or null if the pod is unknown. */
  readonly askWhy?: (pod: string) => Promise<object | null>;
  /** The source of field descriptions for `kubectl explain`. If omitted, schemas have none. */
  readonly declarationOf?: DeclarationOf;
}

/** The PEM certificates for request header authentication, both outgoing and incoming. */
export interface FrontProxy {
  /** The client certificate that this server presents, with the common name `front-proxy-client`. */
  readonly cert: string;
  readonly key: string;
  /** The CA that signed `cert`. */
  readonly ca: string;
  /** The common names of trusted front proxies; empty trusts all. The default is `front-proxy-client`. */
  readonly allowedNames?: readonly string[];
  /** The CA of the cluster's client certificates. */
  readonly clientCa: string;
}

export interface ApiServerConfig extends ServerConfig {
  readonly address: Address;
  /** Serving certificate; `ca` is what client certificates are verified against. */
  readonly tls: TlsIdentity;
  readonly kubeletClient: TlsIdentity;
}

export interface ServerDeps extends Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics"> {
  readonly store: Store;
  /** Returns the source of a new object's UID, generated name and addresses, by its resource and name. The default is `random`. */
  readonly objectRandom?: ((key: string) => Platform["random"]) | undefined;
  /** The client for kubelets. If omitted, log, exec and attach return 503. */
  readonly kubelets?: HttpClient;
  /** The client for the `/proxy` subresource, without credentials. If omitted, proxying returns 503. */
  readonly backends?: HttpClient;
  /** The client for webhooks. If omitted, webhook calls fail. */
  readonly postHttps?: PostHttps;
  /** The client for extension apiservers. If omitted, they are unavailable. */
  readonly callHttps?: CallHttps;
  /** The client for upgrade requests to extension apiservers. If omitted, those are rejected. */
  readonly upgradeHttps?: UpgradeHttps;
  /** Parses certificate requests. If omitted, they are stored without verification. */
  readonly certificates?: Certificates;
  /** Required if JWT issuers are configured. */
  readonly dialHttps?: HttpsClientFactory;
  /** Required if encryption at rest is configured. */
  readonly ciphers?: Ciphers;
  /** Receives request spans. If omitted, tracing is disabled. */
  readonly tracer?: Tracer;
  /** Returns milliseconds since the epoch with their fraction, by which pods are timed. The default is `clock.now`. */
  readonly preciseNow?: () => number;
  /** The last filter of the chain, for authorized requests. Tests inject faults with it. */
  readonly filter?: Filter | undefined;
}
