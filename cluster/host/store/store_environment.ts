/**
 * Returns the environment of a store member's process. It makes glibc ask for huge pages, because a killed process
 * frees its memory page by page before its connections close and the other members notice.
 */
export function storeEnvironment(): Record<string, string> {
  return { GLIBC_TUNABLES: Deno.env.get("GLIBC_TUNABLES") ?? "glibc.malloc.hugetlb=1" };
}
