import { type Edge, isTest } from "./import_rules.ts";

/** These files run in a browser's worker. */
const browserEntries =
  /^(experiments\/demo\/(browser\/.+|console\/mod)|experiments\/(engine\/subjects\/virtual|survey\/of_text)|.+\/portable|platform\/browser\/.+)\.ts$/;

/** This file looks for Deno and Node, and does without them. */
const runtimeDetector = "platform/runtime.ts";

/** Returns the first global of Deno or Node that a module's code names, or null. */
export function hostGlobalIn(source: string): string | null {
  const code = source.replace(/"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/\*[^]*?\*\/|(?<![:\\])\/\/.*/g, "");
  // The programs of the demo's shell have a parameter of that name.
  const unshadowed = /\bprocess: Process\b|\(process\) =>/.test(code) ? code.replaceAll("process.", "") : code;
  return /\b(Deno(?=\??\.\w|\[| as |[,;)])|Buffer(?=\.\w)|(?<!context\.)process(?=\.(env|argv|cwd|getBuiltinModule)\b))/
    .exec(unshadowed)?.[1] ?? null;
}

/**
 * Returns the shortest chains of imports by which a browser would load a `node:` module, or a file that uses a global
 * of Deno or Node. Dynamic imports count, because the bundler follows them. A chain ends with the module or the global.
 */
export function hostImportChains(edges: readonly Edge[], read: (path: string) => string): string[][] {
  const imports = Map.groupBy(edges.filter(({ typeOnly }) => typeOnly !== true), ({ from }) => from);
  const entries = edges.map(({ from }) => from).filter((file) => browserEntries.test(file) && !isTest(file));
  const paths = new Map(entries.map((file) => [file, [file]]));
  const chains: string[][] = [];
  for (const [file, path] of paths) {
    const targets = (imports.get(file) ?? []).map(({ to }) => to);
    const culprit = targets.find((to) => to.startsWith("node:")) ??
      (file === runtimeDetector ? null : hostGlobalIn(read(file)));
    // The imports of such a file would only repeat the mistake.
    if (culprit !== null) chains.push([...path, culprit]);
    else for (const to of targets) if (!paths.has(to) && !to.includes(":")) paths.set(to, [...path, to]);
  }
  return chains;
}
