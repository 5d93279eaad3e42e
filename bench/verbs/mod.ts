import type { Verb } from "../../cli/verb.ts";
import { account } from "./account.ts";
import { apiserver } from "./apiserver.ts";
import { cluster, endurance, scale } from "./cluster.ts";
import { containers } from "./containers.ts";
import { controllers } from "./controllers.ts";
import { dashboard } from "./dashboard.ts";
import { decisions } from "./decisions.ts";
import { envtest } from "./envtest.ts";
import { failover } from "./failover.ts";
import { federation } from "./federation.ts";
import { ingress } from "./ingress.ts";
import { jobs } from "./jobs.ts";
import { logs } from "./logs.ts";
import { network } from "./network.ts";
import { resolution } from "./resolution.ts";
import { restore } from "./restore.ts";
import { scheduling } from "./scheduling.ts";
import { store } from "./store.ts";
import { virtual } from "./virtual.ts";
import { volumes } from "./volumes.ts";

export const benchmarks: readonly Verb[] = [
  scheduling,
  decisions,
  account,
  resolution,
  failover,
  store,
  apiserver,
  cluster,
  scale,
  endurance,
  controllers,
  jobs,
  containers,
  volumes,
  network,
  ingress,
  logs,
  dashboard,
  envtest,
  restore,
  federation,
  virtual,
];
