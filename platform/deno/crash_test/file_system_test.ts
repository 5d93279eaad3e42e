/** The crash-test file system, as the kernel and ordinary programs use it. */
import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import type { DiskCondition } from "../../faults/mod.ts";
import { testRandom } from "../../testing.ts";
import { skipIf, testWith } from "../test_tools.ts";
import { until } from "../test_wait.ts";
import { fuseObstacle } from "./testing.ts";

/** A volume that is mounted in its server's own mount namespace, so that no mount outlives the server. */
class Volume implements AsyncDisposable {
  readonly #directory = Deno.makeTempDirSync();
  readonly backing = `${this.#directory}/backing`;
  readonly #server: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: ReadableStreamDefaultReader<Uint8Array>;

  constructor() {
    const paths = [this.backing, `${this.#directory}/mount`];
    for (const path of paths) Deno.mkdirSync(path);
    const program = new URL("./test_server.ts", import.meta.url).pathname;
    const args = ["--mount", Deno.execPath(), "run", "-A", "--no-check", program, ...paths, `${this.#directory}/log`];
    this.#server = new Deno.Command("unshare", { args, stdin: "piped", stdout: "piped" }).spawn();
    this.#input = this.#server.stdin.getWriter();
    this.#output = this.#server.stdout.getReader();
  }

  static async mount(): Promise<Volume> {
    const volume = new Volume();
    assert.equal((await volume.#output.read()).done, false);
    return volume;
  }

  get path(): string {
    return `/proc/${this.#server.pid}/root${this.#directory}/mount`;
  }

  async set(condition: DiskCondition | null): Promise<void> {
    await this.#input.write(utf8(`${JSON.stringify(condition)}\n`));
    await this.#output.read();
  }

  async losePower(): Promise<void> {
    await this.#input.write(utf8("power\n"));
    assert.equal((await this.#server.status).code, 0);
  }

  async kill(): Promise<void> {
    this.#server.kill("SIGKILL");
    await this.#server.status;
  }

  spawn(script: string): Deno.ChildProcess {
    const args = ["-ec", `cd "$0"; ${script}`, this.path];
    return new Deno.Command("sh", { args, stdout: "piped", stderr: "piped", env: { LC_ALL: "C" } }).spawn();
  }

  async sh(script: string): Promise<string> {
    const { stdout, stderr } = await this.spawn(script).output();
    return new TextDecoder().decode(new Uint8Array([...stdout, ...stderr])).trim();
  }

  stored(name: string): string {
    return Deno.readTextFileSync(`${this.backing}/${name}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close().catch(() => {});
    await this.#server.status;
    await this.#output.cancel();
    await Deno.remove(this.#directory, { recursive: true });
  }
}

function test(name: string, run: (volume: Volume) => Promise<void>, ...tools: string[]): void {
  testWith(tools, skipIf(fuseObstacle(), name), async () => {
    await using volume = await Volume.mount();
    await run(volume);
  });
}

interface ModelFile {
  present: Uint8Array;
  synced: Uint8Array;
}

function resized(bytes: Uint8Array, size: number): Uint8Array {
  const copy = new Uint8Array(size);
  copy.set(bytes.subarray(0, size));
  return copy;
}

/** Applies a random operation to the directory and to its model, in which names may share a file. */
function randomStep(directory: string, model: Map<string, ModelFile>, below: (limit: number) => number): void {
  const name = `f${below(40)}`;
  const other = `f${below(40)}`;
  const file = model.getOrInsert(name, { present: new Uint8Array(), synced: new Uint8Array() });
  using handle = Deno.openSync(`${directory}/${name}`, { read: true, write: true, create: true });
  const choice = below(20);
  if (choice < 10) {
    const offset = below(20_000);
    const bytes = new Uint8Array(1 + below(9_000)).fill(1 + below(255));
    handle.seekSync(offset, Deno.SeekMode.Start);
    assert.equal(handle.writeSync(bytes), bytes.length);
    file.present = resized(file.present, Math.max(file.present.length, offset + bytes.length));
    file.present.set(bytes, offset);
  } else if (choice < 13) {
    file.present = resized(file.present, below(25_000));
    handle.truncateSync(file.present.length);
  } else if (choice < 16) {
    if (choice === 13) handle.syncSync();
    else handle.syncDataSync();
    file.synced = file.present;
  } else if (choice === 16 && model.get(other) !== file) {
    Deno.renameSync(`${directory}/${name}`, `${directory}/${other}`);
    model.set(other, file).delete(name);
  } else if (choice === 17 && !model.has(other)) {
    Deno.linkSync(`${directory}/${name}`, `${directory}/${other}`);
    model.set(other, file);
  } else if (choice === 18) {
    Deno.removeSync(`${directory}/${name}`);
    model.delete(name);
  } else assert.deepEqual(Deno.readFileSync(`${directory}/${name}`), file.present);
}

for (const seed of [1, 2]) {
  test(`after random operations and a loss of power, each file is as at its last sync (seed ${seed})`, async (volume) => {
    const random = testRandom(seed);
    const model = new Map<string, ModelFile>();
    for (let i = 0; i < 1_000; i++) randomStep(volume.path, model, (limit) => Math.floor(random.next() * limit));
    const names = [...model.keys()].sort();
    assert.deepEqual([...Deno.readDirSync(volume.path)].map(({ name }) => name).sort(), names);
    assert.ok([...model.values()].some(({ present, synced }) => present !== synced && synced.length > 0));
    await volume.losePower();
    for (const [name, { synced }] of model) assert.deepEqual(Deno.readFileSync(`${volume.backing}/${name}`), synced);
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
