import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { sha256Hex } from "../../../platform/csi/mod.ts";
import type { Disk } from "../../../platform/mod.ts";
import { listIfPresent } from "../../files.ts";

/** One volume published to one pod, with all that is needed to unpublish it after the API objects are deleted. */
export interface PublishedVolume {
  readonly podUid: string;
  /** The name of the PersistentVolume, or of an inline volume in the pod's spec. */
  readonly name: string;
  readonly driver: string;
  readonly volumeHandle: string;
  readonly isInline: boolean;
  readonly isAttached: boolean;
  /**
   * A prefix for the name in the mount path. Drivers compare that name with the pod's spec, so it is "" unless a pod
   * has an inline volume and a PersistentVolume with the same name. Records up to release 9da5d0b lack it, and use
   * `inline~` for inline volumes.
   */
  readonly prefix?: string;
}

/** Returns a volume's paths within the CSI directory. They follow upstream's layout, which some drivers parse. */
export function pathsOf({ podUid, name, driver, volumeHandle, isInline, prefix }: PublishedVolume) {
  const volumeDirectory = `/pods/${podUid}/volumes/kubernetes.io~csi/${prefix ?? (isInline ? "inline~" : "")}${name}`;
  return {
    home: volumeDirectory,
    target: `${volumeDirectory}/mount`,
    staging: `/plugins/kubernetes.io/csi/${driver}/${sha256Hex(volumeHandle)}/globalmount`,
  };
}

export function idOf({ podUid, name, isInline }: PublishedVolume): string {
  return `${podUid}-${sha256Hex(`${isInline} ${name}`).slice(0, 16)}`;
}

/**
 * Persists the volumes that may be published. A record is written before the first driver call, and removed after the
 * last one succeeds.
 */
export class PublishedVolumeStore {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #byId = new Map<string, PublishedVolume>();

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  /** Loads the records. @param onDamaged called for each corrupt file, which is skipped so that pods can still run */
  async load(onDamaged: (path: string) => void): Promise<void> {
    for (const name of await listIfPresent(this.#disk, this.#directory)) {
      if (!name.endsWith(".json")) continue;
      const text = fromUtf8(await this.#disk.readFile(`${this.#directory}/${name}`));
      try {
        const found: PublishedVolume = JSON.parse(text);
        if (`${idOf(found)}.json` !== name) throw new Error("it describes another volume");
        this.#byId.set(idOf(found), found);
      } catch {
        onDamaged(`${this.#directory}/${name}`);
      }
    }
  }

  all(): PublishedVolume[] {
    return [...this.#byId.values()];
  }

  /** Returns `publication` with its recorded path prefix, or with a new one that avoids a collision. */
  placed(publication: PublishedVolume): PublishedVolume {
    const known = this.#byId.get(idOf(publication));
    if (known !== undefined) return known.prefix === undefined ? publication : { ...publication, prefix: known.prefix };
    const isTaken = this.#byId.has(idOf({ ...publication, isInline: !publication.isInline }));
    return { ...publication, prefix: isTaken ? "other~" : "" };
  }

  async add(publication: PublishedVolume): Promise<void> {
    const id = idOf(publication);
    if (this.#byId.get(id)?.isAttached === publication.isAttached) return;
    await this.#disk.mkdir(this.#directory);
    await this.#disk.writeFileAtomic(`${this.#directory}/${id}.json`, utf8(JSON.stringify(publication)));
    this.#byId.set(id, publication);
  }

  async remove(publication: PublishedVolume): Promise<void> {
    await this.#disk.remove(`${this.#directory}/${idOf(publication)}.json`);
    this.#byId.delete(idOf(publication));
  }
}
