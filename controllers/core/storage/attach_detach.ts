import { hasCondition } from "../../../api/conditions.ts";
import { csiMetadataKeys } from "../../../api/csi.ts";
import type { Node, PersistentVolume, Pod, VolumeAttachment } from "../../../api/gen/types.ts";
import { isBeingDeleted } from "../../../api/meta.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import { nodes, pods, volumeAttachments } from "../../../api/resources.ts";
import * as limits from "../../limits.ts";
import { type Action, type Decision, independent, makeDecision, minDelay } from "../action.ts";
import { eventAction, patchStatus } from "./objects.ts";

export interface VolumeOnNode {
  readonly nodeName: string;
  readonly node: Readonly<Node> | undefined;
  readonly attachmentName: string;
  readonly attachment: Readonly<VolumeAttachment> | undefined;
  readonly pods: readonly Readonly<Pod>[];
  /** How long no pod on the node has needed the volume. */
  readonly unwantedMs: number;
  /** Whether the Node is deleted, and listed the volume as in use until then. */
  readonly wasInUseAtDeletion?: boolean;
}

export interface AttachView {
  readonly uniqueName: string;
  readonly volume: Readonly<PersistentVolume> | undefined;
  readonly sites: readonly VolumeOnNode[];
}

export function isAttachManaged(node: Readonly<Node> | undefined): boolean {
  return node?.metadata?.annotations?.[csiMetadataKeys.managedNode] !== undefined;
}

/**
 * Returns whether a pod still needs its volumes. A deleted pod without a running container does not, even if its node is
 * lost and will never report its end. @see kubernetes pkg/volume/util IsPodTerminated
 */
export function needsVolumes(pod: Readonly<Pod>): boolean {
  if (isPodTerminal(pod)) return false;
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  return !isBeingDeleted(pod) ||
    [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses]
      .some(({ state }) => state?.terminated === undefined && state?.waiting === undefined);
}

/**
 * Attaches a volume to the nodes whose pods need it, and detaches it from others.
 *
 * A kubelet mounts only after one version of its Node lists the volume as both in use and attached. A detach first
 * removes it from `volumesAttached` in a version that does not list it as in use, so the two cannot race.
 */
export function reconcileAttachments(view: AttachView): Decision {
  const { volume, sites } = view;
  const isShared = (volume?.spec?.accessModes ?? []).some((mode) => mode.endsWith("Many"));
  let attachedNode = sites.find(({ attachment }) => attachment !== undefined);
  const actions: Action[] = [];
  let requeueAfterMs: number | undefined;
  for (const site of sites) {
    const { attachment } = site;
    const own: Action[] = [];
    if (attachment === undefined || isBeingDeleted(attachment)) own.push(...report(view, site, false));
    else if (site.pods.length > 0) own.push(...follow(view, site, attachment));
    else {
      const waitMs = waitBeforeDetach(view, site);
      if (waitMs <= 0) {
        // Patch the Node even if nothing changes, because its precondition proves that the cached Node is current.
        own.push(...list(view, site, false), { kind: "delete", info: volumeAttachments, objects: [attachment] });
      } else if (waitMs < Infinity) requeueAfterMs = minDelay(requeueAfterMs, waitMs);
    }
    if (attachment === undefined && site.pods.length > 0 && volume !== undefined) {
      own.push(
        ...isShared || attachedNode === undefined
          ? [attach(volume, site)]
          : multiAttachEvents(volume, site, attachedNode),
      );
      attachedNode ??= site;
    }
    actions.push(...independent(site.nodeName, own));
  }
  return makeDecision(actions, requeueAfterMs);
}

function attach({ metadata, spec }: Readonly<PersistentVolume>, { attachmentName, nodeName }: VolumeOnNode): Action {
  const object: VolumeAttachment = {
    metadata: { name: attachmentName },
    spec: { attacher: spec?.csi?.driver ?? "", nodeName, source: { persistentVolumeName: metadata?.name ?? "" } },
  };
  return { kind: "create", info: volumeAttachments, object };
}

function multiAttachEvents(volume: Readonly<PersistentVolume>, site: VolumeOnNode, holder: VolumeOnNode): Action[] {
  return site.pods.map((pod) => {
    // Do not reveal the names of pods in other namespaces.
    const users = holder.pods.filter(({ metadata }) => metadata?.namespace === pod.metadata?.namespace);
    const why = users.length === 0
      ? "exclusively attached to one node and can't be attached to another"
      : `used by pod(s) ${users.map(({ metadata }) => metadata?.name).join(", ")}`;
    const message = `Multi-Attach error for volume "${volume.metadata?.name}" Volume is already ${why}`;
    return eventAction(pods, pod, "Warning", "FailedAttachVolume", message);
  });
}

function follow(view: AttachView, site: VolumeOnNode, { status }: Readonly<VolumeAttachment>): Action[] {
  const name = view.volume?.metadata?.name;
  const actions = report(view, site, status?.attached === true);
  if (status?.attached === true && actions.length > 0) {
    const message = `AttachVolume.Attach succeeded for volume "${name}" `;
    actions.push(...site.pods.map((pod) => eventAction(pods, pod, "Normal", "SuccessfulAttachVolume", message)));
  } else if (status?.attached !== true && status?.attachError !== undefined) {
    const message = `AttachVolume.Attach failed for volume "${name}" : ${status.attachError.message}`;
    actions.push(...site.pods.map((pod) => eventAction(pods, pod, "Warning", "FailedAttachVolume", message)));
  }
  return actions;
}

/** A mounted volume is detached only if its node is out of service or has timed out while not ready or deleted. */
export function waitBeforeDetach(
  { uniqueName }: Pick<AttachView, "uniqueName">,
  { node, unwantedMs, wasInUseAtDeletion }: Pick<VolumeOnNode, "node" | "unwantedMs" | "wasInUseAtDeletion">,
): number {
  if (wasInUseAtDeletion) return limits.forceDetachMs - unwantedMs;
  if (node?.status?.volumesInUse?.includes(uniqueName) !== true) return 0;
  if (node.spec?.taints?.some(({ key }) => key === "node.kubernetes.io/out-of-service")) return 0;
  const isReady = hasCondition(node, "Ready");
  return isReady ? Infinity : limits.forceDetachMs - unwantedMs;
}

function report(view: AttachView, site: VolumeOnNode, attached: boolean): Action[] {
  const isListed = (site.node?.status?.volumesAttached ?? []).some(({ name }) => name === view.uniqueName);
  return attached === isListed ? [] : list(view, site, attached);
}

function list({ uniqueName }: AttachView, { node }: VolumeOnNode, attached: boolean): Action[] {
  if (node === undefined) return [];
  const others = (node.status?.volumesAttached ?? []).filter(({ name }) => name !== uniqueName);
  const after = attached ? [...others, { name: uniqueName, devicePath: "" }] : others;
  return [patchStatus(nodes, node, { volumesAttached: after.length === 0 ? null : after })];
}
