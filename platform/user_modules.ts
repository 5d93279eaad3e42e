/** TypeScript files of the cluster's owner, run in our process. It guards against their mistakes, not against ill will. */
export interface UserModules {
  /** The default export of the file as it is now. What it imports is read once. Rejects when it fails or never ends. */
  load(path: string): Promise<unknown>;
  /** Calls `use` now and after each change of the file, never twice at a time. Resolves with the first call. */
  follow(path: string, stop: AbortSignal, use: () => Promise<void>): Promise<void>;
  /** @throws what `run` throws, and when it has not returned by then: it is ended where it stands */
  within<T>(ms: number, run: () => T): T;
}
