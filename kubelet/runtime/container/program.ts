import { boundingCapabilities, containerCapabilities, type ProgramSpec, UserError } from "../../../containers/mod.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import type { Disk } from "../../../platform/mod.ts";
import type { ContainerInstance } from "../local/driver.ts";
import { type ContainerConfig, type ContainerIsolation, RuntimeError } from "../types.ts";
import { podEnvironment } from "./built_in.ts";
import type { SeccompFilterLookup } from "./filters.ts";
import type { ResolvedImage } from "./images.ts";
import type { UserFinder } from "./users.ts";

export interface PlannedProgram {
  readonly spec: ProgramSpec;
  /** Null if neither the spec nor the image sets a stop signal. */
  readonly stopSignal: string | null;
}

export interface ProgramDeps {
  readonly disk: Disk;
  readonly users: UserFinder;
  readonly filters: SeccompFilterLookup;
  readonly node: string;
}

const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

const defaultIsolation: ContainerIsolation = {
  privileged: false,
  user: { groups: [], groupsPolicy: "Merge" },
  capabilities: { add: [], drop: [] },
  allowPrivilegeEscalation: true,
  readOnlyRoot: false,
  seccomp: { type: "RuntimeDefault" },
  procMount: "Default",
  resources: {},
  oomScoreAdj: 0,
};

/** Checks a container's command and user before anything is created for it. @throws {RuntimeError} */
export function checkProgram(config: ContainerConfig, image: ResolvedImage, users: UserFinder): void {
  argvOf(config, image);
  userOf(config.isolation ?? defaultIsolation, image, users);
}

/** Plans a container's command, user and privileges. Its spec overrides its image's defaults. @throws {RuntimeError} */
export async function planProgram(
  place: ContainerInstance,
  image: ResolvedImage,
  deps: ProgramDeps,
): Promise<PlannedProgram> {
  const { config, sandbox } = place;
  const isolation = config.isolation ?? defaultIsolation;
  const argv = argvOf(config, image);
  const user = userOf(isolation, image, deps.users);
  const boundingSet = boundingCapabilities(fromUtf8(await deps.disk.readFile("/proc/self/status")));
  const { add, drop } = isolation.capabilities;
  const capabilities = containerCapabilities({ privileged: isolation.privileged, add, drop }, boundingSet);
  const seccomp = isolation.privileged ? { type: "Unconfined" } as const : isolation.seccomp;
  return {
    spec: {
      argv,
      env: {
        PATH: defaultPath,
        HOSTNAME: sandbox.config?.hostname ?? "",
        HOME: user.home,
        ...(config.tty ? { TERM: "xterm" } : {}),
        ...environmentOf(image.config.env),
        ...(image.builtIn ? podEnvironment(sandbox, deps.node) : {}),
        ...config.env,
      },
      cwd: config.workingDir || image.config.workingDir || "/",
      uid: user.uid,
      gid: user.gid,
      groups: user.groups,
      capabilities,
      noNewPrivileges: !isolation.allowPrivilegeEscalation,
      seccomp: await deps.filters(seccomp, capabilities),
    },
    stopSignal: isolation.stopSignal ?? (image.config.stopSignal || null),
  };
}

/** Returns the command line. As upstream, `command` replaces the entrypoint and discards the image's `CMD`. */
function argvOf(config: ContainerConfig, { config: image }: ResolvedImage): string[] {
  const argv = config.command.length > 0
    ? [...config.command, ...config.args]
    : [...image.entrypoint, ...(config.args.length > 0 ? config.args : image.cmd)];
  if (argv.length > 0) return argv;
  throw new RuntimeError(
    "start",
    `no command specified: image "${config.image}" has none, set the container's command`,
  );
}

function userOf({ user }: ContainerIsolation, image: ResolvedImage, users: UserFinder) {
  try {
    return users(image, user);
  } catch (error) {
    if (error instanceof UserError) throw new RuntimeError("start", error.message, { cause: error });
    throw error;
  }
}

/** Parses `KEY=value` entries. A key without `=` gets an empty value. */
function environmentOf(lines: readonly string[]): Record<string, string> {
  return Object.fromEntries(lines.map((line) => {
    const at = line.indexOf("=");
    return at < 0 ? [line, ""] : [line.slice(0, at), line.slice(at + 1)];
  }));
}
