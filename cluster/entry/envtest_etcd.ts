/** envtest's `etcd` (docs/testing.md). It is an entry of its own so that Deno does not read the apiserver's modules for it. */
import { serveEtcd } from "../compat/envtest/etcd.ts";
import { runStandIn } from "../compat/envtest/stand_in.ts";

if (import.meta.main) await runStandIn(({ args }) => serveEtcd(args));
