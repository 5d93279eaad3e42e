import { fromUtf8, utf8 } from "../base/bytes.ts";
import type { Pod } from "../api/gen/types.ts";
import { writeFile } from "../platform/files.ts";
import type { Disk } from "../platform/mod.ts";
import { formatPodRef } from "./core/containers.ts";
import { type DnsSettings, type DnsWarning, formatResolvConf, parseResolvConf, podDns } from "./core/dns.ts";
import { hostNetworkHostsFile, podHostsFile, podNames } from "./core/host_names.ts";
import { readTail, readTextOrEmpty } from "./files.ts";
import * as limits from "./limits.ts";

export interface PodFilesConfig {
  readonly dataDirectory: string;
  /** The addresses of the cluster's DNS service; empty if there is none. */
  readonly clusterDns: readonly string[];
  readonly clusterDomain: string;
}

/** The files that the kubelet provides to isolated containers in addition to their volumes. */
export interface PodFiles {
  dns(pod: Readonly<Pod>): Promise<{ readonly dns: DnsSettings; readonly warnings: readonly DnsWarning[] }>;
  /**
   * Propagates changes of the host's resolv.conf to running pods, including the cluster's DNS servers. A file that a
   * container has edited is left unchanged.
   * @param sandboxes lists the pods, each with its sandbox's attempt number
   */
  followHostDns(sandboxes: () => Iterable<readonly [Readonly<Pod>, number]>): Promise<void>;
  /** Writes the pod's /etc/hosts. @return its path on the host */
  hosts(pod: Readonly<Pod>, podIP: string): Promise<string>;
  /** Creates a container's empty termination message file. @return its path */
  terminationMessageFile(podUid: string, container: string, attempt: number): Promise<string>;
  /** Reads the tail of a container's termination message, or "" if there is none. */
  readTerminationMessage(podUid: string, container: string, attempt: number): Promise<string>;
}

/** Creates the manager of pod files. They are stored under `pods/UID`, which is removed with the pod. */
export function createPodFiles(config: PodFilesConfig, disk: Disk): PodFiles {
  const { dataDirectory, clusterDns, clusterDomain } = config;

  /** Reads the host's resolv.conf. Pods cannot reach systemd-resolved's loopback stub, so its upstream list is used. */
  async function hostResolvConf(): Promise<string> {
    const text = await readTextOrEmpty(disk, "/etc/resolv.conf");
    if (!/^nameserver\s+127\.0\.0\.53\s*$/m.test(text)) return text;
    return await readTextOrEmpty(disk, "/run/systemd/resolve/resolv.conf") || text;
  }

  function terminationMessagePath(podUid: string, container: string, attempt: number): string {
    return `${dataDirectory}/pods/${podUid}/last-words/${container}-${attempt}`;
  }

  /** Writes a file in place, not by rename, because running containers have it bind-mounted. */
  async function write(path: string, text: string, mode: number): Promise<void> {
    await disk.mkdir(path.slice(0, path.lastIndexOf("/")));
    await writeFile(disk, path, utf8(text));
    await disk.setMode(path, mode);
  }

  function dnsOf(pod: Readonly<Pod>, hostText: string): ReturnType<typeof podDns> {
    return podDns(pod, formatPodRef(pod), {
      clusterServers: clusterDns,
      clusterDomain,
      host: parseResolvConf(hostText),
    });
  }

  /** The versions of the host's resolv.conf from which running pods' files may have been generated. */
  const hostTexts = new Set<string>();

  return {
    async dns(pod) {
      const hostText = await hostResolvConf();
      hostTexts.add(hostText);
      return dnsOf(pod, hostText);
    },
    async followHostDns(sandboxes) {
      const hostText = await hostResolvConf();
      hostTexts.add(hostText);
      const former = [...hostTexts].filter((text) => text !== hostText);
      if (former.length === 0) return;
      for (const [pod, attempt] of sandboxes()) {
        const path = `${dataDirectory}/pods/${pod.metadata?.uid}/sandbox-${attempt}/resolv.conf`;
        const textFor = (host: string) => formatResolvConf(dnsOf(pod, host).dns);
        if (await disk.stat(path) === null) continue;
        const present = fromUtf8(await readTail(disk, path, limits.maxResolvConfBytes));
        const isUnedited = former.some((text) => textFor(text) === present);
        if (isUnedited && present !== textFor(hostText)) await write(path, textFor(hostText), 0o644);
      }
      for (const text of former) hostTexts.delete(text);
    },
    async hosts(pod, podIP) {
      const path = `${dataDirectory}/pods/${pod.metadata?.uid}/etc-hosts`;
      const { hostNetwork, hostAliases = [] } = pod.spec ?? {};
      const text = hostNetwork === true
        ? hostNetworkHostsFile(await readTextOrEmpty(disk, "/etc/hosts"), hostAliases)
        : podHostsFile([podIP], podNames(pod, clusterDomain), hostAliases);
      // Bound the read, because containers can make the file arbitrarily large.
      if (fromUtf8(await readTail(disk, path, utf8(text).length + 1)) !== text) await write(path, text, 0o644);
      return path;
    },
    async terminationMessageFile(podUid, container, attempt) {
      const path = terminationMessagePath(podUid, container, attempt);
      // Any user of the container may write to it.
      await write(path, "", 0o666);
      // Keep the previous attempt's message, which is still reported in lastState.
      await disk.remove(terminationMessagePath(podUid, container, attempt - 2));
      return path;
    },
    async readTerminationMessage(podUid, container, attempt) {
      const path = terminationMessagePath(podUid, container, attempt);
      return fromUtf8(await readTail(disk, path, limits.maxTerminationMessageBytes));
    },
  };
}
