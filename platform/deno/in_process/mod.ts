/** Calls between components of one process, without sockets (docs/adr/0059). */
export { withInProcessHttp } from "./http.ts";
export { inProcessClient } from "./http_client.ts";
export { createNextTurn, type NextTurn } from "./turns.ts";
