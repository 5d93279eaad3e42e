import type { Pod } from "../../../api/gen/types.ts";
import { utf8 } from "../../../base/bytes.ts";
import type { ClockStep, FrameConnection, Network } from "../../../platform/mod.ts";
import { asFaultChange, type FaultChange, type FaultTable } from "../faults/mod.ts";
import { parseObjectOrEmpty } from "../../system/mod.ts";
import type { MemoryGrowth } from "../../model/mod.ts";
import type { Versions } from "./versions.ts";

export type ComponentState = "starting" | "ready" | "unresponsive" | "paused" | "off" | "waiting" | "stopped";

export interface ComponentStatus {
  readonly name: string;
  readonly kind: string;
  readonly node: string | null;
  readonly pid: number | null;
  readonly address: string;
  /** `leader`, `follower`, `standby`, or "" for kinds that elect none. */
  readonly role: string;
  /** A human-readable status from the component, such as `term 2, commit 1042`. */
  readonly detail: string;
  readonly ready: boolean;
  readonly state: ComponentState;
  readonly restarts: number;
  /** The latest unexpected exit (wall-clock time). `code` is unknown if a previous supervisor started the process. */
  readonly lastExit?: { readonly atMs: number; readonly code?: number | undefined; readonly signal: string | null };
  /** The time from the first start until the component first became ready. */
  readonly readyAfterMs: number | null;
  /** Whether the process dates from before the last upgrade. */
  readonly inherited?: true;
  /** Marks a component that is paused inside a shared process, which the kernel shows as running. */
  readonly isFrozen?: true;
  /** Marks a deferred standby that is expected to become ready shortly after the cluster. */
  readonly imminent?: true;
  /** This is set when the component's memory has grown far beyond what the cluster's data explains. */
  readonly memoryGrowth?: MemoryGrowth;
}

export type ControlRequest =
  /** The response waits briefly while exactly `whileReady` components are ready. Older supervisors never wait. */
  | { readonly op: "status"; readonly whileReady?: number }
  /** A component reports its readiness or a role change. On a `listen` connection that was pinged, it has no response. */
  | {
    readonly op: "report";
    readonly name: string;
    readonly pid: number;
    readonly ready: boolean;
    readonly role: string;
    readonly detail: string;
  }
  /** A component subscribes to the fault table. The connection stays open. Up to commit 7c1ec835, none answers pings. */
  | { readonly op: "listen"; readonly name: string; readonly pid: number; readonly answersPings?: boolean }
  /** A component shows that its event loop is running. It is sent on the `listen` connection and has no response. */
  | { readonly op: "heartbeat" }
  /** Changes the faults and responds once the components have acknowledged. `change: null` only reads them. */
  | { readonly op: "faults"; readonly change: FaultChange | null }
  /** A kubelet is about to start a container of this pod. The response comes once the pod's faults are in effect. */
  | { readonly op: "admit"; readonly pod: Pod }
  /** Starts and stops components to match the changed spec, then responds. */
  | { readonly op: "reload" }
  /** Updates the links to the pods of the federation's other members, then responds. */
  | { readonly op: "relink" }
  /** Restarts a component gracefully. Responds once the new process is running, even if it is not ready. */
  | { readonly op: "replace"; readonly name: string }
  /** Stops every component, responds, and then exits. With `podGraceMs`, the kubelets first stop their pods. */
  | { readonly op: "shutdown"; readonly podGraceMs?: number };

export type ControlResponse =
  | {
    readonly op: "status";
    readonly supervisorPid: number;
    /** Older supervisors omit this. */
    readonly versions?: Versions;
    /** The roster format that the supervisor supports. Absent if it supports none. */
    readonly rosterFormat?: number;
    /** Absent up to commit 7c1ec835, which ignores the shapes of simulated nodes, and a worker's resources and zone. */
    readonly hasNodeShapes?: true;
    /** Absent up to commit da20a67c, which can neither shut a node down nor delay the packets of pods. */
    readonly hasShutdowns?: true;
    /** Whether a shutdown has begun, which goes on even if its command has ended. Absent up to commit acf87eb6. */
    readonly isStopping?: boolean;
    readonly components: readonly ComponentStatus[];
    readonly clockStep?: ClockStep | null;
  }
  /** `silent` lists the running components that have not acknowledged the table. */
  | {
    readonly op: "faults";
    readonly table: FaultTable;
    readonly silent: readonly string[];
    readonly appliedAtMs?: number | undefined;
  }
  /** Sent to the components that subscribed with `listen`. */
  | { readonly op: "table"; readonly table: FaultTable }
  /** Asks a component that `answersPings` for a heartbeat. After the first ping, it sends no periodic ones. */
  | { readonly op: "ping" }
  | { readonly op: "done" }
  | { readonly op: "refused"; readonly reason: string };

export function encodeControlMessage(message: ControlRequest | ControlResponse): Uint8Array {
  return utf8(JSON.stringify(message));
}

export function decodeRequest(frame: Uint8Array): ControlRequest | null {
  const value = parseObjectOrEmpty(frame);
  if (value.op === "status" && typeof value.whileReady === "number") {
    return { op: "status", whileReady: value.whileReady };
  }
  if (value.op === "shutdown" && typeof value.podGraceMs === "number") {
    return { op: "shutdown", podGraceMs: value.podGraceMs };
  }
  if (value.op === "status" || value.op === "reload" || value.op === "shutdown" || value.op === "heartbeat") {
    return { op: value.op };
  }
  // Only the cluster's own kubelets send a pod, and each of its fields is optional.
  if (value.op === "admit" && typeof value.pod === "object" && value.pod !== null) {
    return { op: "admit", pod: value.pod };
  }
  if (value.op === "relink") return { op: "relink" };
  if (value.op === "listen" && typeof value.name === "string" && typeof value.pid === "number") {
    return { op: "listen", name: value.name, pid: value.pid, ...value.answersPings === true && { answersPings: true } };
  }
  if (value.op === "replace" && typeof value.name === "string") return { op: "replace", name: value.name };
  if (value.op === "faults") {
    const change = value.change === null ? null : asFaultChange(value.change);
    return change === null && value.change !== null ? null : { op: "faults", change };
  }
  if (
    value.op === "report" && typeof value.name === "string" && typeof value.pid === "number" &&
    typeof value.ready === "boolean" && typeof value.role === "string" && typeof value.detail === "string"
  ) {
    const { name, pid, ready, role, detail } = value;
    return { op: "report", name, pid, ready, role, detail };
  }
  return null;
}

function decodeResponse(frame: Uint8Array): ControlResponse | null {
  const value = parseObjectOrEmpty(frame);
  // Both ends are the same program, so the shape is checked only enough to detect a wrong peer.
  if (value.op === "status" && Array.isArray(value.components)) return value as unknown as ControlResponse;
  if (value.op === "faults" && typeof value.table === "object") return value as unknown as ControlResponse;
  if (value.op === "done" || value.op === "refused") return value as unknown as ControlResponse;
  return null;
}

/** Sends one request on a new connection. Returns null if it gets no response. `signal` aborts with its reason. */
export async function sendControlRequest(
  network: Network,
  address: string,
  request: ControlRequest,
  signal?: AbortSignal,
): Promise<ControlResponse | null> {
  let connection: FrameConnection;
  try {
    connection = await network.frames.dial(address, {});
  } catch {
    return null;
  }
  const { promise, resolve, reject } = Promise.withResolvers<ControlResponse | null>();
  connection.onFrame = (frame) => resolve(decodeResponse(frame));
  connection.onClose = () => resolve(null);
  signal?.addEventListener("abort", () => reject(signal.reason));
  connection.send(encodeControlMessage(request));
  try {
    return await promise;
  } finally {
    connection.close();
  }
}
