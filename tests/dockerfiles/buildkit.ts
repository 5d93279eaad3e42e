/** BuildKit as the oracle: a daemon of its own, with runc, which may pull no image. */
import { existsSync } from "node:fs";
import { findTool } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import type { Builder, Workspace } from "./builder.ts";
import { layoutFacts } from "./facts.ts";
import { secrets } from "./generate.ts";

export const buildkitPrograms = ["buildkitd", "buildctl", "runc", "umoci", "unshare"];

/** Returns the parents that runc makes for the cgroups of BuildKit's containers, and does not remove. */
function existingCgroups(): string[] {
  const hierarchies = [...Deno.readDirSync("/sys/fs/cgroup")].filter(({ isDirectory }) => isDirectory);
  return [".", ...hierarchies.map(({ name }) => name)].map((name) => `/sys/fs/cgroup/${name}/buildkit`).filter(
    existsSync,
  );
}

export async function startBuildkit({ directory: parent, context, bases }: Workspace): Promise<Builder> {
  const directory = `${parent}/buildkit`;
  await Deno.mkdir(`${directory}/file`, { recursive: true });
  const policy = { rules: [{ action: "DENY", selector: { identifier: "docker-image://*" } }] };
  await Deno.writeTextFile(`${directory}/policy.json`, JSON.stringify(policy));
  await Deno.writeTextFile(`${directory}/config.toml`, "[history]\nmaxEntries = 0\n");
  const address = `--addr=unix://${directory}/socket`;
  const options = { clearEnv: true, env: { PATH: Deno.env.get("PATH") ?? "", HOME: directory, TMPDIR: directory } };
  const cgroupsBefore = existingCgroups();
  // The daemon's mounts end with its mount namespace.
  const daemon = new Deno.Command("unshare", {
    ...options,
    args: [
      ...["--mount", "buildkitd", address, `--root=${directory}/state`, `--config=${directory}/config.toml`],
      ...[`--otel-socket-path=${directory}/traces`, "--containerd-worker=false", "--cdi-disabled", "--log-level=fatal"],
      ...["--oci-worker-net=host", "--oci-worker-gc=false", `--oci-worker-binary=${findTool("runc")}`],
    ],
    stdout: "null",
    stderr: "null",
  }).spawn();
  const buildctl = (args: readonly string[], env: Readonly<Record<string, string>> = {}) =>
    new Deno.Command("buildctl", { ...options, env: { ...options.env, ...env }, args: [address, ...args] }).output();
  async function stop(): Promise<void> {
    daemon.kill("SIGTERM");
    await daemon.status;
    for (const path of existingCgroups().filter((each) => !cgroupsBefore.includes(each))) {
      // A step that BuildKit has cancelled may leave its own cgroup too.
      for (const { name, isDirectory } of [...Deno.readDirSync(path)]) {
        if (isDirectory) await Deno.remove(`${path}/${name}`);
      }
      await Deno.remove(path);
    }
  }
  try {
    await until(async () => (await buildctl(["debug", "workers"])).success, { intervalMs: 200 });
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    [Symbol.asyncDispose]: stop,
    async build(dockerfile, { args, target, noCache }) {
      await Deno.writeTextFile(`${directory}/file/Dockerfile`, dockerfile);
      const layout = `${directory}/layout`;
      const { success, stderr } = await buildctl([
        ...["build", "--frontend=dockerfile.v0", "--progress=quiet", `--source-policy-file=${directory}/policy.json`],
        ...[`--local=context=${context}`, `--local=dockerfile=${directory}/file`, `--opt=target=${target}`],
        `--oci-layout=bases=${bases.directory}`,
        ...Object.entries(bases.manifests).map(([name, digest]) => `--opt=context:${name}=oci-layout:bases@${digest}`),
        ...Object.entries(args).map(([name, value]) => `--opt=build-arg:${name}=${value}`),
        ...Object.keys(secrets).map((id) => `--secret=id=${id},env=${id}`),
        ...noCache ? ["--no-cache"] : [],
        `--output=type=oci,tar=false,compression=uncompressed,name=built:built,dest=${layout}`,
      ], secrets);
      if (success) return await layoutFacts(layout);
      const output = new TextDecoder().decode(stderr);
      const [, reason] = /^error: failed to solve: (.*)/m.exec(output) ?? [];
      if (reason === undefined) throw new Error(`buildctl failed: ${output}`);
      return reason.replaceAll(directory, "").slice(-200);
    },
  };
}
