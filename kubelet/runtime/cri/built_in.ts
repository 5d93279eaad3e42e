/**
 * Runs built-in images on a CRI runtime, which has no API to import an image. The container uses the runtime's sandbox
 * image, with Deno, its libraries and the bundle mounted into it.
 */
import { type BuiltInDeps, BuiltInRootfsCache, containerizedCommand, podEnvironment } from "../container/built_in.ts";
import { type BuiltInImage, builtInImage, type Program } from "../process/images.ts";
import type { ContainerConfig, Sandbox } from "../types.ts";
import type { CriClient } from "./client.ts";
import { imageStatus, pullImage } from "./images.ts";

export interface BuiltInImageSettings {
  readonly denoPath: string;
  readonly denoEnv: Readonly<Record<string, string>>;
  readonly programs: readonly Program[];
}

/** The fallback if the runtime does not report its sandbox image. */
const usualSandboxImage = "registry.k8s.io/pause:3.10";

export class CriBuiltInImages {
  readonly #parts: BuiltInImageSettings;
  readonly #client: CriClient;
  readonly #roots: BuiltInRootfsCache;

  constructor(dataDirectory: string, parts: BuiltInImageSettings, client: CriClient, deps: BuiltInDeps) {
    this.#parts = parts;
    this.#client = client;
    this.#roots = new BuiltInRootfsCache({ ...parts, directory: `${dataDirectory}/built-in` }, deps);
  }

  /** Looks up a built-in image, except the host-programs image and `registry.k8s.io/pause`, which the runtime has. */
  find(image: string): BuiltInImage | null {
    const found = image.startsWith("sauropod.dev/")
      ? builtInImage(image, { ...this.#parts, cacheDirectory: "" })
      : null;
    return found === null || found.entrypoint.length === 0 ? null : { ...found, hasHostPrograms: false };
  }

  /** Translates `config` into the configuration that is sent to the CRI runtime. */
  async configOf(
    config: ContainerConfig,
    image: BuiltInImage,
    sandbox: Sandbox,
    node: string,
  ): Promise<ContainerConfig> {
    const { entrypoint, env } = containerizedCommand(image);
    const [base, { mounts }] = await Promise.all([this.#baseImage(), this.#roots.of(image)]);
    const { isolation } = config;
    return {
      ...config,
      image: base,
      command: config.command.length > 0 ? config.command : entrypoint,
      env: { ...env, ...podEnvironment(sandbox, node), ...config.env },
      mounts: [
        ...mounts.map(({ source, target }) => ({ hostPath: source, containerPath: target, readOnly: true })),
        ...config.mounts,
      ],
      // Default to root, overriding the sandbox image's user, because built-in images specify none.
      ...(isolation === undefined ? {} : { isolation: { ...isolation, user: { uid: 0, ...isolation.user } } }),
    };
  }

  async #baseImage(): Promise<string> {
    const { info } = await this.#client.call("Status", { verbose: true });
    const named = info.map(({ value }) => /"sandboxImage":\s*"([^"]+)"/.exec(value)?.[1]).find(Boolean);
    const image = named ?? usualSandboxImage;
    if (await imageStatus(this.#client, image) === null) await pullImage(this.#client, image, []);
    return image;
  }
}
