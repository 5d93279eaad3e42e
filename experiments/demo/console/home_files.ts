/** Keeps the files of the page's editor and those in the terminal's home directory the same. */
import { type FileSystem, type Host, newFileSystem } from "../shell/mod.ts";

export const homeDirectory = "/home/student";

export class HomeFiles {
  readonly files: FileSystem;
  readonly edited: Map<string, string>;
  /** The texts on which both sides last agreed, which show the side that has changed since. */
  #agreed = new Map<string, string>();
  /** The paths that a command has opened in the editor, which may lie outside the home directory. */
  readonly #shared = new Set<string>();
  #lastSync = Promise.resolve();

  /** @param edited the editor's texts by their paths in the home directory */
  constructor(platform: Host["platform"], edited: Map<string, string>) {
    const files = newFileSystem(platform);
    for (const path of [homeDirectory, "/tmp"]) files.mkdirSync(path, { recursive: true });
    this.files = files;
    this.edited = edited;
  }

  /** Gives the editor a file from the next sync on, and returns the name that it has there. */
  share(path: string): string {
    this.#shared.add(path);
    return nameOf(path);
  }

  /** Copies each side's changes to the other. Only the terminal removes files. @throws Error if the editor's files do not fit */
  sync(): Promise<void> {
    return this.#lastSync = this.#lastSync.catch(() => {}).then(() => this.#sync());
  }

  async #sync(): Promise<void> {
    for (const [name, text] of this.edited) {
      if (this.#agreed.get(name) !== text) {
        await this.files.writeFile(this.files.resolvePath(homeDirectory, name), text);
      }
    }
    const current = new Map<string, string>();
    for (
      const path of this.files.getAllPaths().filter((each) =>
        each.startsWith(`${homeDirectory}/`) || this.#shared.has(each)
      )
    ) {
      const stat = await this.files.stat(path).catch(() => null);
      if (stat?.isFile) current.set(nameOf(path), await this.files.readFile(path));
    }
    for (const name of this.#agreed.keys()) if (!current.has(name)) this.edited.delete(name);
    for (const [name, text] of current) this.edited.set(name, text);
    this.#agreed = current;
  }
}

function nameOf(path: string): string {
  return path.startsWith(`${homeDirectory}/`) ? path.slice(homeDirectory.length + 1) : path;
}
