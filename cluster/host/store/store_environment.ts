/**
 * Returns a store member's environment. It enables huge pages in glibc, because a killed process frees its memory
 * before its connections close, and fewer pages let the other members notice sooner.
 */
export function storeEnvironment(): Record<string, string> {
  return { GLIBC_TUNABLES: Deno.env.get("GLIBC_TUNABLES") ?? "glibc.malloc.hugetlb=1" };
}
