/** Runs the delay relay's process for as long as some packets are to be delayed, and reports when it failed to. */
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { Mutex, raceTimeout } from "../../platform/async/mod.ts";
import type { ChildProcess, Platform } from "../../platform/mod.ts";
import { delayRelayTimeoutMs } from "./limits.ts";
import type { QueueDelay } from "./delay_line.ts";
import type { RelayResponse } from "./relay_main.ts";

/** The command that calls `runDelayRelay`. */
export interface RelayProgram {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

interface RunningRelay {
  readonly child: ChildProcess;
  readonly input: WritableStreamDefaultWriter<Uint8Array>;
  readonly output: ReadableStreamDefaultReader<Uint8Array>;
  readonly errorText: Promise<string>;
}

type RelayDeps = Pick<Platform, "processes" | "timers" | "log">;

/** The process ends when its input closes, and so cannot outlive the process that owns this object. */
export class DelayRelay {
  readonly #program: RelayProgram;
  readonly #deps: RelayDeps;
  readonly #mutex = new Mutex();
  #running: RunningRelay | null = null;
  #delays: readonly QueueDelay[] = [];
  #lapse: string | undefined;

  constructor(program: RelayProgram, deps: RelayDeps) {
    this.#program = program;
    this.#deps = deps;
  }

  /** Says how the relay has failed to delay packets since it was last stopped, if it has. */
  get lapse(): string | undefined {
    return this.#lapse;
  }

  /**
   * Resolves once these queues are served. It starts the process if necessary, and replaces one that hangs.
   * @throws Error if the kernel has no such queues
   */
  serve(delays: readonly QueueDelay[]): Promise<void> {
    return this.#mutex.run(async () => {
      await this.#serve(delays);
      this.#delays = delays;
    });
  }

  /** Lets the packets that are held continue, and waits for the process to end. */
  stop(): Promise<void> {
    return this.#mutex.run(async () => {
      this.#delays = [];
      this.#lapse = undefined;
      const running = this.#running;
      if (running === null) return;
      await running.input.close().catch(() => {});
      await raceTimeout(this.#deps.timers, delayRelayTimeoutMs, running.child.exited, () => null);
      await this.#kill(running);
    });
  }

  async #serve(delays: readonly QueueDelay[]): Promise<void> {
    const wasRunning = this.#running !== null;
    const running = this.#running ??= this.#start();
    const response = await raceTimeout(this.#deps.timers, delayRelayTimeoutMs, request(running, delays), () => null);
    if (response !== null && response.error === undefined) {
      if (response.overflowCount === 0) return;
      return this.#noteLapse("the pods sent more packets than the relay can hold, so some were lost or came early");
    }
    const errorText = await this.#kill(running);
    if (!wasRunning) throw new Error(response?.error ?? `The delay relay did not start: ${errorText || "no response"}`);
    this.#noteLapse("the relay of the pods' packets failed and was replaced, so some were lost or not delayed");
    await this.#serve(delays);
  }

  #start(): RunningRelay {
    const { program, args, env } = this.#program;
    const child = this.#deps.processes.spawn(program, { args, env, cwd: "/", stdin: "piped", ownGroup: false });
    if (child.stdin === null) throw new Error("The delay relay has no standard input");
    const errorText = new Response(child.stderr).text();
    const running = { child, input: child.stdin.getWriter(), output: child.stdout.getReader(), errorText };
    // The request to a process that has ended fails, and so replaces it.
    void child.exited.then(() =>
      this.#mutex.run(() => this.#running === running ? this.#serve(this.#delays) : undefined)
    ).catch((error) => this.#noteLapse(`the pods' packets were not delayed for a time: ${errorMessage(error)}`));
    return running;
  }

  /** @returns the process's standard error */
  async #kill({ child, input, output, errorText }: RunningRelay): Promise<string> {
    this.#running = null;
    const hasExited = await Promise.race([child.exited.then(() => true), this.#deps.timers.sleep(0)]);
    if (hasExited !== true) child.kill("SIGKILL");
    await child.exited;
    await Promise.allSettled([input.abort(), output.cancel()]);
    return (await errorText).trim();
  }

  #noteLapse(lapse: string): void {
    if (lapse !== this.#lapse) this.#deps.log.error("a delay of packets has lapsed", { lapse });
    this.#lapse = lapse;
  }
}

/** Returns null if the process has ended. */
async function request({ input, output }: RunningRelay, delays: readonly QueueDelay[]): Promise<RelayResponse | null> {
  try {
    await input.write(utf8(`${JSON.stringify(delays)}\n`));
    // A response is shorter than PIPE_BUF, and so arrives whole.
    const { value } = await output.read();
    return value === undefined ? null : JSON.parse(fromUtf8(value));
  } catch {
    return null;
  }
}
