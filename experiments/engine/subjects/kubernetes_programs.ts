/** Runs the programs of Kubernetes's own control plane on loopback. */
import type { Transport } from "../../../client/mod.ts";
import { createAuthority, createSigningKey } from "../../../cluster/host/authority/mod.ts";
import { failedError, findOnPath, requireLinux } from "../../../cluster/system/mod.ts";

/** Says where to get a program that `--against kubernetes` runs. */
function sourceOf(program: string): string {
  if (program === "etcd") {
    return "etcd is in Debian's package etcd-server, and at https://github.com/etcd-io/etcd/releases";
  }
  if (program === "setpriv") return "setpriv is in the package util-linux";
  return "Kubernetes's programs are in conda-forge's package kubernetes-server, and at https://kubernetes.io/releases/download/";
}

/** @throws CliError that names all missing programs */
export async function requirePrograms(programs: readonly string[]): Promise<void> {
  requireLinux("--against kubernetes");
  const missing: string[] = [];
  for (const name of [...programs, "setpriv"]) if (await findOnPath(name) === null) missing.push(name);
  if (missing.length === 0) return;
  throw failedError(`--against kubernetes needs ${missing.join(" and ")} on the PATH`, {
    hint: [...new Set(missing.map(sourceOf))].join("; "),
  });
}

/** Starts a program that Ctrl-C does not reach, and that the kernel kills when this process ends. */
export function startBoundToThisProcess(program: string, args: readonly string[], cwd: string): KubernetesProgram {
  return new KubernetesProgram("setpriv", ["--pdeathsig=KILL", program, ...args], cwd, true);
}

/** Returns the flags of an apiserver whose working directory has the files of {@linkcode writeIdentities}. */
export function apiServerFlags(port: number, etcdUrls: readonly string[]): string[] {
  return [
    `--etcd-servers=${etcdUrls.join()}`,
    ...[`--secure-port=${port}`, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1"],
    ...["--endpoint-reconciler-type=none", "--service-cluster-ip-range=127.255.0.0/16"],
    ...["--tls-cert-file=server.crt", "--tls-private-key-file=server.key", "--client-ca-file=ca.crt"],
    ...["--service-account-key-file=sa.pub", "--service-account-signing-key-file=sa.key"],
    ...["--service-account-issuer=https://kubernetes.default.svc", "--authorization-mode=Node,RBAC"],
  ];
}

export function isApiServerReady(transport: Transport): Promise<boolean> {
  return transport("/readyz", { method: "GET", headers: {} })
    .then(async (response) => await response.text() === "ok")
    .catch(() => false);
}

export class KubernetesProgram implements AsyncDisposable {
  hasEnded = false;
  stderrTail = "";
  /** Whether its log says that it has won its leader election. */
  hasAcquiredLease = false;
  readonly #process: Deno.ChildProcess;
  readonly ended: Promise<void>;

  /** @param detached gives it a session of its own, which Ctrl-C does not reach */
  constructor(program: string, args: string[], cwd: string, detached = false) {
    this.#process = new Deno.Command(program, { args, cwd, detached, stdin: "null", stdout: "null", stderr: "piped" })
      .spawn();
    this.ended = this.#listen();
  }

  get pid(): number {
    return this.#process.pid;
  }

  async #listen(): Promise<void> {
    for await (const text of this.#process.stderr.pipeThrough(new TextDecoderStream())) {
      this.hasAcquiredLease ||= /successfully acquired lease/i.test(this.stderrTail.slice(-30) + text);
      this.stderrTail = (this.stderrTail + text).slice(-2_000);
    }
    this.hasEnded = true;
    await this.#process.status;
  }

  signal(name: Deno.Signal): void {
    if (!this.hasEnded) this.#process.kill(name);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.signal("SIGKILL");
    return this.ended;
  }
}

/** @returns the kubeconfig's path; certificates and keys are beside it */
export async function writeIdentities(directory: string, port: number): Promise<string> {
  const authority = await createAuthority("upstream");
  const server = await authority.issue({ commonName: "kube-apiserver", names: ["127.0.0.1"], usage: "server" });
  const admin = await authority.issue({ commonName: "admin", organizations: ["system:masters"], usage: "client" });
  const { privateKey, publicKey } = await createSigningKey();
  const name = "upstream";
  const kubeconfig = JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{
      name,
      cluster: { server: `https://127.0.0.1:${port}`, "certificate-authority-data": btoa(authority.cert) },
    }],
    users: [{ name, user: { "client-certificate-data": btoa(admin.cert), "client-key-data": btoa(admin.key) } }],
  });
  const files = {
    "ca.crt": authority.cert,
    "ca.key": authority.key,
    "server.crt": server.cert,
    "server.key": server.key,
    "sa.key": privateKey,
    "sa.pub": publicKey,
    kubeconfig,
  };
  for (const [file, text] of Object.entries(files)) await Deno.writeTextFile(`${directory}/${file}`, text);
  return `${directory}/kubeconfig`;
}
