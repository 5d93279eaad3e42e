import { utf8 } from "../../../base/bytes.ts";
import type { Platform } from "../../../platform/mod.ts";
import { dataDirectory } from "../../directory/mod.ts";
import { type ClusterSpec, isRootless } from "../../model/mod.ts";
import { failedError, parseObjectOrEmpty } from "../../system/mod.ts";
import { withSocketPath } from "../supervisor/mod.ts";
import { controlSockets } from "./port_server.ts";

const responseTimeoutMs = 30_000;

/**
 * Makes a running cluster serve the mappings of its spec.
 * @returns the error of each mapping that it does not serve, by its end on the host
 * @throws CliError if one of its processes does not respond
 */
export async function applyPortMappings(
  spec: ClusterSpec,
  { network, timers }: Pick<Platform, "network" | "timers">,
): Promise<Record<string, unknown>> {
  async function ask(path: string): Promise<Record<string, unknown>> {
    const connection = await network.frames.dial(`unix:${path}`, {});
    const { promise, resolve, reject } = Promise.withResolvers<Record<string, unknown>>();
    connection.onFrame = (frame) => resolve(parseObjectOrEmpty(frame));
    connection.onClose = () => reject(new Error(`${path} was closed`));
    const timer = timers.schedule(responseTimeoutMs, () => connection.close());
    connection.send(utf8("{}"));
    return await promise.finally(() => {
      timer.cancel();
      connection.close();
    });
  }
  const failures = {};
  for (const socket of [controlSockets.balancer, ...isRootless(spec) ? [controlSockets.forwarder] : []]) {
    Object.assign(
      failures,
      await withSocketPath(spec.name, socket, ask).catch((cause) => {
        throw failedError(`Cluster "${spec.name}" does not answer at ${dataDirectory(spec.name)}/${socket}`, {
          hint: "it is starting, or was started by an older version: try again, or stop and start it",
          cause,
        });
      }),
    );
  }
  return failures;
}
