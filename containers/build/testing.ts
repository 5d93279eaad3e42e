import { createDisk } from "../../platform/deno/disk.ts";
import { loadArchives } from "../../platform/deno/mod.ts";
import { createTimers } from "../../platform/deno/clock.ts";
import type { ImageMaker } from "../images/maker.ts";
import { machine as platform, withStore } from "../images/testing.ts";
import type { ImageStore, StoredImage } from "../images/types.ts";
import { openLauncher } from "../launch/testing.ts";
import { buildImage, type BuildRequest } from "./build.ts";
import { LayeredFiles } from "./files/layers.ts";
import type { SourceFiles } from "./files/source.ts";

export interface BuildResult {
  readonly image: StoredImage;
  /** One line per step, such as `COPY . /app: made`. */
  readonly steps: readonly string[];
  readonly output: string;
  readonly notes: readonly string[];
}

interface TestBuildOptions {
  /** Whether RUN steps may start containers. */
  readonly run?: boolean;
  /** Called when a command has written something. */
  readonly onOutput?: () => void;
}

type Files = Readonly<Record<string, string | Uint8Array>>;

export class TestBuilds {
  readonly images: ImageStore & ImageMaker;
  readonly directory: string;
  readonly #workDirectory: string;
  #buildCount = 0;

  constructor(images: ImageStore & ImageMaker, own: string) {
    this.images = images;
    this.#workDirectory = own;
    this.directory = `${own}/context`;
  }

  async write(files: Files): Promise<void> {
    for (const [name, content] of Object.entries(files)) {
      const path = `${this.directory}/${name}`;
      await Deno.mkdir(path.slice(0, path.lastIndexOf("/")), { recursive: true });
      if (typeof content === "string") await Deno.writeTextFile(path, content);
      else await Deno.writeFile(path, content);
    }
  }

  async build(dockerfile: string, change: Partial<BuildRequest> & TestBuildOptions = {}): Promise<BuildResult> {
    const steps: string[] = [];
    const notes: string[] = [];
    const output: string[] = [];
    const decoder = new TextDecoder();
    const disk = createDisk();
    const launcher = openLauncher(`${this.#workDirectory}/machine`);
    await disk.mkdir(`${this.#workDirectory}/build`);
    await disk.mkdir(this.directory);
    const image = await buildImage({
      disk,
      archives: await loadArchives(),
      images: this.images,
      platform,
      directory: `${this.#workDirectory}/build`,
      machine: change.run ? { timers: createTimers(), launcher, processor: Deno.build.arch } : null,
      report: {
        step: ({ text }) => void steps.push(text),
        done: (how) => void steps.push(`${steps.pop()}: ${how}`),
        output(bytes) {
          output.push(decoder.decode(bytes));
          change.onOutput?.();
        },
        note: (text) => void notes.push(text),
      },
    }, {
      directory: this.directory,
      dockerfile,
      ignore: "",
      names: [`test:${++this.#buildCount}`],
      args: new Map(),
      target: "",
      noCache: false,
      ...change,
    });
    return { image, steps, notes, output: output.join("") };
  }
}

/** Returns an image's merged files by path, each described by its mode, owner and content. */
export async function filesOf({ layers }: Pick<StoredImage, "layers">): Promise<Record<string, string>> {
  const archives = await loadArchives();
  const trees = layers.toReversed().map((directory) => archives.openTree(directory));
  try {
    return Object.fromEntries(linesOf(new LayeredFiles(trees), ""));
  } finally {
    for (const tree of trees) tree.close();
  }
}

function linesOf(files: SourceFiles, directory: string): [string, string][] {
  return files.list(directory).flatMap((name): [string, string][] => {
    const path = directory === "" ? name : `${directory}/${name}`;
    const found = files.stat(path);
    if (found === null) return [];
    const owner = `${found.mode.toString(8)} ${found.uid}:${found.gid}`;
    if (found.kind === "directory") return [[`${path}/`, owner], ...linesOf(files, path)];
    if (found.kind === "link") return [[path, `-> ${files.readLink(path)}`]];
    if (found.kind !== "file") return [[path, `${owner} ${found.kind}`]];
    const content = new TextDecoder().decode(files.read(path, 0, 200));
    return [[path, `${owner} ${content}`]];
  });
}

export async function withBuilds(use: (builds: TestBuilds) => Promise<void>): Promise<void> {
  await withStore((store, directory) => use(new TestBuilds(store, directory)));
}
