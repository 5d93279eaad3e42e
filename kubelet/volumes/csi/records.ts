import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { digestOf } from "../../../platform/csi/mod.ts";
import type { Disk } from "../../../platform/mod.ts";
import { listIfPresent } from "../../files.ts";

/** One volume in one pod: all that it takes to undo that when pod, claim and volume are gone from the API. */
export interface Publication {
  readonly podUid: string;
  /** The name of the PersistentVolume, or of an inline volume in the pod's spec. */
  readonly name: string;
  readonly driver: string;
  readonly volumeHandle: string;
  readonly isInline: boolean;
  readonly isAttached: boolean;
  /**
   * Before the name in its path. Drivers compare that part with the pod's spec, so it is "" unless an inline volume and a
   * PersistentVolume of one pod have the same name. Absent in records up to 9da5d0b: `inline~` for inline volumes.
   */
  readonly prefix?: string;
}

/** Below the worker's directory for drivers, as upstream names them: some drivers read these paths. */
export function pathsOf({ podUid, name, driver, volumeHandle, isInline, prefix }: Publication) {
  const home = `/pods/${podUid}/volumes/kubernetes.io~csi/${prefix ?? (isInline ? "inline~" : "")}${name}`;
  return {
    home,
    target: `${home}/mount`,
    staging: `/plugins/kubernetes.io/csi/${driver}/${digestOf(volumeHandle)}/globalmount`,
  };
}

export function idOf({ podUid, name, isInline }: Publication): string {
  return `${podUid}-${digestOf(`${isInline} ${name}`).slice(0, 16)}`;
}

/**
 * The record of volumes that drivers may have been asked to publish. An entry is on the disk before the first call, and
 * until the last has succeeded.
 */
export class Records {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #byId = new Map<string, Publication>();

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  /** @param onDamaged one such file must not keep the node's pods from running */
  async load(onDamaged: (path: string) => void): Promise<void> {
    for (const name of await listIfPresent(this.#disk, this.#directory)) {
      if (!name.endsWith(".json")) continue;
      const text = fromUtf8(await this.#disk.readFile(`${this.#directory}/${name}`));
      try {
        const found: Publication = JSON.parse(text);
        if (`${idOf(found)}.json` !== name) throw new Error("it describes another volume");
        this.#byId.set(idOf(found), found);
      } catch {
        onDamaged(`${this.#directory}/${name}`);
      }
    }
  }

  all(): Publication[] {
    return [...this.#byId.values()];
  }

  /** `publication` with the path that it has been given, or a free one. */
  placed(publication: Publication): Publication {
    const known = this.#byId.get(idOf(publication));
    if (known !== undefined) return known.prefix === undefined ? publication : { ...publication, prefix: known.prefix };
    const isTaken = this.#byId.has(idOf({ ...publication, isInline: !publication.isInline }));
    return { ...publication, prefix: isTaken ? "other~" : "" };
  }

  async add(publication: Publication): Promise<void> {
    const id = idOf(publication);
    if (this.#byId.get(id)?.isAttached === publication.isAttached) return;
    await this.#disk.mkdir(this.#directory);
    await this.#disk.writeFileAtomic(`${this.#directory}/${id}.json`, utf8(JSON.stringify(publication)));
    this.#byId.set(id, publication);
  }

  async remove(publication: Publication): Promise<void> {
    await this.#disk.remove(`${this.#directory}/${idOf(publication)}.json`);
    this.#byId.delete(idOf(publication));
  }
}
