/** The crash-test file system, as the kernel and ordinary programs use it. */
import assert from "node:assert/strict";
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { utf8 } from "../../../base/bytes.ts";
import { skipIf, testWith } from "../test_tools.ts";
import { until } from "../test_wait.ts";
import { Volume } from "./test_volume.ts";
import { fuseObstacle } from "./testing.ts";

const tmpfsType = 0x01021994;
const extentsObstacle = statfsSync(tmpdir()).type === tmpfsType ? "tmpfs does not list extents" : null;

function test(
  title: string | ReturnType<typeof skipIf>,
  run: (volume: Volume) => Promise<void>,
  ...tools: string[]
): void {
  const own = typeof title === "string" ? skipIf(null, title) : title;
  testWith(tools, own.ignore ? own : skipIf(fuseObstacle(), own.name), async () => {
    await using volume = await Volume.mount("strict");
    await run(volume);
  });
}

test(
  "O_SYNC, O_DSYNC and msync make a write durable, and O_DIRECT, close, rename and munmap do not",
  async (volume) => {
    const program = `
import mmap, os
def synced(name):
    descriptor = os.open(name, os.O_CREAT | os.O_RDWR)
    os.write(descriptor, b"old")
    os.fsync(descriptor)
    return descriptor
for name in ("O_SYNC", "O_DSYNC", "O_DIRECT"):
    synced(name)
    os.write(os.open(name, os.O_WRONLY | getattr(os, name)), b"new")
for name in ("msync", "munmap"):
    with mmap.mmap(synced(name), 0) as pages:
        pages[:] = b"new"
        if name == "msync": pages.flush()
os.posix_fallocate(synced("fallocate"), 0, 100000)
synced("renamed")
with open("draft", "w") as file: file.write("new")
os.rename("draft", "renamed")`;
    assert.equal(await volume.sh(`python3 -c '${program}'; cat O_DIRECT munmap renamed`), "newnewnew");
    await volume.losePower();
    const names = ["O_SYNC", "O_DSYNC", "msync", "O_DIRECT", "munmap", "fallocate", "renamed"];
    assert.deepEqual(names.map((name) => volume.stored(name)), ["new", "new", "new", "old", "old", "old", ""]);
  },
  "python3",
);

test("a server that is killed loses no write", async (volume) => {
  await volume.sh("printf unsynced >file");
  await volume.kill();
  assert.equal(volume.stored("file"), "unsynced");
});

test("owners, modes, times, links and names in any encoding are kept, and permissions hold", async (volume) => {
  const asUser = "setpriv --reuid 70 --regid 71 --clear-groups";
  const output = await volume.sh(`
    mkdir -m 2777 shared; chgrp 72 shared; mkdir -m 700 private; chmod 777 .
    ${asUser} sh -ec 'umask 027; touch -d @1000 own; mkdir shared/sub; mkfifo pipe; ln -s /etc/passwd link' 2>/dev/null
    chown -h 73 link; touch "$(printf 'caf\\351')"
    stat -c '%n %u:%g %a %F' own shared/sub pipe link; stat -c %Y own; readlink link; ls -b | grep caf
    ${asUser} touch private/file`);
  assert.deepEqual(output.split("\n"), [
    "own 70:71 640 regular empty file",
    "shared/sub 70:72 2750 directory",
    "pipe 70:71 640 fifo",
    "link 73:71 777 symbolic link",
    "1000",
    "/etc/passwd",
    "caf\\351",
    "touch: cannot touch 'private/file': Permission denied",
  ]);
}, "setpriv");

test("more files than the server keeps open are listed, and rolled back after their directory has moved", async (volume) => {
  Deno.mkdirSync(`${volume.path}/before`);
  using unlinked = Deno.openSync(`${volume.path}/unlinked`, { write: true, create: true });
  Deno.removeSync(`${volume.path}/unlinked`);
  for (let i = 0; i < 1_200; i++) Deno.writeTextFileSync(`${volume.path}/before/${i}`, "unsynced");
  Deno.renameSync(`${volume.path}/before`, `${volume.path}/after`);
  assert.equal(unlinked.writeSync(utf8("still open")), 10);
  assert.equal([...Deno.readDirSync(`${volume.path}/after`)].length, 1_200);
  await volume.losePower();
  for (let i = 0; i < 1_200; i++) assert.equal(volume.stored(`after/${i}`), "");
});

test("on a full disk no file can be made or grow, but files can be overwritten and removed", async (volume) => {
  await volume.sh("printf old >kept; touch removed");
  await volume.set({ full: true });
  for (const script of ["touch new", "mkdir new", "echo more | cat >>kept", "fallocate -l 1M kept"]) {
    assert.match(await volume.sh(script), /No space left on device/);
  }
  assert.equal(await volume.sh("printf new 1<>kept; rm removed; cat kept; stat -f -c ' %a' ."), "new 0");
  await volume.set(null);
  assert.equal(await volume.sh("printf er >>kept; cat kept"), "newer");
}, "fallocate");

test("a stalled sync ends when the disk is healed or its process is killed, and only the first is durable", async (volume) => {
  await volume.sh("printf new >healed; printf new >killed");
  await volume.set({ full: false, stalled: true });
  const healed = volume.spawn("exec sync healed");
  const killed = volume.spawn("exec sync killed");
  const isInFsync = ({ pid }: Deno.ChildProcess) =>
    Deno.readTextFileSync(`/proc/${pid}/syscall`).startsWith(Deno.build.arch === "aarch64" ? "82 " : "74 ");
  await until(() => isInFsync(healed) && isInFsync(killed));
  assert.equal(await volume.sh("printf other >other; cat other"), "other");
  killed.kill("SIGKILL");
  assert.equal((await killed.output()).signal, "SIGKILL");
  assert.ok(isInFsync(healed));
  await volume.set(null);
  assert.equal((await healed.output()).code, 0);
  await volume.losePower();
  assert.deepEqual([volume.stored("healed"), volume.stored("killed")], ["new", ""]);
});

test(
  "a directory is listed whole after a listing of it was finished by a descriptor that was opened again",
  async (volume) => {
    const program = `
import os
os.makedirs("source/entry")
for _ in os.scandir("source"):
    for i in range(600): open(str(i), "w").close()
print(os.listdir("source"))`;
    assert.equal(await volume.sh(`python3 -c '${program}'`), "['entry']");
  },
  "python3",
);

test(
  skipIf(extentsObstacle, "a loss of power leaves holes unallocated, and reserved space reserved"),
  async (volume) => {
    const output = await volume.sh(`
    truncate -s 16M emptied filled; fallocate -l 1M reserved; touch beyond; fallocate -n -l 1M beyond; sync *
    truncate -s 0 emptied reserved; yes | head -c 1M 1<>filled; echo unsynced >>beyond
    python3 -c 'import os; print(os.lseek(os.open("filled", os.O_RDONLY), 0, os.SEEK_HOLE))'`);
    await volume.losePower();
    const mebibytes = ["emptied", "filled", "reserved", "beyond"].map((name) => {
      const { size, blocks } = Deno.statSync(`${volume.backing}/${name}`);
      return [size / 2 ** 20, Math.round((blocks ?? NaN) / 2048)];
    });
    assert.deepEqual(mebibytes, [[16, 0], [16, 0], [1, 1], [0, 1]]);
    assert.equal(output, `${2 ** 20}`);
  },
  "fallocate",
  "python3",
);

test(skipIf(extentsObstacle, "a full disk takes writes to reserved space, but not to a hole"), async (volume) => {
  await volume.sh("truncate -s 1M sparse; fallocate -l 1M reserved; touch beyond; fallocate -n -l 1M beyond");
  await volume.set({ full: true });
  assert.equal(await volume.sh("printf a 1<>reserved; printf b >>beyond; printf c >>beyond; cat beyond"), "bc");
  assert.match(await volume.sh("echo a | cat 1<>sparse"), /No space left on device/);
}, "fallocate");

test("a file of O_TMPFILE can be linked, and keeps what was synced", async (volume) => {
  const program = `
import os
file = os.open(".", os.O_TMPFILE | os.O_RDWR, 0o640)
os.write(file, b"old")
os.fsync(file)
print(os.listdir("."), os.fstat(file).st_nlink)
os.link(str(file), "named", src_dir_fd=os.open("/proc/self/fd", os.O_RDONLY))
os.write(file, b"new")`;
  assert.equal(await volume.sh(`python3 -c '${program}'; stat -c '%a %h %s' named`), "[] 0\n640 1 6");
  assert.deepEqual(await volume.losePower(), [{ path: "named", bytes: 3, ageMs: 0 }]);
  assert.equal(volume.stored("named"), "old");
}, "python3");

test("files that are published by link and unlink need no descriptor each", async (volume) => {
  for (let i = 0; i < 700; i++) {
    Deno.writeTextFileSync(`${volume.path}/draft`, "unsynced");
    Deno.linkSync(`${volume.path}/draft`, `${volume.path}/${i}`);
    Deno.removeSync(`${volume.path}/draft`);
  }
  assert.ok(volume.descriptorCount < 600);
  assert.equal((await volume.losePower()).length, 700);
});
