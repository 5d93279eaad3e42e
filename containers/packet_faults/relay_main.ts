/**
 * The delay relay's process. Rules send packets to netfilter queues, and this loop lets each continue when it is due.
 * It needs neither netem nor a device, and so works in a user namespace. The loop blocks, because the timers of an
 * event loop are too coarse for a delay of a few milliseconds.
 */
import { concatBytes, emptyBytes, fromUtf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import type { BlockingNetfilterSocket } from "../../platform/netfilter.ts";
import { errorName } from "../syscalls/errors.ts";
import { delayedPacketsMax } from "./limits.ts";
import { decodeMessages } from "../network/netlink.ts";
import { DelayLine, type QueueDelay } from "./delay_line.ts";
import { bindQueueMessage, decodePacket, releaseMessage } from "./queue_messages.ts";

/** The relay reads a JSON list of {@linkcode QueueDelay} from each line of its input, and responds with a line of this. */
export interface RelayResponse {
  readonly overflowCount: number;
  readonly error?: string;
}

export interface RelayMainDeps {
  readonly socket: BlockingNetfilterSocket;
  /** Returns the next bytes of the standard input, or null at its end. */
  readonly readInput: () => Uint8Array | null;
  readonly respond: (response: RelayResponse) => void;
  readonly monotonicMs: () => number;
  readonly random: () => number;
}

const errorMessageType = 2;

/** Relays until the input ends, and then lets all packets continue, because the kernel would drop them. */
export function runDelayRelay({ socket, readInput, respond, monotonicMs, random }: RelayMainDeps): void {
  const line = new DelayLine(delayedPacketsMax);
  let input = "";

  /** Sends messages, and holds the packets that have arrived. @returns the errno of the kernel's last refusal, or 0 */
  function exchange(messages: Uint8Array): number {
    const arrived = decodeMessages(socket.exchange(messages));
    const nowMs = monotonicMs();
    let errno = 0;
    for (const [type, body] of arrived) {
      const packet = decodePacket(type, body);
      if (packet !== null) line.hold(packet, nowMs, random());
      if (type === errorMessageType) errno = -new DataView(body.buffer, body.byteOffset).getInt32(0, true);
    }
    return errno;
  }

  function configure(delay: QueueDelay): void {
    const isBound = line.has(delay.queue);
    // A rule may feed the queue already, so the line must know it before the first packet arrives.
    line.configure(delay);
    if (isBound) return;
    const errno = exchange(bindQueueMessage(delay.queue, 2 * delayedPacketsMax));
    if (errno === 0) return;
    const reason = errorName(errno) === "EINVAL"
      ? "the kernel lacks the module nfnetlink_queue"
      : "another program may be using it";
    throw new Error(`Cannot bind netfilter queue ${delay.queue} (${errorName(errno)}): ${reason}`);
  }

  function releaseDue(nowMs: number): void {
    // The kernel refuses a verdict if it has dropped the packet meanwhile, for example with its pod's interface.
    exchange(concatBytes(line.takeDue(nowMs).map(releaseMessage)));
  }

  try {
    for (;;) {
      const { hasInput } = socket.wait(line.nextDueAtMs - monotonicMs());
      releaseDue(monotonicMs());
      if (!hasInput) continue;
      const bytes = readInput();
      if (bytes === null) break;
      const requests = (input + fromUtf8(bytes)).split("\n");
      input = requests.pop() ?? "";
      for (const request of requests) {
        (JSON.parse(request) as QueueDelay[]).forEach(configure);
        respond({ overflowCount: line.overflowCount });
      }
    }
  } catch (error) {
    respond({ overflowCount: line.overflowCount, error: errorMessage(error) });
  }
  exchange(emptyBytes);
  releaseDue(Infinity);
}
