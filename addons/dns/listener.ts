import { tcpAddress } from "../../platform/address.ts";
import type { ByteConnection, DatagramSocket, Platform, StreamListener } from "../../platform/mod.ts";
import { type Edns, type Message, rcodes } from "./core/message.ts";
import { ReplyCache } from "./core/replies.ts";
import { decodeMessage, encodeMessage, MessageError } from "./core/wire.ts";
import { TcpMessageReader, withLengthPrefix } from "./exchange.ts";
import * as limits from "./limits.ts";
import type { DnsMetrics, RecordAnswerDuration } from "./metrics.ts";
import type { Answer } from "./resolver.ts";

export interface ListenerDeps extends Pick<Platform, "clock" | "timers" | "log"> {
  readonly network: Pick<Platform["network"], "datagrams" | "streams">;
  readonly metrics: DnsMetrics;
  /** Returns a counter that increases whenever the server's authoritative data changes. */
  readonly version: () => number;
  /** Resolves a query, or returns null to send no response. */
  readonly answer: (query: Message, overTcp: boolean, client: string) => Promise<Answer | null>;
}

export interface DnsListener {
  close(): Promise<void>;
}

/** Serves DNS over UDP and TCP on one address. */
export async function listenForQueries(
  { host, port }: { readonly host: string; readonly port: number },
  deps: ListenerDeps,
): Promise<DnsListener> {
  const { network, timers, log } = deps;
  const connections = new Set<ByteConnection>();
  const replies = new ReplyCache<RecordAnswerDuration>();
  let inFlight = 0;

  const socket: DatagramSocket = await network.datagrams.bind({ host, port }, (datagram, from) => {
    const cachedReply = replies.get(datagram, deps.version());
    if (cachedReply !== undefined) {
      cachedReply.note(0); // A cache hit takes far less than the smallest histogram bucket.
      return socket.send(cachedReply.bytes, from);
    }
    if (inFlight >= limits.maxConcurrentQueries || datagram.length > limits.maxQueryBytes) return;
    inFlight++;
    respond(datagram, false, `${from.host}:${from.port}`, deps, replies).then((answer) => {
      if (answer !== null) socket.send(answer, from);
    }, (error) => log.error("failed to answer a query", { error })).finally(() => inFlight--);
  });

  async function serve(connection: ByteConnection): Promise<void> {
    const stream = new TcpMessageReader(connection);
    for (;;) {
      const idle = timers.schedule(limits.connectionIdleMs, () => connection.close());
      const bytes = await stream.next(limits.maxQueryBytes).finally(() => idle.cancel());
      const answer = bytes === null ? null : await respond(bytes, true, connection.remote, deps);
      if (answer === null) return;
      await connection.write(withLengthPrefix(answer));
    }
  }

  const streams: StreamListener = await network.streams.listen(tcpAddress(host, port), {}, (connection) => {
    if (connections.size >= limits.maxConnections) return connection.close();
    connections.add(connection);
    // Ignore errors, because clients may disconnect at any time.
    serve(connection).catch(() => {}).finally(() => {
      connections.delete(connection);
      connection.close();
    });
  }).catch(async (error) => {
    await socket.close();
    throw error;
  });

  return {
    async close() {
      for (const connection of connections) connection.close();
      await Promise.all([socket.close(), streams.close()]);
    },
  };
}

/** Returns the encoded response to a query, or null if none should be sent. */
async function respond(
  bytes: Uint8Array,
  overTcp: boolean,
  client: string,
  deps: ListenerDeps,
  replies?: ReplyCache<RecordAnswerDuration>,
): Promise<Uint8Array | null> {
  const { metrics, clock } = deps;
  let query: Message;
  try {
    query = decodeMessage(bytes);
  } catch (error) {
    if (!(error instanceof MessageError)) throw error;
    return malformed(bytes);
  }
  if (query.isResponse) return null; // Replying to a response could make two servers loop forever.
  const [question] = query.questions;
  const refusal = query.opcode !== 0
    ? rcodes.notImplemented
    : query.questions.length !== 1 || question === undefined
    ? rcodes.formatError
    : query.edns !== null && query.edns.version !== 0
    ? rcodes.badVersion
    : null;
  if (refusal !== null || question === undefined) return encodeMessage(replyTo(query, errorAnswer(refusal ?? 1)));
  const startedAt = clock.monotonic();
  const version = deps.version();
  const answer = await deps.answer(query, overTcp, client);
  if (answer === null) return null;
  const count = metrics.answered(question, overTcp ? "tcp" : "udp", answer.rcode);
  count((clock.monotonic() - startedAt) / 1000);
  const advertisedUdpBytes = Math.max(query.edns?.udpBytes ?? 0, limits.plainUdpBytes);
  const reply = encodeMessage(
    replyTo(query, answer),
    overTcp ? 0xffff : Math.min(advertisedUdpBytes, limits.maxUdpBytes),
  );
  replies?.put(bytes, version, answer, { bytes: reply, note: count });
  return reply;
}

function errorAnswer(rcode: number): Answer {
  return { rcode, isAuthoritative: false, isTruncated: false, answers: [], authorities: [], additionals: [] };
}

function replyTo(query: Message, answer: Answer): Message {
  const edns: Edns | null = query.edns === null
    ? null
    : { udpBytes: limits.maxUdpBytes, version: 0, dnssecOk: query.edns.dnssecOk };
  return {
    // Copy field by field, because spreading two objects is slow in V8.
    id: query.id,
    opcode: query.opcode,
    recursionDesired: query.recursionDesired,
    checkingDisabled: query.checkingDisabled,
    questions: query.questions,
    isAuthoritative: answer.isAuthoritative,
    isTruncated: answer.isTruncated,
    answers: answer.answers,
    authorities: answer.authorities,
    additionals: answer.additionals,
    isResponse: true,
    // A response code of more than four bits can only be sent with EDNS.
    rcode: edns === null && answer.rcode > 15 ? rcodes.serverFailure : answer.rcode,
    recursionAvailable: true,
    authenticData: answer.authenticData === true && (query.authenticData || edns?.dnssecOk === true),
    edns,
  };
}

/** Builds the FORMERR response to an unreadable query, which needs only its ID. */
function malformed(bytes: Uint8Array): Uint8Array | null {
  const [high = 0, low = 0, flags = 0x80] = bytes;
  if (bytes.length < 12 || (flags & 0x80) !== 0) return null;
  return Uint8Array.of(high, low, 0x80 | flags & 0x79, rcodes.formatError, 0, 0, 0, 0, 0, 0, 0, 0);
}
