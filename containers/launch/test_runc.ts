/** Runs container specs with runc, the reference implementation that the launcher is compared with. */
import { findTool } from "../../platform/deno/test_tools.ts";
import { maskedPaths, readOnlyPaths } from "./system_files.ts";
import type { TestWorld } from "./testing.ts";
import type { ContainerSpec } from "./types.ts";

export const runc = findTool("runc");

/** Runs a spec with runc, configured as containerd would. @return the program's stdout and stderr */
export async function runByRunc(world: TestWorld, spec: ContainerSpec): Promise<string> {
  const bundle = `${world.directory}/bundle`;
  const restrictedOptions = ["nosuid", "noexec", "nodev"];
  const capabilities = spec.capabilities.map((name) => `CAP_${name}`);
  const config = {
    ociVersion: "1.0.2",
    hostname: "web-0",
    root: { path: `${world.directory}/busybox`, readonly: spec.readOnlyRoot },
    process: {
      terminal: false,
      user: { uid: spec.uid, gid: spec.gid, additionalGids: spec.groups },
      args: spec.argv,
      env: Object.entries(spec.env).map(([name, value]) => `${name}=${value}`),
      cwd: spec.cwd,
      capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
      rlimits: spec.rlimits?.map(({ soft, hard }) => ({
        type: "RLIMIT_NOFILE",
        soft: Number(soft),
        hard: Number(hard),
      })),
      noNewPrivileges: spec.noNewPrivileges,
    },
    mounts: [
      { destination: "/proc", type: "proc", source: "proc", options: restrictedOptions },
      {
        destination: "/dev",
        type: "tmpfs",
        source: "tmpfs",
        options: ["nosuid", "strictatime", "mode=755", "size=65536k"],
      },
      {
        destination: "/dev/pts",
        type: "devpts",
        source: "devpts",
        options: ["nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5"],
      },
      { destination: "/dev/mqueue", type: "mqueue", source: "mqueue", options: restrictedOptions },
      {
        destination: "/dev/shm",
        type: "tmpfs",
        source: "shm",
        options: [...restrictedOptions, "mode=1777", "size=65536k"],
      },
      { destination: "/sys", type: "sysfs", source: "sysfs", options: [...restrictedOptions, "ro"] },
      ...spec.mounts.map(({ source, target, readOnly }) => ({
        destination: target,
        type: "bind",
        source,
        options: ["rbind", "rprivate", readOnly ? "ro" : "rw"],
      })),
    ],
    linux: {
      namespaces: ["pid", "ipc", "uts", "mount", "network", "cgroup"].map((type) => ({ type })),
      maskedPaths,
      readonlyPaths: readOnlyPaths,
      cgroupsPath: `/sauropod-test-${Deno.pid}`,
    },
  };
  await Deno.mkdir(bundle, { recursive: true });
  await Deno.writeTextFile(`${bundle}/config.json`, JSON.stringify(config));
  const name = `test-${crypto.randomUUID()}`;
  const args = ["--root", `${world.directory}/runc`, "run", "--bundle", bundle, name];
  const { stdout, stderr } = await new Deno.Command(runc ?? "runc", { args, stdin: "null" }).output();
  return new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr);
}
