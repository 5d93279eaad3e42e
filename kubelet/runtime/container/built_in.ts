/**
 * The files of built-in images. A container gets Deno, its shared libraries and one bundle, each as a read-only bind mount
 * in an otherwise empty root. The example images get the host's programs as well, so that `kubectl exec` finds a shell.
 */
import { concatBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import { parentOf } from "../../../base/paths.ts";
import { makeSkeletonDirectory, type MountSpec, readOnlyMount, type RootSpec } from "../../../containers/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { readTextOrEmpty, replaceFile } from "../../files.ts";
import * as limits from "../../limits.ts";
import type { BuiltInImage } from "../process/images.ts";
import type { Sandbox } from "../types.ts";

export interface BuiltInConfig {
  /** An absolute directory for the prepared files. */
  readonly directory: string;
  readonly denoPath: string;
  /** The variables that locate the cache of `deno bundle`: HOME and DENO_DIR. */
  readonly denoEnv: Readonly<Record<string, string>>;
}

export type BuiltInDeps = Pick<Platform, "disk" | "processes" | "timers" | "log">;

export interface BuiltInRootfs {
  readonly root: RootSpec;
  readonly mounts: readonly MountSpec[];
}

const installDirectory = "/sauropod";
const denoInContainer = `${installDirectory}/deno`;
const mainInContainer = `${installDirectory}/main.js`;

const etcFiles = {
  "passwd": "root:x:0:0:root:/:/sbin/nologin\nnobody:x:65534:65534:nobody:/:/sbin/nologin\n",
  "group": "root:x:0:\nnobody:x:65534:\n",
  "nsswitch.conf": "hosts: files dns\n",
};
/** Before version 2.34, glibc loads these when a name is resolved. */
const resolverLibraries = ["libnss_files.so.2", "libnss_dns.so.2", "libresolv.so.2"];

/** Returns an image's entrypoint and environment, with paths rewritten for use inside a container. */
export function containerizedCommand(image: BuiltInImage): Pick<BuiltInImage, "entrypoint" | "env"> {
  if (image.entrypoint.length === 0) return image;
  return {
    entrypoint: [denoInContainer, ...image.entrypoint.slice(1, -1), mainInContainer],
    // An uncreatable DENO_DIR disables Deno's cache, so nothing is shared or written to the rootfs.
    env: { ...image.env, DENO_DIR: "/proc/no-cache" },
  };
}

/** Returns the variables that give built-in images their address and identity, in every runtime. */
export function podEnvironment({ ip, name, namespace }: Sandbox, node: string): Record<string, string> {
  // SAUROPOD_ROOT is the prefix of a container's files under the process runtime. Real containers need none.
  return { POD_IP: ip, POD_NAME: name, POD_NAMESPACE: namespace, NODE_NAME: node, SAUROPOD_ROOT: "/" };
}

/** Prepares each built-in image once per kubelet process, when its first container starts. */
export class BuiltInRootfsCache {
  readonly #config: BuiltInConfig;
  readonly #deps: BuiltInDeps;
  readonly #prepared = new Map<string, Promise<readonly MountSpec[]>>();

  constructor(config: BuiltInConfig, deps: BuiltInDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  async of(image: BuiltInImage): Promise<BuiltInRootfs> {
    const module = image.entrypoint.at(-1);
    const deno = readOnlyMount(this.#config.denoPath, denoInContainer, true);
    if (module === undefined) return { root: { kind: "host" }, mounts: [deno] };
    const [libraries, program] = await Promise.all([
      this.#once("", () => this.#prepareDeno()),
      this.#once(module, () => this.#prepareProgram(module, image)),
    ]);
    const mounts = [deno, ...program];
    if (image.hasHostPrograms) return { root: { kind: "host" }, mounts };
    return { root: { kind: "layers", lower: [`${this.#config.directory}/root`] }, mounts: [...libraries, ...mounts] };
  }

  #once(key: string, prepare: () => Promise<readonly MountSpec[]>): Promise<readonly MountSpec[]> {
    const prepared = this.#prepared.get(key) ?? prepare().catch((error) => {
      this.#prepared.delete(key);
      throw error;
    });
    this.#prepared.set(key, prepared);
    return prepared;
  }

  /** Creates the rootfs skeleton. @return the mounts of Deno's shared libraries and ld.so.cache */
  async #prepareDeno(): Promise<MountSpec[]> {
    const { disk } = this.#deps;
    const root = `${this.#config.directory}/root`;
    await makeSkeletonDirectory(disk, root, "tmp", 0o1777);
    await makeSkeletonDirectory(disk, root, "etc");
    for (const [name, text] of Object.entries(etcFiles)) {
      // These files are not synced, so a loss of power may have emptied them.
      if (await readTextOrEmpty(disk, `${root}/etc/${name}`) !== text) {
        await replaceFile(disk, `${root}/etc/${name}`, utf8(text), 0o644);
      }
    }
    // List the shared libraries as ldd does. A statically linked Deno has none.
    const { stdout } = await this.#runDeno(["--version"], { LD_TRACE_LOADED_OBJECTS: "1" }, "/");
    const linked = [...stdout.matchAll(/\s(\/.*) \(0x[0-9a-f]+\)$/gm)].map(([, path = ""]) => path);
    const libc = linked.find((path) => path.endsWith("/libc.so.6"));
    const resolvers = libc === undefined ? [] : resolverLibraries.map((name) => `${parentOf(libc)}/${name}`);
    const mounts: MountSpec[] = [];
    for (const path of new Set([...linked, ...resolvers, "/etc/ld.so.cache"])) {
      if (await disk.stat(path) !== null) mounts.push(readOnlyMount(path, path, true));
    }
    return mounts;
  }

  /** Installs an image's program and returns its mounts. Running containers keep the old file when it is replaced. */
  async #prepareProgram(module: string, { sources = [], bundle }: BuiltInImage): Promise<MountSpec[]> {
    const { disk, log } = this.#deps;
    const name = module.slice(module.lastIndexOf("/") + 1);
    const directory = `${this.#config.directory}/programs`;
    const main = `${directory}/${name}.js`;
    await disk.mkdir(directory);
    const install = async (bytes: Uint8Array, ...mounts: MountSpec[]) => {
      await replaceFile(disk, main, bytes, 0o644);
      return [readOnlyMount(main, mainInContainer, true), ...mounts];
    };
    const importOf = (path: string) => utf8(`import ${JSON.stringify(`file://${encodeURI(path)}`)};\n`);
    if (sources.length === 0) {
      // The module has no imports, so a world-readable copy is enough.
      await replaceFile(disk, `${directory}/${name}`, await disk.readFile(module), 0o644);
      return await install(
        importOf(`${installDirectory}/${name}`),
        readOnlyMount(`${directory}/${name}`, `${installDirectory}/${name}`, true),
      );
    }
    const packaged = bundle ?? module.replace(/\.[jt]s$/, ".bundle.js");
    if (await disk.stat(packaged) !== null) return await install(await disk.readFile(packaged));
    const { code, stdout, stderr } = await this.#runDeno(
      ["bundle", "--quiet", "--no-check", module],
      this.#config.denoEnv,
      parentOf(module),
    );
    if (code === 0) return await install(utf8(stdout));
    // Deno downloads its bundler at first use, which fails offline.
    log.warn("cannot bundle a built-in image: mounting its source directories read-only", { module, error: stderr });
    return await install(importOf(module), ...sources.map((source) => readOnlyMount(source, source, false)));
  }

  async #runDeno(args: readonly string[], env: Readonly<Record<string, string>>, cwd: string) {
    const { processes, timers } = this.#deps;
    const child = processes.spawn(this.#config.denoPath, { args, env, cwd, stdin: "null", ownGroup: false });
    const timer = timers.schedule(limits.bundleTimeoutMs, () => child.kill("SIGKILL"));
    try {
      const [stdout, stderr, { code }] = await Promise.all([textOf(child.stdout), textOf(child.stderr), child.exited]);
      return { code, stdout, stderr };
    } finally {
      timer.cancel();
    }
  }
}

async function textOf(stream: ReadableStream<Uint8Array>): Promise<string> {
  return fromUtf8(concatBytes(await Array.fromAsync(stream)));
}
