/** Runs the processes of one container, and is the system that its programs see. */
import type { Container } from "../../../api/gen/types.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { type ModelLaunch, podNames } from "../../../kubelet/portable.ts";
import type { Platform } from "../../../platform/mod.ts";
import { withoutSystemDirectory } from "../shell/paths.ts";
import { type Host, interruptedCode, type Process, type ShellStreams } from "../shell/types.ts";
import type { ContainerFiles } from "./files.ts";
import type { Image } from "./images.ts";
import type { ModelledNetwork } from "./network.ts";
import { NotModelled, sentenceOf, UnmodelledRequest } from "./not_modelled.ts";
import { isSystemAccount } from "./programs/identity.ts";
import { bindPrograms, type ProgramSystem } from "./programs/system.ts";
import { clusterDomain } from "./resolver.ts";
import { rootFilesOf } from "./root_files.ts";
import { fileSystemOf } from "./shell_files.ts";
import type { Server } from "./sockets.ts";
import { resolvePath, type VolumeStorage } from "./storage.ts";
import type { ContainerShell, ProgramStreams } from "./types.ts";

export type ShellModule = typeof import("./shell.ts");

const searchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const firstUnprivilegedPort = 1024;
const maxTerminationMessageBytes = 4096;

export interface ProcessDeps {
  readonly platform: Platform;
  readonly network: ModelledNetwork;
  readonly storage: VolumeStorage;
  /** Returns the shell, if it has been loaded. */
  shell(): ShellModule | undefined;
}

/** The container as its processes use it. */
interface ProcessOwner {
  readonly launch: ModelLaunch;
  readonly spec: Readonly<Container>;
  readonly deps: ProcessDeps;
  readonly ip: string;
  readonly node: string;
  readonly servers: Map<number, Server>;
  readonly isRunning: boolean;
  readonly ended: AbortSignal;
  onTerminate: (() => void) | undefined;
  mark(what: string): void;
  write(text: string): void;
}

export class Processes implements ProgramSystem {
  readonly image: Image;
  readonly version: string;
  readonly files: ContainerFiles;
  readonly network: ModelledNetwork;
  readonly client: ProgramSystem["client"];
  readonly hostname: string;
  readonly groups: readonly number[];
  readonly rootGroups: ProgramSystem["rootGroups"];
  readonly daemons: ProgramSystem["daemons"] = new Map();
  readonly #container: ProcessOwner;
  readonly #programs: Host["programs"];
  readonly #env: Process["env"];
  readonly cwd: string;
  readonly #messagePath: string;

  constructor(container: ProcessOwner, image: Image) {
    const { launch, spec, deps: { network, storage, platform } } = container;
    const { pod } = launch;
    const security = { ...pod.spec?.securityContext, ...spec.securityContext };
    const {
      runAsUser: uid = 0,
      runAsGroup = isSystemAccount(uid) ? uid : 0,
      fsGroup = runAsGroup,
      supplementalGroups = [],
    } = security;
    this.#container = container;
    this.image = image;
    this.version = image.version;
    this.network = network;
    this.client = { pod, ip: container.ip, hosts: () => this.#textOf("/etc/hosts") };
    this.hostname = pod.spec?.hostNetwork ? container.node : podNames(pod, clusterDomain).hostname;
    this.groups = [...new Set([runAsGroup, fsGroup, ...supplementalGroups])];
    this.rootGroups = image.rootGroups;
    this.cwd = resolvePath("/", spec.workingDir || image.workingDir);
    this.#messagePath = spec.terminationMessagePath || "/dev/termination-log";
    const env = { PATH: searchPath, HOSTNAME: this.hostname, ...image.envOf(launch), ...launch.env };
    this.#env = { ...env, HOME: launch.env["HOME"] ?? (uid === 0 ? "/root" : "/") };
    this.#programs = bindPrograms(image.programs, () => this);
    const root = {
      launch,
      image,
      user: { uid, groups: this.groups },
      isReadOnly: security.readOnlyRootFilesystem === true,
      workingDir: this.cwd,
      terminationMessagePath: this.#messagePath,
      log: (bytes: Uint8Array) => container.write(fromUtf8(bytes)),
    };
    this.files = rootFilesOf(root, storage, platform.clock);
  }

  terminationMessage(): string {
    return this.#textOf(this.#messagePath).slice(-maxTerminationMessageBytes);
  }

  listen(port: number, server: Server): Disposable | null {
    const { servers, ip } = this.#container;
    const { sockets } = this.network;
    if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new NotModelled("an invalid port number");
    if (port < firstUnprivilegedPort && this.files.uid !== 0) {
      this.#container.mark(`the right of user ${this.files.uid} to port ${port}, which depends on the runtime,`);
    }
    if (sockets.isBound(ip, port)) return null;
    sockets.willChange();
    servers.set(port, server);
    return {
      [Symbol.dispose]() {
        sockets.willChange();
        servers.delete(port);
      },
    };
  }

  untilTerminated({ isInit, signal }: Pick<Process, "isInit" | "signal">): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      signal.addEventListener("abort", () => reject(signal.reason), { once: true });
      if (isInit) this.#container.onTerminate = resolve;
    });
  }

  /** @throws Error with the words of runc, if the real container could not start this program */
  requireExecutable(path: string): void {
    const name = withoutSystemDirectory(path);
    const quoted = `exec: ${JSON.stringify(path)}`;
    const file = path.includes("/") ? this.files.find(resolvePath(this.cwd, path)) : undefined;
    if (this.#programs.has(name)) return;
    if (file !== undefined && (file.bytes === undefined || (file.mode & 0o111) === 0)) {
      throw new Error(`${quoted}: permission denied`);
    }
    if (file !== undefined || !this.image.lacks(name)) return;
    const problem = path.includes("/")
      ? `stat ${path}: no such file or directory`
      : "executable file not found in $PATH";
    throw new Error(`${quoted}: ${problem}`);
  }

  /** Runs a process to its end, and never rejects. */
  async run(
    [name = "", ...args]: readonly string[],
    given: ProgramStreams,
    { isInit = false, hasTty = false },
  ): Promise<number> {
    const streams = this.#streamsOf(given);
    const process = { ...streams, ...this.#surroundings(streams.notModelled, hasTty), name, args, isInit };
    const program = this.#programs.get(withoutSystemDirectory(name)) ?? this.#container.deps.shell()?.runProcess;
    try {
      if (program !== undefined) return await program(process);
      streams.notModelled(`the command ${name}`);
    } catch (error) {
      if (streams.signal.aborted) return interruptedCode;
      streams.notModelled(`the way in which ${name} meets "${errorMessage(error)}"`);
    }
    return 1;
  }

  /** @param onClose gets the exit code of the last line */
  openShell(name: string, onClose: (exitCode: number) => void): ContainerShell {
    const container = this.#container;
    const loaded = container.deps.shell();
    if (loaded === undefined) throw new UnmodelledRequest("a shell outside the terminal");
    const dialect = name.endsWith("bash") ? "bash" : this.image.sh;
    let current: ShellStreams | undefined;
    let exitCode = 0;
    const { host, env, cwd } = this.#surroundings((what) => current?.notModelled(what), true);
    const shell = new loaded.Shell(host, { dialect, env, cwd });
    const [user, sign] = this.files.uid === 0 ? ["root", "#"] : ["I have no name!", "$"];
    const { hostname } = this;
    return {
      get prompt() {
        return { bash: `${user}@${hostname}:${shell.cwd}`, ash: `${shell.cwd} `, dash: "" }[dialect] + sign;
      },
      get hasExited() {
        return shell.hasExited || !container.isRunning;
      },
      run: async (line, streams) => {
        exitCode = await shell.run(line, current = this.#streamsOf(streams));
        return container.isRunning ? exitCode : 137;
      },
      close: () => onClose(exitCode),
    };
  }

  #streamsOf(streams: ProgramStreams): ShellStreams {
    const { stdin, stdout, stderr, notModelled = (what: string) => stderr(`${sentenceOf(what)}\n`) } = streams;
    return { stdin, stdout, stderr, notModelled, signal: AbortSignal.any([streams.signal, this.#container.ended]) };
  }

  #surroundings(notModelled: Process["notModelled"], hasTty: boolean): Pick<Process, "host" | "env" | "cwd"> {
    const { sh, lacks } = this.image;
    const { platform } = this.#container.deps;
    const host = { platform, files: fileSystemOf(this.files, notModelled), programs: this.#programs, sh, lacks };
    return { host, env: hasTty ? { ...this.#env, TERM: "xterm" } : this.#env, cwd: this.cwd };
  }

  #textOf(path: string): string {
    return fromUtf8(this.files.find(path)?.bytes ?? new Uint8Array());
  }
}
