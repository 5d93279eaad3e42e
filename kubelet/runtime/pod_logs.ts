/**
 * A worker's /var/log, laid out as upstream's, for log collectors that mount it:
 *
 *     pods/NAMESPACE_POD_UID/CONTAINER/ATTEMPT.log     the CRI log; ATTEMPT.log.N once rotated
 *     containers/POD_NAMESPACE_CONTAINER-ID.log        a symbolic link to it
 */
import type { Disk } from "../../platform/mod.ts";
import { listIfPresent } from "../files.ts";

interface PodName {
  readonly namespace: string;
  readonly name: string;
  readonly podUid: string;
}

interface ContainerName {
  readonly id: string;
  readonly name: string;
  readonly attempt: number;
}

const maxFileNameBytes = 255;

export function varLogOf(dataDirectory: string): string {
  return `${dataDirectory}/var-log`;
}

export class PodLogs {
  readonly #root: string;
  readonly #disk: Disk;

  constructor(dataDirectory: string, disk: Disk) {
    this.#root = varLogOf(dataDirectory);
    this.#disk = disk;
  }

  async open(): Promise<void> {
    for (const path of ["/pods", "/containers", ""]) {
      await this.#disk.mkdir(this.#root + path);
      await this.#disk.setMode(this.#root + path, 0o755);
    }
  }

  directoryOf(pod: PodName): string {
    return `${this.#root}/${podPath(pod)}`;
  }

  fileOf(pod: PodName, { name, attempt }: Omit<ContainerName, "id">): string {
    return `${this.directoryOf(pod)}/${name}/${attempt}.log`;
  }

  async link(pod: PodName, { id, name, attempt }: ContainerName): Promise<void> {
    const link = truncatedFileName("", pod.name, `_${pod.namespace}_${name}-${id}.log`);
    await this.#disk.link(`../${podPath(pod)}/${name}/${attempt}.log`, `${this.#root}/containers/${link}`);
  }

  async unlink(containerId: string): Promise<void> {
    for (const name of await listIfPresent(this.#disk, `${this.#root}/containers`)) {
      if (name.endsWith(`-${containerId}.log`)) await this.#disk.remove(`${this.#root}/containers/${name}`);
    }
  }
}

function podPath({ namespace, name, podUid }: PodName): string {
  return `pods/${truncatedFileName(`${namespace}_`, name, `_${podUid}`)}`;
}

/** Builds a file name, truncating the pod's name so that the result fits the file name limit. */
function truncatedFileName(before: string, podName: string, after: string): string {
  return before + podName.slice(0, maxFileNameBytes - before.length - after.length) + after;
}
