/** The table of injected faults, and its distribution to components. */
export { describeFaults, describeLinks, resolveNames, resolveSides, rulesBetween } from "./names.ts";
export * from "./publisher.ts";
export { asFaultChange, type FaultChange, type FaultTable, isEmpty, noFaults } from "./table.ts";
