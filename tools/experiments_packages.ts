/** The packages inside `experiments/`, the imports between them, and the names of their types. */

/** A layer imports only those before it, types and dynamic imports included. */
const layers: readonly string[] = ["objects", "report", "input", "model", "engine"];
/** A command imports any layer, and of another command only a surface. */
const commands: readonly string[] = ["bench", "capacity", "survey", "chaos", "explore", "demo"];
/** `portable.ts` also runs in a browser, and `api.ts`, which users' programs call, also on Node. */
const surfaces: readonly string[] = ["mod", "portable", "api"];

/** Returns the folder of a path, or null for a file that lies directly in `experiments/`. */
function folderOf(path: string): string | null {
  const [, folder = "", ...rest] = path.split("/");
  return rest.length === 0 ? null : folder;
}

/** Returns the rule that forbids an import between two files of `experiments/`, or null. Tests are not judged here. */
export function violatedExperimentsRule(from: string, to: string): string | null {
  const source = folderOf(from);
  const target = folderOf(to);
  const unknown = [source, target].find((each) => each !== null && ![...layers, ...commands].includes(each));
  if (unknown !== undefined) return `experiments/${unknown} is no package of tools/experiments_packages.ts`;
  if (source === target) return null;
  if (target === null) return "the files directly in experiments/ are its surface, which no folder of it imports";
  if (source !== null && layers.includes(source)) {
    const isAbove = layers.slice(0, layers.indexOf(source)).includes(target);
    return isAbove ? null : `a layer imports only those before it: ${layers.join(", ")}`;
  }
  const isSurface = surfaces.some((name) => to === `experiments/${target}/${name}.ts`);
  return layers.includes(target) || isSurface ? null : "import the command's mod.ts";
}

/** Returns each name that several files export as a type, with those files. @param sources the texts by their paths */
export function doubledTypeNames(sources: ReadonlyMap<string, string>): Map<string, string[]> {
  const paths = new Map<string, string[]>();
  for (const [path, text] of sources) {
    for (const [, name = ""] of text.matchAll(/^export (?:abstract )?(?:interface|type|class) (\w+)/gm)) {
      paths.getOrInsert(name, []).push(path);
    }
  }
  return new Map([...paths].filter(([, own]) => own.length > 1));
}
