import { fileURLToPath } from "node:url";

/**
 * Returns the path of a program file, given its path in the repository. In the npm package, `.ts` becomes `.js`. Use
 * this instead of `import.meta.url`, which bundling changes. Only this module has the same directory depth as a bundle.
 */
export function programFile(name: string, module: string = import.meta.url): string {
  const path = fileURLToPath(new URL(`../../${name}`, module));
  return isCompiled(module) ? path.replace(/\.ts$/, ".js") : path;
}

/** Whether this is the npm package, and neither a checkout nor a checkout's bundle. */
export function isCompiled(module: string = import.meta.url): boolean {
  return module.endsWith(".js") && !/\.entry\/[^/]+$/.test(module);
}

/** The directory of the npm package that has the components' bundle. It is as deep as this module. */
export const packagedBundle = "cluster/bundle";

/** The directory of the npm package that has the bundle of `cluster/entry/envtest.ts`. */
export const packagedEnvtestBundle = "envtest";
