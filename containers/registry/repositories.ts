import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { Mutex } from "../../platform/async/mod.ts";
import type { Disk } from "../../platform/mod.ts";
import type { Digest } from "../images/digest.ts";

/** The tags and manifests of a repository. Blobs are shared by all repositories. */
export interface Repository {
  readonly tags: Readonly<Record<string, Digest>>;
  /** Media types by digest. */
  readonly manifests: Readonly<Record<Digest, string>>;
}

const emptyRepository: Repository = { tags: {}, manifests: {} };

/** Stores each repository in one small file, which is replaced atomically. Updates are serialized. */
export class RepositoryStore {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #mutex = new Mutex();

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  /** Returns a repository's file. `+` can replace `/`, because it is not valid in names. */
  #pathOf(name: string): string {
    return `${this.#directory}/${name.replaceAll("/", "+")}`;
  }

  async names(): Promise<string[]> {
    const files = await this.#disk.list(this.#directory);
    return files.filter((file) => !file.endsWith(".tmp")).map((file) => file.replaceAll("+", "/")).sort();
  }

  async read(name: string): Promise<Repository | null> {
    const path = this.#pathOf(name);
    if (await this.#disk.stat(path) === null) return null;
    return JSON.parse(fromUtf8(await this.#disk.readFile(path))) as Repository; // Written atomically by `update`.
  }

  async update(name: string, change: (repository: Repository) => Repository): Promise<void> {
    await this.#mutex.run(async () => {
      const after = change(await this.read(name) ?? emptyRepository);
      if (Object.keys(after.manifests).length === 0) return await this.#disk.remove(this.#pathOf(name));
      await this.#disk.writeFileAtomic(this.#pathOf(name), utf8(JSON.stringify(after)));
    });
  }
}
