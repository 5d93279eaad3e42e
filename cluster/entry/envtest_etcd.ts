/** Runs envtest's `etcd` (docs/testing.md). It is a separate entry, so that Deno does not load the apiserver. */
import { serveEtcdStandIn } from "../compat/envtest/etcd.ts";
import { runStandIn } from "../compat/envtest/stand_in.ts";

if (import.meta.main) await runStandIn(({ args }) => serveEtcdStandIn(args));
