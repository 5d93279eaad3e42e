import { eventually } from "../workers.ts";
import { concatBytes } from "../../base/bytes.ts";
import { etcdMembers } from "../../platform/deno/peer_etcd.ts";
import { Http2Client } from "./http2_client.ts";
import { type Client, memberCount, MemberProcess, type RunningStore, type Target } from "./target.ts";

/** The gRPC methods of etcd's rpc.proto that the benchmark uses. */
const paths = {
  put: "/etcdserverpb.KV/Put",
  range: "/etcdserverpb.KV/Range",
  watch: "/etcdserverpb.Watch/Watch",
  status: "/etcdserverpb.Maintenance/Status",
} as const;

/** Three members of etcd on loopback. */
export function etcdTarget(name: string, version: string, flags: readonly string[]): Target {
  const flagsText = flags.length === 0 ? "default flags" : flags.join(" ");
  return {
    name,
    about: `etcd ${version}, ${flagsText}; loopback TCP, gRPC without TLS by a bare client; fsync on`,
    start(directory) {
      const members = etcdMembers(memberCount, directory, flags);
      const ports = members.map(({ url }) => Number(new URL(url).port));
      const processes = members.map(({ spawn }) => new MemberProcess(spawn));
      const running: RunningStore = {
        get pids() {
          return processes.map((each) => each.pid);
        },
        open: (first) => openClient(ports, first),
        leader: () =>
          eventually("a leader", async () => {
            for (const [i, port] of ports.entries()) {
              const status = await statusOf(port).catch(() => null);
              if (status !== null && status.leader !== 0n && status.leader === status.member) return i;
            }
            throw new Error("no leader");
          }),
        async restart(member) {
          await processes[member]?.again();
          await eventually("the member", async () => {
            if ((await statusOf(ports[member] ?? 0)).leader === 0n) throw new Error("no leader");
          });
        },
        async stop() {
          await Promise.all(processes.map((each) => each.end()));
        },
      };
      return running;
    },
  };
}

/** Opens a client that uses member `first` while it is up, then the others in turn. Failed calls are not retried. */
async function openClient(ports: readonly number[], first: number): Promise<Client> {
  const order = [...ports.slice(first), ...ports.slice(0, first)];
  const connections: (Http2Client | null)[] = await Promise.all(
    order.map((port) => Http2Client.connect(port).catch(() => null)),
  );
  let roundRobinIndex = 0;
  const nextConnection = (): Http2Client => {
    if (connections[0]?.open) return connections[0];
    for (let i = 0; i < connections.length; i++) {
      const other = connections[roundRobinIndex++ % connections.length];
      if (other?.open) return other;
    }
    throw new Error("no member is there");
  };
  return {
    async put(key, value) {
      await nextConnection().unary(paths.put, concatBytes([bytesField(1, key), bytesField(2, value)]));
    },
    async get(key) {
      const answer = fieldsOf(await nextConnection().unary(paths.range, bytesField(1, key)));
      if (!answer.some(({ number }) => number === 2)) throw new Error("The key is not there");
    },
    watch(key, onEvent) {
      return new Promise((resolve) => {
        nextConnection().stream(paths.watch, bytesField(1, bytesField(1, key)), (message) => {
          for (const { number } of fieldsOf(message)) {
            if (number === 3) resolve(); // WatchResponse.created
            if (number === 11) onEvent();
          }
        });
      });
    },
    close() {
      for (const each of connections) each?.close();
    },
  };
}

async function statusOf(port: number): Promise<{ member: bigint; leader: bigint }> {
  const client = await Http2Client.connect(port);
  const deadline = setTimeout(() => client.close(), 1_000);
  try {
    const fields = fieldsOf(await client.unary(paths.status, new Uint8Array()));
    const header = fields.find(({ number }) => number === 1)?.bytes ?? new Uint8Array();
    return {
      member: fieldsOf(header).find(({ number }) => number === 2)?.varint ?? 0n,
      leader: fields.find(({ number }) => number === 4)?.varint ?? 0n,
    };
  } finally {
    clearTimeout(deadline);
    client.close();
  }
}

function varint(value: number): number[] {
  const out: number[] = [];
  for (; value > 0x7f; value >>>= 7) out.push((value & 0x7f) | 0x80);
  return [...out, value];
}

function bytesField(number: number, value: Uint8Array): Uint8Array {
  return concatBytes([new Uint8Array([number << 3 | 2, ...varint(value.length)]), value]);
}

interface Field {
  readonly number: number;
  readonly varint: bigint;
  readonly bytes: Uint8Array;
}

/** Parses the top-level fields of a protobuf message. These messages use only wire types 0 and 2. */
function fieldsOf(message: Uint8Array): Field[] {
  const fields: Field[] = [];
  let at = 0;
  const read = (): bigint => {
    let value = 0n;
    for (let shift = 0n;; shift += 7n) {
      const byte = message[at++] ?? 0;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  while (at < message.length) {
    const tag = Number(read());
    if ((tag & 7) === 0) {
      fields.push({ number: tag >> 3, varint: read(), bytes: new Uint8Array() });
      continue;
    }
    if ((tag & 7) !== 2) throw new RangeError(`Wire type ${tag & 7}`);
    const length = Number(read());
    fields.push({ number: tag >> 3, varint: 0n, bytes: message.subarray(at, at + length) });
    at += length;
  }
  return fields;
}
