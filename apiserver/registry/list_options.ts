import {
  type FieldError,
  fieldErrorText,
  forbidden,
  invalid as invalidField,
  notSupported,
} from "../../api/field_errors.ts";
import { badRequest, errorWithoutReason, invalid } from "../../api/status.ts";
import { integerParameter, parseBooleanParameter, uint64ParseError } from "../query.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";

export interface ListOptions {
  readonly resourceVersion: string;
  readonly resourceVersionMatch: "" | "Exact" | "NotOlderThan";
  /** 0 means no limit. */
  readonly limit: number;
  readonly continueToken: string;
  /** 0 selects the server's default. */
  readonly timeoutSeconds: number;
  readonly allowWatchBookmarks: boolean;
  readonly sendInitialEvents: boolean | undefined;
}

/** Reads and checks the query of a list or watch, as upstream's ValidateListOptions. */
export function parseListOptions(query: URLSearchParams, watch: boolean, features = defaultFeatures): ListOptions {
  const resourceVersion = query.get("resourceVersion") ?? "";
  const match = query.get("resourceVersionMatch") ?? "";
  const send = query.get("sendInitialEvents");
  const options = {
    resourceVersion,
    limit: wholeNumber(query, "limit"),
    continueToken: query.get("continue") ?? "",
    timeoutSeconds: wholeNumber(query, "timeoutSeconds"),
    allowWatchBookmarks: parseBooleanParameter(query.get("allowWatchBookmarks")),
    sendInitialEvents: send === null ? undefined : parseBooleanParameter(send),
  };
  const problems = watch
    ? watchProblems(match, options, features.has("WatchList"))
    : listProblems(match, resourceVersion, options.continueToken, options.sendInitialEvents);
  if (problems.length > 0) throw invalid({ group: "meta.k8s.io", kind: "ListOptions" }, "", problems);
  if (watch) checkRevision(resourceVersion);
  else {
    const problem = revisionProblem(resourceVersion);
    if (problem !== null) throw badRequest(`invalid resource version: ${problem}`);
  }
  // Without cache snapshots, upstream continues a list from etcd, which keeps to the limit whatever the version.
  if (options.continueToken !== "" && resourceVersion === "0" && !watch && !features.has("ListFromCacheSnapshot")) {
    options.resourceVersion = "";
  }
  return { ...options, resourceVersionMatch: match as ListOptions["resourceVersionMatch"] };
}

/** Validates the resourceVersion of a GET or watch. @throws ApiError 500 without details, as upstream does */
export function checkRevision(resourceVersion: string): void {
  const problem = revisionProblem(resourceVersion);
  if (problem !== null) throw errorWithoutReason(problem);
}

function revisionProblem(text: string): string | null {
  const detail = uint64ParseError(text);
  return detail === null ? null : fieldErrorText(invalidField("resourceVersion", text, detail));
}

/** Parses an integer parameter, defaulting to 0. It is clamped so that a timeout cannot overflow a timer. */
function wholeNumber(query: URLSearchParams, name: string): number {
  return Math.min(Math.max(0, integerParameter(query, name) ?? 0), 2_000_000);
}

const matchField = "resourceVersionMatch";

function listProblems(match: string, version: string, token: string, send: boolean | undefined): FieldError[] {
  const problems: FieldError[] = [];
  if (send !== undefined) {
    problems.push(forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list"));
  }
  if (match === "") return problems;
  if (version === "") {
    problems.push(forbidden(matchField, "resourceVersionMatch is forbidden unless resourceVersion is provided"));
  }
  if (token !== "") {
    problems.push(forbidden(matchField, "resourceVersionMatch is forbidden when continue is provided"));
  }
  if (match !== "Exact" && match !== "NotOlderThan") {
    problems.push(notSupported(matchField, match, ["Exact", "NotOlderThan", ""]));
  }
  if (match === "Exact" && version === "0") {
    problems.push(forbidden(matchField, `resourceVersionMatch "exact" is forbidden for resourceVersion "0"`));
  }
  return problems;
}

function watchProblems(
  match: string,
  options: Omit<ListOptions, "resourceVersionMatch">,
  hasWatchList: boolean,
): FieldError[] {
  const { sendInitialEvents: send, resourceVersion, continueToken } = options;
  const problems: FieldError[] = [];
  if (send !== undefined && match !== "NotOlderThan") {
    problems.push(
      forbidden(matchField, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"),
    );
  }
  if (send === undefined && match !== "") {
    problems.push(
      forbidden(matchField, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided"),
    );
  }
  if (match !== "" && match !== "NotOlderThan") {
    problems.push(notSupported(matchField, match, ["NotOlderThan"]));
  }
  if (send !== undefined && !hasWatchList) {
    const text = "sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled";
    problems.push(forbidden("sendInitialEvents", text));
  }
  // For a watch from the current state, upstream implies sendInitialEvents and NotOlderThan.
  const isImplied = hasWatchList && send === undefined && (resourceVersion === "" || resourceVersion === "0");
  if (continueToken !== "" && (match !== "" || isImplied)) {
    problems.push(forbidden(matchField, "resourceVersionMatch is forbidden when continue is provided"));
  }
  return problems;
}
