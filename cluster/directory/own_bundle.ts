/** Lets a process find and lock the bundle (see `bundle.ts`) that it runs from. */

/** Returns the bundle directory that contains `file`, or null for a source file or a file of the npm package. */
export function bundleDirectoryOf(file: string): string | null {
  return /^(.+\.entry)\/[^/]+\.js$/.exec(file)?.[1] ?? null;
}

export const ownBundle: string | null = bundleDirectoryOf(import.meta.filename ?? "");

/** Takes a shared lock that protects the bundle from deletion until the returned file is closed. */
export function lockBundle(directory: string): Deno.FsFile {
  const handle = Deno.openSync(directory);
  handle.lockSync(false);
  return handle;
}

// deno-lint-ignore sauropod/no-module-state -- Deno closes a file, and so drops its lock, when nothing refers to it
let bundleLock: Deno.FsFile | undefined;

/** Locks this process's bundle until exit, because the process loads modules lazily and may outlive its supervisor. */
export function lockCurrentBundle(): void {
  if (ownBundle !== null) bundleLock ??= lockBundle(ownBundle);
}
