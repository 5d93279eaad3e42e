import type { Container, Pod, Service } from "../api/gen/types.ts";
import type { Features } from "../api/versions/mod.ts";
import type { EventRecorder, RestClient } from "../client/mod.ts";
import type { Semaphore } from "../platform/async/mod.ts";
import type { Platform } from "../platform/mod.ts";
import type { LifecycleTimings, ResizeRejection } from "./core/types.ts";
import type { NodeFacts } from "./core/isolation.ts";
import type { CopyImage, ImagePuller } from "./image_puller.ts";
import type { KubeletMetrics } from "./metrics.ts";
import type { PodFiles } from "./pod_files.ts";
import type { ProberDeps } from "./prober.ts";
import type { ContainerRuntime } from "./runtime/types.ts";
import type { UnreadLogs } from "./server/unread_logs.ts";
import type { Volumes } from "./volumes/types.ts";
import type { ClockSteps } from "../platform/clock_steps.ts";

/** The dependencies that all pods of one node share. */
export interface NodeContext extends Pick<Platform, "clock" | "timers" | "random" | "log"> {
  readonly features: Features;
  readonly steps: ClockSteps;
  readonly nodeName: string;
  readonly hostIP: string;
  readonly isDualStack?: boolean | undefined;
  readonly clusterDomain: string;
  readonly allocatable: Readonly<Record<string, string>>;
  readonly runtime: ContainerRuntime;
  readonly puller: ImagePuller;
  readonly copyImage?: CopyImage | undefined;
  readonly volumes: Volumes;
  /** Null on hollow nodes, which have no containers to read the files. */
  readonly files: PodFiles | null;
  readonly unreadLogs?: UnreadLogs | undefined;
  readonly facts: NodeFacts;
  /** The per-pod PID limit, if any. */
  readonly podPidsLimit?: number;
  readonly client: RestClient;
  readonly events: EventRecorder;
  readonly metrics: KubeletMetrics;
  readonly timings: LifecycleTimings;
  /** Limits concurrent container starts. */
  readonly starts: Semaphore;
  readonly prober: ProberDeps;
  /** The start of each container waits for this. The pod's status has the address of its present sandbox. */
  readonly beforeContainerStart?: ((pod: Readonly<Pod>) => Promise<void>) | undefined;
  /** Returns why the node cannot grant the resources in a pod's current spec, or null if it can. */
  refuseResize(pod: Readonly<Pod>): ResizeRejection | null;
  /** Returns the keys of those of a pod's claims that another pod with a sandbox uses, whichever kubelet started it. */
  claimsInUse(pod: Readonly<Pod>): Promise<ReadonlySet<string>>;
  /** Returns the Services for a pod's environment variables; none on hollow nodes. */
  services(pod: Readonly<Pod>): readonly Readonly<Service>[];
}

export interface StartRequest {
  readonly pod: Readonly<Pod>;
  readonly container: Readonly<Container>;
  readonly attempt: number;
  readonly sandboxId: string;
  readonly podIP: string;
  /** The data of the ConfigMaps and Secrets that the pod's variables were last made of, or null for a missing one. */
  readonly envSources: Map<string, Record<string, string> | null>;
  /** Cancels the postStart hook when the container exits or is being stopped. */
  readonly signal: AbortSignal;
  /** Called when the container runs and its postStart hook begins, which may last long. */
  readonly onPostStart?: () => void;
  /** Runs the container's preStop hook and stops it. @param message the message of the Killing event */
  readonly kill: (id: string, graceSeconds: number, message: string) => Promise<void>;
}
