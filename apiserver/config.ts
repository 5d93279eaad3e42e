import type { Kind } from "../api/kinds/kind.ts";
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
import type { Anonymous, JwtIssuer } from "./authn/configuration.ts";
import type { DialHttps } from "./authn/jwt.ts";
import type { StaticToken } from "./authn/static_tokens.ts";
import type { TokenWebhook } from "./authn/webhook.ts";
import type { ServiceAccountKeys } from "./authn/service_account_tokens.ts";

/** Timings, milliseconds unless named otherwise; what is absent is upstream's. */
export interface ServerTimers {
  /** How often idle watches that asked for it get a bookmark. Default 60,000. */
  readonly bookmarkMs?: number;
  /** How long an Event is kept. Default: an hour. */
  readonly eventTtlMs?: number | undefined;
  /** Changes within this time of a watch's last write leave together. 0: each turn's by themselves. Default `limits`. */
  readonly watchFlushMs?: number;
  /** Watches without timeoutSeconds end after this long, plus up to as much again. Default 1,800,000. */
  readonly watchTimeoutMs?: number;
  /** How often this server says that it lives; after 1.5 of these without, it leaves the `kubernetes` Service. Default 10,000. */
  readonly endpointReconcileMs?: number;
  /** How long /readyz says no before anything else ends (--shutdown-delay-duration). Default 0. */
  readonly shutdownDelayMs?: number;
  /** tolerationSeconds that pods get for a node that is not ready or unreachable; upstream gives 300. Absent: they get none. */
  readonly podTolerationSeconds?: number;
}

/** The server's settings, as opposed to its dependencies. */
export interface ServerConfig {
  /** The built-in kinds to serve. The default is all of `api/kinds/mod.ts`. */
  readonly kinds?: readonly Kind[];
  /** This apiserver's name, unique in the cluster. */
  readonly name: string;
  readonly serviceAccount: ServiceAccountKeys;
  /** Where ClusterIPs come from, e.g. `10.96.0.0/16`. */
  readonly serviceCidr: string;
  /** Where simulated pods have their addresses. On a real network those are somebody else's: none is ever dialled. */
  readonly simulatedCidr?: string;
  /** Endpoint addresses in 127/8 are valid: on a network that consists of loopback addresses. */
  readonly allowLoopbackEndpoints: boolean;
  /** Where the `kubernetes` Service sends its clients. */
  readonly advertise: { readonly address: string; readonly port: number };
  readonly timers: ServerTimers;
  /** The rules for encryption at rest, which need `ciphers`. If absent, nothing is encrypted. */
  readonly encryption?: readonly EncryptionRule[];
  /** The authenticators beside certificates, ServiceAccount tokens and bootstrap tokens. */
  readonly authentication?: {
    readonly jwt?: readonly JwtIssuer[];
    readonly webhook?: TokenWebhook;
    readonly tokens?: readonly StaticToken[];
    readonly anonymous?: Anonymous;
  };
  /** `--authorization-mode=AlwaysAllow`. Default: the Node authorizer and RBAC decide. */
  readonly allowsEverything?: boolean;
  /** Whether the cluster is a federation's hub, which guards the members' credentials and checks who writes its policies. */
  readonly isHub?: boolean;
  /** The admission plug-ins to switch on or off beside the default, by upstream's names. */
  readonly admissionPlugins?: { readonly enable?: readonly string[]; readonly disable?: readonly string[] };
  /** Requests under way at once that only read, resp. may write: together the seats that priority levels share. */
  readonly maxInFlight?: { readonly readOnly: number; readonly mutating: number };
  /** Absent: nothing is audited. Whoever opened the log closes it. */
  readonly audit?: { readonly policy: AuditPolicy; readonly log: AuditLog };
  /**
   * The number of requests in a million that begin a trace if they bring no decision of their own
   * (TracingConfiguration's samplingRatePerMillion). Default 0.
   */
  readonly traceSamplingPerMillion?: number;
  /** This server's identity towards extension apiservers. If absent, none is called. */
  readonly frontProxy?: FrontProxy;
  /** Asks the schedulers about the pod `namespace/name`. Returns null if they know no such pod. */
  readonly askWhy?: (pod: string) => Promise<object | null>;
  /** Where `kubectl explain` gets its descriptions from; absent: there are none. */
  readonly declarationOf?: DeclarationOf;
}

/** The certificates by which extension apiservers trust this server, and it trusts front proxies, in PEM. */
export interface FrontProxy {
  /** The client certificate that this server shows; its common name is `front-proxy-client`. */
  readonly cert: string;
  readonly key: string;
  /** The CA that signed `cert`. */
  readonly ca: string;
  /**
   * The common names of the front proxies whose headers are trusted; empty trusts all. Default `front-proxy-client`.
   */
  readonly allowedNames?: readonly string[];
  /** The CA of the cluster's client certificates. */
  readonly clientCa: string;
}

export interface ApiServerConfig extends ServerConfig {
  readonly address: Address;
  /** Serving certificate; `ca` is what client certificates are verified against. */
  readonly tls: TlsIdentity;
  /** Client certificate for kubelets. */
  readonly kubeletClient: TlsIdentity;
}

export interface ServerDeps extends Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics"> {
  readonly store: Store;
  /** Reaches kubelets; absent: log, exec and attach answer 503. */
  readonly kubelets?: HttpClient;
  /** Reaches pods, for `/proxy`, as nobody in particular; absent: 503. */
  readonly backends?: HttpClient;
  /** Reaches webhooks; absent: calling one fails. */
  readonly postHttps?: PostHttps;
  /** Reaches extension apiservers; absent: none is available. */
  readonly callHttps?: CallHttps;
  /** Asks extension apiservers for other protocols; absent: such requests are refused. */
  readonly upgradeHttps?: UpgradeHttps;
  /** Reads certificate requests; absent: they are stored unread. */
  readonly certificates?: Certificates;
  /** Needed where issuers of tokens are configured. */
  readonly dialHttps?: DialHttps;
  /** Needed where encryption at rest is configured. */
  readonly ciphers?: Ciphers;
  /** Takes requests' spans; absent: nothing is traced. */
  readonly tracer?: Tracer;
  /** The last filter of the chain, for authorized requests. Tests inject faults with it. */
  readonly filter?: Filter | undefined;
}
