/** This module tells a process that runs from a bundle (`bundle.ts`) about that bundle. */

/** The directory of the bundle that a file lies in; null for a source, and for a file of the npm package. */
export function bundleDirectoryOf(file: string): string | null {
  return /^(.+\.entry)\/[^/]+\.js$/.exec(file)?.[1] ?? null;
}

/** The directory of the bundle that this process runs from, if it does. */
export const ownBundle: string | null = bundleDirectoryOf(import.meta.filename ?? "");

/** The bundle is not removed until the result is closed. */
export function holdBundle(directory: string): Deno.FsFile {
  const handle = Deno.openSync(directory);
  handle.lockSync(false);
  return handle;
}

// deno-lint-ignore sauropod/no-module-state -- Deno closes a file, and so drops its lock, when nothing refers to it
let held: Deno.FsFile | undefined;

/**
 * Keeps the bundle that this process runs from for as long as the process lives: it reads modules when it first needs them,
 * and may outlive the supervisor that started it.
 */
export function holdOwnBundle(): void {
  if (ownBundle !== null) held ??= holdBundle(ownBundle);
}
