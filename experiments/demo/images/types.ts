/** The interface of the console and the page to the modelled containers and their network (docs/demo-images.md). */
import type { Pod, PodTemplateSpec } from "../../../api/gen/types.ts";
import type { Process, ShellProgram } from "../shell/types.ts";

export interface ContainerLogLine {
  /** The time on the simulation's wall clock. */
  readonly atMs: number;
  /** The text ends with its line break, if the program wrote one. */
  readonly text: string;
}

/** One instance of a container, running or ended. */
export interface ContainerHandle {
  readonly isRunning: boolean;
  /** Resolves with the exit code. */
  readonly exited: Promise<number>;
  /** This signal aborts once the model runs no program in a container that nevertheless keeps running. */
  readonly abandoned: AbortSignal;
  /** Returns standard output and standard error so far. A container that is not modelled says so in its log. */
  log(): readonly ContainerLogLine[];
  /** Calls `onLine` for each further line, and resolves when the container has ended or `signal` aborts. */
  follow(onLine: (line: ContainerLogLine) => void, signal: AbortSignal): Promise<void>;
  /**
   * Runs a command in the container, and returns its exit code.
   * @throws Error with the runtime's message if the executable is missing
   * @throws UnmodelledRequest if the container is not modelled
   */
  exec(command: readonly string[], streams: ProgramStreams, options?: { readonly hasTty?: boolean }): Promise<number>;
  /** Starts an interactive shell, such as `sh` or `/bin/bash`. @throws Error as `exec` does */
  openShell(name: string): ContainerShell;
  /** Returns the first process, if that is a shell which waits for input. Closing it ends the container. */
  attach(): ContainerShell | undefined;
  /** @throws Error as `exec` does */
  tar(): Tar;
}

/** The part of tar with which `kubectl cp` copies one file. Both methods throw an Error that gives the reason. */
export interface Tar {
  read(path: string, tell: (line: string) => void): Uint8Array;
  /** The file keeps its own name if `path` is a directory. */
  extract(path: string, file: { readonly name: string; readonly bytes: Uint8Array; readonly mode: number }): void;
}

export interface ContainerShell {
  readonly prompt: string;
  readonly hasExited: boolean;
  run(line: string, streams: ProgramStreams): Promise<number>;
  close(): void;
}

export type ProgramStreams =
  & Pick<Process, "stdin" | "stdout" | "stderr" | "signal">
  & Partial<Pick<Process, "notModelled">>;

export interface HttpRequest {
  readonly method: string;
  /** The path includes the query. */
  readonly path: string;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface HttpResponse {
  readonly status: number;
  /** The text after the status, if the server has its own. */
  readonly reason?: string;
  /** The noun phrase for something that is not modelled, and that might have stopped a real request. */
  readonly caveat?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** Why a request has no response. With `notModelled`, the message is a sentence for the user. */
export interface NetworkFailure {
  readonly failure: "unknownHost" | "refused" | "timeout" | "unreachable" | "emptyReply" | "notModelled";
  readonly message: string;
  /** Whether a timeout came after the server had accepted the connection. */
  readonly isConnected?: boolean;
  /** The noun phrase for what is not modelled. */
  readonly what?: string;
}

export type HttpResult = HttpResponse | NetworkFailure;

export interface RequestOptions extends Partial<HttpRequest> {
  /** The pod that sends the request. The default is the terminal, which reaches all addresses but has no cluster DNS. */
  readonly from?: Readonly<Pod> | undefined;
  /** The default is 5 s. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface Model {
  /** The terminal's `curl`, `wget`, `nslookup` and `nc`. */
  readonly programs: Readonly<Record<string, ShellProgram>>;
  /** Finds an instance by the `containerID` of a container's status, or of its `lastState` for `logs --previous`. */
  container(containerID: string | undefined): ContainerHandle | undefined;
  /** Whether the apiserver would reach the node's kubelet, as `logs` and `exec` need. */
  isReachable(node: string): boolean;
  /** Sends an HTTP request in virtual time. @param host a name, or the IP of a pod, Service, node or load balancer */
  request(host: string, port: number, options?: RequestOptions): Promise<HttpResult>;
  /**
   * Serves a port of the terminal's localhost until disposal, as `kubectl proxy` and `port-forward` do.
   * @returns null if the port is in use
   */
  listen(port: number, handler: (request: HttpRequest) => Promise<HttpResult>): Disposable | null;
  /**
   * Returns a sentence with the words "not modelled" for each such part of a pod or a template. For a pod that has run,
   * they include what its containers met on the way. It changes nothing in the simulation.
   */
  notModelled(pod: Readonly<Pod | PodTemplateSpec>): string[];
}
