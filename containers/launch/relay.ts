/**
 * The list that takes the connections of a network which leads nowhere, and has somebody outside go on with them. The kernel
 * leads them here (nftables), and remembers whom they were for. Each has a process of its own, of 16 KB.
 */
import {
  AF,
  SIGCHLD,
  SO_LINGER,
  SO_ORIGINAL_DST,
  SO_REUSEADDR,
  SOCK,
  SOL_IP,
  SOL_SOCKET,
} from "../syscalls/constants.ts";
import { type Call, words } from "../syscalls/program.ts";
import type { Steps } from "../syscalls/steps.ts";
import { utf8 } from "../../base/bytes.ts";
import type { Lists } from "./lists.ts";
import { beginList, recordState } from "./state.ts";
import { LaunchError } from "./types.ts";

export interface RelaySpec {
  /** Absolute, its own. */
  readonly directory: string;
  /** Of every address of this network. */
  readonly port: number;
  /**
   * The unix socket of whoever goes on, as a path from `directory`. Each connection begins with whom it is for (struct
   * sockaddr_in); a byte in return says that it is there, an end without one that it cannot be.
   */
  readonly outlet: string;
  readonly marks: Readonly<Record<string, string>>;
}

export interface RelayStarter {
  /** Resolves when it listens. */
  startRelay(spec: RelaySpec): Promise<{ readonly pid: number; readonly ended: Promise<void> }>;
}

const waitingConnections = 1024;
const bytesOfAddress = 16;
/** Of one direction, when the other has ended. */
const restSeconds = 24 * 3600;
const [ignoreSignal, bytesOfSignalSet] = [1, 8];
const sendNoMore = 1; // SHUT_WR

export function relayList({ port, outlet }: Pick<RelaySpec, "port" | "outlet">): Call[] {
  const steps = beginList();
  steps.may("rt_sigaction", SIGCHLD, words(ignoreSignal, 0, 0, 0), 0, bytesOfSignalSet); // nobody waits for the others
  const label = `listen at port ${port}`;
  const socket = steps.must(label, "socket", AF.INET, SOCK.STREAM | SOCK.CLOEXEC, 0);
  const everywhere = Uint8Array.of(AF.INET, 0, port >> 8, port & 0xff, ...new Array(12).fill(0));
  steps.must(label, "setsockopt", socket, SOL_SOCKET, SO_REUSEADDR, Uint8Array.of(1, 0, 0, 0), 4);
  steps.must(label, "bind", socket, everywhere, bytesOfAddress);
  steps.must(label, "listen", socket, waitingConnections);
  recordState(steps, "pid", steps.may("getpid"));
  for (const fd of [0, 1, 2]) steps.may("close", fd);

  const client = steps.may("accept4", socket, 0, 0, SOCK.CLOEXEC);
  const process = steps.may("clone", SIGCHLD, 0, 0, 0, 0);
  steps.may("close", socket);
  relayConnection(steps, client, outlet);
  const done = steps.may("close", client);
  done.next.failed = done.next.zero = client;
  process.next.failed = process.next.more = done;
  // Out of descriptors, or of memory: others end meanwhile.
  const rest = steps.may("ppoll", 0, 0, words(0, 10_000_000), 0, 0);
  rest.next.failed = rest.next.zero = client;
  client.next.failed = rest;
  return steps.finish();
}

function relayConnection(steps: Steps, client: Call, outlet: string): void {
  const receiver = new Uint8Array(bytesOfAddress);
  const asked = steps.may(
    "getsockopt",
    client,
    SOL_IP,
    SO_ORIGINAL_DST,
    receiver,
    Uint8Array.of(bytesOfAddress, 0, 0, 0),
  );
  const outside = steps.may("socket", AF.UNIX, SOCK.STREAM | SOCK.CLOEXEC, 0);
  const address = Uint8Array.of(AF.UNIX, 0, ...utf8(`${outlet}\0`));
  const connected = steps.may("connect", outside, address, address.length);
  steps.may("write", outside, receiver, bytesOfAddress);
  const answer = steps.may("read", outside, new Uint8Array(8), 1);
  const back = steps.thread("copy what comes back", () => {
    steps.relay(outside, client);
    steps.may("shutdown", client, sendNoMore);
  });
  steps.relay(client, outside);
  steps.may("shutdown", outside, sendNoMore);
  steps.join(back, restSeconds);
  steps.may("exit_group", 0);
  // Whoever asked is told at once, as by a host that refuses: the connection is reset.
  const reset = steps.may("setsockopt", client, SOL_SOCKET, SO_LINGER, Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0), 8);
  steps.may("exit_group", 0);
  for (const call of [asked, outside, connected, answer]) call.next.failed = reset;
  answer.next.zero = reset;
}

export function createRelayStarter(lists: Lists): RelayStarter {
  return {
    async startRelay({ directory, marks, ...spec }) {
      const child = await lists.start(relayList(spec), directory, { env: marks });
      for (const stream of [child.stdout, child.stderr]) for await (const _ of stream); // they end when it listens
      let state = await lists.state(directory);
      if (state.pid === 0 || state.failure !== null) {
        await child.exited;
        state = await lists.state(directory);
        throw state.failure ?? new LaunchError(`listen at port ${spec.port}`, "EIO");
      }
      return { pid: state.pid, ended: child.exited.then(() => {}) };
    },
  };
}
