/** The upstream resolvers and the client, which run on the real network and on the simulated one. */
import { tcpAddress } from "../../platform/address.ts";
import type { ByteConnection, DatagramAddress, Platform } from "../../platform/mod.ts";
import { decode, encode, type Flag, type Packet, type RecordType } from "./wire.ts";

type Deps = Pick<Platform, "network" | "timers">;

/** Both members of the pool answer alike, so that a random choice between them can be compared. */
const resolvers = [
  { name: "first", host: "127.0.0.11", port: 53 },
  { name: "second", host: "127.0.0.12", port: 5353 },
  { name: "pool", host: "127.0.0.21", port: 53 },
  { name: "pool", host: "127.0.0.22", port: 53 },
  { name: "machine", host: "127.0.0.31", port: 53 },
];

/** The files that a Corefile may name. */
export const files = {
  "/etc/resolv.conf": "# generated\nsearch corp.example\nnameserver 127.0.0.31\noptions ndots:2\n",
  "/etc/hosts": "127.0.0.1 localhost\n192.0.2.40 machine.corp.example\n",
  "/mnt/NodeHosts": "192.0.2.41 worker-1 Node.corp.example # the first\r\n\n2001:db8::41\tnode.corp.example\n",
};

export const longTtl = 9000;
export const plainUdpBytes = 512;

function addressesOf(owner: string, resolver: string, count: number, ttl: number): string[] {
  const subnet = `198.51.${resolvers.findIndex((each) => each.name === resolver)}`;
  return Array.from({ length: count }, (_, i) => `${owner} ${ttl} A ${subnet}.${i + 1}`);
}

/** Returns the records of a name that has too many for a datagram without EDNS. */
export function bigAddresses(name: string, resolver: string): string[] {
  return addressesOf(name, resolver, 40, 300);
}

/** Answers by the first label of the name. Returns null to stay silent. */
function answer(query: Packet, resolver: string, isTcp: boolean): Packet | null {
  const name = query.name.toLowerCase();
  const [label] = name.split(".");
  const addresses = (count: number, ttl: number, owner = name) => addressesOf(owner, resolver, count, ttl);
  const flags: Flag[] = ["qr", "ra", ...query.flags.filter((flag) => flag === "rd" || flag === "cd")];
  if (label === "auth") flags.push("aa");
  if (label === "signed" && query.edns?.dnssecOk) flags.push("ad");
  const reply = { ...query, flags };
  const soa = (ttl: number) => [`example. ${ttl} SOA ns.example. admin.example. 7200 1800 86400 ${ttl}`];
  if (label === "mute" && query.type === "AAAA") return null;
  if (label === "fail") return { ...reply, rcode: "SERVFAIL" };
  if (label === "refuse") return { ...reply, rcode: "REFUSED" };
  if (label === "missing") return { ...reply, rcode: "NXDOMAIN", authorities: soa(7200) };
  if (query.type !== "A") return { ...reply, authorities: soa(label === "short" ? 2 : 60) };
  if (label === "alias") {
    return { ...reply, answers: [`${name} 600 CNAME edge.example.net.`, ...addresses(2, 20, "edge.example.net.")] };
  }
  if (label !== "big") {
    return { ...reply, answers: addresses(1, label === "short" ? 2 : label === "long" ? longTtl : 300) };
  }
  const fits = isTcp || (query.edns?.size ?? 0) > 1000;
  return fits ? { ...reply, answers: bigAddresses(name, resolver) } : { ...reply, flags: [...flags, "tc"] };
}

async function readFramed(connection: ByteConnection): Promise<Uint8Array | null> {
  const buffer = new Uint8Array(4096);
  for (let length = 0; length < 2 || length < 2 + new DataView(buffer.buffer).getUint16(0);) {
    const count = await connection.read(buffer.subarray(length));
    if (count === null) return null;
    length += count;
  }
  return buffer.subarray(2);
}

function framed(bytes: Uint8Array): Uint8Array {
  return Uint8Array.of(bytes.length >> 8, bytes.length & 255, ...bytes);
}

export interface Upstreams {
  /** Returns the queries since the last call, each as `RESOLVER NAME TYPE TRANSPORT`. */
  takeAsked(): string[];
  close(): Promise<void>;
}

export async function startUpstreams({ network, timers }: Deps): Promise<Upstreams> {
  const asked: string[] = [];
  async function reply(bytes: Uint8Array, resolver: string, isTcp: boolean): Promise<Uint8Array | null> {
    const query = decode(bytes);
    // The probes for loops and for health belong to no client's query.
    if (query.type !== "HINFO" && query.name !== ".") {
      asked.push(`${resolver} ${query.name.toLowerCase()} ${query.type} ${isTcp ? "tcp" : "udp"}`);
    }
    if (query.name.startsWith("slow.")) await timers.sleep(1_700);
    const packet = answer(query, resolver, isTcp);
    return packet && encode(packet);
  }
  async function serve(connection: ByteConnection, resolver: string): Promise<void> {
    for (let query; (query = await readFramed(connection)) !== null;) {
      const bytes = await reply(query, resolver, true);
      if (bytes !== null) await connection.write(framed(bytes));
    }
  }
  const servers: { close(): Promise<void> }[] = [];
  for (const { name, host, port } of resolvers) {
    const socket = await network.datagrams.bind({ host, port }, (datagram, from) => {
      void reply(datagram, name, false).then((bytes) => bytes && socket.send(bytes, from));
    });
    const listener = await network.streams.listen(tcpAddress(host, port), {}, (connection) => {
      // A server that is killed resets its connections.
      serve(connection, name).catch(() => {}).finally(() => connection.close());
    });
    servers.push(socket, listener);
  }
  return {
    takeAsked: () => asked.splice(0),
    close: async () => void await Promise.all(servers.map((each) => each.close())),
  };
}

export interface Query {
  readonly name: string;
  readonly type: RecordType;
  readonly isTcp?: boolean;
  readonly edns?: Packet["edns"];
  readonly flags?: readonly Flag[];
}

/** The response to a query, and the upstream queries that it caused. */
export type Exchange = Pick<Packet, "rcode" | "flags" | "answers" | "authorities" | "additionals"> & {
  readonly asked: readonly string[];
  /** The name in the response's question, if that is not the one that was sent. */
  readonly question?: string;
  /** The reasons, if any, for which a client would discard the response. */
  readonly faults?: readonly string[];
  /** The response of a second Sauropod server to the same query for the target of an ExternalName. */
  readonly target?: Exchange;
};

const patienceMs = 8_000;
const queryId = 0x1207;

/** Sends one query. The rcode is `NONE` if no response comes. */
export async function ask(query: Query, server: DatagramAddress, upstreams: Upstreams, deps: Deps): Promise<Exchange> {
  const { name, type, isTcp = false, edns = null, flags = ["rd"] } = query;
  const empty = { answers: [], authorities: [], additionals: [] };
  const bytes = encode({ ...empty, id: queryId, rcode: "NOERROR", name, type, edns, flags });
  const response = Promise.withResolvers<Uint8Array | null>();
  const timer = deps.timers.schedule(patienceMs, () => response.resolve(null));
  let channel: { close(): unknown };
  if (isTcp) {
    const connection = channel = await deps.network.streams.dial(tcpAddress(server.host, server.port), {});
    await connection.write(framed(bytes));
    readFramed(connection).then(response.resolve, () => response.resolve(null));
  } else {
    const receive = (datagram: Uint8Array) => response.resolve(datagram.slice());
    const socket = channel = await deps.network.datagrams.bind({ host: "127.0.0.1", port: 0 }, receive);
    socket.send(bytes, server);
  }
  const received = await response.promise;
  timer.cancel();
  await channel.close();
  const asked = upstreams.takeAsked();
  if (received === null) return { ...empty, rcode: "NONE", flags: [], asked };
  const { id, name: echoed, type: echoedType, edns: _edns, ...packet } = decode(received);
  const faults = [
    ...id === queryId ? [] : [`the ID is ${id}`],
    ...echoedType === type ? [] : [`the question has the type ${echoedType}`],
    ...isTcp || received.length <= (edns?.size ?? plainUdpBytes) ? [] : [`the datagram has ${received.length} bytes`],
  ];
  return { ...packet, asked, ...echoed !== name && { question: echoed }, ...faults.length > 0 && { faults } };
}
