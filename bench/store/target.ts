/** A store of three member processes, ours or a peer's, as the store benchmark needs it. */
export interface Target {
  readonly name: string;
  /** A description for the report: version, flags, transport and client overhead. */
  readonly about: string;
  /** Spawns three new members under `directory`; does not wait for them. */
  start(directory: string): RunningStore;
}

export interface RunningStore {
  readonly pids: readonly number[];
  /** Opens a client that uses member `first` for every request that does not need a specific member. */
  open(first: number): Promise<Client>;
  /** Returns the leading member, and waits until there is one. */
  leader(): Promise<number>;
  /** Returns the current Raft term, which is used to count elections. Not every target implements it. */
  term?(): Promise<number>;
  /** Restarts a killed member from its data directory. Resolves when it follows a leader again. */
  restart(member: number): Promise<void>;
  stop(): Promise<void>;
}

/** Calls reject when the outcome is an error or unknown. */
export interface Client {
  put(key: Uint8Array, value: Uint8Array): Promise<void>;
  /** Linearizable. Rejects when the key is not there. */
  get(key: Uint8Array): Promise<void>;
  /** Resolves when the watch is established. `onEvent` is called once per event. */
  watch(key: Uint8Array, onEvent: () => void): Promise<void>;
  close(): void;
}

export const memberCount = 3;

export class MemberProcess {
  readonly #spawn: () => Deno.ChildProcess;
  #child: Deno.ChildProcess;

  constructor(spawn: () => Deno.ChildProcess) {
    this.#spawn = spawn;
    this.#child = spawn();
  }

  get pid(): number {
    return this.#child.pid;
  }

  async again(): Promise<void> {
    await this.#child.status;
    this.#child = this.#spawn();
  }

  async end(): Promise<void> {
    for (const signal of ["SIGCONT", "SIGKILL"] as const) {
      try {
        this.#child.kill(signal);
      } catch {
        break; // The process has already exited.
      }
    }
    await this.#child.status;
  }
}
