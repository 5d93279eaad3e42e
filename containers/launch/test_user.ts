/** The part of user_test.ts that runs as an unprivileged user. */
import { deepStrictEqual as deepEqual, match, strictEqual as equal } from "node:assert/strict";
import { showLayers, withWorld } from "./testing.ts";

if (import.meta.main) {
  const uid = Deno.uid() ?? 0;
  const gid = Deno.gid() ?? 0;
  const users = { uids: [[0, uid, 1]], gids: [[0, gid, 1]] } as const;
  await withWorld(async (world) => {
    const change = { hasOwnUsers: true };
    const script =
      "id -u; touch /x; stat -c %u /x; rm /etc/passwd; ls /etc | wc -l; mount | grep -c ' /proc '; echo to >/dev/stdout";
    deepEqual(await world.run(script, change), { exitCode: 0, stdout: "0\n0\n0\n1\nto\n", stderr: "" });
    equal(Deno.statSync(`${world.directory}/container-1/upper/x`).uid, uid);
    equal((await world.run("id -u; id -g", { ...change, uid: 7, gid: 8 })).stdout, "7\n8\n");
    const chownScript = "touch /y; chown 5:6 /y && su daemon -s /bin/sh -c 'echo done'";
    equal((await world.run(`echo daemon:x:1:1::/:/bin/sh >/etc/passwd; ${chownScript}`, change)).stdout, "done\n");
    const again = {
      ...change,
      root: { kind: "layers", lower: [`${world.directory}/gosu`, `${world.directory}/busybox`] },
    } as const;
    Deno.mkdirSync(`${world.directory}/gosu/usr/bin`, { recursive: true });
    Deno.writeTextFileSync(`${world.directory}/gosu/usr/bin/gosu`, "");
    match(
      (await world.run(`echo daemon:x:1:1::/:/bin/sh >/etc/passwd; ${chownScript}`, again)).stderr,
      /su: can't set/,
    );
    await showLayers(world, change);
    await world.run("echo shared >/dev/shm/file", change);
    equal((await world.run("httpd -p 80 && cat /dev/shm/file", { ...change, uid: 7, gid: 8 })).stdout, "shared\n");
    const hostRootChange = { ...change, root: { kind: "host" } } as const;
    deepEqual(await world.run(["/bin/sh", "-c", "echo ran >/tmp-x; cat /tmp-x; ls /home"], hostRootChange), {
      exitCode: 2,
      stdout: "ran\n",
      stderr: "ls: cannot access '/home': No such file or directory\n",
    });
    equal((await world.run("cat /dev/null", { ...change, privileged: true })).exitCode, 0);
    const terminal = world.spec("tty", { ...change, terminal: true });
    await (await world.launcher.start(terminal)).ended;
    equal(Deno.readTextFileSync(`${terminal.directory}/stdout`), "/dev/pts/0\r\n");

    const { pid, ended } = await world.launcher.start(world.spec(["sleep", "100"], change));
    const command = {
      ...world.spec("id -u; cat /proc/1/cmdline"),
      pid,
      hasOwnUsers: true,
      terminal: null,
      stdin: false,
    };
    const session = await world.launcher.exec(command);
    const [stdout] = await Promise.all([
      new Response(session.stdout).text(),
      session.stderr.cancel(),
      session.exitCode,
    ]);
    equal(stdout, "0\nsleep\x00100\0");
    await world.launcher.signal([pid], "SIGKILL");
    await ended;
  }, { users });
}
