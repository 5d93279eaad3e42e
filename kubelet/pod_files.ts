import { fromUtf8, utf8 } from "../base/bytes.ts";
import type { Pod } from "../api/gen/types.ts";
import { writeFile } from "../platform/files.ts";
import type { Disk } from "../platform/mod.ts";
import { podText } from "./core/containers.ts";
import { type DnsSettings, type DnsWarning, formatResolvConf, parseResolvConf, podDns } from "./core/dns.ts";
import { managedHosts, nodeHosts, podNames } from "./core/host_names.ts";
import { readEnd, readTextOrEmpty } from "./files.ts";
import * as limits from "./limits.ts";

export interface PodFilesConfig {
  readonly dataDirectory: string;
  /** Addresses of the cluster's DNS service; none: it has no DNS. */
  readonly clusterDns: readonly string[];
  readonly clusterDomain: string;
}

/** The files that a container with a file system of its own gets beside its volumes. */
export interface PodFiles {
  dns(pod: Readonly<Pod>): Promise<{ readonly dns: DnsSettings; readonly warnings: readonly DnsWarning[] }>;
  /**
   * Passes a change of the host's resolv.conf since the last call on to running pods, the cluster's DNS servers among them.
   * A file that a container has edited stays as it is.
   * @param sandboxes lists the pods, each with the attempt of its sandbox
   */
  followHostDns(sandboxes: () => Iterable<readonly [Readonly<Pod>, number]>): Promise<void>;
  /** Writes the pod's /etc/hosts. @return where it lies */
  hosts(pod: Readonly<Pod>, podIP: string): Promise<string>;
  /** Creates a container's empty termination message file. @return its path */
  terminationMessageFile(podUid: string, container: string, attempt: number): Promise<string>;
  /** The end of what it left; "" when there is nothing. */
  readTerminationMessage(podUid: string, container: string, attempt: number): Promise<string>;
}

/** All below `pods/UID` of the kubelet's directory, which goes with the pod. */
export function createPodFiles(config: PodFilesConfig, disk: Disk): PodFiles {
  const { dataDirectory, clusterDns, clusterDomain } = config;

  /** systemd-resolved answers at the machine's loopback, which no pod reaches; whom it asks itself stands elsewhere. */
  async function hostResolvConf(): Promise<string> {
    const text = await readTextOrEmpty(disk, "/etc/resolv.conf");
    if (!/^nameserver\s+127\.0\.0\.53\s*$/m.test(text)) return text;
    return await readTextOrEmpty(disk, "/run/systemd/resolve/resolv.conf") || text;
  }

  function wordsPath(podUid: string, container: string, attempt: number): string {
    return `${dataDirectory}/pods/${podUid}/last-words/${container}-${attempt}`;
  }

  /** Written in place: running containers have this very file mounted. */
  async function write(path: string, text: string, mode: number): Promise<void> {
    await disk.mkdir(path.slice(0, path.lastIndexOf("/")));
    await writeFile(disk, path, utf8(text));
    await disk.setMode(path, mode);
  }

  function dnsOf(pod: Readonly<Pod>, hostText: string): ReturnType<typeof podDns> {
    return podDns(pod, podText(pod), { clusterServers: clusterDns, clusterDomain, host: parseResolvConf(hostText) });
  }

  /** The host's texts from which the files of running pods may have been made. */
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
        const present = fromUtf8(await readEnd(disk, path, limits.maxResolvConfBytes));
        const isUnedited = former.some((text) => textFor(text) === present);
        if (isUnedited && present !== textFor(hostText)) await write(path, textFor(hostText), 0o644);
      }
      for (const text of former) hostTexts.delete(text);
    },
    async hosts(pod, podIP) {
      const path = `${dataDirectory}/pods/${pod.metadata?.uid}/etc-hosts`;
      const { hostNetwork, hostAliases = [] } = pod.spec ?? {};
      const text = hostNetwork === true
        ? nodeHosts(await readTextOrEmpty(disk, "/etc/hosts"), hostAliases)
        : managedHosts([podIP], podNames(pod, clusterDomain), hostAliases);
      // Containers can write to it, and make it as long as they like.
      if (fromUtf8(await readEnd(disk, path, utf8(text).length + 1)) !== text) await write(path, text, 0o644);
      return path;
    },
    async terminationMessageFile(podUid, container, attempt) {
      const path = wordsPath(podUid, container, attempt);
      // Any user of the container may write to it.
      await write(path, "", 0o666);
      // The one before is still shown as the last state.
      await disk.remove(wordsPath(podUid, container, attempt - 2));
      return path;
    },
    async readTerminationMessage(podUid, container, attempt) {
      const path = wordsPath(podUid, container, attempt);
      return fromUtf8(await readEnd(disk, path, limits.maxTerminationMessageBytes));
    },
  };
}
