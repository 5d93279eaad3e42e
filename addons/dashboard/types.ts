/** The messages that the page and its server exchange beside the Kubernetes API. */

/** `GET /session` */
export interface Identity {
  readonly user: string;
  readonly cluster: string;
  /** The namespace of the kubeconfig's context or of the ServiceAccount, or "" for none. */
  readonly namespace: string;
  /** Whether the server sees the cluster's processes. */
  readonly hasPlane: boolean;
}

export interface PlaneComponent {
  readonly name: string;
  readonly kind: string;
  readonly state: "ready" | "starting" | "down" | "paused" | "isolated";
  readonly leads: boolean;
  readonly restarts: number;
  /** The Raft state of a store member; null for other components. */
  readonly raft: { readonly term: number; readonly commit: number } | null;
  /** An apiserver's open watches, followed logs and sessions; null for other components. */
  readonly watches: number | null;
}

/** `GET /plane` */
export interface PlaneView {
  readonly components: readonly PlaneComponent[];
  /** A sentence for each injected fault. */
  readonly faults: readonly string[];
  /** The chaos scenarios that can run on this cluster. */
  readonly scenarios: readonly string[];
  /** The one under way, or the last. */
  readonly trial: Trial | null;
}

/** One fault under load. Times are milliseconds since it began. */
export interface Trial {
  readonly scenario: string;
  readonly elapsedMs: number;
  /** A request of the load: when it was due, how long it took, whether it was answered. */
  readonly requests: readonly (readonly [atMs: number, tookMs: number, isAnswered: boolean])[];
  readonly marks: readonly TrialMark[];
  /** Null while it runs. */
  readonly outcome: ChaosResult | { readonly error: string } | null;
}

export interface TrialMark {
  readonly what: "fault" | "leader" | "write" | "watches" | "recovered";
  readonly atMs: number;
  /** A component, or "". */
  readonly who: string;
}

export interface ChaosResult {
  readonly conclusion: "green" | "red" | "undecided";
  readonly gapMs: number | null;
  readonly acknowledged: number;
  readonly lost: number;
  readonly watchErrors: number;
  /** As `cluster chaos run` prints it, with the counterexample if there is one. */
  readonly report: string;
}

/** `POST /faults`. The target of `trial` is a scenario, `heal` has none, that of the others is a component. */
export interface Fault {
  readonly action: typeof faultActions[number];
  readonly target: string;
}
export const faultActions = ["kill", "pause", "isolate", "heal", "trial"] as const;

/** The processes of a cluster on this machine. */
export interface Plane {
  view(): Promise<PlaneView>;
  /** @throws {ApiError} */
  inject(fault: Fault, user: string): Promise<void>;
}

/** The permissions that RBAC has to grant. No apiserver serves these resources: they exist in roles alone. */
export const planeRights = {
  view: { verb: "list", group: "sauropod.dev", resource: "components" },
  inject: { verb: "create", group: "sauropod.dev", resource: "faults" },
} as const;

/** Gzipped, by name. */
export type PageFiles = ReadonlyMap<string, Uint8Array<ArrayBuffer>>;

export const sessionHeader = "x-sauropod-session";
/** Browsers give a WebSocket no headers: it offers this protocol, and its session as a second one. */
export const socketProtocol = "dashboard.sauropod.dev";
