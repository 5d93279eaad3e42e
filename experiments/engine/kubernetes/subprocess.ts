/**
 * A process of our own that works inside the namespaces of Kubernetes's programs. It answers each line of JSON on its
 * input with one on its output, and ends when its input closes, so it cannot outlive its parent.
 */
import { utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { denoRunCommand, ownProgram } from "../../../cluster/directory/mod.ts";
import { type Command, failedError } from "../../../cluster/system/mod.ts";
import { Mutex } from "../../../platform/async/mod.ts";
import { linesOf } from "./lines.ts";

interface Reply {
  readonly error?: string;
}

/** Returns the command that runs a file of this folder. */
export function ownCommand(file: `${string}_main.ts`, ...args: string[]): Command {
  return denoRunCommand(ownProgram, [], ownProgram.file(`experiments/engine/kubernetes/${file}`), ...args);
}

export class Subprocess<Request> implements AsyncDisposable {
  readonly #purpose: string;
  readonly #process: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: AsyncIterator<string>;
  readonly #stderr: Promise<string>;
  readonly #mutex = new Mutex();

  /** @param purpose begins the message of an error, as in `Cannot mount etcd's disk` */
  constructor({ program, args }: Command, cwd: string, purpose: string) {
    const streams = { stdin: "piped", stdout: "piped", stderr: "piped" } as const;
    this.#purpose = purpose;
    this.#process = new Deno.Command(program, { args: [...args], cwd, detached: true, ...streams }).spawn();
    this.#input = this.#process.stdin.getWriter();
    this.#output = linesOf(this.#process.stdout);
    this.#stderr = new Response(this.#process.stderr).text();
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** Resolves when the request has been carried out. @throws CliError if it has failed, or the process has ended */
  request(request: Request): Promise<void> {
    return this.#mutex.run(async () => {
      // A process that has ended is noticed by the end of its output, which comes with the reason.
      await this.#input.write(utf8(`${JSON.stringify(request)}\n`)).catch(() => {});
      const line = await this.#output.next();
      const { error }: Reply = line.done ? { error: (await this.#stderr).trim() } : JSON.parse(line.value);
      if (error !== undefined) throw failedError(`${this.#purpose}: ${error || "its process has ended"}`);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close().catch(() => {});
    await Promise.all([this.#process.status, this.#stderr, this.#output.next()]);
  }
}

/** Is the main loop of such a process. Requests come only from the parent, which has their type. */
export async function serveRequests<Request>(handle: (request: Request) => void | Promise<void>): Promise<void> {
  for await (const line of linesOf(Deno.stdin.readable)) {
    let reply: Reply = {};
    try {
      await handle(JSON.parse(line));
    } catch (error) {
      reply = { error: errorMessage(error) };
    }
    console.log(JSON.stringify(reply));
  }
}
