/**
 * A cable with a delay, for kernels without netem: `delay_line.ts MILLISECONDS NAME...` creates the TAP devices near-NAME
 * and far-NAME, and passes every frame from one to the other that much later. It ends when its standard input closes.
 */
const { symbols: libc } = Deno.dlopen("libc.so.6", {
  open: { parameters: ["buffer", "i32"], result: "i32" },
  ioctl: { parameters: ["i32", "u64", "buffer"], result: "i32" },
  read: { parameters: ["i32", "buffer", "usize"], result: "isize" },
  write: { parameters: ["i32", "buffer", "usize"], result: "isize" },
  poll: { parameters: ["buffer", "u64", "i32"], result: "i32" },
});

function openTap(name: string): number {
  const readWriteNonblocking = 0o4002;
  const setInterface = 0x400454can;
  const tapWithoutHeader = 0x1002;
  const request = new Uint8Array(40); // struct ifreq
  request.set(new TextEncoder().encode(name));
  new DataView(request.buffer).setUint16(16, tapWithoutHeader, true);
  const fd = libc.open(new TextEncoder().encode("/dev/net/tun\0"), readWriteNonblocking);
  if (fd < 0 || libc.ioctl(fd, setInterface, request) < 0) throw new Error(`Cannot create the TAP device ${name}`);
  return fd;
}

const [delayMs, ...names] = Deno.args;
const otherEnd = new Map(names.flatMap((name) => {
  const near = openTap(`near-${name}`);
  const far = openTap(`far-${name}`);
  return [[near, far], [far, near]] as const;
}));
const readable = 1;
const watched = Int32Array.from([0, ...otherEnd.keys()].flatMap((fd) => [fd, readable])); // struct pollfd[]
const underWay: { readonly dueAt: number; readonly to: number; readonly frame: Uint8Array<ArrayBuffer> }[] = [];
const buffer = new Uint8Array(2048);

while (watched[1] === readable) {
  const [next] = underWay;
  const waitMs = next === undefined ? -1 : Math.max(0, Math.ceil(next.dueAt - performance.now()));
  libc.poll(watched, BigInt(watched.length / 2), waitMs);
  for (const [from, to] of otherEnd) {
    for (let size; (size = Number(libc.read(from, buffer, BigInt(buffer.length)))) > 0;) {
      underWay.push({ dueAt: performance.now() + Number(delayMs), to, frame: buffer.slice(0, size) });
    }
  }
  for (let each = underWay[0]; each !== undefined && each.dueAt <= performance.now(); each = underWay[0]) {
    libc.write(each.to, each.frame, BigInt(each.frame.length));
    underWay.shift();
  }
}
