import { programFile } from "../../../platform/program/mod.ts";
import { parseImage } from "../../core/image.ts";

/** A built-in image, with the command that its containers run by default. */
export interface BuiltInImage {
  /** The `imageID` reported in the container's status. */
  readonly id: string;
  /** The program and its arguments. If empty, the spec must set `command`. */
  readonly entrypoint: readonly string[];
  /** Default environment variables, in addition to the spec's. */
  readonly env: Readonly<Record<string, string>>;
  /** The directories that the module imports from; absent if it has no imports. */
  readonly sources?: readonly string[];
  /** See {@linkcode Program.bundle}. */
  readonly bundle?: string | undefined;
  /** Whether its containers also get the host's programs, including a shell. */
  readonly hasHostPrograms?: boolean;
}

/** A Sauropod program that is offered as a built-in image. All paths are absolute. */
export interface Program {
  /** The image name, such as `sauropod.dev/dns`. */
  readonly repository: string;
  readonly module: string;
  /** Additional Deno flags for this program. */
  readonly flags: readonly string[];
  /** The directories that the module imports from. */
  readonly sources: readonly string[];
  /** The path of a prebuilt bundle, which need not exist. The default is `NAME.bundle.js` next to the module. */
  readonly bundle?: string | undefined;
}

export interface ImageHost {
  /** The Deno executable that runs the built-in images. */
  readonly denoPath: string;
  /** Deno's cache of compiled modules, which containers share to avoid recompiling. */
  readonly cacheDirectory: string;
  /** Additional built-in images, beyond the standard ones. */
  readonly programs?: readonly Program[];
}

const denoFlags = [
  "run",
  "--quiet",
  "--no-prompt",
  "--no-config",
  "--no-lock",
  "--no-remote",
  "--no-npm",
  "--no-check",
];

/** Looks up a built-in image, or returns null. The process runtime supports no other images. */
export function builtInImage(image: string, host: ImageHost): BuiltInImage | null {
  const name = parseImage(image);
  if (name === null) return null;
  const env = { DENO_DIR: host.cacheDirectory, DENO_NO_UPDATE_CHECK: "1", NO_COLOR: "1" };
  const module = (file: string) => programFile(`kubelet/images/${file}`);
  switch (name.repository) {
    case "sauropod.dev/echo":
      return {
        id: "sauropod.dev/echo@builtin",
        entrypoint: [host.denoPath, ...denoFlags, "--allow-net", "--allow-env", module("echo.ts")],
        env,
        hasHostPrograms: true,
      };
    case "sauropod.dev/guestbook":
      return {
        id: "sauropod.dev/guestbook@builtin",
        entrypoint: [host.denoPath, ...denoFlags, "--allow-net", "--allow-env", module("guestbook.ts")],
        env,
        hasHostPrograms: true,
      };
    case "sauropod.dev/requests":
      return {
        id: "sauropod.dev/requests@builtin",
        entrypoint: [
          host.denoPath,
          ...denoFlags,
          "--allow-net",
          "--allow-env",
          "--allow-read",
          "--allow-sys",
          module("requests.ts"),
        ],
        env,
      };
    case "sauropod.dev/pause":
    case "registry.k8s.io/pause":
      return { id: "sauropod.dev/pause@builtin", entrypoint: [host.denoPath, ...denoFlags, module("pause.ts")], env };
    case "sauropod.dev/host":
      return { id: "sauropod.dev/host@builtin", entrypoint: [], env: {} };
    default:
      return programImage(name.repository, host, env);
  }
}

function programImage(repository: string, host: ImageHost, env: BuiltInImage["env"]): BuiltInImage | null {
  const program = host.programs?.find((each) => each.repository === repository);
  if (program === undefined) return null;
  const allowed = ["--allow-net", "--allow-env", "--allow-read", "--allow-sys"];
  return {
    id: `${repository}@builtin`,
    entrypoint: [host.denoPath, ...denoFlags, ...program.flags, ...allowed, program.module],
    env,
    sources: program.sources,
    bundle: program.bundle,
  };
}

export function unknownImageText(image: string, containerObstacle: string | undefined): string {
  if (containerObstacle !== undefined) {
    return `image "${image}" cannot run, because this machine could not run containers when the cluster was made. ` +
      `${containerObstacle}. Then make the cluster again`;
  }
  return `image "${image}" cannot run in the process runtime, which has no container images: use sauropod.dev/echo:1, ` +
    `sauropod.dev/guestbook:1, sauropod.dev/pause:1 or sauropod.dev/host:1 (runs "command" as a program of this machine), or make the cluster ` +
    `with --runtime container to run any image, or with --runtime hollow to simulate it`;
}
