/**
 * Finds what Kubernetes refuses in an AuthenticationConfiguration that can be parsed. Only a newly given file is
 * checked, so that an existing cluster always starts.
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/apis/apiserver/validation/validation.go
 */
import { ExpressionCache, type ExpressionEngine } from "../../api/cel/expressions.ts";
import { childrenOf, type Node, type Parser } from "../../api/cel/parse.ts";
import { duplicate, type FieldError, fieldErrorText, forbidden, invalid, required } from "../../api/field_errors.ts";
import { asRecord, asStrings, getPath, items, type Json, text } from "../../api/json_value.ts";
import { validateDomainPrefixedPath } from "../../api/rules/common.ts";
import { compilationProblem } from "./expressions.ts";

/** The fields of each object, by the name of the field that holds it. */
const knownFields: Readonly<Record<string, readonly string[]>> = {
  "": ["apiVersion", "kind", "jwt", "anonymous"],
  anonymous: ["enabled", "conditions"],
  conditions: ["path"],
  jwt: ["issuer", "claimValidationRules", "claimMappings", "userValidationRules"],
  issuer: ["url", "discoveryURL", "certificateAuthority", "audiences", "audienceMatchPolicy", "egressSelectorType"],
  claimValidationRules: ["claim", "requiredValue", "expression", "message"],
  claimMappings: ["username", "groups", "uid", "extra"],
  username: ["claim", "prefix", "expression"],
  groups: ["claim", "prefix", "expression"],
  uid: ["claim", "expression"],
  extra: ["key", "valueExpression"],
  userValidationRules: ["expression", "message"],
};

/** One object of the file. `name` is its key in `knownFields`. */
interface Section {
  readonly name: string;
  readonly path: string;
  readonly fields: Json;
}

function sectionsOf(value: unknown, name: string, path: string): Section[] {
  if (Array.isArray(value)) return value.flatMap((item, i) => sectionsOf(item, name, `${path}[${i}]`));
  const fields = asRecord(value);
  const inner = (knownFields[name] ?? []).filter((key) => key in knownFields && fields[key]);
  return [{ name, path, fields }, ...inner.flatMap((key) => sectionsOf(fields[key], key, childPath(path, key)))];
}

function childPath(path: string, key: string): string {
  return path === "" ? key : `${path}.${key}`;
}

/**
 * Returns a warning for each fault with which the file can still be applied.
 * @throws Error if a validation rule would check nothing
 */
export async function checkAuthenticationConfiguration(value: unknown): Promise<string[]> {
  const engine = await new ExpressionCache().engine();
  const sections = sectionsOf(value, "", "");
  for (const { name, path, fields: { claim, expression } } of sections) {
    if (text(expression) !== "") continue;
    if (name === "userValidationRules") throw new Error(fieldErrorText(required(`${path}.expression`)));
    if (name === "claimValidationRules" && text(claim) === "") {
      throw new Error(fieldErrorText(required(path, "claim or expression is required")));
    }
  }
  return sections.flatMap((section) => [...sectionErrors(section, engine)])
    .map((error) => `Kubernetes would refuse this authentication configuration: ${fieldErrorText(error)}`);
}

function* sectionErrors(section: Section, engine: ExpressionEngine): Generator<FieldError> {
  const { name, path, fields } = section;
  for (const key of Object.keys(fields)) {
    if (!knownFields[name]?.includes(key)) yield forbidden(childPath(path, key), "unknown field, which is ignored");
  }
  for (const key of ["expression", "valueExpression"]) {
    const problem = fields[key] ? compilationProblem(text(fields[key]), name, engine) : undefined;
    if (problem !== undefined) yield invalid(`${path}.${key}`, fields[key], problem);
  }
  switch (name) {
    case "anonymous":
      if (fields.enabled !== true && items(fields.conditions).length > 0) {
        yield forbidden(`${path}.conditions`, "may be specified only when enabled is true");
      }
      break;
    case "jwt":
      yield* duplicates(section, "claimValidationRules", "claim");
      yield* duplicates(section, "claimValidationRules", "expression");
      yield* duplicates(section, "userValidationRules", "expression");
      yield* emailErrors(section, engine.parse);
      break;
    case "issuer":
      yield* issuerErrors(section);
      break;
    case "claimValidationRules":
      for (const key of fields.claim ? ["expression", "message"] : ["requiredValue"]) {
        const given = fields.claim ? "claim" : "expression";
        if (fields[key]) yield forbidden(`${path}.${key}`, `may not be specified when ${given} is set`);
      }
      break;
    case "claimMappings":
      yield* duplicates(section, "extra", "key");
      break;
    case "username":
    case "groups":
      if (fields.expression && typeof fields.prefix === "string") {
        yield forbidden(`${path}.prefix`, "may not be specified when expression is set");
      }
      break;
    case "extra":
      yield* extraErrors(section);
  }
}

function* duplicates({ path, fields }: Section, list: string, ...keys: string[]): Generator<FieldError> {
  const seen = new Set<string>();
  for (const [i, item] of items(fields[list]).entries()) {
    const value = text(getPath(item, ...keys));
    if (value !== "" && seen.has(value)) yield duplicate([`${path}.${list}[${i}]`, ...keys].join("."), value);
    seen.add(value);
  }
}

function* issuerErrors(section: Section): Generator<FieldError> {
  const { path, fields } = section;
  for (const key of ["url", "discoveryURL"]) {
    const url = URL.parse(text(fields[key]));
    if (url?.username || url?.password || url?.search || url?.hash) {
      yield forbidden(`${path}.${key}`, "URL must not contain a username, a password, a query or a fragment");
    }
  }
  if (text(fields.url).replace(/\/$/, "") === text(fields.discoveryURL).replace(/\/$/, "")) {
    yield forbidden(`${path}.discoveryURL`, "discoveryURL must be different from URL");
  }
  yield* duplicates(section, "audiences");
  if (asStrings(fields.audiences).includes("")) yield required(`${path}.audiences`, "an audience cannot be empty");
  if (fields.audienceMatchPolicy && fields.audienceMatchPolicy !== "MatchAny") {
    yield invalid(`${path}.audienceMatchPolicy`, fields.audienceMatchPolicy, "must be empty or MatchAny");
  }
  if (fields.certificateAuthority && !text(fields.certificateAuthority).includes("-----BEGIN CERTIFICATE-----")) {
    yield invalid(`${path}.certificateAuthority`, "<omitted>", "must be certificates in PEM");
  }
}

function* extraErrors({ path, fields }: Section): Generator<FieldError> {
  const key = text(fields.key);
  yield* validateDomainPrefixedPath(key, `${path}.key`);
  if (key !== key.toLowerCase()) yield invalid(`${path}.key`, key, "must be lowercase");
  if (/^([^/]*\.)?(k8s|kubernetes)\.io\//.test(key)) {
    yield invalid(`${path}.key`, key, "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use");
  }
  if (!fields.valueExpression) yield required(`${path}.valueExpression`);
}

function selectsClaim(node: Node, claim: string): boolean {
  return node.op === "select" && node.field === claim && node.of.op === "id" && node.of.name === "claims" ||
    childrenOf(node).some((child) => selectsClaim(child, claim));
}

/** An email address that nobody has verified could be anyone's, so it must not become a user name unchecked. */
function* emailErrors({ path, fields }: Section, parse: Parser): Generator<FieldError> {
  function reads(expression: unknown, claim: string): boolean {
    try {
      return selectsClaim(parse(text(expression)), claim);
    } catch {
      // The expression's own section reports a syntax error.
      return false;
    }
  }
  const username = getPath(fields, "claimMappings", "username", "expression");
  const expressions = [
    username,
    ...items(getPath(fields, "claimMappings", "extra")).map((extra) => getPath(extra, "valueExpression")),
    ...items(fields.claimValidationRules).map((rule) => getPath(rule, "expression")),
  ];
  if (reads(username, "email") && !expressions.some((expression) => reads(expression, "email_verified"))) {
    const detail = "claims.email_verified must be used here, in an extra mapping or in a claim validation rule";
    yield invalid(`${path}.claimMappings.username.expression`, username, detail);
  }
}
