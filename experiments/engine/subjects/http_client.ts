/** Sends single requests over the connections that a subject dials. */
import { Agent, request as httpRequest } from "node:http";
import { isIP } from "node:net";
import { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import { abortAfter } from "../../../platform/async/mod.ts";
import type { ByteConnection, Timers } from "../../../platform/mod.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import { errorOfStatus, requestErrors, type RequestRow } from "../recording/rows.ts";
import { describeFailure, headersOf, methodOf } from "./http_messages.ts";
import type { Destination, Dial } from "./subject.ts";

type Result = Pick<RequestRow, "pod" | "error">;

export class HttpClient {
  readonly #traffic: ApplicationTraffic;
  readonly #dial: Dial;
  readonly #timers: Timers;
  /** An agent reuses one connection for as long as it can, so each kept connection has its own. */
  readonly #agents = new Map<number, Agent>();

  constructor(traffic: ApplicationTraffic, dial: Dial, timers: Timers) {
    this.#traffic = traffic;
    this.#dial = dial;
    this.#timers = timers;
  }

  /** @param serverName the name that the server's certificate must have, if the traffic verifies it */
  #newAgent(serverName: string): Agent {
    const agent = new Agent({ keepAlive: this.#traffic.keepAlive, maxFreeSockets: 8 });
    agent.createConnection = ({ host, port }, done) => {
      this.#connect(host ?? "", Number(port)).then(
        (connection) => done?.(null, this.#secured(socketOf(connection), serverName)),
        (error) => done?.(error, new Duplex()),
      );
      return undefined;
    };
    return agent;
  }

  #secured(socket: Duplex, serverName: string): Duplex {
    const { protocol, ca } = this.#traffic;
    if (protocol !== "https") return socket;
    return connectTls({
      socket,
      host: serverName,
      ...isIP(serverName) === 0 && { servername: serverName },
      ...ca === undefined ? { rejectUnauthorized: false } : { ca: ca.pem },
    }).on("close", () => socket.destroy());
  }

  async #connect(address: string, port: number): Promise<ByteConnection> {
    using deadline = abortAfter(this.#timers, this.#traffic.timeoutMs);
    return await this.#dial(address, port, deadline.signal).catch((error) =>
      Promise.reject(deadline.signal.aborted ? new Error(requestErrors.timeout) : error)
    );
  }

  /** Never rejects. A status of 400 or more is a failure. */
  async send(to: Destination, connection: number): Promise<Result> {
    try {
      if (this.#traffic.protocol !== "tcp") {
        return await this.#request(
          to,
          this.#agents.getOrInsertComputed(connection, () => this.#newAgent(to.host.replace(/:\d+$/, ""))),
        );
      }
      (await this.#connect(to.address, to.port)).close();
      return { pod: "", error: "" };
    } catch (error) {
      return { pod: "", error: describeFailure(error) };
    }
  }

  #request({ address, port, host, path }: Destination, agent: Agent): Promise<Result> {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const method = methodOf(this.#traffic);
    const headers = headersOf(this.#traffic, host);
    const request = httpRequest({ host: address, port, method, path, headers, agent }, (response) => {
      const { statusCode = 0, headers: { "x-pod": pod = "" } } = response;
      response.on("error", reject).on(
        "end",
        () => resolve({ pod: `${pod}`, error: errorOfStatus(statusCode) }),
      );
      response.resume();
    });
    request.on("error", reject).end(this.#traffic.body);
    const timer = this.#timers.schedule(this.#traffic.timeoutMs, () => {
      reject(new Error(requestErrors.timeout));
      request.destroy();
    });
    return promise.finally(() => timer.cancel());
  }

  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
  }
}

/** Wraps a connection in the interface that an agent of node:http needs. */
function socketOf(connection: ByteConnection): Duplex {
  const socket = new Duplex({
    allowHalfOpen: false,
    read() {
      const buffer = new Uint8Array(16_384);
      connection.read(buffer).then(
        (count) => socket.push(count === null ? null : buffer.subarray(0, count)),
        (error) => socket.destroy(error),
      );
    },
    write: (bytes, _, done) => void connection.write(bytes).then(() => done(), done),
    destroy(error, done) {
      connection.close();
      done(error);
    },
  });
  const ignore = () => socket;
  return Object.assign(socket, {
    setKeepAlive: ignore,
    setNoDelay: ignore,
    setTimeout: ignore,
    ref: ignore,
    unref: ignore,
  });
}
