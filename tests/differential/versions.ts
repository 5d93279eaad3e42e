/** Sauropod follows Kubernetes 1.36, and the kube-apiserver that can be installed is 1.34. This file bridges the two. */

import type { Category } from "./categories.ts";

/** Excuses the differences that match all of its conditions. */
export interface KnownDifference {
  /** Tested against `group: name`. */
  readonly cases?: RegExp;
  readonly categories?: readonly Category[];
  readonly detail: RegExp;
  /** If given, this removes the known part from both sides' texts, and only what is then the same is excused. */
  readonly normalize?: (text: string) => string;
  readonly reason: string;
}

export interface VersionDifference extends KnownDifference {
  /** The upstream file that shows the newer behaviour. */
  readonly source: string;
}

export const versionDifferences: readonly VersionDifference[] = [
  {
    cases: /^(custom resources|ratcheting|rule values|schemas|CustomResourceDefinition):/,
    categories: ["message", "warnings"],
    detail: /value: "(object|array|string|integer|number|boolean|)"[^]* <there \| here> /,
    normalize: (text) => text.replace(/(?<=(Invalid|Duplicate) value): ("[^"]*"|-?\d+)(?=: (?!\S* in body)|;|$)/g, ""),
    reason: "A failed rule's error shows the value, or nothing, instead of the schema's type.",
    source: "apiextensions-apiserver: pkg/apiserver/schema/cel/validation.go",
  },
  {
    cases: /^(custom resources|ratcheting|schemas|CustomResourceDefinition):|: CustomResourceDefinition /,
    detail: /Checked value must be of type|^nothing <there \| here> unrecognized format/,
    normalize: (text) =>
      text.replace(/(; )?\S+ Invalid value: "": Checked value [^;]*|unrecognized format .*|^nothing$/g, "").replace(
        /^; /,
        "",
      ),
    reason: "The ranges of numbers are checked, and formats of all types are warned of.",
    source:
      "apiextensions-apiserver: pkg/apiserver/validation/formats.go; kube-openapi: pkg/validation/validate/schema.go",
  },
  {
    cases: /^CustomResourceDefinition:.* = -1\.5$/,
    detail: /<there \| here> .*(boundary|MultipleOf) value must be of type integer/,
    reason: "The bounds of an integer must be integers.",
    source: "kube-openapi: pkg/validation/validate/schema.go",
  },
  {
    cases: /^rule .*(\.(sort|reverse|distinct|slice|flatten)\b|lists\.range)/,
    detail: /undeclared reference|exceeds budget|contributed to/,
    reason: "New expressions may use cel-go's list extension.",
    source: "apiserver: pkg/cel/environment/base.go",
  },
  {
    cases: /^deletes: /,
    detail: /^500 .* <there \| here> 400 /,
    reason: "DeleteOptions that cannot be decoded are a bad request.",
    source: "apiserver: pkg/endpoints/handlers/delete.go",
  },
  {
    cases: /^label selectors: /,
    detail: /(63 characters|a qualified name must).* <there \| here> .*(63 bytes|a valid label key must)/,
    reason: "The messages about labels were reworded.",
    source: "apimachinery: pkg/api/validate/content/kube.go",
  },
  {
    categories: ["message", "warnings"],
    detail: /no more than 63/,
    normalize: (text) => text.replaceAll("no more than 63 bytes", "no more than 63 characters"),
    reason: "The length of a label is given in bytes.",
    source: "apimachinery: pkg/api/validate/content/kube.go",
  },
  {
    categories: ["message"],
    detail: /a qualified name must/,
    normalize: (text) => text.replaceAll("a qualified name must", "a valid label key must"),
    reason: "A qualified name is called a label key.",
    source: "apimachinery: pkg/api/validate/content/kube.go",
  },
  {
    cases: /(WebhookConfiguration|CustomResourceDefinition).*service/,
    detail: /^(webhooks\[0\]\.c|spec\.conversion\.webhookC)lientConfig\.service\.name(space)?: Required/,
    reason: "A webhook's missing Service name and namespace are no longer mixed up.",
    source: "apiserver: pkg/util/webhook/validation.go",
  },
  {
    cases: /^Resource(Slice|Claim)/,
    detail: /"NoSchedule", "None"|taints: Too many|[cC]ounter|^spec\.devices: null|f:spec\.f:devices: \{\}/,
    reason: "Devices have the taint effect None and other limits, and counters have slices of their own.",
    source: "api: resource/v1/types.go",
  },
  {
    cases: /^Service:/,
    categories: ["warnings"],
    detail: /^nothing .* spec\.externalIPs is deprecated[^;]*$/,
    reason: "externalIPs is deprecated.",
    source: "kubernetes: pkg/api/service/warnings.go",
  },
  {
    cases: /^ServiceCIDR:/,
    categories: ["object", "managedFields", "zeros"],
    detail: /status/,
    reason: "Only /status writes a ServiceCIDR's status.",
    source: "kubernetes: pkg/features/kube_features.go, ServiceCIDRStatusFieldWiping",
  },
  {
    categories: ["message"],
    detail: /"RestartAllContainers"/,
    normalize: (text) => text.replaceAll(', "RestartAllContainers"', ""),
    reason: "A restart rule can restart all containers.",
    source: "kubernetes: pkg/features/kube_features.go, RestartAllContainersOnContainerExits",
  },
  {
    cases: /^Job: suspended update .*\.resources/,
    detail: /^422 spec\.template: .* 200$/,
    reason: "A suspended Job's resources may change.",
    source: "kubernetes: pkg/features/kube_features.go, MutablePodResourcesForSuspendedJobs",
  },
  {
    cases: /^HorizontalPodAutoscaler/,
    detail: /spec\.maxReplicas: [^;]*greater than 0/,
    reason: "maxReplicas is validated declaratively.",
    source: "api: autoscaling/v2/types.go",
  },
];
