import { utf8 } from "../../../base/bytes.ts";
import type { ClockStep, FrameConnection, Network } from "../../../platform/mod.ts";
import { asFaultChange, type FaultChange, type FaultTable } from "../faults/mod.ts";
import { fieldsOf } from "../../system/mod.ts";
import type { MemoryGrowth } from "../../model/mod.ts";
import type { Versions } from "./versions.ts";

/** How a component stands, as the supervisor knows it. */
export type ComponentState = "starting" | "ready" | "unresponsive" | "paused" | "waiting" | "stopped";

export interface ComponentStatus {
  readonly name: string;
  readonly kind: string;
  readonly node: string | null;
  readonly pid: number | null;
  readonly address: string;
  /** `leader`, `follower`, `standby`, or "" for kinds that elect none. */
  readonly role: string;
  /** The component's own description of its state, for people: `term 2, commit 1042`. */
  readonly detail: string;
  readonly ready: boolean;
  readonly state: ComponentState;
  readonly restarts: number;
  /** From the first start to the first ready. */
  readonly readyAfterMs: number | null;
  /** Whether the process dates from before the last upgrade. */
  readonly inherited?: true;
  /** A standby of a cluster that has just become ready without it: it will be ready in a moment. */
  readonly imminent?: true;
  /** This is set when the component's memory has grown far beyond what the cluster's data explains. */
  readonly memoryGrowth?: MemoryGrowth;
}

/** A request on the supervisor's socket. Requests travel as JSON frames. */
export type ControlRequest =
  /**
   * With `whileReady`, the response is held back for a short time while exactly so many components are ready. The supervisor
   * of an earlier release responds at once.
   */
  | { readonly op: "status"; readonly whileReady?: number }
  /** From a component: I serve; or: my role changed. */
  | {
    readonly op: "report";
    readonly name: string;
    readonly pid: number;
    readonly ready: boolean;
    readonly role: string;
    readonly detail: string;
  }
  /** From a component: tell me what is wrong on purpose, now and at every change. The connection stays open. */
  | { readonly op: "listen"; readonly name: string; readonly pid: number }
  /** From a component, on the connection of `listen`: its event loop turns. No response. */
  | { readonly op: "heartbeat" }
  /** Answered when the components know of it; `change: null` only asks. */
  | { readonly op: "faults"; readonly change: FaultChange | null }
  /** The spec has changed: starts the components that are new in it, ends those that have gone. Answered when they have. */
  | { readonly op: "reload" }
  /** A federation's members have changed: opens and closes the paths to their pods. Answered when that is done. */
  | { readonly op: "relink" }
  /** Ends a component in good order and starts it again. Answered when the new process runs, ready or not. */
  | { readonly op: "replace"; readonly name: string }
  /** Ends every component, then the supervisor. Answered when all have gone. */
  | { readonly op: "shutdown" };

export type ControlResponse =
  | {
    readonly op: "status";
    readonly supervisorPid: number;
    /** Absent: of a supervisor that was started before it said so. */
    readonly versions?: Versions;
    /** The format of rosters that it understands; absent: none. */
    readonly rosterFormat?: number;
    readonly components: readonly ComponentStatus[];
    /** The latest step of this machine's clock. */
    readonly clockStep?: ClockStep | null;
  }
  /** `silent`: components that run and have not said that they know of it. */
  | { readonly op: "faults"; readonly table: FaultTable; readonly silent: readonly string[] }
  /** To a component that listens. */
  | { readonly op: "table"; readonly table: FaultTable }
  | { readonly op: "done" }
  | { readonly op: "refused"; readonly reason: string };

export function encodeControl(message: ControlRequest | ControlResponse): Uint8Array {
  return utf8(JSON.stringify(message));
}

/** The frame as a request, or null when it is none. */
export function decodeRequest(frame: Uint8Array): ControlRequest | null {
  const value = fieldsOf(frame);
  if (value.op === "status" && typeof value.whileReady === "number") {
    return { op: "status", whileReady: value.whileReady };
  }
  if (value.op === "status" || value.op === "reload" || value.op === "shutdown" || value.op === "heartbeat") {
    return { op: value.op };
  }
  if (value.op === "relink") return { op: "relink" };
  if (value.op === "listen" && typeof value.name === "string" && typeof value.pid === "number") {
    return { op: "listen", name: value.name, pid: value.pid };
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
  const value = fieldsOf(frame);
  // The two ends are one program of one version; the shape is checked as far as a wrong peer would show.
  if (value.op === "status" && Array.isArray(value.components)) return value as unknown as ControlResponse;
  if (value.op === "faults" && typeof value.table === "object") return value as unknown as ControlResponse;
  if (value.op === "done" || value.op === "refused") return value as unknown as ControlResponse;
  return null;
}

/**
 * One request, one response, one connection. Null when nobody listens at `address` or it closes before it responds.
 * @param signal ends the wait, with its reason
 */
export async function callControl(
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
  connection.send(encodeControl(request));
  try {
    return await promise;
  } finally {
    connection.close();
  }
}
