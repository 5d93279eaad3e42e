/** The programs of Kubernetes's own control plane: which there are, where to get them, and one running copy. */
import type { ComponentKind } from "../../../cluster/model/mod.ts";
import { failedError, findOnPath, requireLinux } from "../../../cluster/system/mod.ts";
import { linesOf } from "./lines.ts";

/** The program that stands for each kind of component. */
export const programOfKind = {
  store: "etcd",
  apiserver: "kube-apiserver",
  "controller-manager": "kube-controller-manager",
  scheduler: "kube-scheduler",
} as const satisfies Partial<Record<ComponentKind, string>>;

export type ProgramKind = keyof typeof programOfKind;
export type ProgramName = typeof programOfKind[ProgramKind];

export function isProgramKind(kind: string): kind is ProgramKind {
  return Object.hasOwn(programOfKind, kind);
}

const stderrTailLength = 2_000;

function sourceOf(program: string): string {
  if (program === "etcd") return "etcd is at https://github.com/etcd-io/etcd/releases";
  if (program.startsWith("kube-")) {
    return "Kubernetes's programs are in conda-forge's package kubernetes-server, and at https://kubernetes.io/releases/download/";
  }
  const debianPackage = { ip: "iproute2", hostname: "hostname", umount: "mount" }[program] ?? "util-linux";
  return `${program} is in the package ${debianPackage}`;
}

/** @throws CliError that names all missing programs */
export async function requirePrograms(programs: readonly string[]): Promise<void> {
  requireLinux("A run on Kubernetes");
  const missing: string[] = [];
  for (const name of [...programs, "setpriv"]) if (await findOnPath(name) === null) missing.push(name);
  if (missing.length === 0) return;
  throw failedError(`A run on Kubernetes needs ${missing.join(" and ")} on the PATH`, {
    hint: [...new Set(missing.map(sourceOf))].join("; "),
  });
}

export interface ProgramOptions {
  /** Gives it a session of its own, which Ctrl-C does not reach. */
  readonly detached?: boolean;
  /** Is called with each line of its log. */
  readonly onLine?: (line: string) => void;
}

export class KubernetesProgram implements AsyncDisposable {
  hasEnded = false;
  stderrTail = "";
  #firstError: string | undefined;
  /** It may exit before its log has been read, and Deno refuses to signal it then. */
  #hasExited = false;
  readonly #process: Deno.ChildProcess;
  readonly ended: Promise<void>;

  constructor(
    program: string,
    args: readonly string[],
    cwd: string,
    { detached = false, onLine }: ProgramOptions = {},
  ) {
    const streams = { stdin: "null", stdout: "null", stderr: "piped" } as const;
    this.#process = new Deno.Command(program, { args: [...args], cwd, detached, ...streams }).spawn();
    void this.#process.status.then(() => this.#hasExited = true);
    this.ended = this.#listen(onLine);
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** A program that refuses a flag prints the reason first, and then its usage. */
  get lastError(): string {
    return this.#firstError ?? this.stderrTail.trim().split("\n").at(-1) ?? "";
  }

  async #listen(onLine: ProgramOptions["onLine"]): Promise<void> {
    for await (const line of linesOf(this.#process.stderr)) {
      if (/^(Error: |flag provided but not defined|invalid (boolean )?value)/.test(line)) this.#firstError ??= line;
      this.stderrTail = `${this.stderrTail}${line}\n`.slice(-stderrTailLength);
      onLine?.(line);
    }
    this.hasEnded = true;
    await this.#process.status;
  }

  signal(name: Deno.Signal): void {
    if (!this.#hasExited) this.#process.kill(name);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.signal("SIGKILL");
    return this.ended;
  }
}
