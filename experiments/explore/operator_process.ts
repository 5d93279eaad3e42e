import type { ChildProcess, Platform } from "../../platform/mod.ts";

/**
 * Runs the command, and beside it a subshell that kills the process group when standard input closes. So the operator
 * also ends when this process is killed.
 */
const supervised = 'exec 3<&0; (read _ <&3; kill -9 0) >/dev/null 2>&1 & exec "$@" </dev/null 3<&-';
const outputLengthMax = 4_000;

/** The operator of one run, which may be killed and started again. */
export class OperatorProcess {
  /** The tail of the operator's output. */
  output = "";
  /** The exit code or signal if the operator exited on its own. It is cleared by the next start. */
  exit: string | null = null;
  readonly #spawn: () => ChildProcess;
  #running: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | null = null;

  constructor(command: readonly string[], kubeconfig: string, { processes }: Pick<Platform, "processes">) {
    // Remove in-cluster variables. Clients prefer them to KUBECONFIG, so in CI the operator could reach a real cluster.
    const inherited = Object.entries(Deno.env.toObject()).filter(([name]) =>
      !/^KUBERNETES_(SERVICE|MASTER)/.test(name)
    );
    const env = { ...Object.fromEntries(inherited), KUBECONFIG: kubeconfig };
    const args = ["-c", supervised, "sh", ...command];
    this.#spawn = () => processes.spawn("/bin/sh", { args, env, cwd: Deno.cwd(), stdin: "piped" });
  }

  get isStarted(): boolean {
    return this.#running !== null;
  }

  start(): void {
    this.exit = null;
    const child = this.#spawn();
    const reading = new AbortController();
    const printed = Promise.all([child.stdout, child.stderr].map((stream) => this.#collect(stream, reading.signal)));
    const ended = child.exited.then(async ({ code, signal }) => {
      child.kill("SIGKILL");
      await child.stdin?.close().catch(() => {});
      // A daemon that left the process group would hold the pipes open for ever.
      const timer = setTimeout(() => reading.abort(), 1_000);
      await printed;
      clearTimeout(timer);
      if (this.#running?.child === child) this.exit = signal === null ? `exit code ${code}` : `signal ${signal}`;
    });
    this.#running = { child, ended };
  }

  /** Sends SIGKILL at once, and resolves when the process is gone. */
  async kill(): Promise<void> {
    const running = this.#running;
    this.#running = null;
    running?.child.kill("SIGKILL");
    await running?.ended;
  }

  #collect(stream: ReadableStream<Uint8Array>, signal: AbortSignal): Promise<void> {
    const decoder = new TextDecoder();
    const write = (bytes: Uint8Array) => {
      const all = this.output + decoder.decode(bytes, { stream: true });
      // The rest of a line that was cut goes too, because part of a Secret's value could not be masked.
      this.output = all.length > outputLengthMax ? all.slice(-outputLengthMax).replace(/^.*\n(?=.)/, "") : all;
    };
    return stream.pipeTo(new WritableStream({ write }), { signal }).catch(() => {});
  }
}
