import { createRestClient, createTransport, type RestClient } from "../../../client/mod.ts";
import { pollUntil } from "../../../platform/async/mod.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { pickPort } from "../../host/network/free_ports.ts";
import { createAuthority } from "../../host/authority/mod.ts";

const platform = createDenoPlatform({ component: "envtest", logLevel: "error" });

/** Starts an `etcd` and a `kube-apiserver`, real ones or stand-ins, with the files and flags that envtest gives them. */
export class EnvtestDriver implements AsyncDisposable {
  readonly #stack = new AsyncDisposableStack();
  readonly url = `https://127.0.0.1:${this.#pickPort()}`;
  readonly #etcdUrl = `http://127.0.0.1:${this.#pickPort()}`;
  readonly #directory = Deno.makeTempDirSync({ prefix: "envtest-driver-" });
  #serverCa = "";

  #pickPort(): number {
    return pickPort(undefined, { hold: (reservation) => this.#stack.use(reservation) });
  }

  /** Writes the keys and certificates, and returns an administrator's client. */
  async writeKeys(): Promise<RestClient> {
    const serverCa = await createAuthority("server");
    const clientCa = await createAuthority("client");
    const serving = await serverCa.issue({ commonName: "localhost", names: ["127.0.0.1"], usage: "server" });
    const signer = await serverCa.issue({ commonName: "signer", usage: "server" });
    const admin = await clientCa.issue({ commonName: "admin", organizations: ["system:masters"], usage: "client" });
    const files = {
      "apiserver.crt": serving.cert,
      "apiserver.key": serving.key,
      "sa.crt": signer.cert,
      "sa.key": signer.key,
      "client.crt": clientCa.cert,
    };
    for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${this.#directory}/${name}`, text);
    this.#serverCa = serverCa.cert;
    const transport = createTransport({ endpoints: [this.url], tls: { ...admin, ca: serverCa.cert } }, platform);
    this.#stack.defer(transport.close);
    return createRestClient(transport, { encoding: "json", userAgent: "envtest" });
  }

  startEtcd(program: string): Promise<Deno.ChildProcess> {
    return this.#start(program, `${this.#etcdUrl}/health`, [
      `--data-dir=${this.#directory}/etcd`,
      `--listen-client-urls=${this.#etcdUrl}`,
      `--advertise-client-urls=${this.#etcdUrl}`,
      `--listen-peer-urls=http://127.0.0.1:${this.#pickPort()}`,
    ]);
  }

  startApiServer(program: string, ...more: string[]): Promise<Deno.ChildProcess> {
    return this.#start(program, `${this.url}/healthz`, [
      "--allow-privileged=true",
      "--authorization-mode=RBAC",
      "--bind-address=127.0.0.1",
      `--cert-dir=${this.#directory}`,
      `--client-ca-file=${this.#directory}/client.crt`,
      "--disable-admission-plugins=ServiceAccount",
      `--etcd-servers=${this.#etcdUrl}`,
      `--secure-port=${new URL(this.url).port}`,
      `--service-account-issuer=${this.url}/`,
      `--service-account-key-file=${this.#directory}/sa.crt`,
      `--service-account-signing-key-file=${this.#directory}/sa.key`,
      "--service-cluster-ip-range=10.0.0.0/24",
      ...more,
    ]);
  }

  async #start(program: string, health: string, args: string[]): Promise<Deno.ChildProcess> {
    // Override HOME, as real suites do.
    const child = new Deno.Command(program, {
      args,
      env: { HOME: this.#directory },
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).spawn();
    let hasEnded = false;
    const ended = child.status.then(() => hasEnded = true);
    this.#stack.defer(async () => void (hasEnded || (child.kill("SIGKILL"), await ended)));
    const http = platform.network.http.client({ tls: { ca: this.#serverCa }, direct: true });
    await pollUntil(platform, { timeoutMs: 60_000, intervalMs: 20, description: health }, () => {
      if (hasEnded) throw new Error(`${program} has ended`);
      return http.fetch(health).then(async (response) => (await response.text(), response.ok), () => false);
    }).finally(http.close);
    return child;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync();
    await Deno.remove(this.#directory, { recursive: true });
  }
}
