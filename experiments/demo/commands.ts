import { shownWord } from "../../base/shell.ts";
import { kebabCase } from "../../base/values/mod.ts";
import { faultKinds } from "../../cluster/host/faults/mod.ts";
import { type ManifestObject, zoneLabel } from "../../cluster/model/mod.ts";
import { timerText } from "../engine/analysis/causes.ts";
import type { ObjectName, Step } from "../engine/experiment_file/types.ts";

/** Returns the flags by which kubectl reads the files of these objects. A `tour/..` in a path is left out. */
export function fileFlags(objects: readonly ManifestObject[]): string {
  return [...new Set(objects.map(({ file }) => `-f ${shownWord(file.replace(/\/[^/.]+\/\.\.(?=\/)/, ""))}`))].join(" ");
}

function reference({ resource, namespace, name }: ObjectName): string {
  return `${resource.slice(0, -1)}/${name}${namespace === "default" ? "" : ` -n ${namespace}`}`;
}

/** Returns the arguments by which kubectl selects the nodes of a target. */
function nodesOf(target: string): string {
  if (target.includes("=")) return `-l ${shownWord(target.replace(/^zone=/, `${zoneLabel}=`).replace(/^node\//, ""))}`;
  return target.split(",").map((each) => shownWord(each.replace(/^node\//, ""))).join(" ");
}

/** Returns the command that does what a resolved step does, or null if it only waits or no command does the same. */
export function commandOf(step: Step): string | null {
  const named = (target: string) => target.replace(/^node\//, "");
  switch (step.kind) {
    case "fault": {
      if (step.terminates || step.isRolling) return null;
      const { verb, targets, options } = step.request;
      const flags = Object.entries(options).flatMap(([name, value]) => {
        const shown = typeof value === "number" && faultKinds[verb].options[name]?.value === "<duration>"
          ? timerText(value)
          : value;
        return value === undefined || value === false ? [] : `--${kebabCase(name)}${value === true ? "" : ` ${shown}`}`;
      });
      return ["sauropod chaos", verb, ...targets.map((each) => shownWord(named(each))), ...flags].join(" ");
    }
    case "heal":
    case "resume":
      return `sauropod chaos ${step.kind}${step.target === undefined ? "" : ` ${shownWord(step.target)}`}`;
    case "drain":
      return `kubectl drain ${nodesOf(step.target)} --ignore-daemonsets --delete-emptydir-data`;
    case "uncordon":
      return `kubectl uncordon ${nodesOf(step.target)}`;
    case "taint":
      return `kubectl taint node ${nodesOf(step.target)} ${step.taint.key}${
        step.taint.value ? `=${step.taint.value}` : ""
      }:${step.taint.effect}`;
    case "apply":
      return `kubectl apply ${fileFlags(step.objects)}`;
    case "scale":
      return `kubectl scale ${reference(step.object)} --replicas ${step.replicas}`;
    case "restart":
      return `kubectl rollout restart ${reference(step.object)}`;
    case "rollback":
      return `kubectl rollout undo ${reference(step.object)}`;
    case "delete": {
      const seconds = step.gracePeriodSeconds;
      const grace = seconds === undefined ? "" : ` --grace-period ${seconds}${seconds === 0 ? " --force" : ""}`;
      if ("object" in step) return `kubectl delete ${reference(step.object)}${grace}`;
      const { labelSelector, namespace, isOne } = step.pods;
      return isOne ? null : `kubectl delete pod -l ${shownWord(labelSelector)} -n ${namespace}${grace}`;
    }
    case "run":
    case "exec":
    case "settle":
    case "nemesis":
    case "sleep":
    case "wait":
      return null;
  }
}
