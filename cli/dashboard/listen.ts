import { usageError } from "../../cluster/system/mod.ts";
import { type Address, type Component, NetworkError } from "../../platform/mod.ts";

/** A fixed port is preferred, because browsers store the language and theme per origin. */
const preferredPort = 8801;

/** Starts a server for a page at the wanted port, or else at the preferred or a free one. @throws CliError */
export async function listenOnLoopback<Server extends Component>(
  start: (address: Address) => Server,
  wanted: number | undefined,
): Promise<Server> {
  let reason = "";
  for (const port of wanted === undefined ? [preferredPort, 0] : [wanted]) {
    const server = start(`tcp:127.0.0.1:${port}`);
    try {
      await server.ready;
      return server;
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      await server.stop();
      reason = error.message;
    }
  }
  throw usageError(reason, { hint: "give another --port, or none" });
}
