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

/** Returns containerd's configuration, with AppArmor off and OOM scores restricted for unprivileged test hosts. */
function configOf(directory: string): string {
  return `version = 2
root = "${directory}/root"
state = "${directory}/state"
[grpc]
  address = "${directory}/c.sock"
[plugins."io.containerd.grpc.v1.cri"]
  disable_apparmor = true
  restrict_oom_score_adj = true
  sandbox_image = "${testImage}"
  stream_server_address = "127.0.0.1"
  stream_server_port = "0"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "${directory}/cni"
`;
}

function networkOf(directory: string, subnet: string) {
  const ipam = {
    type: "host-local",
    ranges: [[{ subnet }]],
    routes: [{ dst: "0.0.0.0/0" }],
    dataDir: `${directory}/ipam`,
  };
  const bridge = { type: "bridge", bridge: "cri-test", isGateway: true, ipam };
  return { cniVersion: "1.0.0", name: "test", plugins: [bridge] };
}

async function run(program: string, args: readonly string[], cwd = "/"): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, { args: [...args], cwd }).output();
  if (!success) throw new Error(`${program} ${args.join(" ")}: ${new TextDecoder().decode(stderr)}`);
  return new TextDecoder().decode(stdout);
}

/** Writes a single-layer busybox image in `docker save` format, and returns its path. */
async function writeImage(directory: string): Promise<string> {
  const root = `${directory}/image`;
  await Deno.mkdir(`${root}/layer/bin`, { recursive: true });
  await Deno.mkdir(`${root}/layer/tmp`);
  await Deno.copyFile(programPath("busybox"), `${root}/layer/bin/busybox`);
  await Deno.chmod(`${root}/layer/bin/busybox`, 0o755);
  for (const name of ["sh", "sleep", "cat", "echo", "nc", "stty", "id"]) {
    await Deno.symlink("busybox", `${root}/layer/bin/${name}`);
  }
  await run("tar", ["-cf", "layer.tar", "-C", "layer", "."], root);
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", await Deno.readFile(`${root}/layer.tar`)))
    .toHex();
  const config = {
    architecture: Deno.build.arch === "aarch64" ? "arm64" : "amd64",
    os: "linux",
    // This command also serves as the sandbox's pause process.
    config: { Cmd: ["/bin/sleep", "1000000"], Env: ["PATH=/bin"] },
    rootfs: { type: "layers", diff_ids: [`sha256:${digest}`] },
  };
  await Deno.writeTextFile(`${root}/config.json`, JSON.stringify(config));
  const manifest = [{ Config: "config.json", RepoTags: [testImage], Layers: ["layer.tar"] }];
  await Deno.writeTextFile(`${root}/manifest.json`, JSON.stringify(manifest));
  await run("tar", ["-cf", "../image.tar", "config.json", "manifest.json", "layer.tar"], root);
  return `${directory}/image.tar`;
}

/**
 * Starts containerd, imports {@linkcode testImage} and returns the socket address. The process exits with the enclosing
 * namespaces: see {@linkcode inOwnNamespaces}.
 */
export async function startContainerd(directory: string, subnet = testPodCidr): Promise<string> {
  await Deno.mkdir(`${directory}/cni`);
  await Deno.writeTextFile(`${directory}/config.toml`, configOf(directory));
  await Deno.writeTextFile(`${directory}/cni/10-test.conflist`, JSON.stringify(networkOf(directory, subnet)));
  const command = `exec containerd --config ${directory}/config.toml 2> ${directory}/log`;
  new Deno.Command(programPath("busybox"), { args: ["sh", "-c", command], stdout: "null" }).spawn().unref();
  const ctr = (...args: string[]) => run("/usr/bin/ctr", ["-a", `${directory}/c.sock`, "-n", "k8s.io", ...args]);
  const image = await writeImage(directory);
  for (let tries = 0;; tries++) {
    try {
      await ctr("version");
      break;
    } catch (error) {
      if (tries === 100) throw new Error(await Deno.readTextFile(`${directory}/log`), { cause: error });
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
  await ctr("images", "import", image);
  return `unix:${directory}/c.sock`;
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
