/**
 * Relays Ethernet frames between a network interface and a unix datagram socket. A pair of relays connects network
 * namespaces of different user namespaces, which a veth pair cannot. Each relay is a process of about 150 KB and needs
 * no /dev/net/tun.
 */
import { utf8 } from "../../base/bytes.ts";
import { AF, AT_FDCWD, SOCK, SOL_SOCKET } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import type { SyscallListRunner } from "./lists.ts";
import { type RunningServer, startServer } from "./relay.ts";
import { beginSyscallList, recordState } from "./state.ts";

export interface FrameRelaySpec {
  /** An absolute directory that only this relay uses. */
  readonly directory: string;
  /** The interface to relay. Its IPv4 frames go to `peerSocket`, and it transmits those arriving on `socket`. */
  readonly linkIndex: number;
  /** Both paths are relative to `directory`. Frames are dropped while `peerSocket` is not bound. */
  readonly socket: string;
  readonly peerSocket: string;
  readonly marks: Readonly<Record<string, string>>;
}

export interface FrameRelayStarter {
  /** Starts a relay, which exits when its link is deleted or set down. */
  startFrameRelay(spec: FrameRelaySpec): Promise<RunningServer>;
}

/** The largest segment that the kernel offloads, with its Ethernet header and struct virtio_net_hdr. */
const frameBytes = 65_536 + 64;
const SOL_PACKET = 263;
const PACKET_VNET_HDR = 15;
const SO_RCVBUF = 8;
/** The requested receive buffer size. The kernel caps it at net.core.rmem_max. */
const wantedBufferBytes = 4 << 20;

function int(value: number): Uint8Array {
  return new Uint8Array(Int32Array.of(value).buffer);
}

function unixAddress(path: string): Uint8Array {
  return Uint8Array.of(AF.UNIX, 0, ...utf8(`${path}\0`));
}

function frameRelayList({ linkIndex, socket, peerSocket }: FrameRelaySpec): Call[] {
  const steps = beginSyscallList();
  const link = steps.must("open a packet socket", "socket", AF.PACKET, SOCK.RAW | SOCK.CLOEXEC, 0);
  // The virtio header carries pending checksum and segmentation offloads, so the relay need not perform them.
  steps.must("enable offloads", "setsockopt", link, SOL_PACKET, PACKET_VNET_HDR, int(1), 4);
  steps.may("setsockopt", link, SOL_SOCKET, SO_RCVBUF, int(wantedBufferBytes), 4);
  const ipv4 = [0x08, 0x00];
  const linkAddress = Uint8Array.of(AF.PACKET, 0, ...ipv4, ...int(linkIndex), ...new Uint8Array(12)); // struct sockaddr_ll
  steps.must("bind the packet socket", "bind", link, linkAddress, linkAddress.length);

  const own = unixAddress(socket);
  const peer = unixAddress(peerSocket);
  const channel = steps.must("open a unix socket", "socket", AF.UNIX, SOCK.DGRAM | SOCK.CLOEXEC, 0);
  steps.may("unlinkat", AT_FDCWD, socket, 0);
  steps.must(`bind ${socket}`, "bind", channel, own, own.length);
  steps.thread("receive frames", () => {
    copyFrames(steps, channel, (frame, length) => steps.may("write", link, frame, length));
  });
  recordState(steps, "pid", steps.may("getpid"));
  for (const fd of [0, 1, 2]) steps.may("close", fd);
  copyFrames(steps, link, (frame, length) => steps.may("sendto", channel, frame, length, 0, peer, peer.length));
  return steps.finish();
}

/** Copies frames in a loop, dropping those that cannot be sent. The process exits when a read fails. */
function copyFrames(steps: SyscallListBuilder, from: Call, send: (frame: Uint8Array, length: Call) => Call): void {
  const frame = new Uint8Array(frameBytes);
  const read = steps.may("read", from, frame, frame.length);
  const sent = send(frame, read);
  read.next.failed = steps.abort;
  read.next.zero =
    sent.next.failed =
    sent.next.zero =
    sent.next.more =
      read;
}

export function createFrameRelayStarter(lists: SyscallListRunner): FrameRelayStarter {
  return { startFrameRelay: (spec) => startServer(lists, frameRelayList(spec), spec) };
}
