/** Keeps the files of the page's editor and those in the terminal's home directory the same. */
import { type FileSystem, type Host, newFileSystem } from "../shell/mod.ts";

export const homeDirectory = "/home/student";

export class HomeFiles {
  readonly files: FileSystem;
  readonly #edited: Map<string, string>;
  /** The texts on which both sides last agreed, which show the side that has changed since. */
  #agreed = new Map<string, string>();
  #lastSync = Promise.resolve();

  /** @param edited the editor's texts by their paths in the home directory */
  constructor(platform: Host["platform"], edited: Map<string, string>) {
    const files = newFileSystem(platform);
    for (const path of [homeDirectory, "/tmp"]) files.mkdirSync(path, { recursive: true });
    this.files = files;
    this.#edited = edited;
  }

  /** Copies each side's changes to the other. Only the terminal removes files. @throws Error if the editor's files do not fit */
  sync(): Promise<void> {
    return this.#lastSync = this.#lastSync.catch(() => {}).then(() => this.#sync());
  }

  async #sync(): Promise<void> {
    for (const [name, text] of this.#edited) {
      if (this.#agreed.get(name) !== text) await this.files.writeFile(`${homeDirectory}/${name}`, text);
    }
    const current = new Map([...await this.textsFrom(homeDirectory)].filter(([name]) => !name.startsWith("/")));
    for (const name of this.#agreed.keys()) if (!current.has(name)) this.#edited.delete(name);
    for (const [name, text] of current) this.#edited.set(name, text);
    this.#agreed = current;
  }

  /** Returns the texts of all files, as they are named from a directory. */
  async textsFrom(cwd: string): Promise<ReadonlyMap<string, string>> {
    const { files } = this;
    const texts = new TextsByPath((path) => {
      const absolute = files.resolvePath(cwd, path);
      return absolute.startsWith(`${cwd}/`) ? absolute.slice(cwd.length + 1) : absolute;
    });
    for (const path of files.getAllPaths()) {
      const stat = await files.stat(path).catch(() => null);
      if (stat?.isFile) texts.set(texts.keyOf(path), await files.readFile(path));
    }
    return texts;
  }
}

class TextsByPath extends Map<string, string> {
  readonly keyOf: (path: string) => string;

  constructor(keyOf: (path: string) => string) {
    super();
    this.keyOf = keyOf;
  }

  override get(path: string): string | undefined {
    return super.get(this.keyOf(path));
  }

  override has(path: string): boolean {
    return super.has(this.keyOf(path));
  }
}
