/** The messages of the dashboard's own API, between the page and its server. */

import type { AccountLine, Statement } from "./core/account.ts";
import type { PlayerRequest, PlayerView, Script, StageView } from "./demo_types.ts";
import type { LessonView, Picture, Translated } from "./lesson_types.ts";

/** The response to `GET /session`. */
export interface Identity {
  readonly user: string;
  readonly cluster: string;
  /** The namespace of the kubeconfig's context or of the ServiceAccount, or "" for none. */
  readonly namespace: string;
  /** Whether the server has access to the control plane's processes. */
  readonly hasPlane: boolean;
}

export interface ControlPlaneComponent {
  readonly name: string;
  readonly kind: string;
  readonly state: "ready" | "starting" | "down" | "paused" | "isolated";
  readonly leads: boolean;
  /** The zone of its control plane, if the cluster has zones. */
  readonly zone?: string | undefined;
  readonly restarts: number;
  /** The Raft state of a store member; null for other components. */
  readonly raft: { readonly term: number; readonly commit: number } | null;
  /** An apiserver's open watches, followed logs and sessions; null for other components. */
  readonly watches: number | null;
}

/** The response to `GET /plane`. */
export interface ControlPlaneView {
  readonly components: readonly ControlPlaneComponent[];
  readonly faults: readonly string[];
  /** The chaos scenarios that can run on this cluster. */
  readonly scenarios: readonly string[];
  /** The running chaos scenario, or else the most recent one. */
  readonly trial: ChaosTrial | null;
  /** The nodes that faults have taken away, whatever Kubernetes knows of that. */
  readonly lostNodes?: Readonly<Record<string, "off" | "paused" | "cut off">>;
  /** It is absent while the server has not yet listed the cluster, and for a large cluster. */
  readonly story?: StoryView | undefined;
}

export interface StoryView {
  readonly account: readonly AccountLine[];
  readonly traffic: readonly TrafficView[];
  /** The successful requests a second, by the name of the pod. */
  readonly podRates: Readonly<Record<string, number>>;
  /** The failed requests a second, for the pods that they are known to have gone to. */
  readonly podFailureRates: Readonly<Record<string, number>>;
  /** Only a demo has the remaining fields. */
  readonly isSimulated?: boolean;
  readonly stage?: StageView;
  readonly tour?: TourView;
}

export interface TrafficView {
  readonly name: string;
  /** The totals since the first success. */
  readonly ok: number;
  readonly failed: number;
  /** The last minute, the oldest second first. */
  readonly seconds: readonly (readonly [ok: number, failed: number])[];
  /** The requests since the present step began. The times are those of the account. */
  readonly plot: {
    readonly fromSeconds: number;
    readonly secondsPerBar: number;
    readonly bars: readonly (readonly [ok: number, failed: number])[];
  };
}

export interface TourStepView {
  readonly title: Translated;
  readonly text: Translated;
  /** The explanation that follows the conclusion. */
  readonly reason?: Translated | undefined;
}

export interface TourView {
  readonly steps: readonly TourStepView[];
  /** The present step, or -1 before the first. */
  readonly index: number;
  readonly state: "running" | "done" | "failed";
  /** The command that does what the step did last. */
  readonly command: string;
  /** The summary of what was observed. It is empty until the step has ended. */
  readonly conclusion: readonly Statement[];
  readonly picture?: Picture;
  /** The state that the reader has yet to bring about, while a step waits for that. */
  readonly missing?: Statement | null;
  readonly lesson?: LessonView;
}

/** A static page sends these to its worker. The plan is the text of the site's `demo.json`. */
export type WorkerRequest =
  | { readonly kind: "plan"; readonly json: string }
  | { readonly kind: "survey"; readonly plan: string; readonly name: string; readonly text: string }
  | PlayerRequest;

export type WorkerMessage =
  /** A worker loses the requests that arrive while its modules load, so the page waits for this. */
  | { readonly kind: "loaded" }
  | { readonly kind: "view"; readonly plane: ControlPlaneView; readonly player: PlayerView }
  /** It is sent when the script or a file has changed. */
  | { readonly kind: "script"; readonly script: Script; readonly files: readonly (readonly [string, string])[] }
  /** The share is that of the virtual time which a replay has covered. It is null while the cluster starts. */
  | { readonly kind: "progress"; readonly share: number | null }
  | { readonly kind: "survey"; readonly text: string; readonly isDone: boolean }
  | { readonly kind: "error"; readonly message: string };

/** A chaos run that injects one fault under load. Times are milliseconds since its start. */
export interface ChaosTrial {
  readonly scenario: string;
  readonly elapsedMs: number;
  /** For each load request: its scheduled time, its latency and whether it got a response. */
  readonly requests: readonly (readonly [atMs: number, tookMs: number, isAnswered: boolean])[];
  readonly marks: readonly ChaosTrialMilestone[];
  /** The result, or null while the run is in progress. */
  readonly outcome: ChaosResult | { readonly error: string } | null;
}

export interface ChaosTrialMilestone {
  readonly what: "fault" | "leader" | "write" | "watches" | "recovered";
  readonly atMs: number;
  /** The name of the component involved, or "". */
  readonly who: string;
}

export interface ChaosResult {
  readonly conclusion: "green" | "red" | "undecided";
  readonly gapMs: number | null;
  readonly acknowledged: number;
  readonly lost: number;
  readonly watchErrors: number;
  /** The output of `cluster chaos run`, including any counterexample. */
  readonly report: string;
}

/**
 * The body of `POST /faults`. The target is a scenario for `trial`, and a step's index for `tour`. Otherwise it is a
 * component, `node/NAME` or `zone=NAME`. `heal` ends all faults unless it names a node or a zone.
 */
export interface Fault {
  readonly action: typeof faultActions[number];
  readonly target: string;
}
export const faultActions = ["kill", "pause", "isolate", "heal", "trial", "tour"] as const;

export interface Plane {
  view(): Promise<ControlPlaneView>;
  /** @throws {ApiError} */
  inject(fault: Fault, user: string): Promise<void>;
}

/** The permissions that RBAC must grant. These resources appear only in roles; no apiserver serves them. */
export const controlPlanePermissions = {
  view: { verb: "list", group: "sauropod.dev", resource: "components" },
  inject: { verb: "create", group: "sauropod.dev", resource: "faults" },
  listPods: { verb: "list", group: "", resource: "pods" },
} as const;

/** The page's gzipped files by name. */
export type PageFiles = ReadonlyMap<string, Uint8Array<ArrayBuffer>>;

export const sessionHeader = "x-sauropod-session";
/** Browsers cannot set WebSocket headers, so the page offers this subprotocol and its session ID as a second. */
export const socketProtocol = "dashboard.sauropod.dev";
