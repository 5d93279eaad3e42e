/** Mounts the crash-test file system, and passes requests and responses between it and the kernel. */
import { prng } from "../../../base/prng.ts";
import type { DiskFaults } from "../../faults/mod.ts";
import type { Platform } from "../../mod.ts";
import { CrashTestFileSystem, type FileLoss } from "./file_system.ts";
import { FuseRequest, FuseResponse, opcodes } from "./protocol.ts";
import { AT, cString, errnos, fileTypes, O, SystemCallError, SystemCalls } from "./system_calls.ts";

/** The thread blocks this long for the next request, because waking through the event loop costs more than most do. */
const lingerMs = 1;
/** Timers, signals and finished syncs get their turn after this long. */
const turnMs = 5;
/** The period in which a thread that waits for a slow disk is checked for SIGKILL. */
const killCheckMs = 100;
/** The default of Linux's `vm.dirty_expire_centisecs`. */
const dirtyExpiryMs = 30_000;
const writeBackPeriodMs = 1_000;
const noSetuidNoDevices = 2n | 4n;

export interface CrashTestMountConfig {
  readonly backingDirectory: string;
  readonly mountPoint: string;
  /** The path at which the undo log's file is created. It is unlinked at once. */
  readonly scratchFile: string;
  /** A strict disk writes nothing back, and a loss of power takes back every write that was not synced. */
  readonly isStrict: boolean;
}

export interface CrashTestMount {
  /** Resolves when the last mount of the file system is gone. */
  readonly unmounted: Promise<void>;
  /** Makes unsynced files durable, unless the disk is strict or stalled. The mount itself does so for the expired ones. */
  writeBack(files: "all" | "expired"): void;
  /** Stops serving, and takes back the writes that are not durable: all of them for half of the seeds, or else some. */
  losePower(seed: number): FileLoss[];
}

type Deps = Pick<Platform, "timers" | "log"> & {
  readonly faults: DiskFaults;
  readonly clock: Pick<Platform["clock"], "monotonic">;
};

/** The process must have no umask, must not use the mount itself, and must exit afterwards. @throws if it cannot mount */
export function mountCrashTestVolume(config: CrashTestMountConfig, deps: Deps): CrashTestMount {
  const calls = new SystemCalls();
  const isFull = () => deps.faults.condition?.full === true;
  const fileSystem = new CrashTestFileSystem({ ...config, isFull, nowMs: () => deps.clock.monotonic() }, calls);
  const device = explained(
    "/dev/fuse cannot be opened",
    () => calls.open(AT.FDCWD, cString("/dev/fuse"), O.RDWR | O.NONBLOCK),
  );
  const options = `fd=${device},rootmode=${fileTypes.directory.toString(8)},user_id=${Deno.uid()},` +
    `group_id=${Deno.gid()},default_permissions,allow_other`;
  explained("the kernel refuses a FUSE mount", () =>
    calls.check(calls.libc.mount(
      cString("crash-test"),
      cString(config.mountPoint),
      cString("fuse.crash-test"),
      noSetuidNoDevices,
      cString(options),
    )));
  const session = new Session(device, fileSystem, calls, deps);
  function writeBack(files: "all" | "expired"): void {
    if (!config.isStrict && !deps.faults.condition?.stalled) fileSystem.writeBack(files === "all" ? 0 : dirtyExpiryMs);
  }
  function writeBackPeriodically(): void {
    writeBack("expired");
    deps.timers.schedule(writeBackPeriodMs, writeBackPeriodically);
  }
  writeBackPeriodically();
  return {
    unmounted: session.serve(),
    writeBack,
    losePower(seed) {
      session.stop();
      return fileSystem.dropUnsyncedWrites(config.isStrict || prng(seed).int(2) === 0 ? null : seed);
    },
  };
}

function explained<T>(problem: string, call: () => T): T {
  try {
    return call();
  } catch (cause) {
    throw cause instanceof SystemCallError ? new Error(`${problem} (${cause.message})`, { cause }) : cause;
  }
}

class Session {
  readonly #device: number;
  readonly #fileSystem: CrashTestFileSystem;
  readonly #calls: SystemCalls;
  readonly #deps: Deps;
  readonly #request = new FuseRequest();
  readonly #response = new FuseResponse();
  #syncsUnderWay = 0;
  #hasPower = true;

  constructor(device: number, fileSystem: CrashTestFileSystem, calls: SystemCalls, deps: Deps) {
    this.#device = device;
    this.#fileSystem = fileSystem;
    this.#calls = calls;
    this.#deps = deps;
  }

  async serve(): Promise<void> {
    const pollIn = 1;
    const readable = Int32Array.of(this.#device, pollIn);
    do await this.#calls.libc.pollInBackground(readable, 1n, -1); while (this.#hasPower && this.#serveTurn(readable));
  }

  stop(): void {
    this.#hasPower = false;
  }

  /** @returns whether the file system is still mounted */
  #serveTurn(readable: Int32Array<ArrayBuffer>): boolean {
    const { libc } = this.#calls;
    const { buffer } = this.#request;
    for (const endsAt = performance.now() + turnMs; performance.now() < endsAt;) {
      if (libc.read(this.#device, buffer, BigInt(buffer.length)) >= 0) {
        this.#dispatch();
        continue;
      }
      const { errno } = this.#calls;
      if (errno === errnos.ENODEV) return false;
      // ENOENT means that the request was withdrawn.
      if (errno !== errnos.EAGAIN && errno !== errnos.EINTR && errno !== errnos.ENOENT) {
        throw new SystemCallError(errno);
      }
      if (this.#syncsUnderWay > 0 || libc.poll(readable, 1n, lingerMs) <= 0) break;
    }
    return true;
  }

  #dispatch(): void {
    const { opcode, unique } = this.#request;
    if (opcode === opcodes.sync || opcode === opcodes.syncDirectory) return void this.#sync();
    try {
      const bodyBytes = this.#fileSystem.handle(this.#request, this.#response);
      if (bodyBytes !== null) this.#respond(unique, 0, bodyBytes);
    } catch (error) {
      this.#respond(unique, this.#errnoOf(error), 0);
    }
  }

  async #sync(): Promise<void> {
    const { unique, inodeId, threadId } = this.#request;
    const isDataOnly = (this.#request.u32(8) & 1) !== 0;
    this.#syncsUnderWay++;
    try {
      if (this.#deps.faults.syncs.condition !== null) await this.#waitForDisk(threadId);
      if (!this.#hasPower) return;
      await this.#fileSystem.sync(inodeId, { isDataOnly });
      this.#respond(unique, 0, 0);
    } catch (error) {
      this.#respond(unique, this.#errnoOf(error), 0);
    } finally {
      this.#syncsUnderWay--;
    }
  }

  /**
   * A killed thread cannot end before its request has a response. The kernel's own interrupt does not tell SIGKILL from
   * other signals, for which fsync must not fail.
   */
  async #waitForDisk(threadId: number): Promise<void> {
    const { timers, faults } = this.#deps;
    const killed = new AbortController();
    function check(): void {
      if (isBeingKilled(threadId)) killed.abort(new SystemCallError(errnos.EINTR));
      else timer = timers.schedule(killCheckMs, check);
    }
    let timer = timers.schedule(killCheckMs, check);
    await faults.syncs.pass(killed.signal).finally(() => timer.cancel());
  }

  #respond(unique: bigint, errno: number, bodyBytes: number): void {
    const length = this.#response.finish(unique, errno, bodyBytes);
    // The write fails only if the request was withdrawn or the mount is gone, which the next read reports.
    this.#calls.libc.write(this.#device, this.#response.buffer, BigInt(length));
  }

  #errnoOf(error: unknown): number {
    if (error instanceof SystemCallError) return error.errno;
    this.#deps.log.error("cannot handle a request", { error: String(error) });
    return errnos.EIO;
  }
}

function isBeingKilled(threadId: number): boolean {
  const sigkill = 1n << 8n;
  try {
    const pending = Deno.readTextFileSync(`/proc/${threadId}/status`).matchAll(/^S(?:ig|hd)Pnd:\s+(\w+)$/gm);
    return pending.some(([, mask]) => (BigInt(`0x${mask}`) & sigkill) !== 0n);
  } catch {
    return false;
  }
}
