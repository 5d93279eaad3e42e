import { fileURLToPath } from "node:url";

/**
 * The path of one of this program's own files, named as in the repository. In the npm package all that is TypeScript here is
 * compiled. Other modules do not look at their own URL: in a bundle it is another, and only this one lies as deep as a bundle.
 */
export function programFile(name: string, module: string = import.meta.url): string {
  const path = fileURLToPath(new URL(`../../${name}`, module));
  return isCompiled(module) ? path.replace(/\.ts$/, ".js") : path;
}

/** Whether this is the npm package, and neither a checkout nor a checkout's bundle. */
export function isCompiled(module: string = import.meta.url): boolean {
  return module.endsWith(".js") && !/\.entry\/[^/]+$/.test(module);
}

/** The directory of the npm package that has the bundle of `cluster/entry/envtest.ts`. */
export const packagedEnvtestBundle = "envtest";
