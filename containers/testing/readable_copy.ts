import { basename } from "node:path";

const root = new URL("../..", import.meta.url).pathname;

export interface ReadableCopy {
  readonly deno: string;
  pathOf(original: string): string;
}

/** Copies Deno and the sources for a test that runs as another user, who may be unable to read the checkout. */
export async function readableCopy(home: string): Promise<ReadableCopy> {
  const names = [...Deno.readDirSync(root)].map(({ name }) => name).filter((name) => !name.startsWith("."));
  await copyInto(`${home}/sources`, names.map((name) => root + name));
  await copyInto(`${home}/bin`, [Deno.execPath()]);
  return {
    deno: `${home}/bin/${basename(Deno.execPath())}`,
    pathOf: (original) => `${home}/sources/${original.slice(root.length)}`,
  };
}

/** Copies paths into a directory, using hard links where the file system allows. */
export async function copyInto(directory: string, paths: readonly string[]): Promise<void> {
  await Deno.mkdir(directory, { recursive: true });
  const run = (...flags: string[]) => new Deno.Command("cp", { args: [...flags, ...paths, directory] }).output();
  if ((await run("-rlL")).success) return;
  const { success, stderr } = await run("-rL", "--preserve=timestamps", "--remove-destination");
  if (!success) throw new Error(new TextDecoder().decode(stderr));
}
