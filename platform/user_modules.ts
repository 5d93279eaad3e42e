/** Runs the cluster owner's TypeScript files in this process. It guards against mistakes, but is not a sandbox. */
export interface UserModules {
  /** Reloads a file, but not its imports, and returns its default export. Rejects on an error or a timeout. */
  load(path: string): Promise<unknown>;
  /** Calls `use` now and after each change to the file, never concurrently. Resolves after the first call. */
  follow(path: string, stop: AbortSignal, use: () => Promise<void>): Promise<void>;
  /** Runs `run` synchronously, and interrupts it and throws if it takes longer than `ms`. */
  within<T>(ms: number, run: () => T): T;
}
