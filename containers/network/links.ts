import { concatBytes } from "../../base/bytes.ts";
import { sandboxNetworkFd } from "../launch/types.ts";
import type { Ipv4Cidr } from "./addresses.ts";
import { type Attribute, encodeAttributes, encodeMessage, flags, u32 } from "./netlink.ts";

/**
 * Builds rtnetlink messages for links, addresses and routes (rtnetlink(7), linux/if_link.h, linux/rtnetlink.h). Each is
 * safe to resend: an existing object is kept or replaced. The caller chooses the interface indexes.
 */

const messageTypes = {
  newLink: 16,
  deleteLink: 17,
  newAddress: 20,
  deleteAddress: 21,
  newRoute: 24,
  deleteRoute: 25,
  newNeighbour: 28,
  setNeighbours: 67,
} as const;
const linkAttribute = { address: 1, name: 3, mtu: 4, master: 10, info: 18, families: 26, networkFd: 28 } as const;
const infoAttribute = { kind: 1, data: 2 } as const;
const peerInfo = 1;
const addressAttribute = { address: 1, local: 2, broadcast: 4, lifetimes: 6 } as const;
const routeAttribute = { destination: 1, device: 4, gateway: 5, source: 7 } as const;
const afInet = 2;
const up = 1;

export const loopbackIndex = 1;

export interface Link {
  readonly index: number;
  /** The interface name, at most 15 characters. */
  readonly name: string;
  /** The MAC address. It is deterministic, so ARP caches stay valid when an IP address is reassigned. */
  readonly hardwareAddress: Uint8Array;
}

/** Fails with EEXIST if the bridge exists. Without `exclusive`, Linux before 6.2 sees a rename and returns EBUSY. */
export function createBridgeMessage(bridge: Link): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge | flags.create | flags.exclusive,
    head: linkHeader(bridge.index),
    attributes: [...identityAttributes(bridge), [linkAttribute.info, [[infoAttribute.kind, "bridge"]]]],
  });
}

/** `outer` is on the host and `inner` in the sandbox. EEXIST for either means that the pod address is still in use. */
export function createVethMessage(outer: Link, inner: Link, bridgeIndex?: number): Uint8Array<ArrayBuffer> {
  const master: Attribute[] = bridgeIndex === undefined ? [] : [[linkAttribute.master, bridgeIndex]];
  return pairMessage(outer, master, inner, [[linkAttribute.networkFd, sandboxNetworkFd]]);
}

/** Creates a veth pair whose ends are both on the host. Fails with EEXIST if either exists. */
export function createHostVethMessage(one: Link, other: Link): Uint8Array<ArrayBuffer> {
  return pairMessage(one, [], other, []);
}

function pairMessage(
  outer: Link,
  ofOuter: readonly Attribute[],
  inner: Link,
  ofInner: readonly Attribute[],
): Uint8Array<ArrayBuffer> {
  const peer = concatBytes([linkHeader(inner.index), encodeAttributes([...identityAttributes(inner), ...ofInner])]);
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge | flags.create | flags.exclusive,
    head: linkHeader(outer.index),
    attributes: [...identityAttributes(outer), ...ofOuter, [linkAttribute.info, [
      [infoAttribute.kind, "veth"],
      [infoAttribute.data, [[peerInfo, peer]]],
    ]]],
  });
}

/** Creates a VXLAN device (RFC 7348) with address learning disabled. Fails with EEXIST if it exists. */
export function vxlanMessage(
  link: Link,
  { source, port, mtu }: { source: Uint8Array; port: number; mtu: number },
): Uint8Array<ArrayBuffer> {
  const vxlan = { id: 1, local: 4, learning: 7, port: 15 } as const;
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge | flags.create | flags.exclusive,
    head: linkHeader(link.index),
    attributes: [...identityAttributes(link), [linkAttribute.mtu, mtu], [linkAttribute.info, [
      [infoAttribute.kind, "vxlan"],
      [infoAttribute.data, [[vxlan.id, 1], [vxlan.local, source], [vxlan.learning, Uint8Array.of(0)], [
        vxlan.port,
        Uint8Array.of(port >> 8, port),
      ]]],
    ]]],
  });
}

/** A permanent `arp` entry maps `address` to the MAC. In a VXLAN's `fdb`, it sends the MAC's frames to `address`. */
export function neighbourEntryMessage(
  table: "arp" | "fdb",
  { index, address, hardwareAddress }: { index: number; address: Uint8Array; hardwareAddress: Uint8Array },
): Uint8Array<ArrayBuffer> {
  const bridgeFamily = 7;
  const permanent = 0x80;
  const ofDevice = 2;
  const head = new Uint8Array(12); // struct ndmsg
  head[0] = table === "arp" ? afInet : bridgeFamily;
  new DataView(head.buffer).setInt32(4, index, true);
  head[8] = permanent;
  head[10] = table === "arp" ? 0 : ofDevice;
  return encodeMessage({
    type: messageTypes.newNeighbour,
    flags: flags.request | flags.acknowledge | flags.create | flags.replace,
    head,
    attributes: [[1, address], [2, hardwareAddress]],
  });
}

export function linkUpMessage(index: number): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge,
    head: linkHeader(index, up),
    attributes: [],
  });
}

/** Enables forwarding of the packets that arrive on a link, also where /proc/sys is read-only. */
export function enableForwardingMessage(index: number): Uint8Array<ArrayBuffer> {
  const settings = 1;
  const forwarding = 1;
  return familyMessage(index, [afInet, [[settings, [[forwarding, 1]]]]]);
}

/** Enables proxy ARP, so the host replies on this link for addresses that it routes through another. */
export function proxyArpMessage(index: number): Uint8Array<ArrayBuffer> {
  const settings = 1;
  const proxyArp = 3;
  return familyMessage(index, [afInet, [[settings, [[proxyArp, 1]]]]]);
}

/** Disables automatic IPv6 addresses on a link. Fails with EAFNOSUPPORT if the kernel has no IPv6. */
export function disableIpv6Message(index: number): Uint8Array<ArrayBuffer> {
  const internet6 = 10;
  const addressMode = 8;
  const none = 1;
  return familyMessage(index, [internet6, [[addressMode, Uint8Array.of(none)]]]);
}

function familyMessage(index: number, settings: Attribute): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge,
    head: linkHeader(index),
    attributes: [[linkAttribute.families, [settings]]],
  });
}

/**
 * Activates a link's transmit queue immediately by changing its length. When the peer comes up after the link, the
 * kernel activates the queue only after a delay, and would drop a pod's first packets.
 */
export function activateTxQueueMessage(index: number): Uint8Array<ArrayBuffer> {
  const queueLength = 13;
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge,
    head: linkHeader(index),
    attributes: [[queueLength, 999]],
  });
}

/** Deletes a link, and with it the peer of a veth. Fails with ENODEV if it does not exist. */
export function deleteLinkMessage(index: number): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.deleteLink,
    flags: flags.request | flags.acknowledge,
    head: linkHeader(index),
    attributes: [],
  });
}

/** Adds an address and its on-link prefix. @param peer the address at the other end of a veth pair */
export function addAddressMessage(index: number, { address, bits }: Ipv4Cidr, peer = address): Uint8Array<ArrayBuffer> {
  const head = addressHeader(index, bits);
  const broadcast = address.map((byte, i) => byte | 0xff >> Math.min(8, Math.max(0, bits - 8 * i)));
  return encodeMessage({
    type: messageTypes.newAddress,
    flags: flags.request | flags.acknowledge | flags.create | flags.replace,
    head,
    attributes: [
      [addressAttribute.address, peer],
      [addressAttribute.local, address],
      ...(bits === 32 ? [] : [[addressAttribute.broadcast, broadcast] as const]),
    ],
  });
}

/** Adds a /32 address that expires after `seconds`, unless the message is sent again. */
export function expiringAddressMessage(index: number, address: Uint8Array, seconds: number): Uint8Array<ArrayBuffer> {
  const lifetimes = concatBytes([seconds, seconds, 0, 0].map((each) => u32(each))); // struct ifa_cacheinfo
  return encodeMessage({
    type: messageTypes.newAddress,
    flags: flags.request | flags.acknowledge | flags.create | flags.replace,
    head: addressHeader(index, 32),
    attributes: [[addressAttribute.local, address], [addressAttribute.lifetimes, lifetimes]],
  });
}

/** Deletes a /32. Fails with EADDRNOTAVAIL if the link does not have it. */
export function deleteAddressMessage(index: number, address: Uint8Array): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.deleteAddress,
    flags: flags.request | flags.acknowledge,
    head: addressHeader(index, 32),
    attributes: [[addressAttribute.address, address], [addressAttribute.local, address]],
  });
}

/** struct ifaddrmsg */
function addressHeader(index: number, bits: number): Uint8Array {
  return Uint8Array.of(afInet, bits, 0, 0, ...u32(index));
}

/**
 * Sets a link's ARP retransmit interval. All neighbours are local and reply in microseconds. With the default, a lost
 * request delays a pod's first packet by 1 s, and sending to a deleted pod takes 3 s to fail.
 */
export function arpRetransmitMessage(index: number, retryMs: number): Uint8Array<ArrayBuffer> {
  const parameter = { link: 1, retryMs: 5, proxyDelayMs: 13 } as const;
  const milliseconds = new Uint8Array(8);
  new DataView(milliseconds.buffer).setBigUint64(0, BigInt(retryMs), true);
  return encodeMessage({
    type: messageTypes.setNeighbours,
    flags: flags.request | flags.acknowledge,
    head: Uint8Array.of(afInet, 0, 0, 0),
    attributes: [[1, "arp_cache"], [6, [[parameter.link, index], [parameter.retryMs, milliseconds], [
      parameter.proxyDelayMs,
      new Uint8Array(8),
    ]]]],
  });
}

export type Route =
  /** `source` is the address for sockets that are bound to none. */
  & { readonly to: Ipv4Cidr; readonly source?: Uint8Array }
  & (
    /** With `onLink`, the gateway is treated as directly reachable on that link, whatever its address. */
    | { readonly kind: "gateway"; readonly gateway: Uint8Array; readonly onLink?: number }
    /** The range is directly reachable on this link. */
    | { readonly kind: "link"; readonly index: number }
    /** Every address in the range is local to this host. */
    | { readonly kind: "local" }
    /** A sender to such a route gets an error at once. */
    | { readonly kind: "unreachable" }
  );

export function routeMessage(route: Route): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.newRoute,
    flags: flags.request | flags.acknowledge | flags.create | flags.replace,
    ...routeParts(route),
  });
}

/** Deletes a route. Fails with ESRCH if it does not exist. */
export function deleteRouteMessage(route: Route): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.deleteRoute,
    flags: flags.request | flags.acknowledge,
    ...routeParts(route),
  });
}

function routeParts(route: Route): { head: Uint8Array; attributes: Attribute[] } {
  const mainTable = 254;
  const localTable = 255;
  const protocolStatic = 4;
  const scopes = { gateway: 0, unreachable: 0, link: 253, local: 254 } as const;
  const kinds = { gateway: 1, link: 1, local: 2, unreachable: 7 } as const;
  const isLocal = route.kind === "local";
  const onLink = route.kind === "gateway" ? route.onLink : undefined;
  const onLinkFlag = 4;
  return {
    head: Uint8Array.of(
      afInet,
      route.to.bits,
      0,
      0,
      isLocal ? localTable : mainTable,
      protocolStatic,
      scopes[route.kind],
      kinds[route.kind],
      onLink === undefined ? 0 : onLinkFlag,
      0,
      0,
      0,
    ),
    attributes: [
      ...(route.to.bits === 0 ? [] : [[routeAttribute.destination, route.to.address] as const]),
      ...(route.kind === "gateway" ? [[routeAttribute.gateway, route.gateway] as const] : []),
      ...(route.kind === "link" ? [[routeAttribute.device, route.index] as const] : []),
      ...(route.source === undefined ? [] : [[routeAttribute.source, route.source] as const]),
      ...(onLink === undefined ? [] : [[routeAttribute.device, onLink] as const]),
      ...(isLocal ? [[routeAttribute.device, loopbackIndex] as const] : []),
    ],
  };
}

function identityAttributes({ name, hardwareAddress }: Link): Attribute[] {
  return [[linkAttribute.name, name], [linkAttribute.address, hardwareAddress]];
}

/** struct ifinfomsg */
function linkHeader(index: number, state = 0): Uint8Array {
  const head = new Uint8Array(16);
  const view = new DataView(head.buffer);
  view.setInt32(4, index, true);
  view.setUint32(8, state, true);
  view.setUint32(12, state, true); // ifi_change: the mask of flags to change.
  return head;
}
