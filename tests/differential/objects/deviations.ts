import type { KnownDifference } from "../known_difference.ts";

/** In the order of DIFFERENCES.md. */
export const objectDeviations: readonly KnownDifference[] = [
  {
    cases: /^Service: .* spec\.ports = /,
    detail: /^500 .*<there \| here> 422 |^(spec\.ports\[\d+\]\.nodePort: Duplicate value: 32769(; )?)+ /,
    reason: "A Service is validated before node ports are allocated, so an invalid one gets 422.",
  },
  {
    cases: /^Pod: .* spec\.(runtimeClassName|serviceAccountName) = /,
    detail: /resource name.* <there \| here> .*not found/,
    reason: "A RuntimeClass or ServiceAccount whose name cannot exist is not found.",
  },
  {
    cases: /^Pod: .*\.resources/,
    categories: ["object"],
    detail: /^status\.qosClass: "BestEffort" /,
    reason: "Neither empty pod-level resources nor a given status decide a new pod's QoS class.",
  },
  {
    cases: /^Pod: .* update spec\.securityContext\.seLinuxChangePolicy/,
    detail: /"MountOption", /,
    normalize: (text) => text.replace('"MountOption", ', ""),
    reason: "`MountOption` is not listed as supported in a pod's update either.",
  },
  {
    categories: ["causes"],
    detail: /^\S+: Internal error: [^;]*dual stack[^;]* <there \| here> nothing$/,
    reason: "An invalid address in a list gets no second cause about dual stack.",
  },
  {
    cases:
      /^(Job: .* create metadata\.name|PersistentVolume(Claim)?: .* (spec\.(nodeAffinity|dataSourceRef|flexVolume))|ResourceClaim: .* spec\.devices\.requests)/,
    categories: ["causes"],
    detail: /metadata\.labels: Invalid|nodeAffinity: Invalid|dataSourceRef\.apiGroup|spec\.flexVolume|adminAccess/,
    reason: "An object that both sides refuse has one cause more or less.",
  },
  {
    categories: ["message"],
    detail: /null/,
    normalize: (text) =>
      text.replace(/(?<=": ?|value: )(\[\]|\{\})|(?<="Partition":)0|(?<="Allocatable":)\{.*?\}/g, "null"),
    reason: "An empty list or map in a message is null; a CSINode's driver is shown with its limit.",
  },
  {
    categories: ["message"],
    detail: /\n@@ [^]* <there \| here> [^@]*$/,
    normalize: (text) => text.replace(/\n(@@ .*?\n)?(?=; |$)/gs, ""),
    reason: "A very large spec gets no diff.",
  },
  {
    cases: /^(\w*AccessReview|ResourceClaim: \S+ status|ConfigMap: .*ownerReferences)/,
    categories: ["message"],
    detail: /value: [[{]/,
    reason: "A review's attributes, a device's ID and owner references are printed in another form or order.",
  },
  {
    cases: /^(Secret|ValidatingAdmissionPolicy: \S+ status)/,
    categories: ["message"],
    detail: /invalid JSON(Path)?$/,
    reason: "A message about invalid JSON or JSONPath lacks the Go parser's details.",
  },
  {
    cases: /^(Pod: host create|ReplicationController: \S+ update)/,
    categories: ["warnings"],
    detail: /apparmor.* <there \| here> nothing|^nothing <there \| here> spec\.template\./,
    reason: "A refused pod gets no warning; a ReplicationController's changed template does.",
  },
  {
    categories: ["managedFields"],
    cases:
      / = \[\]$|^ServiceAccount: .* secrets|^Node: \S+ status status\.(allocatable|config)|lastPhaseTransitionTime|^CertificateSigningRequest: \S+ apply/,
    detail: /absent/,
    reason: "Owners differ for empty lists, for items without their key, and for a few fields that the server sets.",
  },
  {
    cases:
      /caBundle = ""| update .* = (\{\}|\[\])$|deprecatedTopology|^ResourceSlice: \S+ update|^EndpointSlice: .*hints/,
    detail: /^metadata\.generation: /,
    reason: "A change that is not stored makes no new generation.",
  },
  { cases: /metadata\.selfLink/, detail: /^metadata\.selfLink: /, reason: "`metadata.selfLink` is dropped." },
  {
    cases: /^StatefulSet: .* spec\.volumeClaimTemplates/,
    categories: ["causes", "message"],
    detail: /spec\.template\.spec\.volumes\[/,
    normalize: (text) => text.replace(/volumes\[\d+\]/g, "volumes[]"),
    reason: "The volumes of claim templates are numbered in their order, not in that of a Go map.",
  },
  {
    cases: /^ValidatingAdmissionPolicyBinding/,
    detail: /&LabelSelector/,
    reason: "A Table shows the selector of a binding's parameters as text, not as a Go structure.",
  },
];
