/** Network calls for a list. A socket stays in its network namespace, so one process configures host and sandbox. */
import { AF, SO_RCVTIMEO, SO_SNDTIMEO, SOCK, SOL_SOCKET } from "../syscalls/constants.ts";
import { addressOf, type Call, wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import type { NetworkCall } from "./types.ts";

/** The receive timeout. Acknowledgements arrive at once, but a message that requests none must not block for ever. */
const ackTimeoutSeconds = 5;
/** The connect timeout. It leaves time for TCP's first retransmission, which comes after one second. */
const connectTimeoutSeconds = 3;

type Sockets = ReadonlyMap<string, Call>;

/** @param side the network namespace that the process is in at this point */
export function openSockets(
  steps: SyscallListBuilder,
  calls: readonly NetworkCall[],
  side: NetworkCall["side"],
): Sockets {
  const sockets = new Map<string, Call>();
  for (const call of calls) {
    if (call.side !== side || sockets.has(kindOf(call))) continue;
    const [family, type, protocol] = call.kind === "netlink"
      ? [AF.NETLINK, SOCK.RAW, call.family]
      : [call.kind === "packet" ? AF.PACKET : AF.INET, isTcp(call) ? SOCK.STREAM : SOCK.DGRAM, 0];
    const label = `open a socket in the ${side}'s network`;
    const socket = steps.must(label, "socket", family, type | SOCK.CLOEXEC, protocol);
    steps.must(label, "setsockopt", socket, SOL_SOCKET, SO_RCVTIMEO, wordArray(ackTimeoutSeconds, 0), 16);
    steps.must(label, "setsockopt", socket, SOL_SOCKET, SO_SNDTIMEO, wordArray(connectTimeoutSeconds, 0), 16);
    sockets.set(kindOf(call), socket);
  }
  return sockets;
}

export function addNetworkCalls(steps: SyscallListBuilder, calls: readonly NetworkCall[], sockets: Sockets): void {
  for (const call of calls) {
    const socket = sockets.get(kindOf(call));
    if (socket === undefined) throw new RangeError(`${call.label}: there is no ${call.side} here`);
    if (call.kind === "ioctl") steps.must(call.label, "ioctl", socket, call.request, call.argument);
    else if (call.kind === "reach") steps.must(call.label, "connect", socket, call.address, call.address.length);
    else if (call.kind === "listen") {
      steps.must(call.label, "bind", socket, call.address, call.address.length);
      steps.unless("EADDRINUSE"); // The program that has the port accepts the connection just as well.
      steps.must(call.label, "listen", socket, 1);
    } else if (call.kind === "packet") {
      const { message, address } = call;
      steps.must(call.label, "sendto", socket, message, message.length, 0, address, address.length);
    } else sendMessage(steps, socket, call);
    steps.unless(...call.unless ?? []);
  }
}

function sendMessage(
  steps: SyscallListBuilder,
  socket: Call,
  { label, message }: NetworkCall & { kind: "netlink" },
): void {
  // The buffer holds struct nlmsghdr and the error code, which is 0 in an acknowledgement. The echoed request is
  // dropped.
  const answer = new Uint8Array(20);
  const errorOffset = 16;
  steps.must(label, "sendto", socket, message, message.length, 0, 0, 0);
  steps.must(label, "recvfrom", socket, answer, answer.length, 0, 0, 0);
  steps.mustBeZero(label, addressOf(answer, errorOffset));
}

/** Returns the key under which calls share a socket. A TCP call gets its own. */
function kindOf(call: NetworkCall): string {
  const own = call.kind === "netlink" ? call.family : isTcp(call) ? call.label : "";
  return `${call.side} ${call.kind} ${own}`;
}

function isTcp({ kind }: NetworkCall): boolean {
  return kind === "reach" || kind === "listen";
}
