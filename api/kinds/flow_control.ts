/** This module defines the kinds of API Priority and Fairness. */
import type { FlowSchema, PriorityLevelConfiguration } from "../gen/types.ts";
import { asRecord, getPath, items, numberOrZero, text } from "../json_value.ts";
import { flowSchemas, priorityLevelConfigurations } from "../resources.ts";
import { validateFlowSchema, validateFlowStatus, validatePriorityLevel } from "../rules/flow_control.ts";
import { ensureSpec } from "../rules/generic.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

export const flowSchema = defineKind<FlowSchema>(flowSchemas, {
  example: { spec: { priorityLevelConfiguration: { name: "p" } } },
  rules: {
    generationOf: ["spec"],
    check: validateFlowSchema,
    checkStatus: validateFlowStatus,
    setDefaults: (object) => void (ensureSpec(object).matchingPrecedence ||= 1000),
  },
  printer: {
    columns: columns("Name", "PriorityLevel", "MatchingPrecedence", "DistinguisherMethod", "Age", "MissingPL"),
    cells: (it, now) => {
      const dangling = items(getPath(it, "status", "conditions")).find((each) => getPath(each, "type") === "Dangling");
      return [
        nameOf(it),
        text(getPath(it, "spec", "priorityLevelConfiguration", "name")) || "<none>",
        numberOrZero(getPath(it, "spec", "matchingPrecedence")),
        text(getPath(it, "spec", "distinguisherMethod", "type")) || "<none>",
        age(it, now),
        dangling === undefined ? "?" : text(getPath(dangling, "status")),
      ];
    },
  },
});

export const priorityLevelConfiguration = defineKind<PriorityLevelConfiguration>(priorityLevelConfigurations, {
  example: { spec: { type: "Limited", limited: { limitResponse: { type: "Reject" } } } },
  rules: {
    generationOf: ["spec"],
    check: validatePriorityLevel,
    checkStatus: validateFlowStatus,
    setDefaults(object) {
      const spec = ensureSpec(object);
      const { limited, exempt } = spec;
      if (exempt !== undefined) {
        exempt.nominalConcurrencyShares ??= 0;
        exempt.lendablePercent ??= 0;
      }
      if (limited === undefined) return;
      limited.nominalConcurrencyShares ??= 30;
      limited.lendablePercent ??= 0;
      const response = limited.limitResponse;
      const queuing = response?.queuing;
      if (queuing === undefined) return;
      queuing.queues ||= 64;
      queuing.handSize ||= 8;
      queuing.queueLengthLimit ||= 50;
    },
  },
  printer: {
    columns: columns("Name", "Type", "NominalConcurrencyShares", "Queues", "HandSize", "QueueLengthLimit", "Age"),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const queuing = getPath(spec, "limited", "limitResponse", "queuing");
      const shares = getPath(spec, "limited", "nominalConcurrencyShares") ??
        getPath(spec, "exempt", "nominalConcurrencyShares");
      const formatCell = (value: unknown) => typeof value === "number" ? value : "<none>";
      return [
        nameOf(it),
        text(spec["type"]),
        formatCell(shares),
        formatCell(getPath(queuing, "queues")),
        formatCell(getPath(queuing, "handSize")),
        formatCell(getPath(queuing, "queueLengthLimit")),
        age(it, now),
      ];
    },
  },
});
