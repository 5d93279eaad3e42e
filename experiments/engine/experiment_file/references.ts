/** The words by which an experiment file refers to objects, and to the targets that its commands find. */
import { resources } from "../../../api/resources.ts";
import { ValueError } from "../../../base/values/mod.ts";
import type { ObjectName } from "./types.ts";

export const workloadResources = ["deployments", "statefulsets", "daemonsets"] as const;

/** Matches a target such as `node-of/deployment/shop`, which stands for where the object's pods are. */
export const hostTarget = /\b(node|zone|pod)-of\/([^,|\s]*)/g;
export const placedResources = [...workloadResources, "services", "pods"] as const;

/** Matches `one-of/` with an object, a zone or a whole label selector, and not with a kind of component. */
export const randomTarget = /\bone-of\/([^,|\s=]*=[^,|\s]*(?:,[\w./-]+!?=[^,|\s]*)*|[^,|\s/]*\/[^,|\s]*)/g;

/** Matches `found/primary`, which stands for the pod or node that a command of `targets` names. */
export const foundTarget = /(?<=^|[,|\s]|-of\/)found\/([^,|\s]*)/g;
export const foundName = /^[a-z\d-]+$/;

/** Parses `deploy/web` or `deployment/NAMESPACE/web`. @throws ValueError */
export function parseObjectReference(
  reference: string,
  namespace: string,
  allowed: readonly ObjectName["resource"][],
  hint = "",
): ObjectName {
  // The pod's name is filled in when its step begins.
  if (reference.startsWith("found/") && allowed.includes("pods")) {
    return { resource: "pods", namespace, name: reference };
  }
  const [, word = "", own = namespace, name] =
    /^([a-zA-Z]+)(?:\.apps|\.batch)?\/(?:([a-z\d-]+)\/)?([a-z\d.-]+)$/.exec(reference) ?? [];
  const infos = allowed.map((resource) => resources.find((each) => each.resource === resource));
  const resource = allowed[
    infos.findIndex((info) => [info?.resource, info?.singular, ...info?.shortNames ?? []].includes(word.toLowerCase()))
  ];
  if (resource !== undefined && name !== undefined) return { resource, namespace: own, name };
  throw new ValueError(`Not one of ${infos.map((info) => `${info?.singular}/NAME`).join(", ")}.${hint}`);
}

/** Parses what follows `one-of/`. @returns no object for a zone or a label selector @throws ValueError */
export function parseGroup(words: string, namespace: string): { ofNodes: boolean; words: string; object?: ObjectName } {
  const inner = words.replace(/^(node|pod)-of\//, "");
  const group = { ofNodes: words.startsWith("node-of/"), words: inner };
  if (inner.includes("=")) return group;
  const hint = " A zone or a label selector works too.";
  return { ...group, object: parseObjectReference(inner, namespace, [...workloadResources, "services"], hint) };
}

/** Parses `KIND[.GROUP]/[NAMESPACE/]NAME` for a kind that may not be defined yet. @throws ValueError */
export function parseAnyReference(reference: string, namespace: string): { kind: string; object: ObjectName } {
  if (reference.startsWith("found/")) return { kind: "pod", object: { resource: "pods", namespace, name: reference } };
  const [, kind, own = namespace, name] =
    /^([a-zA-Z][a-zA-Z\d.-]*)\/(?:([a-z\d-]+)\/)?([a-z\d][a-z\d.:-]*)$/.exec(reference) ?? [];
  if (kind === undefined || name === undefined) {
    throw new ValueError("Not like KIND/NAME or KIND.GROUP/NAMESPACE/NAME.");
  }
  return { kind, object: { resource: "other", namespace: own, name } };
}
