/** Our builder, in this process. Its images are read as a container sees them, through overlayfs. */
import { utf8 } from "../../base/bytes.ts";
import {
  BuildError,
  buildImage,
  createImageStore,
  createLauncher,
  type ImageWorkspace,
  unpackerMain,
} from "../../containers/mod.ts";
import { machine } from "../../containers/images/testing.ts";
import { archives } from "../../platform/deno/archives.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import type { Disk, Processes } from "../../platform/mod.ts";
import { type Builder, crashPrefix, type Workspace } from "./builder.ts";
import { configFacts, fileFacts, layoutFacts, run } from "./facts.ts";
import { secrets } from "./generate.ts";

/** Unpacks layers in this process and without a sync, which would take longer than the rest of a build. */
export function unpackingInProcess(disk: Disk): Processes {
  const openTree = (directory: string) => Object.assign(archives.openTree(directory), { sync() {} });
  return {
    spawn() {
      const requests = new TransformStream<Uint8Array, Uint8Array>();
      const responses = new TransformStream<Uint8Array, Uint8Array>();
      const writer = responses.writable.getWriter();
      const parts = { disk, archives: { ...archives, openTree } };
      const exited = unpackerMain(parts, requests.readable, (bytes) => void writer.write(bytes)).then(() => {
        void writer.close();
        return { code: 0, signal: null };
      });
      const stderr = ReadableStream.from<Uint8Array>([]);
      return { pid: 0, stdin: requests.writable, stdout: responses.readable, stderr, exited, kill() {} };
    },
  };
}

interface Options {
  /** Also has umoci unpack the saved image, which must give the same files. */
  readonly checksArchive?: boolean;
  /** Receives the notes of a build, and the locks of its cache mounts. */
  readonly onEvent?: (event: string) => void;
}

export async function openSauropod(workspace: Workspace, { checksArchive, onEvent }: Options = {}): Promise<Builder> {
  const directory = `${workspace.directory}/sauropod`;
  const platform = createDenoPlatform({ component: "test", logLevel: "error", logSink() {} });
  for (const name of ["build", "empty", "merged", "certs.d/_default"]) {
    await platform.disk.mkdir(`${directory}/${name}`);
  }
  // A stage's name that is mistaken for an image's must not reach a public registry.
  await Deno.writeTextFile(`${directory}/certs.d/_default/hosts.toml`, `server = "${workspace.origin}"`);
  const images = await createImageStore({ ...platform, archives, processes: unpackingInProcess(platform.disk) }, {
    directory: `${directory}/images`,
    machine,
    unpacker: { program: "", args: [], env: {} },
    registries: { hosts: [`${directory}/certs.d`], dockerConfig: null, roots: null },
  });
  await images.load(workspace.bases);
  const processor = Deno.build.arch;
  const launcher = createLauncher(platform, { directory: `${directory}/launcher`, processor });

  function withLockEvents(parts: ImageWorkspace): ImageWorkspace {
    return {
      ...parts,
      exclusive(name, work, signal) {
        if (name.startsWith("cache-")) onEvent?.(`lock: ${name}`);
        return parts.exclusive(name, work, signal);
      },
    };
  }

  async function mountedFacts(layers: readonly string[]): Promise<string[]> {
    if (layers.length === 0) return [];
    const lower = [...layers.toReversed(), `${directory}/empty`].join(":");
    const script = 'mount -t overlay -o "lowerdir=$1" overlay "$0/merged" && cp -a "$0/merged" "$0/copy"';
    await run("unshare", "--mount", "sh", "-c", script, directory, lower);
    const facts = fileFacts(`${directory}/copy`);
    await Deno.remove(`${directory}/copy`, { recursive: true });
    return facts;
  }

  async function savedFacts(name: string): Promise<string[]> {
    await Deno.writeFile(`${directory}/saved.tar`, await images.save([name]));
    await Deno.mkdir(`${directory}/layout`);
    await run("tar", "-C", `${directory}/layout`, "-xf", `${directory}/saved.tar`);
    return await layoutFacts(`${directory}/layout`);
  }

  return {
    async [Symbol.asyncDispose]() {},
    async build(dockerfile, { args, ...build }) {
      const name = "built:built";
      try {
        const { layers } = await buildImage({
          disk: platform.disk,
          archives,
          images: { ...images, make: (work) => images.make((parts) => work(withLockEvents(parts))) },
          platform: machine,
          directory: `${directory}/build`,
          machine: { timers: platform.timers, launcher, processor },
          report: { step() {}, done() {}, output() {}, note: (text) => onEvent?.(`note: ${text}`) },
        }, {
          ...build,
          directory: workspace.context,
          dockerfile,
          names: [name],
          args: new Map(Object.entries(args)),
          secrets: new Map(Object.entries(secrets).map(([id, text]) => [id, utf8(text)])),
        });
        const { document } = await images.make((parts) => parts.planOf(name));
        const facts = [...configFacts(document), ...await mountedFacts(layers)];
        if (!checksArchive) return facts;
        const saved = await savedFacts(name);
        return [
          ...facts.map((fact) => saved.includes(fact) ? fact : `only when mounted: ${fact}`),
          ...saved.filter((fact) => !facts.includes(fact)).map((fact) => `only when saved: ${fact}`),
        ];
      } catch (error) {
        if (error instanceof BuildError) return error.message;
        // Another error is a fault even if BuildKit refuses the file too.
        return [`${crashPrefix}: ${error}`];
      }
    },
  };
}
