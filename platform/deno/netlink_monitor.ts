import type { NetlinkMonitor, NetlinkTopic } from "../netlink_monitor.ts";
import { descriptorFlags, EventDescriptor } from "./event_descriptor.ts";

const netlinkFamily = 16;
const rawSocket = 3;
const topics: Readonly<Record<NetlinkTopic, { readonly protocol: number; readonly group: number }>> = {
  links: { protocol: 0, group: 1 }, // RTNLGRP_LINK
  routes: { protocol: 0, group: 7 }, // RTNLGRP_IPV4_ROUTE
  settings: { protocol: 0, group: 24 }, // RTNLGRP_IPV4_NETCONF
  nftables: { protocol: 12, group: 7 }, // NFNLGRP_NFTABLES
};
/** The pause after notifications, so that a stream of changes does not wake the process for each. */
const pauseMs = 100;
/** More reads than this in a row count as a loss, since a busy writer could keep the reader from returning. */
const maxReads = 1_000;

/** Subscribes to a topic through the C library. @throws Error */
export function openNetlinkMonitor(topic: NetlinkTopic): NetlinkMonitor {
  const { protocol, group } = topics[topic];
  const events = new EventDescriptor((libc) => libc.socket(netlinkFamily, rawSocket | descriptorFlags, protocol));
  if (events.libc.bind(events.fd, Uint32Array.of(netlinkFamily, 0, 1 << (group - 1)), 12) !== 0) {
    events.close();
    throw new Error(`Cannot subscribe to the kernel's notifications about ${topic}`);
  }
  let pause: ReturnType<typeof setTimeout> | undefined;

  function take(): Uint8Array[] | null {
    const parts: Uint8Array[] = [];
    let hasOverflowed = false;
    while (parts.length < maxReads) {
      // After an overflow one read fails with ENOBUFS, although the queue is full.
      const first = events.read();
      const part = first ?? events.read();
      if (part === null) return hasOverflowed ? null : parts;
      hasOverflowed ||= first === null;
      parts.push(part.slice());
    }
    return null;
  }
  async function follow(changed: (messages: readonly Uint8Array[] | null) => void): Promise<void> {
    if (!await events.readable()) return;
    const messages = take();
    pause = setTimeout(() => void follow(changed), pauseMs);
    changed(messages);
  }
  function close(): void {
    clearTimeout(pause);
    events.close();
  }
  return { take, watch: (changed) => (void follow(changed), { close }), close };
}
