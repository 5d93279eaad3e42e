import { fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { ChildProcess, Disk, Platform } from "../../../platform/mod.ts";
import { ProcessError } from "../../../platform/mod.ts";
import { isAlive, readProcessId } from "../../../platform/process_id.ts";
import { normalizeContainerPath, readIfPresent } from "../../files.ts";
import type { ContainerHandle, ContainerInstance, ContainerProcess, Driver } from "../local/driver.ts";
import { findPidsByEnv, killUntilGone, signalProcesses } from "../local/proc.ts";
import { LocalRuntime, type LocalRuntimeConfig } from "../local/runtime.ts";
import {
  type ContainerConfig,
  type ExecOptions,
  type ExecSession,
  type ImageInfo,
  RuntimeError,
  type Sandbox,
} from "../types.ts";
import { builtInImage, type ImageHost, type Program, unknownImageText } from "./images.ts";
import { findProgram, type LaunchSpec, planLaunch, prepareRoot, wrapInTerminal, wrapperScriptArgs } from "./launch.ts";
import { ProcessUsage } from "../local/process_usage.ts";

export interface ProcessRuntimeConfig extends LocalRuntimeConfig {
  /** Absolute path of the Deno executable that runs the built-in images. */
  readonly denoPath: string;
  /** The value of SAUROPOD_CONTAINER_OF in every container, which lets cleanup find all processes of this cluster. */
  readonly owner: string;
  /** Why this host cannot run containers, and how to fix that. Absent if this runtime was chosen explicitly. */
  readonly containerObstacle?: string | undefined;
  /** Additional built-in images, beyond the standard ones. */
  readonly programs?: readonly Program[];
}

export type ProcessRuntimeDeps = Pick<Platform, "clock" | "timers" | "random" | "disk" | "processes" | "log">;

/**
 * Creates a runtime that runs containers as plain child processes, without isolation. Each is a process group with its
 * own directory and an address in 127.0.0.0/8.
 *
 * A container's directory holds `root/`, exposed as $SAUROPOD_ROOT, and `exit`, where its wrapper shell records the
 * exit code.
 */
export function createProcessRuntime(config: ProcessRuntimeConfig, deps: ProcessRuntimeDeps): LocalRuntime {
  return new LocalRuntime(config, new ProcessDriver(config, deps), deps);
}

class ProcessDriver implements Driver {
  readonly name = "process";
  readonly version = "1.0.0";
  readonly isolates = false;
  readonly #owner: string;
  readonly #containerObstacle: string | undefined;
  readonly #deps: ProcessRuntimeDeps;
  readonly #imageHost: ImageHost;
  /** The sandboxes in which a container was started. Only these are scanned for leftover processes. */
  readonly #usedSandboxes = new Set<string>();
  /** The process groups of the running containers, by sandbox. */
  readonly #groups = new Map<string, Set<number>>();
  readonly #usage: ProcessUsage;

  constructor(config: ProcessRuntimeConfig, deps: ProcessRuntimeDeps) {
    this.#owner = config.owner;
    this.#containerObstacle = config.containerObstacle;
    this.#deps = deps;
    const { denoPath, dataDirectory, programs = [] } = config;
    this.#imageHost = { denoPath, cacheDirectory: `${dataDirectory}/deno`, programs };
    this.#usage = new ProcessUsage(deps.disk);
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {}

  async runSandbox(): Promise<null> {
    return null;
  }

  /** Kills a sandbox's processes by their environment marker, which also finds those that left their group. */
  async endSandbox(sandbox: Readonly<Sandbox>): Promise<void> {
    this.#groups.delete(sandbox.id);
    if (!this.#usedSandboxes.delete(sandbox.id)) return;
    // A killed process takes a moment to exit, and its address must not go to another pod before that.
    await this.#killMarked("SAUROPOD_SANDBOX_ID", sandbox.id);
  }

  /** Kills the processes that have this variable in their environment, and waits for them to exit. */
  async #killMarked(variable: string, id: string): Promise<void> {
    const { log, disk, processes } = this.#deps;
    const pids = await killUntilGone(
      this.#deps,
      () => findPidsByEnv(disk, variable, id),
      (pids) => signalProcesses(processes, pids, "KILL"),
    );
    if (pids.length > 0) log.warn("timed out waiting for a pod's processes to exit", { id, pids });
  }

  sandboxStats({ id }: Readonly<Sandbox>) {
    return this.#usage.of([...this.#groups.get(id) ?? []]);
  }

  async imageIdOf({ image }: Pick<ContainerConfig, "image">): Promise<string> {
    const found = builtInImage(image, this.#imageHost);
    if (found === null) throw new RuntimeError("imagePull", unknownImageText(image, this.#containerObstacle));
    return found.id;
  }

  async startContainer(instance: ContainerInstance): Promise<ContainerHandle> {
    const { disk, processes } = this.#deps;
    const launch = await this.#prepare(instance);
    let child: ChildProcess;
    try {
      child = processes.spawn("/bin/sh", {
        args: wrapperScriptArgs(instance.directory, launch),
        env: launch.env,
        cwd: launch.cwd,
        stdin: instance.config.stdin ? "piped" : "null",
      });
    } catch (error) {
      const message = errorMessage(error);
      throw new RuntimeError(error instanceof ProcessError ? "start" : "failed", message, { cause: error });
    }
    this.#usedSandboxes.add(instance.sandbox.id);
    void child.stderr.cancel();
    await waitForStartMarker(child.stdout);
    return this.#handle(instance, await readProcessId(disk, child.pid), child, launch);
  }

  async adopt(instance: ContainerInstance, process: ContainerProcess): Promise<ContainerHandle> {
    this.#usedSandboxes.add(instance.sandbox.id);
    return this.#handle(instance, process, null, await this.#plan(instance));
  }

  async sweepUnstarted({ id }: ContainerInstance): Promise<void> {
    await this.#killMarked("SAUROPOD_CONTAINER_ID", id);
  }

  writableDirectory({ directory }: ContainerInstance): string {
    return `${directory}/root`;
  }

  terminationFile({ directory, config }: ContainerInstance): string | null {
    const inner = normalizeContainerPath(config.terminationMessagePath);
    return inner === null || inner === "" ? null : `${directory}/root${inner}`;
  }

  async removeContainer(): Promise<void> {}

  async pullImage(image: string): Promise<ImageInfo> {
    return { id: await this.imageIdOf({ image }), sizeBytes: 0 };
  }

  async imageStatus(image: string): Promise<ImageInfo | null> {
    const found = builtInImage(image, this.#imageHost);
    return found === null ? null : { id: found.id, sizeBytes: 0 };
  }

  async listImages(): Promise<ImageInfo[]> {
    return [];
  }

  /** Does nothing, because built-in images cannot be removed. */
  async removeImage(): Promise<void> {}

  async #prepare(instance: ContainerInstance): Promise<LaunchSpec> {
    await prepareRoot(`${instance.directory}/root`, instance.config, this.#deps);
    return await this.#plan(instance);
  }

  #plan({ id, directory, config, sandbox }: ContainerInstance): Promise<LaunchSpec> {
    const image = builtInImage(config.image, this.#imageHost);
    if (image === null) throw new RuntimeError("imagePull", unknownImageText(config.image, this.#containerObstacle));
    const markerEnv = {
      SAUROPOD_CONTAINER_OF: this.#owner,
      SAUROPOD_CONTAINER_ID: id,
      SAUROPOD_SANDBOX_ID: sandbox.id,
    };
    return planLaunch(image, config, `${directory}/root`, markerEnv, this.#deps.disk);
  }

  /** Creates the handle of a running container. @param child null if an earlier kubelet started it */
  #handle(
    instance: ContainerInstance,
    process: ContainerProcess,
    child: ChildProcess | null,
    launch: LaunchSpec,
  ): ContainerHandle {
    const { disk, processes } = this.#deps;
    async function send(name: "SIGTERM" | "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void> {
      if (child !== null) return child.kill(name);
      if (await isAlive(disk, process)) await signalProcesses(processes, [-process.pid], name.slice(3));
    }
    const groups = this.#groups.getOrInsert(instance.sandbox.id, new Set()).add(process.pid);
    return {
      process,
      stats: () => this.#usage.of([process.pid]),
      ended: child === null ? null : child.exited.then((status) => status.code),
      signal: send,
      askToEnd: () => send("SIGTERM"),
      exec: (options) => this.#exec(launch, options),
      attachStdin: () => child?.stdin ?? null,
      async end() {
        const exitCode = await readExitCode(disk, instance.directory);
        return exitCode === null ? null : { exitCode };
      },
      sweep: async () => {
        groups.delete(process.pid);
        child?.kill("SIGKILL");
        // An adopted container's group ID may have been reused. Its program still runs if only the wrapper was killed.
        if (child === null) await this.#killMarked("SAUROPOD_CONTAINER_ID", instance.id);
      },
      async updateResources() {
        throw new RuntimeError("unsupported", `container ${instance.id} is a plain process: it has no limits`);
      },
    };
  }

  async #exec(base: LaunchSpec, options: ExecOptions): Promise<ExecSession> {
    const { disk, processes } = this.#deps;
    const [program = "", ...args] = options.command;
    const plain: LaunchSpec = {
      ...base,
      program: await findProgram(disk, program, base.env.PATH ?? "", base.cwd),
      args,
    };
    const launch = options.tty ? wrapInTerminal(plain, options.size) : plain;
    try {
      const child = processes.spawn(launch.program, {
        args: launch.args,
        env: launch.env,
        cwd: launch.cwd,
        stdin: options.stdin ? "piped" : "null",
      });
      return {
        stdin: child.stdin,
        stdout: child.stdout,
        stderr: child.stderr,
        exitCode: child.exited.then((status) => status.code),
        kill: () => child.kill("SIGKILL"),
      };
    } catch (error) {
      throw new RuntimeError("start", errorMessage(error), { cause: error });
    }
  }
}

/** Waits for the wrapper shell's start marker, its only output. The program's output goes to files. */
async function waitForStartMarker(stdout: ReadableStream<Uint8Array>): Promise<void> {
  const reader = stdout.getReader();
  await reader.read();
  void reader.cancel();
}

/** Reads the exit code that the container's wrapper shell recorded, or null if there is none. */
async function readExitCode(disk: Disk, directory: string): Promise<number | null> {
  const text = fromUtf8(await readIfPresent(disk, `${directory}/exit`) ?? new Uint8Array(0)).trim();
  return /^\d{1,3}$/.test(text) ? Number(text) : null;
}
