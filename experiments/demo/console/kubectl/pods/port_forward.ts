import type { Pod, Service } from "../../../../../api/gen/types.ts";
import { portNumberProblems } from "../../../../../api/names.ts";
import { pods } from "../../../../../api/resources.ts";
import { needsInstalledVersion } from "../../types.ts";
import { kubectlError } from "../errors.ts";
import type { KubectlCommand } from "../session.ts";
import { numberOrName } from "../values.ts";
import { modelOf, podOf, readTarget } from "./container.ts";
import { type Listener, serve } from "./listeners.ts";

export const portForward: KubectlCommand = {
  summary: "let curl reach one pod at localhost",
  examples: ["port-forward deployment/shop 8080:80"],
  flags: {},
  async run(session) {
    const [word = "", ...pairs] = session.given.operands;
    if (pairs.length === 0) throw session.usageError("TYPE/NAME and list of ports are required for port-forward");
    const target = await readTarget(session, word);
    const { pod } = await podOf(session, target, "attach to");
    const ports = pairs.map((pair) => portsOf(pair, pod, target.info.kind === "Service" ? target.object : undefined));
    if (pod.status?.phase !== "Running") {
      throw kubectlError(`unable to forward port because pod is not running. Current status=${pod.status?.phase}`);
    }
    const model = modelOf(session, pod);
    await serve(
      session,
      ports.map(({ local, remote }): Listener => ({
        port: local,
        greeting: `Forwarding from 127.0.0.1:${local} -> ${remote}\nForwarding from [::1]:${local} -> ${remote}`,
        async respond(request, fail) {
          session.print(`Handling connection for ${local}`);
          const isLost = !model.isReachable(pod.spec?.nodeName ?? "") ||
            await session.isGone(pods, pod).catch(() => true);
          const result = isLost ? null : await model.request("127.0.0.1", remote, { ...request, from: pod });
          if (result !== null && !("failure" in result && result.failure === "refused")) return result;
          fail(kubectlError("lost connection to pod"));
          return { failure: "emptyReply", message: "The connection to the pod was lost." };
        },
      })),
    );
  },
};

/** Reads `[LOCAL:]REMOTE`, where the remote port is the Service's, if there is one. */
function portsOf(pair: string, pod: Pod, service: Service | undefined): { local: number; remote: number } {
  const [first, second, ...surplus] = pair.split(":").map(numberOrName);
  const wanted = second ?? first;
  const served = service?.spec?.ports?.find(({ name, port }) => name === wanted || port === wanted);
  if (service && !served) {
    throw kubectlError(`Service ${service.metadata?.name} does not have a service port ${wanted}`);
  }
  const target = served?.targetPort ?? wanted;
  const remote = typeof target === "number"
    ? target
    : pod.spec?.containers.flatMap(({ ports = [] }) => ports).find(({ name }) => name === target)?.containerPort;
  if (remote === undefined) throw kubectlError(`Pod '${pod.metadata?.name}' does not have a named port '${target}'`);
  const local = second === undefined ? served?.port ?? remote : first;
  if (typeof local !== "number" || surplus.length > 0 || [local, remote].flatMap(portNumberProblems).length > 0) {
    throw needsInstalledVersion(`The port ${pair}`);
  }
  return { local, remote };
}
