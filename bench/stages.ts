/** The stages of a write, with patterns for `function file:line`. A sample counts for its innermost matching frame. */
const stages: readonly (readonly [string, RegExp])[] = [
  ["collector", /^\(garbage collector\)/],
  ["decode", /^decodeBody /],
  ["default", /^(setDefaults|prepareForCreate) /],
  ["admit", / admission\/admit\.ts/],
  ["validate", /^(validateCreate|validateUpdate|validateStatusUpdate|warnings) /],
  ["managed fields", / registry\/managed_fields\.ts/],
  ["encode", /^(bytesToStore|convertedBytes|respondObject) /],
  ["filters and routing", / (chain\/\w+|registry\/(create|write|update)|apiserver\/(server|resource_handler))\.ts/],
  ["watchers", / (watchcache\/(watcher|pacer)|watch\/hub)\.ts/],
  ["watch caches", / watchcache\/feed\.ts/],
  ["WAL and snapshots", / wal\/(wal|snapshot_files)\.ts/],
  ["apply", / replica\/applier\.ts/],
  ["Raft", / (replica\/\w+|peer\/transport)\.ts/],
  ["store's protocol", / (store\/(link|remote|serve|front)|apiserver\/store_access)\.ts/],
  ["informers", / client\/(informer|rest)\.ts/],
  ["sockets, TLS, HTTP/2", / (http2\/\w+|deno\/(wire|http2_requests|frame_connection)|internal_binding\/tls_wrap)\.ts/],
];

/** @param stack frame names, innermost first */
export function stageOf(stack: readonly string[]): string {
  for (const frame of stack) {
    const found = stages.find(([, begins]) => begins.test(frame));
    if (found !== undefined) return found[0];
  }
  return "other";
}
