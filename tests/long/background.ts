import { until } from "../../platform/deno/test_wait.ts";
import { root } from "../e2e/harness.ts";

/** A program that runs beside a test, and is killed at its end. */
export class Background implements AsyncDisposable {
  said = "";
  readonly #process: Deno.ChildProcess;
  readonly #ended: Promise<unknown>;
  #hasEnded = false;

  constructor([program = "", ...args]: readonly string[], options: Pick<Deno.CommandOptions, "cwd" | "env"> = {}) {
    this.#process = new Deno.Command(program, { ...options, args, stdin: "null", stdout: "piped", stderr: "piped" })
      .spawn();
    const { stdout, stderr, status } = this.#process;
    const heard = [stdout, stderr].map(async (stream) => {
      for await (const text of stream.pipeThrough(new TextDecoderStream())) this.said = (this.said + text).slice(-1e6);
    });
    this.#ended = Promise.all([...heard, status.then(() => this.#hasEnded = true)]);
  }

  /** Polls until `condition` holds, and fails with the program's last words. A condition that throws does not hold yet. */
  async until(condition: () => Promise<boolean>, timeoutMs = 120_000): Promise<void> {
    let result: boolean | string = false;
    const description = () => `${condition}, which is ${result}\n${this.said.slice(-3_000)}`;
    await until(async () => {
      result = await condition().catch(String);
      if (result !== true && this.#hasEnded) throw new Error(`The program ended before ${description()}`);
      return result === true;
    }, { description, timeoutMs, intervalMs: 200 });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#hasEnded) this.#process.kill("SIGKILL");
    await this.#ended;
  }
}

export function ownModule(path: string, ...args: string[]): string[] {
  return [
    Deno.execPath(),
    "run",
    "--allow-all",
    "--quiet",
    "--no-check",
    `--config=${root}deno.json`,
    root + path,
    ...args,
  ];
}
