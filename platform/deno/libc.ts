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

/** A wait on a futex leaves one of these: EINTR, EAGAIN and ETIMEDOUT. */
const errnosOfWaits: readonly number[] = [4, 11, 110];
const maxAttempts = 3;

/**
 * Makes a call that is safe to repeat after a failure, and returns its errno, or 0. The runtime may wait for one of its
 * threads between the call and the read of errno, which overwrites that, so such a value makes it try again.
 */
export function errnoOfCall(libc: Libc, call: () => number): number {
  for (let attempt = 1;; attempt++) {
    if (call() >= 0) return 0;
    const errno = errnoOf(libc);
    if (attempt === maxAttempts || !errnosOfWaits.includes(errno)) return errno;
  }
}

/** Returns the errno of the last call that failed. Where a failure is expected, use {@linkcode errnoOfCall}. */
export function errnoOf(libc: Libc): number {
  const at = libc.__errno_location();
  return at === null ? 0 : new Deno.UnsafePointerView(at).getInt32();
}
