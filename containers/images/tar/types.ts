import type { FileAttributes } from "../../../platform/archives.ts";

/** One entry of an archive. Its strings hold a character for each byte, since names need not be UTF-8. */
export interface TarEntry extends FileAttributes {
  readonly path: string;
  /** `name` is a hard link to the archive path in `link`, and `link` is a symlink. */
  readonly kind: "file" | "directory" | "link" | "name" | "character" | "block" | "fifo";
  /** The size of a file, including its holes. */
  readonly sizeBytes: number;
  readonly link: string;
  readonly major: number;
  readonly minor: number;
  readonly extended: ReadonlyMap<string, Uint8Array>;
}

export class TarError extends Error {
  override readonly name = "TarError";
}

export const blockBytes = 512;

export function paddingOf(sizeBytes: number): number {
  return (blockBytes - sizeBytes % blockBytes) % blockBytes;
}
