/** libc bindings for file operations that Deno lacks: non-UTF-8 names, device nodes and extended attributes. */
const symbols = {
  openat: { parameters: ["i32", "buffer", "i32", "u32"], result: "i32" },
  syncfs: { parameters: ["i32"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
  pread: { parameters: ["i32", "buffer", "usize", "i64"], result: "isize" },
  pwrite: { parameters: ["i32", "buffer", "usize", "i64"], result: "isize" },
  ftruncate: { parameters: ["i32", "i64"], result: "i32" },
  mkdirat: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  symlinkat: { parameters: ["buffer", "i32", "buffer"], result: "i32" },
  linkat: { parameters: ["i32", "buffer", "i32", "buffer", "i32"], result: "i32" },
  unlinkat: { parameters: ["i32", "buffer", "i32"], result: "i32" },
  fchownat: { parameters: ["i32", "buffer", "u32", "u32", "i32"], result: "i32" },
  fchmodat: { parameters: ["i32", "buffer", "u32", "i32"], result: "i32" },
  utimensat: { parameters: ["i32", "buffer", "buffer", "i32"], result: "i32" },
  readlinkat: { parameters: ["i32", "buffer", "buffer", "usize"], result: "isize" },
  statx: { parameters: ["i32", "buffer", "i32", "u32", "buffer"], result: "i32" },
  lsetxattr: { parameters: ["buffer", "buffer", "buffer", "usize", "i32"], result: "i32" },
  lgetxattr: { parameters: ["buffer", "buffer", "buffer", "usize"], result: "isize" },
  llistxattr: { parameters: ["buffer", "buffer", "usize"], result: "isize" },
  /** Used for mknodat and getdents64, which old libc versions do not export. */
  syscall: { parameters: ["i64", "i32", "buffer", "u32", "u32"], result: "i64" },
  __errno_location: { parameters: [], result: "pointer" },
} as const;

export type Libc = Deno.DynamicLibrary<typeof symbols>["symbols"];

// deno-lint-ignore sauropod/no-module-state -- a process has one copy of a shared library
let loaded: { readonly library: Deno.DynamicLibrary<typeof symbols>; users: number } | null = null;

/** Opens libc. Call `close` exactly once. The handle is reference-counted, because loading takes about 10 ms. */
export function openLibc(): { readonly symbols: Libc; close(): void } {
  const shared = loaded ??= { library: Deno.dlopen("libc.so.6", symbols), users: 0 };
  shared.users++;
  return {
    symbols: shared.library.symbols,
    close() {
      if (--shared.users > 0) return;
      loaded = null;
      shared.library.close();
    },
  };
}

/** The runtime may leave these in errno: none, EINTR, EAGAIN and ETIMEDOUT. */
const errnosOfWaits: readonly number[] = [0, 4, 11, 110];
const inputOutputError = 5;
const maxAttempts = 3;

/**
 * Makes a call that is safe to repeat after a failure, and returns its result or its negated errno. The runtime may
 * wait for one of its threads before errno is read, which overwrites that, so such a value makes it try again.
 */
export function resultOf(libc: Libc, call: () => number | bigint): number {
  for (let attempt = 1;; attempt++) {
    const result = Number(call());
    if (result >= 0) return result;
    const at = libc.__errno_location();
    const errno = at === null ? 0 : new Deno.UnsafePointerView(at).getInt32();
    if (attempt === maxAttempts || !errnosOfWaits.includes(errno)) return -(errno || inputOutputError);
  }
}
