import type { ResourceAttributes } from "../../api/gen/types.ts";
import { ignoredSelectorsMessage, validateSelectorAttributes } from "./selectors.ts";
import { type FieldError, invalid as invalidField } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import { badRequest, invalid } from "../../api/status.ts";
import type { User } from "../authn/user.ts";
import { type Attributes, fieldSelectorEqualities } from "../authz/attributes.ts";
import { decideWhenLoaded } from "../authz/loaded.ts";
import { asRecord, asStrings, getPath, isRecord, items, type Json, text } from "../../api/json_value.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { Features } from "../../api/versions/mod.ts";
import { errorsInVersion } from "../../api/rules/earlier_wording.ts";

type Deps = { readonly authorizer: Authorizer; readonly features: Features };

const group = "authorization.k8s.io";

export async function reviewOwnAccess(registry: Deps, user: User, review: KubeObject): Promise<Json> {
  const problems = [...attributeProblems(review), ...metadataProblems(review, [], "must be empty")];
  if (problems.length > 0) throw invalid({ group, kind: "" }, "", errorsInVersion(problems, registry.features));
  return await decisionStatus(registry, user, review);
}

export async function reviewAccess(registry: Deps, review: KubeObject): Promise<Json> {
  const problems = [
    ...attributeProblems(review),
    ...subjectProblems(review),
    ...metadataProblems(review, [], "must be empty"),
  ];
  if (problems.length > 0) throw invalid({ group, kind: "" }, "", errorsInVersion(problems, registry.features));
  return await decisionStatus(registry, subjectOf(review), review);
}

export async function reviewLocalAccess(registry: Deps, namespace: string, review: KubeObject): Promise<Json> {
  const given = review.metadata?.namespace ?? "";
  if (given !== "" && given !== namespace) {
    throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
  }
  review.metadata = { ...review.metadata, namespace };
  const problems = [
    ...attributeProblems(review),
    ...subjectProblems(review),
    ...metadataProblems(review, ["namespace"], "must be empty except for namespace"),
  ];
  const attributes = getPath(review, "spec", "resourceAttributes");
  if (isRecord(attributes) && text(attributes["namespace"]) !== namespace) {
    const where = "spec.resourceAttributes.namespace";
    problems.push(invalidField(where, text(attributes["namespace"]), "must match metadata.namespace"));
  }
  const path = getPath(review, "spec", "nonResourceAttributes");
  if (isRecord(path)) {
    problems.push(invalidField("spec.nonResourceAttributes", path, "disallowed on this kind of request"));
  }
  if (problems.length > 0) throw invalid({ group, kind: "" }, "", errorsInVersion(problems, registry.features));
  return await decisionStatus(registry, subjectOf(review), review);
}

async function decisionStatus(registry: Deps, user: User, review: KubeObject): Promise<Json> {
  const { allowed, reason } = await decideWhenLoaded(
    registry.authorizer,
    user,
    attributesOf(asRecord(getPath(review, "spec"))),
  );
  const ignored = ignoredSelectorsMessage(resourceAttributesOf(review));
  return { allowed, ...(reason === "" ? {} : { reason }), ...(ignored === "" ? {} : { evaluationError: ignored }) };
}

function resourceAttributesOf(review: KubeObject): ResourceAttributes {
  return asRecord(getPath(review, "spec", "resourceAttributes"));
}

function subjectOf(review: KubeObject): User {
  const spec = asRecord(getPath(review, "spec"));
  const extra = Object.entries(asRecord(spec["extra"])).map(([key, values]) => [key, asStrings(values)]);
  return {
    name: text(spec["user"]),
    uid: text(spec["uid"]),
    groups: asStrings(spec["groups"]),
    extra: Object.fromEntries(extra),
  };
}

function attributesOf(spec: Json): Attributes {
  const path = spec["nonResourceAttributes"];
  if (isRecord(path)) return { kind: "path", verb: text(path["verb"]), path: text(path["path"]) };
  const wanted = asRecord(spec["resourceAttributes"]);
  const fields = fieldsOf(asRecord(wanted["fieldSelector"]));
  return {
    kind: "resource",
    verb: text(wanted["verb"]),
    group: text(wanted["group"]),
    resource: text(wanted["resource"]),
    subresource: text(wanted["subresource"]),
    namespace: text(wanted["namespace"]),
    name: text(wanted["name"]),
    fields,
  };
}

/** Returns a field selector's equality terms (KEP-4601). Ignoring other terms cannot grant more access. */
function fieldsOf(selector: Json): Readonly<Record<string, string>> {
  const raw = text(selector["rawSelector"]);
  if (raw !== "") return fieldSelectorEqualities(raw);
  const found: Record<string, string> = Object.create(null);
  for (const requirement of items(selector["requirements"]).map(asRecord)) {
    const [value, ...more] = asStrings(requirement["values"]);
    if (requirement["operator"] === "In" && value !== undefined && more.length === 0) {
      found[text(requirement["key"])] = value;
    }
  }
  return found;
}

function attributeProblems(review: KubeObject): FieldError[] {
  const spec = asRecord(getPath(review, "spec"));
  const resource = spec["resourceAttributes"];
  const path = spec["nonResourceAttributes"];
  if (isRecord(resource) && isRecord(path)) {
    const why = "cannot be specified in combination with resourceAttributes";
    return [invalidField("spec.nonResourceAttributes", path, why)];
  }
  if (isRecord(resource) || isRecord(path)) return validateSelectorAttributes(resourceAttributesOf(review));
  const why = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
  return [invalidField("spec.resourceAttributes", null, why)];
}

function subjectProblems(review: KubeObject): FieldError[] {
  const spec = asRecord(getPath(review, "spec"));
  if (text(spec["user"]) !== "" || asStrings(spec["groups"]).length > 0) return [];
  return [invalidField("spec.user", "", "at least one of user or group must be specified")];
}

function metadataProblems(review: KubeObject, allowed: readonly string[], why: string): FieldError[] {
  const metadata = review.metadata ?? {};
  const isEmpty = Object.entries(metadata).every(([key, value]) =>
    key === "managedFields" || value === null || value === "" || allowed.includes(key)
  );
  return isEmpty ? [] : [invalidField("metadata", metadata, why)];
}
