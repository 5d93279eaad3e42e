/** The host operations needed to read a kubeconfig. `platform/node/` implements them for Node and Deno. */
export interface KubeconfigHost {
  /** The files that kubectl would read: those of `KUBECONFIG`, or `~/.kube/config`. */
  defaultPaths(): string[];
  readFile(path: string): Promise<string | null>;
  resolve(file: string, path: string): string;
  /** Runs a program without standard input, and returns its standard output. Rejects unless it exits with 0. */
  run(program: string, args: readonly string[], env: Readonly<Record<string, string>>): Promise<string>;
  /** Milliseconds since the epoch. */
  now(): number;
}
