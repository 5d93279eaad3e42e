/** Lets a command wait while the reader changes a file in the page's editor. */
import type { EditedFile } from "../../../addons/dashboard/demo_types.ts";
import type { Process } from "../shell/mod.ts";
import type { HomeFiles } from "./home_files.ts";
import { CommandError } from "./types.ts";

export class Editor {
  readonly #home: HomeFiles;
  #openCount = 0;
  #waiting: { readonly file: EditedFile; resolve(): void } | undefined;

  constructor(home: HomeFiles) {
    this.#home = home;
  }

  /** The file for which a command waits. */
  get file(): EditedFile | undefined {
    return this.#waiting?.file;
  }

  /** Resolves when the editor has been closed and the file is written. @throws if the process's signal aborts */
  async open(given: string, process: Process): Promise<void> {
    const { files } = this.#home;
    const { signal } = process;
    const path = files.resolvePath(process.cwd, given);
    const isDirectory = (each: string) => files.stat(each).then((stat) => stat.isDirectory, () => false);
    if (await isDirectory(path)) throw new CommandError(`${process.name}: ${given}: Is a directory`);
    if (!await isDirectory(files.resolvePath(path, ".."))) {
      throw new CommandError(`${process.name}: ${given} is not available in this console, which lacks its directory.`);
    }
    const name = this.#home.share(path);
    await this.#home.sync();
    signal.throwIfAborted();
    if (this.#waiting !== undefined) throw new CommandError("A second editor is not available in this console.");
    process.stderr(`Waiting for the page's editor to close ${given}.\n`);
    const { promise, resolve } = Promise.withResolvers<void>();
    const onAbort = () => this.close();
    this.#waiting = { file: { id: ++this.#openCount, name }, resolve };
    signal.addEventListener("abort", onAbort);
    await promise;
    signal.removeEventListener("abort", onAbort);
    signal.throwIfAborted();
    await this.#home.sync();
  }

  close(): void {
    this.#waiting?.resolve();
    this.#waiting = undefined;
  }
}
