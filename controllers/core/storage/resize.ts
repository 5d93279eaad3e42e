/** Expands a volume (KEP-1790) or changes its attributes (KEP-3751), recording each call in the status beforehand. */
import { csiMetadataKeys, replaceClaimConditions } from "../../../api/csi.ts";
import type { PersistentVolume, PersistentVolumeClaim, VolumeAttributesClass } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { parseInteger } from "../../../api/quantity.ts";
import { persistentVolumeClaims as claims, persistentVolumes } from "../../../api/resources.ts";
import type { Action } from "../action.ts";
import { requestedBytes } from "./data_source.ts";
import { eventAction, formatSize, patchStatus } from "./objects.ts";

export interface BoundClaimView {
  readonly claim: Readonly<PersistentVolumeClaim>;
  readonly volume: Readonly<PersistentVolume>;
  readonly now: number;
}

export interface DriverCallFailure {
  readonly message: string;
  /** `unknown`: the call may have succeeded. `infeasible`: a retry cannot succeed. */
  readonly kind: "unknown" | "failed" | "infeasible";
}

/** Returns the next writes, or else the size in bytes to request from the driver. */
export function nextResizeStep({ claim, volume, now }: BoundClaimView): Action[] | number {
  const { capacity, allocatedResources, allocatedResourceStatuses, conditions = [] } = claim.status ?? {};
  const state = allocatedResourceStatuses?.["storage"] ?? "";
  const wanted = requestedBytes(claim);
  const aimed = parseInteger(allocatedResources?.["storage"] ?? "0");
  if (state === "ControllerResizeInProgress") {
    // Finish a call whose outcome is unknown before trying another size.
    if (wanted === aimed || !conditions.some(({ type }) => type === "ControllerResizeError")) return aimed;
  } else if (state.endsWith("Infeasible") ? wanted === aimed : state !== "") return [];
  if (wanted <= parseInteger(capacity?.["storage"] ?? "0")) return [];
  return [
    patchStatus(claims, claim, {
      allocatedResources: { storage: formatSize(wanted) },
      allocatedResourceStatuses: { storage: "ControllerResizeInProgress" },
      conditions: replaceClaimConditions(claim, "resize", { Resizing: "" }, now),
    }),
    eventAction(claims, claim, "Normal", "Resizing", `External resizer is resizing volume ${volume.metadata?.name}`),
  ];
}

export function resizeSucceededActions(
  { claim, volume, now }: BoundClaimView,
  bytes: number,
  needsNode: boolean,
): Action[] {
  const capacity = { storage: formatSize(bytes) };
  const volumePatch: Action = { kind: "patch", info: persistentVolumes, object: volume, patch: { spec: { capacity } } };
  const message = "Waiting for user to (re-)start a pod to finish file system resize of volume on node.";
  const conditions = replaceClaimConditions(
    claim,
    "resize",
    needsNode ? { FileSystemResizePending: message } : {},
    now,
  );
  // The nodes of a shared claim expand when they see its new capacity, so the mark must come in the same write.
  const mark = claim.spec?.accessModes?.includes("ReadWriteMany") &&
    { metadata: { annotations: { [csiMetadataKeys.needsNoNodeExpansion]: needsNode ? null : "true" } } };
  const report = (status: object): Action => ({
    kind: "patch",
    info: claims,
    object: claim,
    subresource: "status",
    patch: { ...mark, status },
  });
  if (needsNode) {
    return [
      volumePatch,
      report({ allocatedResourceStatuses: { storage: "NodeResizePending" }, conditions }),
      eventAction(claims, claim, "Normal", "FileSystemResizeRequired", "Require file system resize of volume on node"),
    ];
  }
  return [
    volumePatch,
    report({ capacity, allocatedResourceStatuses: null, conditions }),
    eventAction(claims, claim, "Normal", "VolumeResizeSuccessful", "Resize volume succeeded"),
  ];
}

export function resizeFailedActions(
  { claim, volume, now }: BoundClaimView,
  { kind, message }: DriverCallFailure,
): Action[] {
  const event = eventAction(
    claims,
    claim,
    "Warning",
    "VolumeResizeFailed",
    `resize volume "${volume.metadata?.name}" failed: ${message}`,
  );
  if (kind === "unknown") return [event];
  const conditions = replaceClaimConditions(claim, "resize", { Resizing: "", ControllerResizeError: message }, now);
  const storage = kind === "infeasible" ? "ControllerResizeInfeasible" : "ControllerResizeInProgress";
  return [event, patchStatus(claims, claim, { conditions, allocatedResourceStatuses: { storage } })];
}

/** Returns the next writes, or else the class whose parameters must be sent to the driver. */
export function nextModifyStep(
  { claim, volume, now }: BoundClaimView,
  wanted: Readonly<VolumeAttributesClass> | undefined,
): Action[] | Readonly<VolumeAttributesClass> {
  const target = claim.spec?.volumeAttributesClassName ?? "";
  const { currentVolumeAttributesClassName: current, modifyVolumeStatus: progress } = claim.status ?? {};
  const at = (status: string) => ({ status, targetVolumeAttributesClassName: target });
  const mark = (modifyVolumeStatus: object | null, conditions: Record<string, string> = {}) =>
    patchStatus(claims, claim, {
      modifyVolumeStatus,
      conditions: replaceClaimConditions(claim, "modify", conditions, now),
    });
  // Reverting to the current class still needs a call, because the previous attempt may have partly succeeded.
  if (progress === undefined && (target === "" || target === current)) return [];
  if (target === "") return [mark(null)];
  if (wanted === undefined) return equalJson(progress, at("Pending")) ? [] : [mark(at("Pending"))];
  if (equalJson(progress, at("Infeasible"))) return [];
  if (equalJson(progress, at("InProgress"))) return wanted;
  return [
    mark(at("InProgress"), { ModifyingVolume: "" }),
    eventAction(
      claims,
      claim,
      "Normal",
      "VolumeModify",
      `modifying volume ${volume.metadata?.name} with vac ${target}`,
    ),
  ];
}

export function modifySucceededActions({ claim, volume, now }: BoundClaimView): Action[] {
  const name = claim.spec?.volumeAttributesClassName;
  const conditions = replaceClaimConditions(claim, "modify", {}, now);
  return [
    { kind: "patch", info: persistentVolumes, object: volume, patch: { spec: { volumeAttributesClassName: name } } },
    patchStatus(claims, claim, { currentVolumeAttributesClassName: name, modifyVolumeStatus: null, conditions }),
    eventAction(
      claims,
      claim,
      "Normal",
      "VolumeModifySuccessful",
      `modified volume ${volume.metadata?.name} with vac ${name}`,
    ),
  ];
}

export function modifyFailedActions({ claim, now }: BoundClaimView, { kind, message }: DriverCallFailure): Action[] {
  const status = kind === "infeasible" ? "Infeasible" : "InProgress";
  const conditions = replaceClaimConditions(claim, "modify", { ModifyingVolume: "", ModifyVolumeError: message }, now);
  return [
    eventAction(claims, claim, "Warning", "VolumeModifyFailed", message),
    patchStatus(claims, claim, { conditions, modifyVolumeStatus: { status } }),
  ];
}
