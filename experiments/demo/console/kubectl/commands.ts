/** The commands of kubectl that the console has, by their full names. */
import { apply } from "./apply.ts";
import { canI } from "./auth.ts";
import { apiResources, apiVersions, clusterInfo, top, version } from "./cluster_info.ts";
import { configView, currentContext, getContexts, setContext } from "./config.ts";
import { autoscale } from "./create/autoscale.ts";
import { createConfigMap, createRegistrySecret, createSecret } from "./create/data.ts";
import { expose } from "./create/expose.ts";
import { create, replace } from "./create/from_files.ts";
import { createNamespace, createQuota, createServiceAccount } from "./create/namespaces.ts";
import { createIngress, createService } from "./create/network.ts";
import { createClusterRole, createClusterRoleBinding, createRole, createRoleBinding } from "./create/rbac.ts";
import { createCronJob, createDeployment, createJob } from "./create/workloads.ts";
import { deleteCommand } from "./delete.ts";
import { describe } from "./describe/describe.ts";
import { drain } from "./drain.ts";
import { edit } from "./edit.ts";
import { eventsCommand } from "./events.ts";
import { explain } from "./explain.ts";
import { get } from "./get.ts";
import { annotate, label } from "./metadata.ts";
import { cordon, taint, uncordon } from "./nodes.ts";
import { patch } from "./patch.ts";
import { cp } from "./pods/cp.ts";
import { exec } from "./pods/exec.ts";
import { logs } from "./pods/logs.ts";
import { portForward } from "./pods/port_forward.ts";
import { proxy } from "./pods/proxy.ts";
import { run } from "./pods/run.ts";
import {
  rolloutHistoryCommand,
  rolloutPause,
  rolloutRestart,
  rolloutResume,
  rolloutStatus,
  rolloutUndo,
} from "./rollout.ts";
import { scale } from "./scale.ts";
import type { KubectlCommand } from "./session.ts";
import { setEnv, setImage, setResources } from "./set.ts";
import { wait } from "./wait.ts";

export const commands: ReadonlyMap<string, KubectlCommand> = new Map(Object.entries({
  get,
  describe,
  logs,
  exec,
  cp,
  explain,
  events: eventsCommand,
  apply,
  delete: deleteCommand,
  run,
  "create deployment": createDeployment,
  create,
  "create namespace": createNamespace,
  "create configmap": createConfigMap,
  "create secret generic": createSecret,
  "create secret docker-registry": createRegistrySecret,
  "create service clusterip": createService("ClusterIP"),
  "create service nodeport": createService("NodePort"),
  "create service loadbalancer": createService("LoadBalancer"),
  "create service externalname": createService("ExternalName"),
  "create job": createJob,
  "create cronjob": createCronJob,
  "create serviceaccount": createServiceAccount,
  "create quota": createQuota,
  "create ingress": createIngress,
  "create role": createRole,
  "create rolebinding": createRoleBinding,
  "create clusterrole": createClusterRole,
  "create clusterrolebinding": createClusterRoleBinding,
  "auth can-i": canI,
  expose,
  scale,
  autoscale,
  label,
  annotate,
  edit,
  patch,
  replace,
  "set image": setImage,
  "set env": setEnv,
  "set resources": setResources,
  "rollout status": rolloutStatus,
  "rollout restart": rolloutRestart,
  "rollout undo": rolloutUndo,
  "rollout history": rolloutHistoryCommand,
  "rollout pause": rolloutPause,
  "rollout resume": rolloutResume,
  wait,
  drain,
  cordon,
  uncordon,
  taint,
  proxy,
  "port-forward": portForward,
  top,
  version,
  "cluster-info": clusterInfo,
  "api-resources": apiResources,
  "api-versions": apiVersions,
  "config view": configView,
  "config current-context": currentContext,
  "config get-contexts": getContexts,
  "config set-context": setContext,
}));

export const aliases: ReadonlyMap<string, string> = new Map(Object.entries({
  "create deploy": "create deployment",
  "create ns": "create namespace",
  "create cm": "create configmap",
  "create svc": "create service",
  "create cj": "create cronjob",
  "create sa": "create serviceaccount",
  "create resourcequota": "create quota",
  "create ing": "create ingress",
}));

/** The real kubectl has these commands too, so they are refused, and not taken for typing errors. */
export const missingCommands: readonly string[] = Object.entries({
  "": "alpha attach certificate completion debug diff kustomize options plugin",
  auth: "reconcile whoami",
  apply: "edit-last-applied set-last-applied view-last-applied",
  create: "pc pdb poddisruptionbudget priorityclass token",
  "create secret": "tls",
  set: "sa selector serviceaccount subject",
  config:
    "delete-cluster delete-context delete-user get-clusters get-users rename-context set set-cluster set-credentials unset use use-context",
}).flatMap(([group, names]) => names.split(" ").map((name) => `${group} ${name}`.trim()));
