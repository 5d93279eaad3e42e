/** The host operations needed to read a kubeconfig. `platform/node/` implements them for Node and Deno. */
export interface KubeconfigHost {
  /** The files that kubectl would read: those of `KUBECONFIG`, or `~/.kube/config`. */
  defaultPaths(): string[];
  readFile(path: string): Promise<string | null>;
  resolve(file: string, path: string): string;
  /** Returns a program's standard output, and rejects unless it exits with 0. Only an `interactive` one gets our input. */
  run(
    program: string,
    args: readonly string[],
    env: Readonly<Record<string, string>>,
    options?: { readonly interactive: boolean },
  ): Promise<string>;
  /** Whether standard input is a terminal, on which a plug-in may prompt. Without this function, it is none. */
  hasTerminal?(): boolean;
  /** Milliseconds since the epoch. */
  now(): number;
}
