/** Returns whether every address of 127.0.0.0/8 is local, as on Linux unless its loopback was set up otherwise. */
export function hasLoopbackRange(): boolean {
  if (Deno.build.os !== "linux") return false;
  try {
    Deno.listen({ hostname: "127.64.0.10", port: 0 }).close();
    return true;
  } catch (error) {
    return !(error instanceof Deno.errors.AddrNotAvailable);
  }
}
