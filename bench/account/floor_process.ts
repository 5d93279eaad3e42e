/**
 * One process of the lower-bound benchmark. It forwards fixed-size messages along the path of a write, syncs them where
 * a store member would, and imports nothing. Arguments: the socket directory, its own name, and the names to connect
 * to. It exits when stdin closes.
 */
const [directory, name = "", ...dialled] = Deno.args;
const messageBytes = 1_024;
/**
 * The message kinds, sent as the first byte. The scheduler sends `announce`, and gets each `create` response, as does
 * the client.
 */
const kind = { write: 0, create: 1, announce: 2, bind: 3 };
const log = name.startsWith("store") ? Deno.openSync(`${directory}/${name}.log`, { create: true, write: true }) : null;
// Preallocate the log, because syncing a growing file also writes the file system's journal.
log?.writeSync(new Uint8Array(1_024 * messageBytes));
log?.syncSync();
let written = 0;

function append(message: Uint8Array): void {
  log?.seekSync(written++ % 1_024 * messageBytes, Deno.SeekMode.Start);
  log?.writeSync(message);
  log?.syncDataSync();
}

async function receive(conn: Deno.Conn, handle: (message: Uint8Array) => void): Promise<void> {
  const message = new Uint8Array(messageBytes);
  for (let length = 0;;) {
    const count = await conn.read(message.subarray(length)).catch(() => null);
    if (count === null) return;
    length = (length + count) % messageBytes;
    if (length === 0) handle(message.slice());
  }
}

function send(conn: Deno.Conn | undefined, message: Uint8Array): void {
  conn?.write(message).catch(() => {});
}

const next = await Promise.all(dialled.map((to) => Deno.connect({ transport: "unix", path: `${directory}/${to}` })));
const callers: Deno.Conn[] = [];
let answered = 0;
let scheduler: Deno.Conn | undefined;
let client: Deno.Conn | undefined;

/** Handles only the first response to each message: one follower and the leader are a majority of three. */
function onAnswer(message: Uint8Array, index: number): void {
  if (name === "scheduler") return send(next[0], message.fill(kind.bind, 0, 1));
  if (index < answered) return;
  answered++;
  send(callers.shift(), message);
  if (name !== "apiserver") return;
  if (message[0] === kind.create) send(scheduler, message);
  if (message[0] === kind.bind) send(client, message);
}

for (const conn of next) {
  let count = 0;
  void receive(conn, (message) => {
    if (name !== "scheduler" || message[0] === kind.create) onAnswer(message, count++);
  });
}
if (name === "scheduler") send(next[0], new Uint8Array(messageBytes).fill(kind.announce, 0, 1));

const listener = Deno.listen({ transport: "unix", path: `${directory}/${name}` });
console.log("ready");
Deno.stdin.read(new Uint8Array(1)).then(() => Deno.exit());
for await (const conn of listener) {
  void receive(conn, (message) => {
    if (message[0] === kind.announce) return void (scheduler = conn);
    if (message[0] === kind.create) client = conn;
    if (next.length > 0) callers.push(conn);
    for (const each of next) send(each, message);
    append(message);
    if (next.length === 0) send(conn, message);
  });
}
