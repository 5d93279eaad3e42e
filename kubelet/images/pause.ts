/** `sauropod.dev/pause`: sleeps until it receives SIGTERM or SIGINT. */
function end(): void {
  Deno.exit(0);
}

Deno.addSignalListener("SIGTERM", end);
Deno.addSignalListener("SIGINT", end);
setInterval(() => {}, 2_147_483_647);
