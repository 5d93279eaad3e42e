/** The extension points that have series in kube-scheduler's metrics. */
export type TimedPoint =
  | "PreEnqueue"
  | "PreFilter"
  | "Filter"
  | "PostFilter"
  | "PreScore"
  | "Score"
  | "Reserve"
  | "Unreserve"
  | "Permit"
  | "PreBind"
  | "Bind"
  | "PostBind";

/** The codes of the scheduling framework's Status. */
export type PointStatus = "Success" | "Error" | "Unschedulable" | "UnschedulableAndUnresolvable";

/** Times the plug-ins of each extension point. */
export interface PointTimer {
  now(): number;
  /** Records a run that began at `startedAt` and ends now. @returns now, at which the next point begins */
  record(point: TimedPoint, status: PointStatus, startedAt: number): number;
}

export const noTimer: PointTimer = { now: () => 0, record: () => 0 };
