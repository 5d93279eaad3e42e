import type { Verb, VerbGroup } from "../verb.ts";
import { addonsVerbs } from "./addons.ts";
import { backupVerbs } from "./backup.ts";
import { bench } from "./bench.ts";
import { chaosVerbs } from "./chaos.ts";
import { completion } from "./completion.ts";
import { configVerbs } from "./config.ts";
import { containerVerbs } from "./container.ts";
import { dashboard } from "./dashboard.ts";
import { demo } from "./demo.ts";
import { dns } from "./dns.ts";
import { doctor } from "./doctor.ts";
import { down } from "./down.ts";
import { certificateVerbs } from "./certificates.ts";
import { encryptionVerbs } from "./encryption.ts";
import { envtest } from "./envtest.ts";
import { events } from "./events.ts";
import { examples } from "./examples.ts";
import { explore } from "./explore.ts";
import { federationVerbs } from "./federation.ts";
import { imageVerbs } from "./image.ts";
import { join } from "./join.ts";
import { kind } from "./kind.ts";
import { kubeconfig } from "./kubeconfig.ts";
import { kubectl } from "./kubectl.ts";
import { leave } from "./leave.ts";
import { list } from "./list.ts";
import { logs } from "./logs.ts";
import { machineVerbs } from "./machine.ts";
import { memberVerbs } from "./member.ts";
import { nodeVerbs } from "./node.ts";
import { open } from "./open.ts";
import { portVerbs } from "./port.ts";
import { recover } from "./recover.ts";
import { scale } from "./scale.ts";
import { serviceVerbs } from "./service.ts";
import { snapshotVerbs } from "./snapshot.ts";
import { start } from "./start.ts";
import { status } from "./status.ts";
import { stop } from "./stop.ts";
import { tokenVerbs } from "./token.ts";
import { top } from "./top.ts";
import { trace } from "./trace.ts";
import { up } from "./up.ts";
import { upgrade } from "./upgrade.ts";
import { version } from "./version.ts";
import { replay } from "./replay.ts";
import { why } from "./why.ts";

export const verbs: readonly (Verb | VerbGroup)[] = [
  demo,
  examples,
  up,
  down,
  stop,
  start,
  status,
  list,
  doctor,
  scale,
  nodeVerbs,
  portVerbs,
  upgrade,
  serviceVerbs,
  addonsVerbs,
  configVerbs,
  kubeconfig,
  kubectl,
  dashboard,
  open,
  dns,
  logs,
  events,
  top,
  why,
  replay,
  trace,
  imageVerbs,
  containerVerbs,
  memberVerbs,
  recover,
  tokenVerbs,
  join,
  leave,
  machineVerbs,
  encryptionVerbs,
  certificateVerbs,
  federationVerbs,
  backupVerbs,
  snapshotVerbs,
  chaosVerbs,
  bench,
  envtest,
  kind,
  explore,
  completion(() => verbs),
  version,
];
