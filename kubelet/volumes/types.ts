import type { Pod } from "../../api/gen/types.ts";
import type { TreeSize } from "../disk_meter.ts";

/** A volume cannot be made now: `volume` and why. */
export class VolumeError extends Error {
  override readonly name = "VolumeError";
  readonly volume: string;
  /** As events name it. */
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
}

/** A volume as containers are given it. */
export type ReadyVolume =
  /** `readOnly`: nobody may write to it, whatever the container says. */
  | { readonly kind: "path"; readonly path: string; readonly readOnly: boolean }
  /** A volume with `volumeMode: Block`. */
  | { readonly kind: "device"; readonly path: string; readonly readOnly: boolean }
  /** The files of an image, which the runtime shows. */
  | { readonly kind: "image"; readonly reference: string; readonly pullPolicy?: string };

export interface Volumes {
  /** Makes what is missing, brings the rest up to date. @returns volumes by name; throws VolumeError */
  setUp(pod: Readonly<Pod>, context: VolumeContext): Promise<ReadonlyMap<string, ReadyVolume>>;
  /**
   * Returns the result of a recent {@linkcode setUp}, since a sandbox and its containers start one after the other with
   * the same volumes. Null means that `setUp` has to be called.
   */
  recent(pod: Readonly<Pod>): ReadonlyMap<string, ReadyVolume> | null;
  /** Where a mount's `subPath` lies, made when it is missing. @throws Error in words for the user */
  subPath(volume: string, subPath: string): Promise<string>;
  /** Whether files made from API objects are due to be read again. */
  isStale(pod: Readonly<Pod>): boolean;
  /** Makes every token and pod certificate stale, because a clock has stepped. */
  expireCredentials(): void;
  /** Measures one of the pod's own volumes. */
  used(podUid: string, volume: string): Promise<TreeSize>;
  /** Gives back to their drivers the volumes of a pod that runs no more. Idempotent. @throws while a driver fails */
  release(podUid: string): Promise<void>;
  /** Detaches what is mounted for the pod, whose containers have ended. Idempotent. */
  unmount(podUid: string): Promise<void>;
  /** Removes the pod's directory, its sandboxes being gone. Idempotent. */
  tearDown(podUid: string): Promise<void>;
}
