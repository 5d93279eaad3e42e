import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { asStrings, isRecord, text as textOf } from "../../base/json.ts";
import type { Archives } from "../../platform/archives.ts";
import { type ChildProcess, type Disk, DiskError, type Processes } from "../../platform/mod.ts";
import { isDigest } from "./digest.ts";
import { ImageError } from "./types.ts";
import { type UnpackedLayer, unpackLayer } from "./unpack.ts";

/**
 * The subprocess that unpacks layers. Unpacking takes seconds of synchronous work, so a separate process keeps the
 * event loop free and releases the memory afterwards. The protocol is one JSON line per request and per response.
 */
export interface UnpackerProgram {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export interface UnpackRequest {
  /** The absolute path of the layer's blob. `directory` is absolute too, and must be empty. */
  readonly blob: string;
  readonly directory: string;
}

/** The processes that unpack one image. They start on demand, as a start takes as long as unpacking a small layer. */
export class UnpackerPool {
  readonly #processes: Processes;
  readonly #program: UnpackerProgram;
  readonly #idle: Unpacker[] = [];
  #closed = false;

  constructor(processes: Processes, program: UnpackerProgram) {
    this.#processes = processes;
    this.#program = program;
  }

  /** Unpacks a layer. Concurrent calls each get a process, so the caller must limit them. @throws {ImageError} */
  async unpack(request: UnpackRequest, signal?: AbortSignal): Promise<UnpackedLayer> {
    signal?.throwIfAborted();
    const unpacker = this.#idle.pop() ?? new Unpacker(this.#processes, this.#program);
    const kill = () => unpacker.kill();
    signal?.addEventListener("abort", kill, { once: true });
    try {
      const layer = await unpacker.ask(request);
      if (this.#closed) await unpacker.end();
      else this.#idle.push(unpacker);
      return layer;
    } catch (error) {
      unpacker.kill();
      await unpacker.end();
      signal?.throwIfAborted();
      throw error;
    } finally {
      signal?.removeEventListener("abort", kill);
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all(this.#idle.splice(0).map((unpacker) => unpacker.end()));
  }
}

class Unpacker {
  readonly #child: ChildProcess;
  readonly #requests: WritableStreamDefaultWriter<Uint8Array> | null;
  readonly #responses: AsyncGenerator<string>;
  readonly #stderr: Promise<string>;

  constructor(processes: Processes, { program, args, env }: UnpackerProgram) {
    this.#child = processes.spawn(program, { args, env, cwd: "/", stdin: "piped" });
    this.#requests = this.#child.stdin?.getWriter() ?? null;
    this.#responses = linesOf(this.#child.stdout);
    this.#stderr = Array.fromAsync(linesOf(this.#child.stderr)).then((lines) => lines.join(" "));
  }

  async ask(request: UnpackRequest): Promise<UnpackedLayer> {
    // If the process has exited, that is reported below.
    await this.#requests?.write(utf8(`${JSON.stringify(request)}\n`)).catch(() => {});
    const { value, done } = await this.#responses.next();
    if (!done) return parseResponse(value);
    const { code } = await this.#child.exited;
    throw new ImageError("failed", `the layer unpacker exited with ${code}: ${await this.#stderr}`);
  }

  kill(): void {
    this.#child.kill("SIGKILL");
  }

  async end(): Promise<void> {
    await this.#requests?.close().catch(() => {});
    for await (const _ of this.#responses);
    await Promise.all([this.#stderr, this.#child.exited]);
  }
}

async function* linesOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<string> {
  let text = "";
  for await (const bytes of stream) {
    const lines = (text + fromUtf8(bytes)).split("\n");
    text = lines.pop() ?? "";
    yield* lines;
  }
  if (text !== "") yield text;
}

function parseResponse(line: string): UnpackedLayer {
  const answer: unknown = JSON.parse(line);
  if (!isRecord(answer)) throw new ImageError("failed", `unexpected output from the layer unpacker: ${line}`);
  if (isDigest(answer.diffId)) {
    return { diffId: answer.diffId, sizeBytes: Number(answer.sizeBytes), implied: asStrings(answer.implied) };
  }
  const kind = answer.kind === "noSpace" || answer.kind === "invalid" ? answer.kind : "failed";
  throw new ImageError(kind, textOf(answer.message));
}

export async function unpackerMain(
  parts: { readonly disk: Disk; readonly archives: Archives },
  stdin: ReadableStream<Uint8Array>,
  write: (bytes: Uint8Array) => void,
): Promise<void> {
  for await (const line of linesOf(stdin)) {
    const answer = await unpackLayer(parts, JSON.parse(line) as UnpackRequest).catch((error: unknown) => ({
      kind: error instanceof DiskError ? error.kind : "invalid",
      message: errorMessage(error),
    }));
    write(utf8(`${JSON.stringify(answer)}\n`));
  }
}
