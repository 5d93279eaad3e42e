/** A system call as a seccomp filter sees it (struct seccomp_data). */
export interface SeccompData {
  readonly architecture: number;
  readonly number: number;
  readonly args: readonly bigint[];
}

/** Interprets the BPF program as the kernel does. @throws if the kernel would reject the program */
export function runFilter(program: Uint8Array, call: SeccompData): { readonly action: number; readonly steps: number } {
  const view = new DataView(program.buffer, program.byteOffset, program.length);
  const data = new DataView(new ArrayBuffer(64));
  data.setUint32(0, call.number, true);
  data.setUint32(4, call.architecture, true);
  for (const [index, value] of call.args.entries()) data.setBigUint64(16 + 8 * index, value, true);
  let accumulator = 0;
  for (let at = 0, steps = 1;; at++, steps++) {
    if (at * 8 >= program.length) throw new Error(`The program runs past its end`);
    const code = view.getUint16(at * 8, true);
    const k = view.getUint32(at * 8 + 4, true);
    const branch = (holds: boolean): void => void (at += view.getUint8(at * 8 + (holds ? 2 : 3)));
    if (code === 0x06) return { action: k, steps };
    else if (code === 0x20) accumulator = data.getUint32(k, true);
    else if (code === 0x54) accumulator = (accumulator & k) >>> 0;
    else if (code === 0x05) at += k;
    else if (code === 0x15) branch(accumulator === k);
    else if (code === 0x25) branch(accumulator > k);
    else if (code === 0x35) branch(accumulator >= k);
    else throw new Error(`Unknown instruction ${code.toString(16)}`);
  }
}
