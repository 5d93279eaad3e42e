import { type ByteConnection, NetworkError, type Platform } from "../../platform/mod.ts";
import { tcpAddress } from "../../platform/address.ts";
import { addressKey } from "./core/addresses.ts";
import type { Message } from "./core/message.ts";
import { nameKey } from "./core/names.ts";
import { decodeMessage, encodeMessage, MessageError } from "./core/wire.ts";

export interface DnsServer {
  readonly host: string;
  readonly port: number;
}

export interface ExchangeDeps {
  readonly network: Pick<Platform["network"], "datagrams" | "streams">;
  readonly timers: Platform["timers"];
}

export interface ExchangeResult {
  readonly message: Message;
  readonly bytes: number;
}

interface ExchangeOptions {
  readonly overTcp: boolean;
  readonly timeoutMs: number;
}

/**
 * Sends one query to one server. A spoofed response must guess the source port and the message ID, which the caller
 * must randomize.
 * @throws {NetworkError} on timeout
 */
export async function exchange(
  server: DnsServer,
  message: Message,
  { overTcp, timeoutMs }: ExchangeOptions,
  deps: ExchangeDeps,
): Promise<ExchangeResult> {
  const failure = Promise.withResolvers<never>();
  const timer = deps.timers.schedule(timeoutMs, () => {
    failure.reject(new NetworkError(`${server.host}:${server.port} did not answer in ${timeoutMs} ms`));
  });
  try {
    return await (overTcp ? exchangeTcp : exchangeUdp)(server, message, failure.promise, deps);
  } finally {
    timer.cancel();
    failure.promise.catch(() => {});
  }
}

/** Decodes `bytes` as the response to `message`. Returns null if it is malformed or does not match. */
function readAnswer(bytes: Uint8Array, message: Message): ExchangeResult | null {
  try {
    const answer = decodeMessage(bytes);
    const asked = message.questions[0];
    const answered = answer.questions[0];
    const matchesQuery = answer.isResponse && answer.id === message.id && asked !== undefined &&
      answered !== undefined &&
      asked.type === answered.type && nameKey(asked.name) === nameKey(answered.name);
    return matchesQuery ? { message: answer, bytes: bytes.length } : null;
  } catch (error) {
    if (error instanceof MessageError) return null;
    throw error;
  }
}

async function exchangeUdp(
  { host, port }: DnsServer,
  message: Message,
  failure: Promise<never>,
  { network }: ExchangeDeps,
): Promise<ExchangeResult> {
  const answered = Promise.withResolvers<ExchangeResult>();
  const bindHost = host.includes(":") ? "::" : "0.0.0.0";
  const socket = await network.datagrams.bind({ host: bindHost, port: 0 }, (datagram, from) => {
    if (from.port !== port || addressKey(from.host) !== addressKey(host)) return;
    const answer = readAnswer(datagram, message);
    if (answer !== null) answered.resolve(answer);
  });
  try {
    socket.send(encodeMessage(message), { host, port });
    return await Promise.race([answered.promise, failure]);
  } finally {
    void socket.close();
  }
}

async function exchangeTcp(
  { host, port }: DnsServer,
  message: Message,
  failure: Promise<never>,
  { network }: ExchangeDeps,
): Promise<ExchangeResult> {
  const abort = new AbortController();
  const dialling = network.streams.dial(tcpAddress(host, port), { signal: abort.signal });
  const connection = await Promise.race([dialling, failure]).catch((error) => {
    abort.abort();
    dialling.then((late) => late.close(), () => {});
    throw error;
  });
  try {
    await Promise.race([connection.write(withLengthPrefix(encodeMessage(message))), failure]);
    const bytes = await Promise.race([new TcpMessageReader(connection).next(0xffff), failure]);
    const answer = bytes === null ? null : readAnswer(bytes, message);
    if (answer === null) throw new NetworkError(`${host}:${port} did not answer the question`);
    return answer;
  } finally {
    connection.close();
  }
}

/** Prefixes a message with its two-byte length, as DNS over TCP requires. */
export function withLengthPrefix(bytes: Uint8Array): Uint8Array {
  const framed = new Uint8Array(2 + bytes.length);
  new DataView(framed.buffer).setUint16(0, bytes.length);
  framed.set(bytes, 2);
  return framed;
}

/** Reads length-prefixed DNS messages from a TCP connection. */
export class TcpMessageReader {
  readonly #connection: Pick<ByteConnection, "read">;
  #buffered = new Uint8Array(0);

  constructor(connection: Pick<ByteConnection, "read">) {
    this.#connection = connection;
  }

  /** Returns the next message, or null at EOF or if it exceeds `maxBytes`. */
  async next(maxBytes: number): Promise<Uint8Array | null> {
    const header = await this.#take(2);
    if (header === null) return null;
    const length = (header[0] ?? 0) << 8 | (header[1] ?? 0);
    return length > maxBytes ? null : await this.#take(length);
  }

  async #take(length: number): Promise<Uint8Array | null> {
    const chunk = new Uint8Array(4_096);
    while (this.#buffered.length < length) {
      const count = await this.#connection.read(chunk);
      if (count === null) return null;
      const joined = new Uint8Array(this.#buffered.length + count);
      joined.set(this.#buffered);
      joined.set(chunk.subarray(0, count), this.#buffered.length);
      this.#buffered = joined;
    }
    const taken = this.#buffered.slice(0, length);
    this.#buffered = this.#buffered.slice(length);
    return taken;
  }
}
