/** Blocks the thread without using CPU time. A timer would add up to 2 ms, which is as much as the smallest delay. */
export function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
