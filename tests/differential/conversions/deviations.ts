import type { KnownDifference } from "../known_difference.ts";

const cases = /^with(out)? a webhook: /;

/** In the order of DIFFERENCES.md. */
export const conversionDeviations: readonly KnownDifference[] = [
  {
    cases: /^with(out)? a webhook: .*(v2|twice|watched)/,
    categories: ["object", "managedFields"],
    detail:
      /spec\.mode: absent <there \| here> "fast"|f:mode"?: ?\{\}\}? <there|^metadata\.generation: |\.time: "NOW" <there/,
    reason: "An object that is read in another version than it is stored in gets that version's defaults too.",
  },
  { cases, categories: ["zeros"], detail: /^metadata\.continue: ""/, reason: 'A list has no `continue: ""`.' },
  {
    cases,
    categories: ["managedFields"],
    detail: /\/scale\.time: absent/,
    reason: "The manager of a custom resource's `/scale` has a `time`.",
  },
  {
    cases: /^with(out)? a webhook: .*v1beta1: (patch the status|get the scale)/,
    detail: /404 page not found|is deprecated.* here> nothing/,
    reason: "A subresource that the version lacks is a plain 404 page.",
  },
  {
    cases: /^with(out)? a webhook: .*patch the status/,
    categories: ["managedFields"],
    detail: /f:spec\.f:(size|replicas): absent <there/,
    reason: "A spec change that `/status` ignores takes no field from the managers of other versions.",
  },
  {
    cases: /^with(out)? a webhook: POST .*"unknown"/,
    categories: ["warnings"],
    detail: /^unknown field "spec\.unknown" <there \| here> nothing$/,
    reason: "A body of another version than the path's is refused without a warning about its unknown fields.",
  },
  {
    cases,
    categories: ["code"],
    detail: /^404 404 page not found\s* <there \| here> 405/,
    reason: "A POST of a namespaced custom resource without a namespace is 405.",
  },
];
