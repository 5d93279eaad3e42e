import { programFile } from "../../../platform/program/mod.ts";
import { parseImage } from "../../core/image.ts";

/** A built-in image, with the command that its containers run by default. */
export interface BuiltInImage {
  /** The imageID of the status. */
  readonly id: string;
  /** Program and arguments; empty: the spec's `command` has to name one. */
  readonly entrypoint: readonly string[];
  /** Beside what the spec gives. */
  readonly env: Readonly<Record<string, string>>;
  /** Directories that the module imports from; absent: it imports nothing. */
  readonly sources?: readonly string[];
  /** As in {@linkcode Program}. */
  readonly bundle?: string | undefined;
  /** In a container it has the host's programs, a shell among them. */
  readonly hasHostPrograms?: boolean;
}

/** A program of ours that a built-in image consists of. Paths are absolute. */
export interface Program {
  /** `sauropod.dev/dns` */
  readonly repository: string;
  readonly module: string;
  /** Deno's flags for this program, beside those that every program gets. */
  readonly flags: readonly string[];
  /** Directories that hold what the module imports. */
  readonly sources: readonly string[];
  /** Where the module may have been bundled with its imports. The default is `NAME.bundle.js` beside it. */
  readonly bundle?: string | undefined;
}

export interface ImageHost {
  /** The Deno executable that runs the built-in images. */
  readonly denoPath: string;
  /** Where it keeps compiled modules: shared, so that a container does not compile them again. */
  readonly cacheDirectory: string;
  /** Images beside those that every node has. */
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

/** Null when there is no such image. The names are the whole registry of this runtime. */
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
