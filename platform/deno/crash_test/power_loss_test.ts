/** Seeded file operations and losses of power, against a model of what Linux must keep and what it may keep. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { closeSync, openSync } from "node:fs";
import { type Prng, prng } from "../../../base/prng.ts";
import { skipIf, testWith } from "../test_tools.ts";
import { type DiskKind, Volume } from "./test_volume.ts";
import { fuseObstacle } from "./testing.ts";

const punchHoleKeepingSize = 3;
const pageBytes = 4096;
/** The default of Linux's `vm.dirty_expire_centisecs`. */
const expiryMs = 30_000;

function resized(bytes: Uint8Array, size: number): Buffer {
  const copy = Buffer.alloc(size);
  copy.set(bytes.subarray(0, size));
  return copy;
}

class ModelFile {
  /** The latest contents that must have reached the disk. */
  durable: Buffer = Buffer.alloc(0);
  /** The contents after each later change. Any page of any of them may have reached the disk. */
  later: { readonly bytes: Buffer; readonly atMs: number }[] = [];

  get present(): Buffer {
    return this.later.at(-1)?.bytes ?? this.durable;
  }

  persistUpTo(timeMs: number): void {
    this.durable = this.later.findLast(({ atMs }) => atMs <= timeMs)?.bytes ?? this.durable;
    this.later = this.later.filter(({ atMs }) => atMs > timeMs);
  }

  assertAllows(found: Buffer, title: string): void {
    const versions = [this.durable, ...this.later.map(({ bytes }) => bytes)];
    const sizes = versions.map(({ length }) => length);
    const size = found.length;
    const isPartlyExtended = size % pageBytes === 0 && size > Math.min(...sizes) && size < Math.max(...sizes);
    assert.ok(sizes.includes(size) || isPartlyExtended, `${title} has ${size} bytes, but had ${sizes}`);
    for (let at = 0; at < size; at += pageBytes) {
      const page = found.subarray(at, at + pageBytes);
      const isKnown = versions.some((bytes) => resized(bytes.subarray(at), page.length).equals(page));
      assert.ok(isKnown, `${title} has a page at ${at} that is too old, or was never written`);
    }
  }
}

/** The program `fallocate` would also sync the file. */
function allocate(path: string, { mode, start, end }: Readonly<Record<"mode" | "start" | "end", number>>): void {
  const library = Deno.dlopen("libc.so.6", { fallocate: { parameters: ["i32", "i32", "i64", "i64"], result: "i32" } });
  const descriptor = openSync(path, "r+");
  const result = library.symbols.fallocate(descriptor, mode, BigInt(start), BigInt(end - start));
  closeSync(descriptor);
  library.close();
  assert.equal(result, 0);
}

/** Applies a random operation to the directory and to its model, in which names may share a file. */
function randomStep(directory: string, model: Map<string, ModelFile>, random: Prng, atMs: number): void {
  const name = `f${random.int(25)}`;
  const other = `f${random.int(25)}`;
  const path = `${directory}/${name}`;
  const file = model.getOrInsert(name, new ModelFile());
  const { present } = file;
  using handle = Deno.openSync(path, { read: true, write: true, create: true });
  const start = random.int(4) === 0 ? present.length : random.int(30_000);
  const end = start + 1 + random.int(12_000);
  const filled = (value: number) => resized(present, Math.max(present.length, end)).fill(value, start, end);
  const choice = random.int(21);
  if (choice < 11) {
    const bytes = filled(1 + random.int(255));
    handle.seekSync(start, Deno.SeekMode.Start);
    assert.equal(handle.writeSync(bytes.subarray(start, end)), end - start);
    file.later.push({ bytes, atMs });
  } else if (choice < 13) {
    handle.truncateSync(start);
    file.later.push({ bytes: resized(present, start), atMs });
  } else if (choice === 13) {
    const punches = random.int(3) > 0;
    allocate(path, { mode: punches ? punchHoleKeepingSize : 0, start, end });
    const bytes = punches ? resized(filled(0), present.length) : resized(present, Math.max(present.length, end));
    file.later.push({ bytes, atMs });
  } else if (choice < 17) {
    if (choice === 14) handle.syncSync();
    else handle.syncDataSync();
    file.persistUpTo(atMs);
  } else if (choice === 17 && model.get(other) !== file) {
    Deno.renameSync(path, `${directory}/${other}`);
    model.set(other, file).delete(name);
  } else if (choice === 18 && !model.has(other)) {
    Deno.linkSync(path, `${directory}/${other}`);
    model.set(other, file);
  } else if (choice === 19) {
    Deno.removeSync(path);
    model.delete(name);
  } else assert.ok(present.equals(Deno.readFileSync(path)));
}

async function checkAgainstModel(kind: DiskKind, seed: number): Promise<void> {
  await using volume = await Volume.mount(kind);
  const random = prng(seed);
  const model = new Map<string, ModelFile>();
  let nowMs = 0;
  for (let round = 0; round < 8; round++) {
    for (let i = 0; i < 40; i++) randomStep(volume.path, model, random, nowMs);
    const pauseMs = 5_000 * random.int(4);
    await volume.advance(pauseMs);
    nowMs += pauseMs;
  }
  const losses = await volume.losePower(seed);
  assert.deepEqual([...Deno.readDirSync(volume.backing)].map(({ name }) => name).sort(), [...model.keys()].sort());
  const damaged = new Set<ModelFile | undefined>();
  for (const [name, file] of model) {
    const found = Buffer.from(Deno.readFileSync(`${volume.backing}/${name}`));
    if (kind === "strict") assert.ok(found.equals(file.durable), `seed ${seed}: ${name} is not as at its last sync`);
    else file.persistUpTo(nowMs - expiryMs);
    file.assertAllows(found, `seed ${seed}: ${name}`);
    if (!found.equals(file.present)) damaged.add(file);
  }
  assert.ok(damaged.size > 0, `seed ${seed}: nothing was lost`);
  const reported = new Set(losses.map(({ path }) => model.get(path)));
  assert.equal(reported.symmetricDifference(damaged).size, 0, `seed ${seed}: other files are reported than lost data`);
}

function test(name: string, run: () => Promise<void>): void {
  testWith([], skipIf(fuseObstacle(), name), run);
}

test("a loss of power keeps what was synced or is 30 s old, invents nothing, and names the damaged files", async () => {
  for (let seed = 1; seed <= 6; seed++) await checkAgainstModel("write-back", seed);
});

test("on a strict disk, a loss of power leaves each file as at its last sync", async () => {
  for (const seed of [1, 2]) await checkAgainstModel("strict", seed);
});

test("the seed decides which young blocks survive, and both none and some do", async () => {
  async function survivors(seed: number): Promise<string> {
    await using volume = await Volume.mount("write-back");
    await volume.sh("yes o | head -c 256K >file; sync file; yes n | head -c 256K 1<>file");
    await volume.advance(expiryMs - 1);
    await volume.losePower(seed);
    return [...volume.stored("file")].filter((_, i) => i % pageBytes === 0).join("");
  }
  const outcomes = await Promise.all([1, 2, 3, 4].map(survivors));
  assert.ok(outcomes.includes("o".repeat(64)), `${outcomes}`);
  const reordered = outcomes.findIndex((blocks) => blocks.includes("on"));
  assert.notEqual(reordered, -1);
  assert.equal(await survivors(reordered + 1), outcomes[reordered]);
});

test("a stalled disk writes nothing back", async () => {
  await using volume = await Volume.mount("write-back");
  await volume.sh("yes | head -c 1M >file");
  await volume.set({ full: false, stalled: true });
  await volume.advance(2 * expiryMs);
  assert.deepEqual((await volume.losePower()).map(({ path }) => path), ["file"]);
});
