/**
 * Runs containerd for tests, with its own directories, socket and pod network in the caller's network namespace. It
 * needs the Debian packages containerd, runc, containernetworking-plugins and busybox-static.
 */
import { programPath } from "../../../platform/deno/test_tools.ts";

/** A test that starts containerd declares these. */
export const containerdPrograms = ["/usr/bin/containerd", "/usr/sbin/runc", "/usr/lib/cni/bridge", "busybox"];

/** Returns why this user cannot start containerd, or null. */
export function containerdObstacle(): string | null {
  return Deno.build.os === "linux" && Deno.uid() === 0 ? null : "containerd runs as root on Linux";
}

export const testImage = "test.local/busybox:1";
/** A pod CIDR with five usable addresses. */
export const testPodCidr = "10.88.7.0/29";

/**
 * Returns containerd's configuration, with AppArmor off and OOM scores restricted for unprivileged test hosts. The
 * disabled plug-in would create /opt/containerd.
 */
function configOf(directory: string, sandboxImage: string): string {
  return `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
root = "${directory}/root"
state = "${directory}/state"
[grpc]
  address = "${directory}/c.sock"
[plugins."io.containerd.grpc.v1.cri"]
  disable_apparmor = true
  restrict_oom_score_adj = true
  sandbox_image = "${sandboxImage}"
  stream_server_address = "127.0.0.1"
  stream_server_port = "0"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "${directory}/cni"
`;
}

function bridgePluginOf(directory: string, subnet: string) {
  const ipam = {
    type: "host-local",
    ranges: [[{ subnet }]],
    routes: [{ dst: "0.0.0.0/0" }],
    dataDir: `${directory}/ipam`,
  };
  return { type: "bridge", bridge: "cri-test", isGateway: true, ipam };
}

async function run(program: string, args: readonly string[], cwd = "/"): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, { args: [...args], cwd }).output();
  if (!success) throw new Error(`${program} ${args.join(" ")}: ${new TextDecoder().decode(stderr)}`);
  return new TextDecoder().decode(stdout);
}

/** Writes a single-layer busybox image, and returns its path. */
async function writeImage(directory: string): Promise<string> {
  const root = `${directory}/image`;
  await Deno.mkdir(`${root}/layer/bin`, { recursive: true });
  await Deno.mkdir(`${root}/layer/tmp`);
  await Deno.copyFile(programPath("busybox"), `${root}/layer/bin/busybox`);
  await Deno.chmod(`${root}/layer/bin/busybox`, 0o755);
  for (const name of ["sh", "sleep", "cat", "echo", "nc", "stty", "id"]) {
    await Deno.symlink("busybox", `${root}/layer/bin/${name}`);
  }
  return await writeImageArchive(root, [testImage], ["PATH=/bin"]);
}

/** Packs the directory `layer` in `root` as an image in `docker save` format, and returns the archive's path. */
export async function writeImageArchive(
  root: string,
  names: readonly string[],
  env: readonly string[],
): Promise<string> {
  await run("tar", ["--xattrs", "--xattrs-include=security.capability", "-cf", "layer.tar", "-C", "layer", "."], root);
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", await Deno.readFile(`${root}/layer.tar`)))
    .toHex();
  const config = {
    architecture: Deno.build.arch === "aarch64" ? "arm64" : "amd64",
    os: "linux",
    // This command also serves as the sandbox's pause process.
    config: { Cmd: ["/bin/sleep", "1000000"], Env: env },
    rootfs: { type: "layers", diff_ids: [`sha256:${digest}`] },
  };
  await Deno.writeTextFile(`${root}/config.json`, JSON.stringify(config));
  const manifest = [{ Config: "config.json", RepoTags: names, Layers: ["layer.tar"] }];
  await Deno.writeTextFile(`${root}/manifest.json`, JSON.stringify(manifest));
  await run("tar", ["-cf", "image.tar", "config.json", "manifest.json", "layer.tar"], root);
  return `${root}/image.tar`;
}

/**
 * Starts a program that appends its standard error to a file, and does not keep this process alive. As under systemd, it
 * starts again a second after it has exited by itself.
 */
export function startService(command: readonly string[], log: string): { kill(): Promise<void> } {
  let isKilled = false;
  let child: Deno.ChildProcess | null = null;
  function start(): void {
    if (isKilled) return;
    child = new Deno.Command("sh", { args: ["-c", 'exec "$@" 2>> "$0"', log, ...command], stdout: "null" }).spawn();
    child.unref();
    void child.status.then(() => {
      child = null;
      if (!isKilled) Deno.unrefTimer(setTimeout(start, 1_000));
    });
  }
  start();
  return {
    async kill() {
      isKilled = true;
      child?.ref();
      child?.kill("SIGKILL");
      await child?.status;
    },
  };
}

export interface Containerd {
  readonly socket: string;
  /** Resolves once containerd responds. The process exits with the enclosing namespaces: see {@linkcode inOwnNamespaces}. */
  start(): Promise<void>;
  kill(): Promise<void>;
  importImage(archive: string): Promise<void>;
}

/** Configures a containerd in `directory`. @param plugin the CNI plug-in that connects its pods */
export async function containerdOf(directory: string, plugin: object, sandboxImage: string): Promise<Containerd> {
  const network = { cniVersion: "1.0.0", name: "test", plugins: [plugin] };
  await Deno.mkdir(`${directory}/cni`);
  await Deno.writeTextFile(`${directory}/config.toml`, configOf(directory, sandboxImage));
  await Deno.writeTextFile(`${directory}/cni/10-test.conflist`, JSON.stringify(network));
  const socket = `${directory}/c.sock`;
  const ctr = (...args: string[]) => run("/usr/bin/ctr", ["-a", socket, "-n", "k8s.io", ...args]);
  let process: ReturnType<typeof startService> | undefined;
  return {
    socket,
    async start() {
      process = startService(["containerd", "--config", `${directory}/config.toml`], `${directory}/log`);
      for (let tries = 0;; tries++) {
        try {
          return void await ctr("version");
        } catch (error) {
          if (tries === 100) throw new Error(await Deno.readTextFile(`${directory}/log`), { cause: error });
          await new Promise((resolve) => setTimeout(resolve, 50));
        }
      }
    },
    kill: async () => await process?.kill(),
    importImage: async (archive) => void await ctr("images", "import", archive),
  };
}

/** Starts containerd, imports {@linkcode testImage} and returns the socket address. */
export async function startContainerd(directory: string, subnet = testPodCidr): Promise<string> {
  const containerd = await containerdOf(directory, bridgePluginOf(directory, subnet), testImage);
  await containerd.start();
  await containerd.importImage(await writeImage(directory));
  return `unix:${containerd.socket}`;
}

/**
 * Runs a program in new network, mount and PID namespaces that end with it. It also gets a private /run, where runtimes
 * leave sockets and named network namespaces.
 */
export function inOwnNamespaces(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  timeoutMs = 120_000,
) {
  const prepare = 'busybox ip link set lo up && mount -t tmpfs tmpfs /run && exec "$@"';
  const flags = ["--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"];
  const command = [...flags, "sh", "-c", prepare, "sh", program, ...args];
  return new Deno.Command("unshare", { args: command, env, signal: AbortSignal.timeout(timeoutMs) }).output();
}
