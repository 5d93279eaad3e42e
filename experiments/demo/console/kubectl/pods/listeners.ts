import type { HttpRequest, HttpResult } from "../../../images/types.ts";
import { kubectlError } from "../errors.ts";
import type { KubectlSession } from "../session.ts";
import { modelOf } from "./container.ts";

export interface Listener {
  readonly port: number;
  /** The text that kubectl prints once it listens. */
  readonly greeting: string;
  /** @param fail ends the command with an error */
  respond(request: HttpRequest, fail: (error: Error) => void): Promise<HttpResult>;
}

/** Serves ports of the terminal's localhost until Ctrl-C. The terminal takes further commands meanwhile. */
export async function serve(session: KubectlSession, listeners: readonly Listener[]): Promise<void> {
  const { signal } = session.context;
  const ended = Promise.withResolvers<void>();
  const onAbort = () => ended.resolve();
  const opened: Disposable[] = [];
  signal.throwIfAborted();
  signal.addEventListener("abort", onAbort);
  try {
    for (const { port, greeting, respond } of listeners) {
      const listening = modelOf(session).listen(port, (request) => respond(request, ended.reject));
      if (listening === null) throw kubectlError(`listen tcp 127.0.0.1:${port}: bind: address already in use`);
      opened.push(listening);
      session.print(greeting);
    }
    session.printError("(This runs until Ctrl-C. You need no second terminal: type the next command here.)");
    await ended.promise;
  } finally {
    signal.removeEventListener("abort", onAbort);
    for (const each of opened) each[Symbol.dispose]();
  }
}
