import { type SpillFile, SpillStore } from "./overflow.ts";

/** An in-memory {@linkcode SpillStore} for tests, which counts open files and reads. */
export class TestSpillStore {
  open = 0;
  reads = 0;
  /** Set to make appends fail, as on a full disk. */
  full = false;
  readonly overflow: SpillStore;

  constructor(fileBytes: number) {
    this.overflow = new SpillStore({ open: () => this.#openFile(), fileBytes });
  }

  #openFile(): SpillFile {
    let content: number[] = [];
    this.open++;
    let closed = false;
    return {
      append: (bytes) => {
        if (this.full) throw new Error("full");
        content = [...content, ...bytes];
        return content.length - bytes.length;
      },
      read: (offset, length) => {
        if (closed || offset + length > content.length) throw new Error("there is nothing there");
        this.reads++;
        return new Uint8Array(content.slice(offset, offset + length));
      },
      close: () => {
        if (!closed) this.open--;
        closed = true;
      },
    };
  }
}
