import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { dataDirectory } from "../../directory/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { confinedTest, ScratchHome, specOf, stubProperties } from "../../testing.ts";
import { readClusterCgroup, supervisorCgroupWrapper, wrapInSystemdScope } from "./cluster_cgroup.ts";
import { endsAtLogout, findDelegatedService, probeScopes } from "./systemd.ts";

const session = "/user.slice/user-1000.slice/session-3.scope";
const userService = "/user.slice/user-1000.slice/user@1000.service/app.slice/ci.service";
const systemdFiles = ["/run/systemd/system", "/sys/fs/cgroup/cgroup.controllers", "/run/user/1000/systemd"];
const lingering = { "property=Linger": "yes" };
const delegating = { "systemctl --user show": "yes" };
const command = { program: "program", args: [] };

interface Host {
  readonly uid?: number;
  readonly cgroup?: string;
  readonly missing?: string;
  /** The output of the commands that contain each key, or null if they fail. */
  readonly outputs?: Readonly<Record<string, string | null>>;
}

/** Runs `body` on a fake machine with systemd, by default in a user's login session. */
async function on<T>(
  { uid = 1000, cgroup = session, missing, outputs = {} }: Host,
  body: () => Promise<T>,
): Promise<T> {
  using _home = new ScratchHome({ "a/run/.keep": "" });
  const paths = [...systemdFiles, `/sys/fs/cgroup${cgroup}`].filter((path) => path !== missing);
  using _deno = stubProperties(Deno, {
    uid: () => uid,
    statSync: (path: string) => paths.includes(path) ? {} : assert.fail("not found"),
    readTextFile: async () => `0::${cgroup}\n`,
    Command: function (program: string, { args = [] }: Deno.CommandOptions) {
      const text = Object.entries(outputs).find(([part]) => [program, ...args].join(" ").includes(part))?.[1];
      return { output: async () => ({ success: text !== null, stdout: utf8(text ?? "") }) };
    },
  });
  return await body();
}

confinedTest("scopes need systemd, cgroup v2 and, except for root, a user manager", async () => {
  assert.deepEqual((await on({ outputs: { "cgroup.controllers": "cpu memory\n" } }, probeScopes))?.controllers, [
    "cpu",
    "memory",
  ]);
  for (const missing of systemdFiles) assert.equal(await on({ missing }, probeScopes), null, missing);
  assert.equal(await on({ outputs: { "--scope": null } }, probeScopes), null);
  const asRoot = await on({ uid: 0, outputs: { "--help": "--expand-environment=BOOL" } }, probeScopes);
  assert.deepEqual(asRoot?.wrap(command), {
    program: "systemd-run",
    args: ["--scope", "--quiet", "--collect", "--expand-environment=no", "--", "program"],
  });
});

confinedTest("only a service with Delegate=yes lends its cgroup", async () => {
  const host = { cgroup: userService, outputs: delegating };
  assert.equal(await on(host, findDelegatedService), `/sys/fs/cgroup${userService}`);
  for (
    const change of [{ outputs: {} }, { cgroup: session }, ...systemdFiles.slice(0, 2).map((missing) => ({ missing }))]
  ) {
    assert.equal(await on({ ...host, ...change }, findDelegatedService), null);
  }
});

confinedTest(
  "a rootless cluster outlasts a logout by lingering, or in a session that logind does not kill",
  async () => {
    const killing = { KillUserProcesses: "b true" };
    const cases: [Host, hasScope: boolean, ends: boolean][] = [
      [{}, true, false],
      [{ outputs: killing }, true, true],
      [{ outputs: killing, missing: "/run/systemd/system" }, true, false],
      [{ outputs: { ...killing, ...lingering } }, true, false],
      [{ outputs: { ...killing, ...lingering } }, false, true],
      [{ cgroup: userService }, false, true],
      [{ cgroup: userService, outputs: lingering }, false, false],
      [{ cgroup: "/system.slice/cron.service" }, false, false],
      [{ cgroup: "/system.slice/cron.service" }, true, true],
    ];
    for (const [host, hasScope, ends] of cases) {
      assert.equal(
        await on(host, () => endsAtLogout({ hasScope })),
        ends,
        JSON.stringify([host, hasScope]),
      );
    }
  },
);

confinedTest(
  "a supervisor starts in its service's cgroup, in a delegated scope if rootless, or in a plain scope",
  async () => {
    const rootless = specOf({ runtime: "container", enclosed: true });
    const cases: [Host, ClusterSpec, isTakeover: boolean, RegExp][] = [
      [{}, specOf(), false, /^program$/],
      [{ missing: "/run/systemd/system" }, rootless, false, /^program$/],
      [{}, rootless, true, /^program$/],
      [{}, rootless, false, /systemd-run --user .*Delegate=yes -- sh /],
      [{ cgroup: userService, outputs: delegating }, rootless, false, /^sh -c/],
      [{ uid: 0 }, specOf({ runtime: "container" }), false, /OOMPolicy=continue -- program$/],
      [
        { uid: 0, outputs: { OOMPolicy: null } },
        specOf({ runtime: "container" }),
        false,
        /TasksMax=infinity -- program$/,
      ],
    ];
    for (const [host, spec, isTakeover, expected] of cases) {
      const { program, args } = await on(host, async () => (await supervisorCgroupWrapper(spec, isTakeover))(command));
      assert.match([program, ...args].join(" "), expected);
    }
  },
);

confinedTest("a recorded cgroup counts only if it exists in the cgroup file system", () =>
  on({}, async () => {
    const own = `/sys/fs/cgroup${session}`;
    for (const path of [own, "/sys/fs/cgroup/gone", "/run/systemd/system"]) {
      Deno.writeTextFileSync(`${dataDirectory("a")}/run/cgroup`, `${path}\n`);
      assert.equal(await readClusterCgroup("a"), path === own ? own : null);
    }
  }));

confinedTest(
  "a port forwarder gets a scope of its own only if the user lingers outside a delegated service",
  async () => {
    const wrap = (host: Host) => on(host, () => wrapInSystemdScope("a", "gate", command));
    assert.match((await wrap({ outputs: lingering })).args.join(" "), /--unit=sauropod-a-gate-/);
    assert.equal(await wrap({}), command);
    assert.equal(await wrap({ cgroup: userService, outputs: { ...lingering, ...delegating } }), command);
  },
);
