/** Writes system-call lists to disk and runs them with the boot program. */
import { writeFile } from "../../platform/files.ts";
import { errorName } from "../syscalls/errors.ts";
import { bootProgram, maxSyscallListBytes, syscallListAddress } from "../syscalls/executable.ts";
import type { CpuArchitecture } from "../syscalls/numbers.ts";
import { type Call, encodeSyscallList } from "../syscalls/program.ts";
import { failedStepExitCode } from "../syscalls/steps.ts";
import { type ChildProcess, DiskError, type Platform, ProcessError } from "../../platform/mod.ts";
import { equalBytes } from "../../base/bytes.ts";
import { type LaunchState, readState } from "./state.ts";
import { LaunchError } from "./types.ts";

/** The file name of the boot program, and so the name of its processes. */
export const bootProgramName = "boot";

export type SyscallRunnerPlatform = Pick<Platform, "disk" | "processes" | "timers">;

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: "piped" | "null";
}

/** Exec can briefly fail with ETXTBSY, while another thread's new child still has the program open for writing. */
const busyFileRetries = 20;
const busyFileDelayMs = 5;

export class SyscallListRunner {
  readonly #platform: SyscallRunnerPlatform;
  readonly #directory: string;
  readonly #processor: CpuArchitecture;
  #program: Promise<string> | null = null;
  #runCount = 0;

  /** @param directory holds the boot program and the working directories of one-off lists */
  constructor(platform: SyscallRunnerPlatform, directory: string, processor: CpuArchitecture) {
    this.#platform = platform;
    this.#directory = directory;
    this.#processor = processor;
  }

  async start(list: readonly Call[], directory: string, options: RunOptions = {}): Promise<ChildProcess> {
    const { disk } = this.#platform;
    const program = await this.#ensureProgram();
    await disk.mkdir(directory);
    const bytes = encodeSyscallList(list, syscallListAddress, this.#processor);
    if (bytes.length > maxSyscallListBytes) throw new LaunchError("encode the arguments and environment", errorName(7));
    const path = `${directory}/list`;
    // A running process may still have the old file mapped, so it is unlinked and not overwritten.
    await disk.remove(path);
    await writeFile(disk, path, bytes, { create: true });
    return await this.#spawn(program, directory, options);
  }

  /** Runs a list to completion in a temporary directory. @throws {LaunchError} if a step fails */
  async run(list: readonly Call[]): Promise<void> {
    try {
      await this.#runIn(list, this.newDirectory());
    } catch (error) {
      if (!(error instanceof DiskError && error.kind === "noSpace")) throw error;
      await this.#runWithoutDisk(list, error);
    }
  }

  /** Runs a list from /dev/shm, because containers must still be killed and cleaned up when the disk is full. */
  async #runWithoutDisk(list: readonly Call[], diskError: DiskError): Promise<void> {
    const directory = `/dev/shm/sauropod-${crypto.randomUUID()}`;
    // A boot program that is already on the disk is preferred, since /dev/shm may be mounted noexec.
    if (await this.#ensureProgram().then(() => true, () => false)) return await this.#runIn(list, directory);
    const runner = new SyscallListRunner(this.#platform, directory, this.#processor);
    try {
      await runner.#runIn(list, runner.newDirectory());
    } catch (error) {
      throw error instanceof ProcessError ? diskError : error;
    } finally {
      await this.#platform.disk.remove(directory, { recursive: true });
    }
  }

  async #runIn(list: readonly Call[], directory: string): Promise<void> {
    try {
      const child = await this.start(list, directory);
      const [{ code }] = await Promise.all([child.exited, child.stdout.cancel(), child.stderr.cancel()]);
      const { failure } = await this.state(directory);
      if (failure !== null) throw failure;
      if (code === failedStepExitCode) throw new DiskError("noSpace", `Cannot write ${directory}/state`);
    } finally {
      await this.#remove(directory);
    }
  }

  newDirectory(): string {
    return `${this.#directory}/runs/${++this.#runCount}`;
  }

  /** Returns the final state of a one-off list and removes its directory. */
  async finish(directory: string): Promise<LaunchState> {
    const state = await this.state(directory);
    await this.#remove(directory);
    return state;
  }

  /** Removes files one by one, because a recursive removal reads the mount table, which grows with every pod. */
  async #remove(directory: string): Promise<void> {
    const { disk } = this.#platform;
    await Promise.all(["list", "state"].map((name) => disk.remove(`${directory}/${name}`)));
    await disk.remove(directory);
  }

  async state(directory: string): Promise<LaunchState> {
    try {
      return readState(await this.#platform.disk.readFile(`${directory}/state`));
    } catch (error) {
      if (error instanceof DiskError && error.kind === "notFound") return readState(new Uint8Array(0));
      throw error;
    }
  }

  #ensureProgram(): Promise<string> {
    this.#program ??= this.#writeProgram().catch((error) => {
      this.#program = null;
      throw error;
    });
    return this.#program;
  }

  /** An identical boot program is kept. Another is replaced atomically, so running processes keep the old one. */
  async #writeProgram(): Promise<string> {
    const { disk } = this.#platform;
    const path = `${this.#directory}/${bootProgramName}`;
    await disk.mkdir(this.#directory);
    await disk.remove(`${this.#directory}/runs`, { recursive: true });
    const program = bootProgram(this.#processor);
    const present = await disk.stat(path) === null ? null : await disk.readFile(path);
    if (present === null || !equalBytes(present, program)) {
      await disk.writeFileAtomic(path, program, { isProgram: true });
    }
    return path;
  }

  async #spawn(program: string, cwd: string, { env = {}, stdin = "null" }: RunOptions): Promise<ChildProcess> {
    for (let retries = 0;; retries++) {
      try {
        return this.#platform.processes.spawn(program, { args: [], env, cwd, stdin, ownGroup: false });
      } catch (error) {
        const isBusy = error instanceof ProcessError && /text file busy/i.test(error.message);
        if (isBusy && retries < busyFileRetries) await this.#platform.timers.sleep(busyFileDelayMs);
        else throw withNoexecHint(error, program);
      }
    }
  }
}

function withNoexecHint(error: unknown, program: string): unknown {
  if (!(error instanceof ProcessError) || error.kind !== "permission") return error;
  const message = `Cannot run ${program}: its file system may be mounted noexec, or a security module forbids it. ` +
    "Keep the cluster's files elsewhere";
  return new ProcessError("permission", message, { cause: error });
}
