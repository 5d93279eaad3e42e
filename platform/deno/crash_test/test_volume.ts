import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import type { DiskCondition } from "../../faults/mod.ts";
import type { FileLoss } from "./mod.ts";

export type DiskKind = "strict" | "write-back";

/** A volume that is mounted in its server's own mount namespace, so that no mount outlives the server. */
export class Volume implements AsyncDisposable {
  readonly #directory = Deno.makeTempDirSync();
  readonly backing = `${this.#directory}/backing`;
  readonly #server: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: ReadableStreamDefaultReader<Uint8Array>;

  constructor(kind: DiskKind) {
    const paths = [this.backing, `${this.#directory}/mount`];
    for (const path of paths) Deno.mkdirSync(path);
    const program = new URL("./test_server.ts", import.meta.url).pathname;
    const args = [
      "--mount",
      Deno.execPath(),
      "run",
      "-A",
      "--no-check",
      program,
      ...paths,
      `${this.#directory}/log`,
      kind,
    ];
    this.#server = new Deno.Command("unshare", { args, stdin: "piped", stdout: "piped" }).spawn();
    this.#input = this.#server.stdin.getWriter();
    this.#output = this.#server.stdout.getReader();
  }

  static async mount(kind: DiskKind): Promise<Volume> {
    const volume = new Volume(kind);
    assert.equal((await volume.#output.read()).done, false);
    return volume;
  }

  get path(): string {
    return `/proc/${this.#server.pid}/root${this.#directory}/mount`;
  }

  async #request(line: string): Promise<string> {
    await this.#input.write(utf8(`${line}\n`));
    let response = "";
    while (!response.endsWith("\n")) {
      const { value } = await this.#output.read();
      assert.ok(value, "the server has ended");
      response += new TextDecoder().decode(value);
    }
    return response;
  }

  async set(condition: DiskCondition | null): Promise<void> {
    await this.#request(JSON.stringify(condition));
  }

  /** Advances the server's clock, which otherwise stands still. */
  async advance(ms: number): Promise<void> {
    await this.#request(`advance ${ms}`);
  }

  async losePower(seed = 1): Promise<FileLoss[]> {
    const losses = JSON.parse(await this.#request(`power ${seed}`));
    assert.equal((await this.#server.status).code, 0);
    return losses;
  }

  get descriptorCount(): number {
    return [...Deno.readDirSync(`/proc/${this.#server.pid}/fd`)].length;
  }

  async kill(): Promise<void> {
    this.#server.kill("SIGKILL");
    await this.#server.status;
  }

  spawn(script: string): Deno.ChildProcess {
    const args = ["-ec", `cd "$0"; ${script}`, this.path];
    return new Deno.Command("sh", { args, stdout: "piped", stderr: "piped", env: { LC_ALL: "C" } }).spawn();
  }

  async sh(script: string): Promise<string> {
    const { stdout, stderr } = await this.spawn(script).output();
    return new TextDecoder().decode(new Uint8Array([...stdout, ...stderr])).trim();
  }

  stored(name: string): string {
    return Deno.readTextFileSync(`${this.backing}/${name}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close().catch(() => {});
    await this.#server.status;
    await this.#output.cancel();
    await Deno.remove(this.#directory, { recursive: true });
  }
}
