import type { Pod } from "../../api/gen/types.ts";
import type { NodeMount } from "../core/node_mounts.ts";
import type { TreeSize } from "../disk_meter.ts";

/** A failure to set up the named volume. */
export class VolumeError extends Error {
  override readonly name = "VolumeError";
  readonly volume: string;
  /** The failed step, as named in events. */
  readonly step: "SetUp" | "MountDevice" | "WaitForAttach";
  constructor(volume: string, message: string, options?: ErrorOptions & { step?: VolumeError["step"] }) {
    super(message, options);
    this.volume = volume;
    this.step = options?.step ?? "SetUp";
  }
}

export interface VolumeContext {
  readonly podIP: string;
  readonly hostIP: string;
  readonly nodeName: string;
  readonly allocatable: Readonly<Record<string, string>>;
  /** Whether the pod is about to get a sandbox, so that none of its containers runs. */
  readonly isForNewSandbox?: boolean;
  /** Returns the keys of those of the pod's claims that other pods on the node use. */
  readonly claimsInUse?: () => Promise<ReadonlySet<string>>;
}

/** Restrictions that the kubelet itself must obey when it accesses a path of an isolated node. */
export interface PathRestrictions {
  /** The path is in a read-only mount of the node, so the kubelet may not write there either. */
  readonly isImmutable?: boolean;
  /** The path was resolved within the node. A link that appears in it later would lead to the host's files. */
  readonly withoutLinks?: boolean;
}

export type ReadyVolume =
  /** A host path. `readOnly` overrides the container's volumeMount setting. */
  | PathRestrictions & {
    readonly kind: "path";
    readonly path: string;
    readonly readOnly: boolean;
    /** The node's mounts below the path. */
    readonly submounts?: readonly NodeMount[];
  }
  /** A volume with `volumeMode: Block`. */
  | PathRestrictions & { readonly kind: "device"; readonly path: string; readonly readOnly: boolean }
  /** An image volume, which the runtime mounts. */
  | { readonly kind: "image"; readonly reference: string; readonly pullPolicy?: string };

export interface Volumes {
  /** Creates missing volumes and refreshes existing ones. @returns the volumes by name @throws VolumeError */
  setUp(pod: Readonly<Pod>, context: VolumeContext): Promise<ReadonlyMap<string, ReadyVolume>>;
  /**
   * Returns the result of a recent {@linkcode setUp}, since a sandbox and its containers start one after the other with
   * the same volumes. Null means that `setUp` has to be called.
   */
  recent(pod: Readonly<Pod>): ReadonlyMap<string, ReadyVolume> | null;
  /**
   * Returns the result of the last {@linkcode setUp} that succeeded, however old. It is null if there is none, or if a
   * volume has to be mounted again.
   */
  mounted(podUid: string): Promise<ReadonlyMap<string, ReadyVolume> | null>;
  /** Resolves a mount's `subPath`, creating it if missing and allowed. @throws Error with a user-facing message */
  subPath(volume: string, subPath: string, limits?: PathRestrictions): Promise<string>;
  /** Returns whether the pod's volumes that are built from API objects need a refresh. */
  isStale(pod: Readonly<Pod>): boolean;
  /** Makes every token and pod certificate stale, because a clock has stepped. */
  expireCredentials(): void;
  /** Measures the disk usage of one of the pod's local volumes. */
  used(podUid: string, volume: string): Promise<TreeSize>;
  /** Gives up a stopped pod's disks and CSI volumes. It is idempotent. @throws if a driver call fails */
  release(podUid: string): Promise<void>;
  /** Unmounts a pod's volumes after its containers have exited. It is idempotent. */
  unmount(podUid: string): Promise<void>;
  /** Removes the pod's directory after its sandboxes are gone. It is idempotent. */
  tearDown(podUid: string): Promise<void>;
}
