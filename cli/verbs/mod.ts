import type { Verb, VerbGroup } from "../verb.ts";
import { addonsDisable } from "./addons/disable.ts";
import { addonsEnable } from "./addons/enable.ts";
import { addonsList } from "./addons/list.ts";
import { chaosDelay } from "./chaos/delay.ts";
import { chaosDiskFull } from "./chaos/disk_full.ts";
import { chaosDrop } from "./chaos/drop.ts";
import { chaosHeal } from "./chaos/heal.ts";
import { chaosKill } from "./chaos/kill.ts";
import { chaosPartition } from "./chaos/partition.ts";
import { chaosPause } from "./chaos/pause.ts";
import { chaosResume } from "./chaos/resume.ts";
import { chaosRun } from "./chaos/run.ts";
import { completion } from "./completion.ts";
import { configScheduler } from "./config/scheduler.ts";
import { configSchema } from "./config/schema.ts";
import { configView } from "./config/view.ts";
import { containerCommit } from "./container/commit.ts";
import { containerDiff } from "./container/diff.ts";
import { dashboard } from "./dashboard.ts";
import { dns } from "./dns.ts";
import { doctor } from "./doctor.ts";
import { down } from "./down.ts";
import { events } from "./events.ts";
import { imageBuild } from "./image/build.ts";
import { imageHistory } from "./image/history.ts";
import { imageLoad } from "./image/load.ts";
import { imageLs } from "./image/ls.ts";
import { imagePush } from "./image/push.ts";
import { imagePull } from "./image/pull.ts";
import { imageRm } from "./image/rm.ts";
import { imageSave } from "./image/save.ts";
import { imageTag } from "./image/tag.ts";
import { join } from "./join.ts";
import { kubeconfig } from "./kubeconfig.ts";
import { kubectl } from "./kubectl.ts";
import { leave } from "./leave.ts";
import { list } from "./list.ts";
import { logs } from "./logs.ts";
import { memberAdd } from "./member/add.ts";
import { memberList } from "./member/list.ts";
import { memberPromote } from "./member/promote.ts";
import { memberRemove } from "./member/remove.ts";
import { memberReplace } from "./member/replace.ts";
import { nodeAdd } from "./node/add.ts";
import { nodeDrain } from "./node/drain.ts";
import { nodeRemove } from "./node/remove.ts";
import { open } from "./open.ts";
import { recover } from "./recover.ts";
import { scale } from "./scale.ts";
import { snapshotRestore } from "./snapshot/restore.ts";
import { snapshotSave } from "./snapshot/save.ts";
import { snapshotStatus } from "./snapshot/status.ts";
import { start } from "./start.ts";
import { status } from "./status.ts";
import { stop } from "./stop.ts";
import { tokenCreate } from "./token/create.ts";
import { tokenDelete } from "./token/delete.ts";
import { tokenList } from "./token/list.ts";
import { top } from "./top.ts";
import { trace } from "./trace.ts";
import { up } from "./up.ts";
import { upgrade } from "./upgrade.ts";
import { version } from "./version.ts";
import { replay } from "./replay.ts";
import { why } from "./why.ts";

/** Files of images and containers may belong to users that only namespaces of this user have. */
const inUserNamespace: VerbGroup["elsewhere"] = async (args) =>
  (await import("../../cluster/rootless/namespace_root.ts")).reexecInUserNamespace(args);

/** Every verb of the CLI, in the order of its help. */
export const verbs: readonly (Verb | VerbGroup)[] = [
  up,
  down,
  stop,
  start,
  status,
  list,
  doctor,
  scale,
  { name: "node", summary: "add, drain and remove workers on this machine", verbs: [nodeAdd, nodeDrain, nodeRemove] },
  upgrade,
  {
    name: "addons",
    summary: "list, enable and disable add-ons",
    verbs: [addonsList, addonsEnable, addonsDisable],
  },
  {
    name: "config",
    summary: "view and change a cluster's configuration",
    verbs: [configView, configSchema, configScheduler],
  },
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
  {
    name: "image",
    summary: "manage the container images that this machine's clusters share",
    verbs: [imageBuild, imageLoad, imagePull, imagePush, imageLs, imageHistory, imageTag, imageSave, imageRm],
    elsewhere: inUserNamespace,
  },
  {
    name: "container",
    summary: "inspect a container's writable layer, or commit it to an image",
    verbs: [containerDiff, containerCommit],
    elsewhere: inUserNamespace,
  },
  {
    name: "member",
    summary: "manage the store's members",
    verbs: [memberList, memberAdd, memberPromote, memberRemove, memberReplace],
  },
  recover,
  {
    name: "token",
    summary: "manage the bootstrap tokens with which other machines join",
    verbs: [tokenCreate, tokenList, tokenDelete],
  },
  join,
  leave,
  {
    name: "snapshot",
    summary: "save, inspect and restore snapshots of the store",
    verbs: [snapshotSave, snapshotStatus, snapshotRestore],
  },
  {
    name: "chaos",
    summary: "inject faults into a cluster",
    verbs: [
      chaosKill,
      chaosPause,
      chaosResume,
      chaosPartition,
      chaosDelay,
      chaosDrop,
      chaosDiskFull,
      chaosHeal,
      chaosRun,
    ],
  },
  completion(() => verbs),
  version,
];
