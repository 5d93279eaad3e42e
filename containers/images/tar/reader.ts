import { concatBytes, toLatin1 } from "../../../base/bytes.ts";
import { maxTarHeaderBytes } from "../limits.ts";
import { decodeHeader, parseNumericField, type TarHeader } from "./header.ts";
import { decodePax, parsePaxTime, type PaxRecord } from "./pax.ts";
import {
  checkSparseMap,
  parseOldGnuSparse,
  type SparseMap,
  sparseMapFromPax,
  SparseMapParser,
  type SparsePart,
} from "./sparse.ts";
import { blockBytes, paddingOf, type TarEntry, TarError } from "./types.ts";

/** Receives an archive's content in order. The bytes belong to the reader, so a sink copies what it keeps. */
export interface TarSink {
  entry(entry: TarEntry): void;
  data(offset: number, bytes: Uint8Array): void;
  end(): void;
}

const kinds: Readonly<Record<string, TarEntry["kind"]>> = {
  "0": "file",
  "1": "name",
  "2": "link",
  "3": "character",
  "4": "block",
  "5": "directory",
  "6": "fifo",
  "7": "file",
  "S": "file",
};
const attributePrefix = "SCHILY.xattr.";

type State =
  | { readonly at: "header" }
  /** Reading the continuation blocks of an old GNU sparse map. */
  | { readonly at: "parts"; readonly header: TarHeader; readonly sizeBytes: number; readonly parts: SparsePart[] }
  /** Reading an extended header, which applies to the next entry. */
  | { readonly at: "extension"; readonly type: string; readonly chunks: Uint8Array[] }
  /** Reading a GNU 1.0 sparse map from the first blocks of a file's content. */
  | { readonly at: "map"; readonly header: TarHeader; readonly sizeBytes: number; readonly map: SparseMapParser }
  | { readonly at: "content" }
  | { readonly at: "end" };

/** A streaming parser of ustar, PAX and GNU archives, with long names and sparse files. @throws {TarError} */
export class TarReader {
  readonly #sink: TarSink;
  readonly #block = new Uint8Array(blockBytes);
  #blockFilled = 0;
  #state: State = { at: "header" };
  #remainingBytes = 0;
  #padding = 0;
  #offset = 0;
  #sparse: SparsePart[] | null = null;
  #records: readonly PaxRecord[] = [];
  #longPath: string | null = null;
  #longLink: string | null = null;

  constructor(sink: TarSink) {
    this.#sink = sink;
  }

  write(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length && this.#state.at !== "end";) {
      if (this.#remainingBytes > 0) {
        const part = chunk.subarray(at, at + this.#remainingBytes);
        at += part.length;
        this.#remainingBytes -= part.length;
        this.#consume(part);
        if (this.#remainingBytes === 0) this.#finishState();
      } else if (this.#padding > 0) {
        const skipped = Math.min(this.#padding, chunk.length - at);
        this.#padding -= skipped;
        at += skipped;
      } else {
        const part = chunk.subarray(at, at + blockBytes - this.#blockFilled);
        this.#block.set(part, this.#blockFilled);
        this.#blockFilled += part.length;
        at += part.length;
        if (this.#blockFilled === blockBytes) {
          this.#blockFilled = 0;
          this.#readBlock();
        }
      }
    }
  }

  /** Fails if the archive is cut short. Some tools omit the end blocks and last padding, which is accepted. */
  finish(): void {
    const isAtEntryBoundary = this.#state.at === "header" && this.#blockFilled === 0;
    if (this.#state.at !== "end" && !isAtEntryBoundary) throw new TarError("The tar archive breaks off");
  }

  #readBlock(): void {
    if (this.#state.at === "parts") return this.#readParts(this.#state);
    if (this.#state.at === "map") return this.#readMap(this.#state);
    const header = decodeHeader(this.#block);
    if (header === null) {
      this.#state = { at: "end" };
      return;
    }
    if ("xgLK".includes(header.type)) {
      if (header.sizeBytes < 0 || header.sizeBytes > maxTarHeaderBytes) {
        throw new TarError(`A tar archive with an extended header of ${header.sizeBytes} bytes is refused`);
      }
      this.#expect({ at: "extension", type: header.type, chunks: [] }, header.sizeBytes);
    } else if (header.type === "S") {
      const { parts, more } = parseOldGnuSparse(this.#block, true);
      const state = { at: "parts", header, sizeBytes: parseNumericField(this.#block, 483, 12), parts } as const;
      if (more) this.#state = state;
      else this.#begin(header, { sizeBytes: state.sizeBytes, parts });
    } else if (header.type !== "V") { // Skip GNU volume labels.
      this.#beginEntry(header);
    }
  }

  #readParts(state: State & { at: "parts" }): void {
    const { parts, more } = parseOldGnuSparse(this.#block, false);
    state.parts.push(...parts);
    if (!more) this.#begin(state.header, { sizeBytes: state.sizeBytes, parts: state.parts });
  }

  #beginEntry(header: TarHeader): void {
    const records = this.#allRecords();
    if (records.get("GNU.sparse.major") !== "1") return this.#begin(header, sparseMapFromPax(this.#records));
    const sizeBytes = Number(records.get("GNU.sparse.realsize") ?? Number.NaN);
    if (!Number.isSafeInteger(sizeBytes)) throw new TarError("A damaged tar archive: a sparse file without its size");
    this.#state = { at: "map", header, sizeBytes, map: new SparseMapParser() };
  }

  #readMap({ header, sizeBytes, map }: State & { at: "map" }): void {
    const parts = map.add(this.#block);
    if (parts !== null) this.#begin(header, { sizeBytes, parts }, map.readBytes);
  }

  #allRecords(): Map<string, string> {
    return new Map(this.#records.map(([key, value]) => [key, toLatin1(value)]));
  }

  #storedBytes(header: TarHeader, records: ReadonlyMap<string, string>): number {
    const size = Number(records.get("size") ?? header.sizeBytes);
    if (!Number.isSafeInteger(size) || size < 0) {
      throw new TarError("A damaged tar archive: a file's size is no number");
    }
    return size;
  }

  /** Starts an entry. @param mapBytes the content bytes already consumed by its sparse map */
  #begin(header: TarHeader, sparse: SparseMap | null, mapBytes = 0): void {
    const records = this.#allRecords();
    const entry = this.#entryOf(header, records, sparse);
    const storedBytes = entry.kind === "file" ? this.#storedBytes(header, records) - mapBytes : 0;
    if (storedBytes < 0) throw new TarError("A damaged tar archive: the map of a sparse file is longer than the file");
    this.#sparse = sparse === null ? null : [...checkSparseMap(sparse, storedBytes).parts].reverse();
    this.#records = [];
    this.#longPath = null;
    this.#longLink = null;
    this.#offset = 0;
    this.#sink.entry(entry);
    this.#expect({ at: "content" }, storedBytes);
  }

  #entryOf(header: TarHeader, records: ReadonlyMap<string, string>, sparse: SparseMap | null): TarEntry {
    const kind = kinds[header.type];
    const path = records.get("GNU.sparse.name") ?? records.get("path") ?? this.#longPath ?? header.path;
    if (kind === undefined) {
      throw new TarError(`A tar archive with an entry of type ${JSON.stringify(header.type)} is refused: ${path}`);
    }
    const idOf = (key: "uid" | "gid") => {
      const id = Number(records.get(key) ?? header[key]);
      if (!Number.isInteger(id) || id < 0 || id > 0xffff_fffe) throw new TarError(`${path} has no valid ${key}`);
      return id;
    };
    const link = records.get("linkpath") ?? this.#longLink ?? header.link;
    if (path.includes("\0") || link.includes("\0")) {
      throw new TarError("A damaged tar archive: a name holds a zero byte");
    }
    const time = records.get("mtime");
    const xattrs = new Map<string, Uint8Array>();
    for (const [key, value] of this.#records) {
      if (key.startsWith(attributePrefix) && !key.includes("\0")) {
        xattrs.set(key.slice(attributePrefix.length).replaceAll("%3D", "=").replaceAll("%25", "%"), value);
      }
    }
    return {
      path,
      kind,
      sizeBytes: kind === "file" ? sparse?.sizeBytes ?? this.#storedBytes(header, records) : 0,
      mode: header.mode,
      uid: idOf("uid"),
      gid: idOf("gid"),
      modified: time === undefined ? { seconds: header.modifiedSeconds, nanoseconds: 0 } : parsePaxTime(time),
      link,
      major: header.major,
      minor: header.minor,
      extended: xattrs,
    };
  }

  #expect(state: State, bytes: number): void {
    this.#state = state;
    this.#remainingBytes = bytes;
    this.#padding = paddingOf(bytes);
    if (bytes === 0) this.#finishState();
  }

  #consume(part: Uint8Array): void {
    if (this.#state.at === "content") {
      return this.#sparse === null ? this.#emitData(part) : this.#emitSparse(part, this.#sparse);
    }
    if (this.#state.at === "extension") this.#state.chunks.push(part.slice());
  }

  #emitData(part: Uint8Array): void {
    this.#sink.data(this.#offset, part);
    this.#offset += part.length;
  }

  /** Emits sparse data at its real offsets. `parts` is reversed, and `#offset` is the position in the current part. */
  #emitSparse(bytes: Uint8Array, parts: SparsePart[]): void {
    for (let at = 0; at < bytes.length;) {
      const part = parts.at(-1);
      if (part === undefined) return;
      const piece = bytes.subarray(at, at + part.length - this.#offset);
      if (piece.length > 0) this.#sink.data(part.offset + this.#offset, piece);
      at += piece.length;
      this.#offset += piece.length;
      if (this.#offset === part.length) {
        parts.pop();
        this.#offset = 0;
      }
    }
  }

  #finishState(): void {
    const state = this.#state;
    this.#state = { at: "header" };
    if (state.at === "content") return this.#sink.end();
    if (state.at !== "extension") return;
    const bytes = concatBytes(state.chunks);
    const end = bytes.indexOf(0);
    const text = () => toLatin1(end < 0 ? bytes : bytes.subarray(0, end));
    if (state.type === "L") this.#longPath = text();
    else if (state.type === "K") this.#longLink = text();
    else if (state.type === "x") this.#records = decodePax(bytes);
    // Global headers (`g`) are ignored, as in other container engines. Git stores a comment there.
  }
}
