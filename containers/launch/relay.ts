/**
 * A transparent TCP relay for a network namespace that has no default route. An nftables rule redirects outgoing
 * connections to it. It reads each one's original destination (SO_ORIGINAL_DST) and forwards it over a unix socket to a
 * process outside the namespace. Each connection is served by its own process of about 16 KB.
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
import { type Call, wordArray } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { utf8 } from "../../base/bytes.ts";
import type { SyscallListRunner } from "./lists.ts";
import { beginSyscallList, recordState } from "./state.ts";
import { LaunchError } from "./types.ts";

export interface RelaySpec {
  /** An absolute directory that only this relay uses. */
  readonly directory: string;
  /** The port on which the relay listens, on all addresses. */
  readonly port: number;
  /**
   * The unix socket of the outside process, relative to `directory`. Each connection starts with the original
   * destination as a struct sockaddr_in. The other end replies with one byte once it has connected, or closes the
   * socket if it cannot.
   */
  readonly outlet: string;
  readonly marks: Readonly<Record<string, string>>;
}

export interface RelayStarter {
  startRelay(spec: RelaySpec): Promise<RunningServer>;
}

export interface RunningServer {
  readonly pid: number;
  readonly ended: Promise<void>;
}

const listenBacklog = 1024;
const bytesOfAddress = 16;
/** How long the response direction may continue after the client has finished sending. */
const halfCloseSeconds = 24 * 3600;
const ignoreSignal = 1;
const bytesOfSignalSet = 8;
const shutdownWrite = 1; // SHUT_WR

function relayList({ port, outlet }: Pick<RelaySpec, "port" | "outlet">): Call[] {
  const steps = beginSyscallList();
  steps.may("rt_sigaction", SIGCHLD, wordArray(ignoreSignal, 0, 0, 0), 0, bytesOfSignalSet); // the kernel reaps children
  const label = `listen at port ${port}`;
  const socket = steps.must(label, "socket", AF.INET, SOCK.STREAM | SOCK.CLOEXEC, 0);
  const anyAddress = Uint8Array.of(AF.INET, 0, port >> 8, port & 0xff, ...new Array(12).fill(0));
  steps.must(label, "setsockopt", socket, SOL_SOCKET, SO_REUSEADDR, Uint8Array.of(1, 0, 0, 0), 4);
  steps.must(label, "bind", socket, anyAddress, bytesOfAddress);
  steps.must(label, "listen", socket, listenBacklog);
  recordState(steps, "pid", steps.may("getpid"));
  for (const fd of [0, 1, 2]) steps.may("close", fd);

  const client = steps.may("accept4", socket, 0, 0, SOCK.CLOEXEC);
  const process = steps.may("clone", SIGCHLD, 0, 0, 0, 0);
  steps.may("close", socket);
  relayConnection(steps, client, outlet);
  const closeClient = steps.may("close", client);
  closeClient.next.failed = closeClient.next.zero = client;
  process.next.failed = process.next.more = closeClient;
  // Accept fails when descriptors or memory run out. Pause, so that other connections can finish.
  const pause = steps.may("ppoll", 0, 0, wordArray(0, 10_000_000), 0, 0);
  pause.next.failed = pause.next.zero = client;
  client.next.failed = pause;
  return steps.finish();
}

function relayConnection(steps: SyscallListBuilder, client: Call, outlet: string): void {
  const destination = new Uint8Array(bytesOfAddress);
  const getOriginalDestination = steps.may(
    "getsockopt",
    client,
    SOL_IP,
    SO_ORIGINAL_DST,
    destination,
    Uint8Array.of(bytesOfAddress, 0, 0, 0),
  );
  const outletSocket = steps.may("socket", AF.UNIX, SOCK.STREAM | SOCK.CLOEXEC, 0);
  const address = Uint8Array.of(AF.UNIX, 0, ...utf8(`${outlet}\0`));
  const connected = steps.may("connect", outletSocket, address, address.length);
  steps.may("write", outletSocket, destination, bytesOfAddress);
  const answer = steps.may("read", outletSocket, new Uint8Array(8), 1);
  const reverseCopy = steps.thread("copy what comes back", () => {
    steps.relay(outletSocket, client);
    steps.may("shutdown", client, shutdownWrite);
  });
  steps.relay(client, outletSocket);
  steps.may("shutdown", outletSocket, shutdownWrite);
  steps.join(reverseCopy, halfCloseSeconds);
  steps.may("exit_group", 0);
  // On failure the client's connection is reset at once (SO_LINGER with a timeout of 0).
  const reset = steps.may("setsockopt", client, SOL_SOCKET, SO_LINGER, Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0), 8);
  steps.may("exit_group", 0);
  for (const call of [getOriginalDestination, outletSocket, connected, answer]) call.next.failed = reset;
  answer.next.zero = reset;
}

export function createRelayStarter(lists: SyscallListRunner): RelayStarter {
  return {
    startRelay: (spec) => startServer(lists, relayList(spec), spec),
  };
}

/** Starts a server's list and waits until it is ready, which it signals by recording its PID and closing stdout. */
export async function startServer(
  lists: SyscallListRunner,
  list: readonly Call[],
  { directory, marks }: Pick<RelaySpec, "directory" | "marks">,
): Promise<RunningServer> {
  const child = await lists.start(list, directory, { env: marks });
  for (const stream of [child.stdout, child.stderr]) for await (const _ of stream);
  const { pid, failure } = await lists.state(directory);
  if (pid !== 0 && failure === null) return { pid, ended: child.exited.then(() => {}) };
  await child.exited;
  throw (await lists.state(directory)).failure ?? new LaunchError(`write ${directory}/state`, "EIO");
}
