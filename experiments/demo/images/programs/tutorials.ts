/** Models of the programs in the images of Kubernetes Basics and Hello Minikube. */
import type { Process } from "../../shell/types.ts";
import { failure } from "../sockets.ts";
import { resolvePath } from "../storage.ts";
import { responseOf } from "./http.ts";
import { Options } from "./options.ts";
import { fail, type ProgramSystem, unknownUse, untilKilled } from "./system.ts";

export function bootcampSource(version: string): string {
  return `// This file stands in for the image's own, and shows what the modelled server answers.
const { createServer } = require("http");

createServer((request, response) => {
  response.end(\`Hello Kubernetes bootcamp! | Running on: \${process.env.HOSTNAME} | v=${version}\\n\`);
}).listen(8080);
`;
}

/** The server has no handler for SIGTERM, so its pods take their whole grace period to end. */
export async function bootcamp(process: Process, system: ProgramSystem): Promise<number> {
  const { args, cwd, env: { HOSTNAME: name }, host: { platform: { clock } } } = process;
  if (resolvePath(cwd, args.join(" ")) !== "/server.js") throw unknownUse(process);
  const startedAtMs = Math.floor(clock.now());
  const time = () => new Date(clock.now()).toISOString();
  let requests = 0;
  using listener = system.listen(8080, {
    http(_request, { isLogged }) {
      const uptime = `App Uptime: ${Math.floor(clock.now() - startedAtMs) / 1_000} seconds`;
      if (isLogged) {
        process.stdout(`Running On: ${name} | Total Requests: ${++requests} | ${uptime} | Log Time: ${time()}\n`);
      }
      const body = `Hello Kubernetes bootcamp! | Running on: ${name} | v=${system.version}\n`;
      return responseOf(200, "text/plain", body, clock.now());
    },
  });
  if (listener === null) return fail(process, "Error: listen EADDRINUSE :::8080");
  process.stdout(`Kubernetes Bootcamp App Started At: ${time()} | Running On:  ${name} \n\n`);
  return await untilKilled(process, system);
}

export async function pause(process: Process, system: ProgramSystem): Promise<number> {
  await system.untilTerminated(process);
  return 0;
}

export async function agnhost(process: Process, system: ProgramSystem): Promise<number> {
  const options = new Options(process, "http-port= udp-port=");
  if (options.operands.join() !== "netexec" || !/^\d+$/.test(options.get("udp-port") ?? "8081")) {
    throw unknownUse(process);
  }
  const { clock } = process.host.platform;
  const startedAtMs = clock.now();
  const time = () => new Date(clock.now()).toISOString().replace("T", " ").slice(0, -1);
  const log = (text: string) => process.stderr(`I${time().slice(5).replace("-", "")}000       1 log.go:195] ${text}\n`);
  const port = Number(options.get("http-port") ?? 8080);
  using listener = system.listen(port, {
    http({ path }, { isLogged }) {
      const now = `NOW: ${time()} +0000 UTC m=+${((clock.now() - startedAtMs) / 1_000).toFixed(9)}`;
      const body = new Map([["/", now], ["/hostname", system.hostname], ["/healthz", ""]]).get(path);
      if (body === undefined) return failure("notModelled", 0, `the path ${path} of agnhost`);
      if (isLogged) log(`GET ${path}`);
      return responseOf(200, "text/plain; charset=utf-8", body, clock.now());
    },
  });
  log(`Started HTTP server on port ${port}`);
  if (listener === null) return fail(process, `listen tcp :${port}: bind: address already in use`);
  log(`Started UDP server on port  ${options.get("udp-port") ?? 8081}`);
  await system.untilTerminated(process);
  // The old release has no handler, and Go exits with 2 when the signal cannot kill it, as in a first process.
  return system.version === "2.39" ? 2 : 0;
}
