import { uniqueVolumeName } from "../../../api/csi.ts";
import type { CSIDriver, Node, Pod, VolumeAttachment } from "../../../api/gen/types.ts";
import { csiDrivers, nodes, volumeAttachments } from "../../../api/resources.ts";
import { parentOf } from "../../../base/paths.ts";
import { isConflict, type RestClient } from "../../../client/mod.ts";
import { KeyedMutex } from "../../../platform/async/mod.ts";
import { attachmentName, describeFailure } from "../../../platform/csi/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import * as limits from "../../limits.ts";
import { applyPodFsGroup } from "../ownership.ts";
import { getOrNull } from "../sources.ts";
import { VolumeError } from "../types.ts";
import type { PluginRegistry } from "./plugins.ts";
import {
  appliesFsGroup,
  type DesiredVolume,
  expandVolume,
  needsStaging,
  publishVolume,
  stageVolume,
  type VolumeUse,
} from "./publish.ts";
import { idOf, pathsOf, type PublishedVolume, type PublishedVolumeStore } from "./records.ts";

export interface CsiVolumesDeps extends Pick<Platform, "disk" | "clock" | "timers" | "log"> {
  readonly nodeName: string;
  /** The worker's directory for CSI drivers. */
  readonly root: string;
  readonly hasOwners: boolean;
  readonly client: RestClient;
  readonly plugins: Pick<PluginRegistry, "named">;
  readonly records: PublishedVolumeStore;
  readonly recordEvent: (pod: Readonly<Pod>, type: "Normal" | "Warning", reason: string, message: string) => void;
  /** Returns the unique names of the node's other volumes that are in use, because the Node has one list for all. */
  readonly othersInUse?: () => readonly string[];
  /** Aborts when the kubelet stops. */
  readonly signal: AbortSignal;
}

/**
 * Manages the CSI volumes of this node's pods, with at most one driver call per volume at a time. Only the records are
 * persisted: a restarted kubelet stages and publishes again, which also restores mounts after a reboot.
 */
export class CsiVolumes {
  readonly #deps: CsiVolumesDeps;
  readonly #mutex = new KeyedMutex();
  /** The unique names of the staged volumes. */
  readonly #staged = new Set<string>();
  /** The published volumes, by the ID of their record. */
  readonly #published = new Map<string, VolumeUse>();
  /** The bytes that each published volume has on this node, by its unique name. */
  readonly #sizes = new Map<string, number>();
  /** The record IDs that are being refreshed or released in the background. */
  readonly #refreshing = new Set<string>();

  constructor(deps: CsiVolumesDeps) {
    this.#deps = deps;
  }

  /** Stages and publishes a volume. @return its path on the host @throws VolumeError */
  async setUp(wanted: DesiredVolume): Promise<string> {
    const { pod, name, spec: { csi: { driver, volumeHandle }, claimRef } } = wanted;
    const publication = this.#deps.records.placed({
      podUid: pod.metadata?.uid ?? "",
      name,
      driver,
      volumeHandle,
      isInline: claimRef === undefined,
      isAttached: false,
    });
    if (!this.#published.has(idOf(publication))) {
      await this.#mutex.run(uniqueVolumeName(publication), () => this.#publish(wanted, publication)).catch(
        failing(name, "SetUp"),
      );
    }
    return this.#deps.root + pathsOf(publication).target;
  }

  /** Unpublishes a pod's volumes after its containers have stopped. @throws if a driver call fails */
  async release(podUid: string): Promise<void> {
    const podPublications = this.#deps.records.all().filter((each) => each.podUid === podUid);
    const outcomes = await Promise.allSettled(
      podPublications.map((each) => this.#mutex.run(uniqueVolumeName(each), () => this.#unpublish(each))),
    );
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  /**
   * Starts background work without waiting for it: expansion, republishing, and releasing the volumes of pods that were
   * deleted while no kubelet ran.
   * @param inUse the Node's current `status.volumesInUse`
   */
  async maintain(hasPod: (uid: string) => boolean, inUse: readonly string[]): Promise<void> {
    for (const publication of this.#deps.records.all()) {
      const id = idOf(publication);
      if (this.#refreshing.has(id)) continue;
      this.#refreshing.add(id);
      void this.#mutex.run(
        uniqueVolumeName(publication),
        () => hasPod(publication.podUid) ? this.#refresh(id) : this.#unpublish(publication),
      )
        .catch((error) =>
          this.#deps.log.warn("CSI call failed, will retry", {
            volume: publication.name,
            error: describeFailure(error),
          })
        )
        .finally(() => this.#refreshing.delete(id));
    }
    if (inUse.join() !== this.#inUse().join()) await this.reportInUse();
  }

  async #publish(wanted: DesiredVolume, planned: PublishedVolume): Promise<void> {
    const { client, disk, plugins, records, root, hasOwners } = this.#deps;
    const { driver, isInline, name } = planned;
    const plugin = plugins.named(driver);
    const driverSpec = (await getOrNull(() => client.get<CSIDriver>(csiDrivers, driver)))?.spec ?? {};
    const { volumeLifecycleModes: modes = ["Persistent"], attachRequired = true } = driverSpec;
    const mode = isInline ? "Ephemeral" : "Persistent";
    if (!modes.includes(mode)) {
      throw new Error(
        `volume mode "${mode}" not supported by driver ${driver} (only supports ${JSON.stringify(modes)})`,
      );
    }
    if (wanted.spec.accessModes?.includes("ReadWriteOncePod") && this.#otherPublications(planned).length > 0) {
      throw new Error("volume uses the ReadWriteOncePod access mode and is already in use by another pod");
    }
    const publication = { ...planned, isAttached: attachRequired && !isInline };
    const attachment = publication.isAttached
      ? await this.#claimAttached(publication).catch(failing(name, "WaitForAttach"))
      : {};
    await records.add(publication);
    const use = { ...wanted, publication, terms: driverSpec, attachment };
    const paths = pathsOf(publication);
    if (needsStaging(plugin, publication) && !this.#staged.has(uniqueVolumeName(publication))) {
      await disk.mkdir(root + paths.staging);
      await stageVolume(client, plugin, use).catch(failing(name, "MountDevice"));
      this.#staged.add(uniqueVolumeName(publication));
    }
    // Create only the parent, because the driver creates the target path.
    await disk.mkdir(root + paths.home);
    await publishVolume(client, plugin, use);
    if (hasOwners && appliesFsGroup(plugin, use)) await applyPodFsGroup(disk, root + paths.target, wanted.pod);
    this.#published.set(idOf(publication), use);
    await this.#expand(use);
  }

  /**
   * Waits for the volume to be attached, and marks it in use. One version of the Node must show both, because only then
   * is the controller certain not to detach it.
   */
  async #claimAttached(publication: PublishedVolume): Promise<Readonly<Record<string, string>>> {
    const { client, nodeName, records, timers, signal } = this.#deps;
    const isListedAsAttached = ({ status }: Node) =>
      status?.volumesAttached?.some(({ name }) => name === uniqueVolumeName(publication));
    for (const pauseMs of limits.pendingPollDelaysMs) {
      if (isListedAsAttached(await client.get<Node>(nodes, nodeName))) {
        await records.add(publication);
        if (!isListedAsAttached(await this.reportInUse())) break;
        const { metadata, status } = await client.get<VolumeAttachment>(
          volumeAttachments,
          attachmentName(publication, nodeName),
        );
        if (status?.attached === true && metadata?.deletionTimestamp === undefined) {
          return status.attachmentMetadata ?? {};
        }
      }
      await timers.sleep(pauseMs, signal);
    }
    throw new Error(`volume is not yet attached to node ${nodeName}`);
  }

  async #refresh(id: string): Promise<void> {
    const use = this.#published.get(id);
    if (use === undefined) return;
    const plugin = this.#deps.plugins.named(use.publication.driver);
    if (plugin.can("expand")) await this.#expand(use);
    if (use.terms.requiresRepublish === true) await publishVolume(this.#deps.client, plugin, use);
  }

  /** Expands a volume if that is pending. A failure only emits an event, because the volume remains usable. */
  async #expand(use: VolumeUse): Promise<void> {
    const { client, plugins, clock, recordEvent, nodeName } = this.#deps;
    try {
      const plugin = plugins.named(use.publication.driver);
      if (!await expandVolume(client, plugin, use, { now: clock.now(), sizes: this.#sizes })) return;
      recordEvent(
        use.pod,
        "Normal",
        "FileSystemResizeSuccessful",
        `MountVolume.NodeExpandVolume succeeded for volume "${use.name}" ${nodeName}`,
      );
    } catch (error) {
      // The nodes of a shared volume write to one claim, and the next refresh sees what the others have written.
      if (isConflict(error)) return;
      recordEvent(
        use.pod,
        "Warning",
        "FileSystemResizeFailed",
        `MountVolume.NodeExpandVolume failed for volume "${use.name}" : ${describeFailure(error)}`,
      );
    }
  }

  async #unpublish(publication: PublishedVolume): Promise<void> {
    const { plugins, records } = this.#deps;
    if (!records.all().includes(publication)) return;
    const plugin = plugins.named(publication.driver);
    const { target, staging } = pathsOf(publication);
    const volume_id = publication.volumeHandle;
    this.#published.delete(idOf(publication));
    await plugin.call("NodeUnpublishVolume", { volume_id, target_path: plugin.root + target });
    await this.#removeEmpty(target, `/pods/${publication.podUid}`);
    if (needsStaging(plugin, publication) && this.#otherPublications(publication).length === 0) {
      this.#staged.delete(uniqueVolumeName(publication));
      await plugin.call("NodeUnstageVolume", { volume_id, staging_target_path: plugin.root + staging });
      await this.#removeEmpty(staging, parentOf(staging));
    }
    if (this.#otherPublications(publication).length === 0) this.#sizes.delete(uniqueVolumeName(publication));
    await records.remove(publication);
    if (publication.isAttached) await this.reportInUse();
  }

  /** Removes directories non-recursively, so that no data is deleted if a driver left the volume mounted. */
  async #removeEmpty(path: string, upTo: string): Promise<void> {
    const { disk, root } = this.#deps;
    await disk.remove(root + path);
    // Parent directories may still contain the pod's other volumes.
    for (let ancestor = parentOf(path); ancestor.startsWith(upTo); ancestor = parentOf(ancestor)) {
      await disk.remove(root + ancestor).catch(() => {});
    }
  }

  #otherPublications(publication: PublishedVolume): PublishedVolume[] {
    return this.#deps.records.all().filter((each) =>
      uniqueVolumeName(each) === uniqueVolumeName(publication) && idOf(each) !== idOf(publication)
    );
  }

  #inUse(): string[] {
    const own = this.#deps.records.all().filter(({ isAttached }) => isAttached).map(uniqueVolumeName);
    return [...new Set([...own, ...this.#deps.othersInUse?.() ?? []])].sort();
  }

  /** Writes `status.volumesInUse`. Updates are serialized, so an older list never replaces a newer one. */
  reportInUse(): Promise<Node> {
    return this.#mutex.run("", () => {
      const inUse = this.#inUse();
      const status = { volumesInUse: inUse.length === 0 ? null : inUse };
      return this.#deps.client.patch<Node>(nodes, { name: this.#deps.nodeName, subresource: "status" }, "merge", {
        status,
      });
    });
  }
}

function failing(volume: string, step: VolumeError["step"]): (error: unknown) => never {
  return (cause) => {
    throw cause instanceof VolumeError ? cause : new VolumeError(volume, describeFailure(cause), { cause, step });
  };
}
