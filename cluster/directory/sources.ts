/** A checkout's source files, and the version that is derived from them. */
import { crc32c } from "../../base/crc32c.ts";
import { utf8 } from "../../base/bytes.ts";
import type { Program } from "./program.ts";

const packages =
  "addons api apiserver asm base cli client cluster containers controllers federation kubelet platform proxy scheduler store";

/** The file of a bundle that holds the {@linkcode sourceVersion} of its sources. */
export const versionFile = "version.txt";

/** Returns the product's files by their paths in the repository, without tests. @throws if one vanishes meanwhile */
export function scanSources(program: Program): Map<string, Deno.FileInfo> {
  const root = program.file("");
  const files = new Map<string, Deno.FileInfo>();
  function visit(path: string): void {
    const info = Deno.statSync(root + path);
    if (!info.isDirectory) return void files.set(path, info);
    for (const { name } of Deno.readDirSync(root + path)) {
      if (!/^\.|_test\.ts$|^(tests|testdata|node_modules)$/.test(name)) visit(`${path}/${name}`);
    }
  }
  for (const path of ["deno.json", "deno.lock", ...packages.split(" ")]) visit(path);
  return files;
}

/** Returns the version in deno.json. In the npm package, that is the {@linkcode sourceVersion} it was built from. */
export function declaredVersion(program: Program): string {
  return JSON.parse(Deno.readTextFileSync(program.file("deno.json"))).version;
}

/**
 * Returns a checkout's version, such as `0.1.0+1f2e3d4c`: the release, and a checksum of the code as semver's build
 * metadata. It is the same for every clone of a commit and for the packages built from it. A commit's hash would miss
 * local edits, and archives of the repository lack it.
 */
export function sourceVersion(program: Program): string {
  let checksum = 0;
  for (const path of [...scanSources(program).keys()].sort()) {
    if (!/\.(tsx?|js|json|wasm|css|html)$/.test(path)) continue;
    checksum = crc32c(Deno.readFileSync(program.file(path)), crc32c(utf8(path), checksum));
  }
  return `${declaredVersion(program)}+${checksum.toString(16).padStart(8, "0")}`;
}
