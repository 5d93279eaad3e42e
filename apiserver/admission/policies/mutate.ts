import { applyTypeOf, atomicPaths, configProblems, mergeValues } from "../../../api/apply/mod.ts";
import type { MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding, Mutation } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { applyJsonPatch, PatchError } from "../../../api/patch/mod.ts";
import { mutatingAdmissionPolicies, mutatingAdmissionPolicyBindings } from "../../../api/resources.ts";
import { ApiError, internalServerError } from "../../../api/status.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import {
  isList,
  LiteralMap,
  MessageValue,
  Optional,
  toJson,
  typeName,
  Uint,
  type Value,
} from "../../../api/cel/values.ts";
import { replaceRequest } from "../../../api/empty_fields.ts";
import { withGivenEmptyLists } from "../../../api/nulls.ts";
import type { WriteContext } from "../../registry/context.ts";
import type { ObjectReader } from "../object_reader.ts";
import { type AdmissionAttributes, type AdmissionDeps, type DynamicWrite, refusal } from "../plugin.ts";
import type { Invocations } from "../reinvocation.ts";
import { convertRequest, convertToStoredVersion, readerOf } from "../webhooks/equivalents.ts";
import {
  type CelInputs,
  celInputsOf,
  createPolicyEvaluator,
  evaluateConditions,
  evaluationErrorText,
} from "./scope.ts";
import { SharedBudgetError } from "./budget.ts";
import { matchBindings, type MatchedBinding } from "./select.ts";

const kinds = { policies: mutatingAdmissionPolicies, bindings: mutatingAdmissionPolicyBindings };

type BoundPolicy = MatchedBinding<MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding>;

/** Thrown when the result of a mutation expression cannot be applied. */
class MutationError extends Error {
  override readonly name = "MutationError";
}

/**
 * Applies MutatingAdmissionPolicies (KEP-3962) to `it.object` in place, in the order of their names.
 * @throws ApiError 403 listing the errors of all failed policies, or 500 if a patched object cannot be decoded
 */
export async function mutateByPolicies(
  needs: AdmissionDeps,
  context: WriteContext,
  it: DynamicWrite,
  invocations: Invocations,
): Promise<void> {
  const problems: string[] = [];
  const matched = await matchBindings<MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding>(needs, kinds, it);
  let hasMutated = false;
  invocations.begin(it.object);
  for (const bound of matched) {
    const { policy: { spec = {} }, binding, owner, params, problem } = bound;
    if (problem !== "") recordFailure(problems, bound, problem);
    const engine = await needs.expressions.of(owner);
    for (const [index, each] of params.entries()) {
      const key = `${owner.name}/${binding.metadata?.name ?? ""}/${index}`;
      const shown = await convertRequest(needs, it, bound.info);
      const sources = () => celInputsOf(needs, context, shown);
      const matches = evaluateConditions(spec, sources(), each, engine);
      if (typeof matches === "string") recordFailure(problems, bound, matches);
      if (matches !== true || shown.object === null || !invocations.isDue(key)) continue;
      if (mutateOnce(bound, readerOf(needs, shown), shown, each, sources, engine, problems)) {
        await convertToStoredVersion(needs, it, shown);
        invocations.noteChange();
        hasMutated = true;
      }
      invocations.noteInvocation(key, spec.reinvocationPolicy);
    }
  }
  // As upstream, a mutation also makes its own policy due for the second round.
  if (hasMutated) invocations.noteChange();
  invocations.end(it.object);
  if (problems.length > 0) throw denialError(it, problems);
}

/** Applies one policy's mutations for one parameter. Returns whether any of them succeeded. */
function mutateOnce(
  bound: BoundPolicy,
  strategy: ObjectReader,
  it: AdmissionAttributes,
  params: unknown,
  sources: () => CelInputs,
  engine: ExpressionEngine,
  problems: string[],
): boolean {
  const { spec } = bound.policy;
  let isApplied = false;
  for (const mutation of spec?.mutations ?? []) {
    const expression = mutation.applyConfiguration?.expression ?? mutation.jsonPatch?.expression ?? "";
    try {
      const value = createPolicyEvaluator(spec?.variables, sources().ofExpressions, params, engine)(expression);
      applyMutation(mutation, value, strategy, it);
      isApplied = true;
    } catch (error) {
      if (error instanceof ApiError && error.reason === "InternalError") throw error;
      const hasOwnText = error instanceof MutationError || error instanceof ApiError ||
        error instanceof SharedBudgetError;
      recordFailure(problems, bound, hasOwnText ? error.message : evaluationErrorText(error, expression));
    }
  }
  return isApplied;
}

function recordFailure(problems: string[], { policy, binding, isPolicyProblem }: BoundPolicy, message: string): void {
  if (policy.spec?.failurePolicy === "Ignore") return;
  const bindingLabel = isPolicyProblem ? "" : ` with binding '${binding.metadata?.name ?? ""}'`;
  problems.push(`policy '${policy.metadata?.name ?? ""}'${bindingLabel} denied request: ${message}`);
}

function denialError(it: AdmissionAttributes, problems: readonly string[]): ApiError {
  const [first = ""] = problems;
  const { status } = refusal(it, first, problems.map((message) => ({ message })));
  return new ApiError({ ...status, message: first, reason: "Invalid" });
}

function applyMutation(mutation: Mutation, value: Value, strategy: ObjectReader, it: AdmissionAttributes): void {
  const object = it.object ?? {};
  const current = clone(withGivenEmptyLists(object, it.info.type));
  const next = mutation.patchType === "JSONPatch"
    ? decodePatched(patched(current, value), strategy)
    : strategy.codec.decodeValue(merged(current, value, strategy), "Ignore").object;
  replaceRequest(object, next);
  strategy.setDefaults(object);
}

/** Only a custom resource may gain unknown fields. @throws ApiError 500, whatever the `failurePolicy` */
function decodePatched(value: unknown, { codec, applyType }: ObjectReader): KubeObject {
  const isCustom = applyType !== undefined;
  try {
    return codec.decodeValue(value, isCustom ? "Ignore" : "Strict").object;
  } catch (error) {
    throw error instanceof ApiError && !isCustom ? internalServerError(error.message) : error;
  }
}

function merged(present: KubeObject, value: Value, strategy: ObjectReader): unknown {
  if (!(value instanceof MessageValue)) throw new MutationError(`unsupported return type: ${typeName(value)}`);
  checkTypeNames(value, "Object");
  const type = strategy.applyType ?? applyTypeOf(strategy.info.type, strategy.schemaVersion);
  const config = configurationOf(value, "");
  const [problem] = configProblems(config, type);
  if (problem !== undefined) throw conversionError(problem);
  const atomic = atomicPaths(config, type);
  if (atomic.length > 0) {
    const text = "may not mutate atomic arrays, maps or structs";
    throw new MutationError(`error applying patch: invalid ApplyConfiguration: ${text}: ${atomic.join(", ")}`);
  }
  return mergeValues(present, config, type);
}

function conversionError(problem: string): MutationError {
  return new MutationError(`error applying patch: failed to convert patch object to typed object: ${problem}`);
}

/**
 * Converts an apply configuration to JSON. Upstream converts a map literal only as the field of a typed object.
 * @see apiserver pkg/cel/mutation/dynamic/objects.go
 */
function configurationOf(value: Value, path: string, isField = false): unknown {
  if (value instanceof Optional && value.value !== undefined) return configurationOf(value.value, path, isField);
  if (value === null || value instanceof Uint) throw conversionError(`${path}: unsupported type ${typeName(value)}`);
  if (isList(value)) return value.map((item) => configurationOf(item, path));
  const isTyped = value instanceof MessageValue;
  if (!isTyped && !(value instanceof LiteralMap)) return toJson(value);
  if (!isTyped && !isField) {
    throw conversionError(
      `${path}: a map literal may not be nested in a list or map; use typed objects such as Object${path}{}`,
    );
  }
  const fields = [...isTyped ? value.fields : value];
  return Object.fromEntries(fields.map(([name, it]) => [name, configurationOf(it, `${path}.${name}`, isTyped)]));
}

/** Checks that each object literal's type name, such as `Object.spec`, matches its field path. */
function checkTypeNames(value: Value, expected: string): void {
  if (isList(value)) {
    for (const item of value) checkTypeNames(item, expected);
    return;
  }
  if (!(value instanceof MessageValue)) return;
  if (value.type !== expected) {
    const text = `unexpected type name ${JSON.stringify(value.type)}, expected ${JSON.stringify(expected)}`;
    throw new MutationError(`type mismatch: ${text}, which matches field name path from root Object type`);
  }
  for (const [name, inner] of value.fields) checkTypeNames(inner, `${expected}.${name}`);
}

function patched(present: KubeObject, value: Value): unknown {
  if (!isList(value)) throw new MutationError(`type mismatch: JSONPatch should be a list, but is ${typeName(value)}`);
  const operations = value.map((item) => {
    if (!(item instanceof MessageValue) || item.type !== "JSONPatch") {
      throw new MutationError(`type mismatch: expected JSONPatch but got ${typeName(item)}`);
    }
    const operand = item.fields.get("value");
    if (operand instanceof MessageValue) checkTypeNames(operand, operand.type);
    return toJson(item);
  });
  try {
    return applyJsonPatch(present, operations);
  } catch (error) {
    if (!(error instanceof PatchError)) throw error;
    // A failed JSON Patch `test` operation makes the patch a no-op rather than an error.
    if (error.message.includes("test failed")) return present;
    throw new MutationError(`JSON Patch: ${error.message}`);
  }
}
