import { unpackerProgram } from "../../cluster/host/images/mod.ts";
import { UnpackerPool } from "../../containers/images/unpacker.ts";
import { tarOf } from "../../containers/images/testing.ts";
import { prng } from "../../base/prng.ts";
import { createProcesses } from "../../platform/deno/processes.ts";
import { procStatField } from "../../base/proc_stat.ts";

/** The CPU seconds of all processes that unpack one layer, for each run. */
export interface UnpackCosts {
  readonly ours: readonly number[];
  readonly tar: readonly number[];
}

const layerBytes = 90_000_000;
const words = 'the quick container runs over a lazy machine 0123456789 {"key": [true, null]}; return';

/** Builds a layer like a distribution's: about 1,200 mostly small files (100 B to 600 KB) that compress to a third. */
function layer(seed: number): Uint8Array<ArrayBuffer> {
  const { next } = prng(seed);
  const vocabulary = words.split(" ");
  const text = Array.from({ length: 200_000 }, () => {
    return next() < 0.25 ? next().toString(36).slice(2) : vocabulary[Math.floor(next() * vocabulary.length)];
  }).join(" ");
  const files: { path: string; text?: string }[] = [];
  for (let bytes = 0; bytes < layerBytes;) {
    const size = Math.floor(100 * 10_000 ** (next() * 0.95));
    const at = Math.floor(next() * (text.length - size));
    const path = `usr/lib/package-${files.length % 97}/file-${files.length}`;
    files.push({ path, text: text.slice(at, at + size) });
    bytes += size;
  }
  return tarOf(files);
}

/** Unpacks a gzipped layer with Sauropod's unpacker and with `tar`, in alternating order (A B B A). */
export async function benchUnpack(
  { pairs, seed }: { readonly pairs: number; readonly seed: number },
): Promise<UnpackCosts> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-bench-unpack-" });
  const blob = `${directory}/layer.tar.gz`;
  const costs = { ours: [] as number[], tar: [] as number[] };
  let runs = 0;
  async function measure(who: "ours" | "tar"): Promise<void> {
    const target = `${directory}/${++runs}`;
    await Deno.mkdir(target);
    const before = reapedChildrenCpuSeconds();
    await (who === "ours" ? unpackOurs(blob, target) : unpackByTar(blob, target));
    costs[who].push(reapedChildrenCpuSeconds() - before);
    await Deno.remove(target, { recursive: true });
  }
  try {
    const packed = new Blob([layer(seed)]).stream().pipeThrough(new CompressionStream("gzip"));
    await Deno.writeFile(blob, packed);
    for (let pair = 0; pair < pairs; pair++) {
      for (const who of ["ours", "tar", "tar", "ours"] as const) await measure(who);
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
  return costs;
}

async function unpackOurs(blob: string, directory: string): Promise<void> {
  const unpackers = new UnpackerPool(createProcesses(), unpackerProgram());
  await unpackers.unpack({ blob, directory });
  await unpackers.close();
}

async function unpackByTar(blob: string, directory: string): Promise<void> {
  const { success } = await new Deno.Command("tar", { args: ["-xzf", blob, "-C", directory] }).output();
  if (!success) throw new Error("tar could not unpack the layer");
}

function reapedChildrenCpuSeconds(): number {
  const stat = Deno.readTextFileSync("/proc/self/stat");
  return (Number(procStatField(stat, 16)) + Number(procStatField(stat, 17))) / 100;
}
