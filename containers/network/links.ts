import { concatBytes } from "../../base/bytes.ts";
import { sandboxNetworkFd } from "../launch/types.ts";
import type { Range } from "./addresses.ts";
import { type Attribute, encodeAttributes, encodeMessage, flags, u32 } from "./netlink.ts";

/**
 * rtnetlink's messages for links, addresses and routes (rtnetlink(7), linux/if_link.h, linux/rtnetlink.h). Every one may be
 * sent again: what is already there is left or replaced. Links are known by indexes that the caller chooses.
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
const routeAttribute = { destination: 1, device: 4, gateway: 5 } as const;
const internet = 2;
const up = 1;

/** Loopback's index, in every network. */
export const loopbackIndex = 1;

export interface Link {
  readonly index: number;
  /** Up to 15 letters. */
  readonly name: string;
  /** Six bytes. Fixed, so that no neighbour remembers a wrong one when an address gets another owner. */
  readonly hardwareAddress: Uint8Array;
}

/**
 * Fails with EEXIST when the bridge exists. Without `exclusive` the kernel would take the message for a rename, which Linux
 * before 6.2 refuses with EBUSY for a link that is up.
 */
export function bridgeMessage(bridge: Link): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge | flags.create | flags.exclusive,
    head: linkHead(bridge.index),
    attributes: [...naming(bridge), [linkAttribute.info, [[infoAttribute.kind, "bridge"]]]],
  });
}

/**
 * Creates a veth pair: `outer` on the host, `inner` in the sandbox. Fails with EEXIST when either is there: then
 * the address is still somebody's.
 */
export function vethMessage(outer: Link, inner: Link, bridgeIndex?: number): Uint8Array<ArrayBuffer> {
  const master: Attribute[] = bridgeIndex === undefined ? [] : [[linkAttribute.master, bridgeIndex]];
  return pairMessage(outer, master, inner, [[linkAttribute.networkFd, sandboxNetworkFd]]);
}

/** Creates a veth pair whose ends are both on the host. Fails with EEXIST when either is there. */
export function hostVethMessage(one: Link, other: Link): Uint8Array<ArrayBuffer> {
  return pairMessage(one, [], other, []);
}

function pairMessage(
  outer: Link,
  ofOuter: readonly Attribute[],
  inner: Link,
  ofInner: readonly Attribute[],
): Uint8Array<ArrayBuffer> {
  const peer = concatBytes([linkHead(inner.index), encodeAttributes([...naming(inner), ...ofInner])]);
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge | flags.create | flags.exclusive,
    head: linkHead(outer.index),
    attributes: [...naming(outer), ...ofOuter, [linkAttribute.info, [
      [infoAttribute.kind, "veth"],
      [infoAttribute.data, [[peerInfo, peer]]],
    ]]],
  });
}

/** Creates a VXLAN device (RFC 7348) that learns nothing by itself. Fails with EEXIST when it exists. */
export function vxlanMessage(link: Link, { port, mtu }: { port: number; mtu: number }): Uint8Array<ArrayBuffer> {
  const vxlan = { id: 1, learning: 7, port: 15 } as const;
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge | flags.create | flags.exclusive,
    head: linkHead(link.index),
    attributes: [...naming(link), [linkAttribute.mtu, mtu], [linkAttribute.info, [
      [infoAttribute.kind, "vxlan"],
      [infoAttribute.data, [[vxlan.id, 1], [vxlan.learning, Uint8Array.of(0)], [
        vxlan.port,
        Uint8Array.of(port >> 8, port),
      ]]],
    ]]],
  });
}

/**
 * A permanent entry of a link. In the `arp` table, `address` has this hardware address. In the `fdb` of a VXLAN device,
 * frames for the hardware address are sent to the host at `address`.
 */
export function neighbourEntryMessage(
  table: "arp" | "fdb",
  { index, address, hardwareAddress }: { index: number; address: Uint8Array; hardwareAddress: Uint8Array },
): Uint8Array<ArrayBuffer> {
  const [bridgeFamily, permanent, ofDevice] = [7, 0x80, 2];
  const head = new Uint8Array(12); // struct ndmsg
  head[0] = table === "arp" ? internet : bridgeFamily;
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
    head: linkHead(index, up),
    attributes: [],
  });
}

/** Enables forwarding of the packets that arrive on a link, also where /proc/sys is read-only. */
export function forwardingMessage(index: number): Uint8Array<ArrayBuffer> {
  const [settings, forwarding] = [1, 1];
  return familyMessage(index, [internet, [[settings, [[forwarding, 1]]]]]);
}

/** Enables proxy ARP: the machine answers on this link for addresses that it reaches by another. */
export function proxyArpMessage(index: number): Uint8Array<ArrayBuffer> {
  const [settings, proxyArp] = [1, 3];
  return familyMessage(index, [internet, [[settings, [[proxyArp, 1]]]]]);
}

/** The link gives itself no IPv6 address when it is switched on. EAFNOSUPPORT where the kernel has no IPv6. */
export function noIpv6Message(index: number): Uint8Array<ArrayBuffer> {
  const [internet6, addressMode, none] = [10, 8, 1];
  return familyMessage(index, [internet6, [[addressMode, Uint8Array.of(none)]]]);
}

function familyMessage(index: number, settings: Attribute): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge,
    head: linkHead(index),
    attributes: [[linkAttribute.families, [settings]]],
  });
}

/**
 * Makes a link send at once, whose other end was switched on after it: changing the length of its queue does. By itself it
 * would when the kernel has got round to it, and drop what a quick pod sends first.
 */
export function startSendingMessage(index: number): Uint8Array<ArrayBuffer> {
  const queueLength = 13;
  return encodeMessage({
    type: messageTypes.newLink,
    flags: flags.request | flags.acknowledge,
    head: linkHead(index),
    attributes: [[queueLength, 999]],
  });
}

/** Deletes a link, and with it the peer of a veth. Fails with ENODEV if it does not exist. */
export function deleteLinkMessage(index: number): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.deleteLink,
    flags: flags.request | flags.acknowledge,
    head: linkHead(index),
    attributes: [],
  });
}

/** `address` with the range that is reached through the link directly. @param peer the address at the other end of a veth pair */
export function addressMessage(index: number, { address, bits }: Range, peer = address): Uint8Array<ArrayBuffer> {
  const head = addressHead(index, bits);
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

/** A /32 that the kernel removes after this time, unless the message is sent again. */
export function expiringAddressMessage(index: number, address: Uint8Array, seconds: number): Uint8Array<ArrayBuffer> {
  const lifetimes = concatBytes([seconds, seconds, 0, 0].map((each) => u32(each))); // struct ifa_cacheinfo
  return encodeMessage({
    type: messageTypes.newAddress,
    flags: flags.request | flags.acknowledge | flags.create | flags.replace,
    head: addressHead(index, 32),
    attributes: [[addressAttribute.local, address], [addressAttribute.lifetimes, lifetimes]],
  });
}

/** Deletes a /32. Fails with EADDRNOTAVAIL if the link does not have it. */
export function deleteAddressMessage(index: number, address: Uint8Array): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: messageTypes.deleteAddress,
    flags: flags.request | flags.acknowledge,
    head: addressHead(index, 32),
    attributes: [[addressAttribute.address, address], [addressAttribute.local, address]],
  });
}

/** struct ifaddrmsg */
function addressHead(index: number, bits: number): Uint8Array {
  return Uint8Array.of(internet, bits, 0, 0, ...u32(index));
}

/**
 * How soon the link asks again who has an address. All are on this machine and answer in microseconds: a lost question
 * should not hold up a pod's first packet for a second, nor a packet for a pod that has gone its sender for three.
 */
export function neighbourMessage(index: number, retryMs: number): Uint8Array<ArrayBuffer> {
  const parameter = { link: 1, retryMs: 5, proxyDelayMs: 13 } as const;
  const milliseconds = new Uint8Array(8);
  new DataView(milliseconds.buffer).setBigUint64(0, BigInt(retryMs), true);
  return encodeMessage({
    type: messageTypes.setNeighbours,
    flags: flags.request | flags.acknowledge,
    head: Uint8Array.of(internet, 0, 0, 0),
    attributes: [[1, "arp_cache"], [6, [[parameter.link, index], [parameter.retryMs, milliseconds], [
      parameter.proxyDelayMs,
      new Uint8Array(8),
    ]]]],
  });
}

export type Route =
  & { readonly to: Range }
  & (
    /** With `onLink`, the gateway is taken to be a neighbour on that link, whatever its address. */
    | { readonly kind: "gateway"; readonly gateway: Uint8Array; readonly onLink?: number }
    /** Directly, by this link. */
    | { readonly kind: "link"; readonly index: number }
    /** Every address of the range is this machine's own. */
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

/** ESRCH when there is none. */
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
  const byAdministrator = 4;
  const scopes = { gateway: 0, unreachable: 0, link: 253, local: 254 } as const;
  const kinds = { gateway: 1, link: 1, local: 2, unreachable: 7 } as const;
  const isLocal = route.kind === "local";
  const onLink = route.kind === "gateway" ? route.onLink : undefined;
  const onLinkFlag = 4;
  return {
    head: Uint8Array.of(
      internet,
      route.to.bits,
      0,
      0,
      isLocal ? localTable : mainTable,
      byAdministrator,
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
      ...(onLink === undefined ? [] : [[routeAttribute.device, onLink] as const]),
      ...(isLocal ? [[routeAttribute.device, loopbackIndex] as const] : []),
    ],
  };
}

function naming({ name, hardwareAddress }: Link): Attribute[] {
  return [[linkAttribute.name, name], [linkAttribute.address, hardwareAddress]];
}

/** struct ifinfomsg */
function linkHead(index: number, state = 0): Uint8Array {
  const head = new Uint8Array(16);
  const view = new DataView(head.buffer);
  view.setInt32(4, index, true);
  view.setUint32(8, state, true);
  view.setUint32(12, state, true); // which flags are meant
  return head;
}
