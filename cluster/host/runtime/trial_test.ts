import assert from "node:assert/strict";
import { LaunchError, trialSteps } from "../../../containers/mod.ts";
import { explainProbeFailure, probeHost } from "./trial.ts";
import { skipIf } from "../../../platform/deno/test_tools.ts";

const isRoot = Deno.build.os === "linux" && Deno.uid() === 0;

Deno.test(
  skipIf(
    isRoot ? null : "this test runs as root",
    "probeHost() finds container support as root and rootless, and cleans up",
  ),
  async () => {
    const parent = await Deno.makeTempDir();
    try {
      for (const isRootless of [false, true]) {
        assert.deepEqual(await probeHost(`${parent}/not/made`, { isRootless }), { obstacle: null, hasNftables: true });
      }
      assert.deepEqual(await Array.fromAsync(Deno.readDir(parent)), []);
    } finally {
      await Deno.remove(parent, { recursive: true });
    }
  },
);

Deno.test(
  skipIf(
    isRoot ? null : "this test runs as root",
    "probeHost() reports a data directory on overlayfs or a noexec mount",
  ),
  async () => {
    const directory = await Deno.makeTempDir();
    const script = `mkdir lower upper work overlay noexec
    mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work,volatile overlay overlay
    mount -t tmpfs -o noexec tmpfs noexec
    exec "$@"`;
    const program = `import { probeHost } from "${import.meta.resolve("./trial.ts")}";
    for (const home of ["overlay", "noexec"]) {
      for (const isRootless of [false, true]) console.log((await probeHost(home, { isRootless })).obstacle);
    }`;
    const deno = [
      Deno.execPath(),
      "eval",
      `--config=${new URL("../../../deno.json", import.meta.url).pathname}`,
      program,
    ];
    try {
      const args = ["--mount", "sh", "-ec", script, "sh", ...deno];
      const { stdout } = await new Deno.Command("unshare", { args, cwd: directory, stderr: "inherit" }).output();
      assert.match(
        new TextDecoder().decode(stdout),
        /^(Cannot mount an overlay .* set SAUROPOD_HOME .*\n){2}(Programs cannot run from noexec.*\n){2}$/,
      );
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);

Deno.test("a failed check for container support names the cause, such as a missing kernel module or NFS, and the fix", async () => {
  const apparmor = "/proc/sys/kernel/apparmor_restrict_unprivileged_userns";
  const read = (path: string) => Promise.resolve(path === apparmor ? "1\n" : null);
  const context = { home: "/home/me/.sauropod", isRootless: true, read };
  const failed = (step: string, code: string) =>
    explainProbeFailure({ kind: "failed", failure: new LaunchError(step, code) }, context);
  const denied = { kind: "notStarted", stderr: "unshare: write failed /proc/self/uid_map" } as const;
  assert.match(await explainProbeFailure(denied, context), /^AppArmor .*: deno task cluster doctor --fix/);
  assert.match(
    await explainProbeFailure(denied, { ...context, read: () => Promise.resolve(null) }),
    /uid_map\): use sudo/,
  );
  assert.match(await failed(trialSteps.namespaces, "EPERM"), /^AppArmor/);
  assert.match(await failed(trialSteps.overlay, "ENODEV"), /module overlay is missing/);
  assert.match(await failed(trialSteps.overlay, "EROFS"), /under \/home\/me\/.sauropod: .*NFS/);
  assert.match(await failed(trialSteps.veth, "EOPNOTSUPP"), /module veth is missing/);
  assert.match(await failed(trialSteps.mountAttributes, "ENOSYS"), /too old/);
});
