import type { KnownDifference } from "../known_difference.ts";

/** The known differences of the suite `requests`, in the order of DIFFERENCES.md. */
export const requestDeviations: readonly KnownDifference[] = [
  {
    cases: /^writes: POST .*application\/yaml ---/,
    detail: /^201 <there \| here> 400 .*more than one document/,
    reason: "A YAML body of several documents: 400.",
  },
  {
    cases: /^watches: .*resourceVersion=999999999/,
    detail: /^200 <there \| here> 504/,
    reason: "A watch from a future resourceVersion: 504 after 3 s, so that clients list again after a restore.",
  },
  {
    cases: /^deletes: .*\?dryRun=All \{.* THEN GET/,
    detail: /^404 .* here> 200/,
    reason: "`DELETE ?dryRun=All` with options in the body: is a dry run.",
  },
  {
    cases: /^paths: \w+ (\S*namespaces\/\/configmaps|pods\/\/status|\/api\/v1\/watch\?)/,
    detail: /here> 404/,
    reason: "An empty namespace or name inside a path; `/api/v1/watch`: 404.",
  },
  {
    cases: /^writes: PUT .*leases\/absent.*"uid"/,
    detail: /^409 .* here> 404/,
    reason: "PUT with a uid of an absent object that PUT can create: 404.",
  },
  {
    cases: /^writes: (PUT .*leases\/absent|PATCH configmaps\/new).*"deletion/,
    categories: ["object", "managedFields"],
    detail: /^metadata\.(deletion|managedFields)/,
    reason: "`deletionTimestamp` in a create by PUT or apply: dropped, as in a POST.",
  },
  {
    cases: /^writes: /,
    categories: ["object"],
    detail: /^metadata\.selfLink/,
    reason: "`metadata.selfLink` in an update: dropped.",
  },
  {
    cases: /^writes: PATCH .*"managedFields":\[\]/,
    categories: ["managedFields"],
    detail: /^metadata\.managedFields: absent/,
    reason: "`managedFields: []` in a patch: leaves them; `[{}]` clears them.",
  },
  {
    cases: /^patches: .*"remove","path":"\/apiVersion"/,
    detail: /^400 .* here> 200/,
    reason: "A JSON patch that removes `apiVersion`: ignored.",
  },
  {
    cases: /^patches: .*"example.com\/b","example.com\/b"/,
    categories: ["managedFields"],
    detail: /finalizers/,
    reason: "An update that repeats an item of a set: its owner stays.",
  },
  {
    cases: /^applies: .*THEN b!? \{.*(null|\{\})/,
    categories: ["managedFields"],
    detail: /^metadata\.managedFields(: .*here> absent|\.b\/Apply\/\.time)$|\.time: "NOW" <there \| here> absent/,
    reason: "An applied `null` or `{}`: no longer owned then; sets no `time`.",
  },
  {
    cases: /^subresources: POST bindings.*"uid":"other"/,
    detail: /^201 <there \| here> 409/,
    reason: "A POST to `bindings` with another pod's uid: 409, as `pods/binding`.",
  },
  {
    cases: /^subresources: .*stream=Stdout/,
    detail: /^422 /,
    reason: "`log?stream=`: served.",
  },
  {
    cases: /^lists: .*limit=%zz/,
    detail: /^200 <there \| here> 400/,
    reason: "A query value with a broken escape: it is read as text.",
  },
  {
    cases: /^headers: GET \/apis\/[\w./]+ application\/vnd/,
    categories: ["object"],
    detail: /^(Content-Type|resources\[\d+\]\.verbs)/,
    reason: "Discovery asked for as protobuf: JSON.",
  },
  {
    cases: /^discovery: GET \/apis\/(storage|apiextensions|resource|networking)\.k8s\.io\/v1$/,
    categories: ["object"],
    detail:
      /^resources\.(volumeattributesclasses|customresourcedefinitions|deviceclasses|ipaddresses|servicecidrs|resource\w+)\.storageVersionHash: "\S+" <there \| here> "/,
    reason:
      "`storageVersionHash` of CRDs, VolumeAttributesClasses, IPAddresses, ServiceCIDRs and device kinds: v1's, which is what is stored.",
  },
  {
    categories: ["message"],
    detail:
      /^patch: Invalid value: "\{.*\}": (?:(.*) <there \| here> patch: Invalid value: "\{.*\}": \1$|no kind|illegal base64|strict decoding error: .*unknown field "x", unknown field "y")/,
    reason: "The object quoted in the 422 of a patch: in the stored order.",
  },
  {
    cases: /^(writes|patches|applies|headers|subresources): /,
    categories: ["message"],
    detail:
      /^message: ".*(registered for version|unknown conversion|get version\/kind; json parse error: json: cannot|unexpected GroupVersion|a protobuf message|YAML to JSON: yaml: line|"x\\", duplicate field|\.(y|other): field not declared).* <there/,
    reason:
      "The text for a body of another kind, or one that is no object, YAML or protobuf: the same code, other words; several unknown fields may come in another order.",
  },
  {
    cases: /^subresources: GET pods\/bound\//,
    categories: ["message"],
    detail: /pods.* <there \| here> .*nodes/,
    reason: 'Logs and streams of a pod whose node is gone: `nodes "NODE" not found`.',
  },
];
