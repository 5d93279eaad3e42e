import { addOnPrograms } from "../../cluster/host/addons/addons.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { ownProgram } from "../../cluster/directory/program.ts";
import { selfSigned } from "../../platform/deno/mod.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";

export interface Server {
  readonly pid: number;
  readonly ports: Readonly<Record<"http" | "https", number>>;
}

const startMs = 60_000;

/** Starts a backend and both proxies in front of it, each as one process on 127.0.0.1. `stack` stops them. */
export async function startServers(
  hosts: number,
  stack: AsyncDisposableStack,
): Promise<Record<"direct" | "nginx" | "ours", Server>> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-bench-" });
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const { cert, key } = await selfSigned("localhost", 1);
  await Deno.writeTextFile(`${directory}/tls.crt`, cert);
  await Deno.writeTextFile(`${directory}/tls.key`, key);

  async function start(program: string, argsOf: (ports: Server["ports"]) => string[]): Promise<Server> {
    const [http = 0, https = 0] = freePorts(2);
    const ports = { http, https };
    const child = stack.use(new Deno.Command(program, { args: argsOf(ports), stdin: "null", stdout: "null" }).spawn());
    for (const deadline = performance.now() + startMs; performance.now() < deadline;) {
      using connection = await Deno.connect({ hostname: "127.0.0.1", port: ports.https }).catch(() => null);
      if (connection !== null) return { pid: child.pid, ports };
      if (await Promise.race([child.status, new Promise((resolve) => setTimeout(resolve, 50))])) break;
    }
    throw new CliError(exitCode.failed, `${program} does not start`);
  }

  function nginx(name: string, before: string, server: string): Promise<Server> {
    return start("nginx", ({ http, https }) => {
      const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((it) => `${it}_temp_path ${it};`);
      Deno.writeTextFileSync(
        `${directory}/${name}.conf`,
        `daemon off; master_process off; pid ${name}.pid;
        events { worker_connections 1024; }
        http {
          access_log off; keepalive_requests 100000000; server_names_hash_max_size 1000000; ${temporary.join(" ")}
          ssl_certificate tls.crt; ssl_certificate_key tls.key; ssl_protocols TLSv1.3; ${before}
          server { listen 127.0.0.1:${http}; listen 127.0.0.1:${https} ssl; ${server} }
        }`,
      );
      return ["-p", directory, "-c", `${name}.conf`, "-e", "stderr"];
    });
  }

  const direct = await nginx("backend", "", `return 200 "${"x".repeat(1024)}";`);
  const backend = direct.ports.http;
  const flags = addOnPrograms.find(({ repository }) => repository.endsWith("/ingress"))?.flags ?? [];
  const program = ["run", "-A", "--quiet", "--no-check", ...flags, ownProgram.file("bench/ingress/ours.ts")];
  return {
    direct,
    nginx: await nginx(
      "proxy",
      `upstream web { server 127.0.0.1:${backend}; keepalive 256; keepalive_requests 100000000; }`,
      `${Array.from({ length: hosts }, (_, at) => `server_name h${at}.test;`).join("\n")}
       location / {
         proxy_pass http://web; proxy_http_version 1.1; proxy_set_header Connection ""; proxy_set_header Host $host;
         proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Forwarded-Host $host;
         proxy_set_header X-Forwarded-Proto $scheme; proxy_set_header X-Real-IP $remote_addr;
       }`,
    ),
    ours: await start(
      Deno.execPath(),
      ({ http, https }) => [...program, directory, backend, http, https, hosts].map(String),
    ),
  };
}
